import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Summary, summarize } from '@clarion/lab/judges/measure'
import { inside } from './inside.ts'
import { CLAIMS, createService, deleteService, each, listed } from './services.ts'
import type { Setting } from './setting.ts'

const SERIES = 50
const APART = 100 // ms
const WITHIN = 120_000

export interface Single {
  /** Milliseconds of the create call; from its answer to the address, seen by a watch; both together. */
  readonly create: Summary
  readonly beyond: Summary
  readonly together: Summary
}

/**
 * One new Service at a time, beside the existing ones. They are deleted when this resolves; their claims are left to the caller.
 * Each series has new names, because a recreated Service would get its address back from the cooldown.
 */
export async function single({ admin, watch }: Setting): Promise<Single> {
  const names = Array.from({ length: SERIES }, () => `one-${randomUUID()}`)
  const [create, beyond, together]: [number[], number[], number[]] = [[], [], []]
  for (const name of names) {
    const [sent, answered, seen] = await createAndSee({ admin, watch }, name)
    create.push(answered - sent)
    beyond.push(seen - answered)
    together.push(seen - sent)
    await sleep(APART)
  }
  await each(names, 4, (name) => deleteService(admin, name))
  return { create: summarize(create), beyond: summarize(beyond), together: summarize(together) }
}

/** The times of the request, the answer and the address. */
export async function createAndSee({ admin, watch }: Pick<Setting, 'admin' | 'watch'>, name: string) {
  const sent = performance.now()
  await createService(admin, name)
  const answered = performance.now()
  await watch.until(`${name} has an address`, () => watch.since.has(name), WITHIN)
  const seen = watch.since.get(name)
  assert.ok(seen !== undefined)
  return [sent, answered, seen] as const
}

/** Resolves when there are so many claims, apart from those in cooldown. */
export async function settled({ admin }: Pick<Setting, 'admin'>, wanted: number): Promise<void> {
  const deadline = performance.now() + WITHIN
  for (;;) {
    const claims = [...(await listed(admin, CLAIMS)).values()]
    const inUse = claims.filter((claim) => inside(claim, 'status', 'phase') !== 'Resting').length
    if (inUse === wanted) return
    assert.ok(performance.now() < deadline, `${inUse} claims, not ${wanted}`)
    await sleep(APART)
  }
}

/** Deletes one of `names` and creates another at once: from its create call's answer to its address. */
export async function deleteOneCreateOne({ admin, watch }: Setting, names: readonly string[]): Promise<Summary> {
  const series: number[] = []
  for (const [i, name] of names.entries()) {
    await deleteService(admin, name)
    const [, answered, seen] = await createAndSee({ admin, watch }, `next-${i}`)
    series.push(seen - answered)
    await sleep(APART)
  }
  return summarize(series)
}
