/** A restart of the controller, an edit of its pool and a change of leader, beside an earlier release. The two take turns at one API server. */
import { setTimeout as sleep } from 'node:timers/promises'
import { earlierRelease } from '@clarion/lab/cluster/release'
import type { Program } from '@clarion/lab/machine/processes'
import { exactCpuMs } from '@clarion/lab/machine/usage'
import { runIp } from '../../test/lan/link/cable.ts'
import { type Sample, tableBeside } from './beside.ts'
import { readOptions } from './options.ts'
import { quiet } from './requests.ts'
import { BENCH_POOL, createService, createServices, deleteService, MERGE, well } from './services.ts'
import { openSetting, type Setting, SYSTEM, stop } from './setting.ts'

const POOL_PATH = `/apis/metallb.io/v1beta1/namespaces/${SYSTEM}/ipaddresspools/${BENCH_POOL}`
const EDITS_PER_ROUND = 3
const WITHIN_MS = 1_800_000
/** The controller has finished a pass over all Services by then. */
const PASS_MS = 2_000
const STANDS_BY_MS = 12_000
const STOPS_WRITING_MS = 50

/** Returns the milliseconds from `begun` until the Service `waiting` has an address, and deletes it. */
async function awaitServed({ watch, admin }: Setting, begun: number): Promise<number> {
  await watch.until('the waiting Service has an address', () => watch.since.has('waiting'), WITHIN_MS)
  const ms = performance.now() - begun
  await deleteService(admin, 'waiting')
  await sleep(PASS_MS)
  return ms
}

/** The edit opens the pool that has all Services to one that waits. */
async function measureEdit(setting: Setting, controller: Program): Promise<readonly Sample[]> {
  const edit = (autoAssign: boolean) => well(setting.admin, 'PATCH', POOL_PATH, { spec: { autoAssign } }, MERGE)
  await edit(false)
  await sleep(PASS_MS)
  await createService(setting.admin, 'waiting')
  const [begun, cpuBefore] = [performance.now(), exactCpuMs(controller)]
  await edit(true)
  return [
    { what: 'edit: a waiting Service is served after', ms: await awaitServed(setting, begun) },
    { what: 'edit: CPU time', ms: exactCpuMs(controller) - cpuBefore },
  ]
}

/** The leader stops as in a drain. Its successor has stood by for so long that its watches are established. */
async function measureHandover(setting: Setting, leader: Program, dist: string | undefined): Promise<Sample> {
  const successor = setting.controller('successor', dist)
  await sleep(STANDS_BY_MS)
  const begun = performance.now()
  const stopped = stop(leader) // It gives up the Lease at once, but its webhooks drain for seconds.
  await sleep(STOPS_WRITING_MS)
  await createService(setting.admin, 'waiting')
  const ms = await awaitServed(setting, begun)
  await Promise.all([stopped, stop(successor)])
  return { what: 'change of leader: a new Service is served after', ms }
}

async function measureRound(setting: Setting, dist: string | undefined): Promise<readonly Sample[]> {
  await createService(setting.admin, 'waiting')
  const begun = performance.now()
  const controller = setting.controller(undefined, dist)
  const samples = [
    { what: 'restart: a waiting Service is served after', ms: await awaitServed(setting, begun) },
    { what: 'restart: CPU time', ms: exactCpuMs(controller) },
  ]
  for (let n = 0; n < EDITS_PER_ROUND; n++) samples.push(...(await measureEdit(setting, controller)))
  return [...samples, await measureHandover(setting, controller, dist)]
}

const { services, rounds, beside } = readOptions(process.argv.slice(2))
const [ours, released]: [Sample[], Sample[]] = [[], []]
runIp('link set lo up')
const setting = await openSetting({ metallb: false })
try {
  await createServices(setting.admin, services)
  const first = setting.controller()
  await setting.watch.until('all Services have addresses', () => setting.watch.since.size === services, WITHIN_MS)
  await quiet(setting.server, 'controller')
  await stop(first)
  for (let round = 0; round < rounds; round++) {
    released.push(...(await measureRound(setting, earlierRelease(console.error, beside).dist)))
    ours.push(...(await measureRound(setting, undefined)))
  }
} finally {
  await setting.end()
}
console.log(tableBeside(`medians with ${services} Services`, ours, beside, released))
