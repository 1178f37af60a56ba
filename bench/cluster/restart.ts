import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Program } from '@clarion/lab/machine/processes'
import { inside } from './inside.ts'
import { requestCounter, writesIn } from './requests.ts'
import { createService, deleteService, listed, SERVICES_PATH } from './services.ts'
import type { Setting } from './setting.ts'

const WATCHED_FOR = 10_000 // ms after the new Service has its address
const WITHIN = 300_000

export interface Restart {
  /** Milliseconds from the start of the controller to the address of the Service that waited. */
  readonly served: number
  /** Other Services that were written meanwhile: their resourceVersion changed. */
  readonly rewritten: number
  /** All writes of the controller, from the audit log. */
  readonly writes: string
}

/** Creates a Service while no controller runs, and starts one. The Service is deleted afterwards, and the controller keeps running. */
export async function restart(setting: Setting, start: () => Program): Promise<Restart & { program: Program }> {
  const { server, admin, watch } = setting
  await createService(admin, 'waiting')
  const before = await versions(setting)
  const count = requestCounter(server, 'controller')
  count()
  const begun = performance.now()
  const program = start()
  await watch.until('the waiting Service has an address', () => watch.since.has('waiting'), WITHIN)
  const seen = watch.since.get('waiting')
  assert.ok(seen !== undefined)
  await sleep(WATCHED_FOR)
  const after = await versions(setting)
  const rewritten = [...before].filter(([name, version]) => name !== 'waiting' && after.get(name) !== version).length
  const writes = writesIn(count())
  await deleteService(admin, 'waiting')
  return { program, served: seen - begun, rewritten, writes }
}

async function versions({ admin }: Setting): Promise<ReadonlyMap<string, unknown>> {
  const services = await listed(admin, SERVICES_PATH)
  assert.ok(services.size > 1)
  return new Map([...services].map(([name, object]) => [name, inside(object, 'metadata', 'resourceVersion')]))
}
