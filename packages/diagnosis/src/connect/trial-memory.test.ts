import type { ServiceView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import type { Trial } from './trial.ts'
import { TrialMemory } from './trial-memory.ts'

const OPEN = { result: 'accepted', accepted: 1 }
const CLOSED = { result: 'refused', accepted: 0 }
const BACKING_OFF = [0, 5, 15, 35, 75, 135, 195, 200]

/** Runs a round each second, and returns the times at which the Service was tried. */
async function listDials(see: (second: number) => object, editAt = (_: number) => ({})): Promise<readonly number[]> {
  let second = 0
  const memory = new TrialMemory(() => second * 1_000)
  const dials: number[] = []
  for (; second <= 200; second++) {
    const view = { key: 'shop/db', ips: ['a'], ports: ['TCP/80'], ...editAt(second) } as unknown as ServiceView
    const trials = await memory.tryDue([view], second === 200, async (due) => {
      dials.push(...due.map(() => second))
      return due.map((service) => ({ service, ...see(second) }) as unknown as Trial)
    })
    expect(trials).toMatchObject([see(dials.at(-1) ?? 0)])
  }
  return dials
}

test.each<[string, (second: number) => object, readonly number[]]>([
  ['works', () => ({ ports: [OPEN] }), [0]],
  ['works on one port', () => ({ ports: [OPEN, CLOSED] }), [0]],
  ['is behind a rate limit', () => ({ ports: [CLOSED], whyInconclusive: 'a limit' }), [0]],
  ['fails', () => ({ ports: [CLOSED] }), BACKING_OFF],
  ['fails sometimes', () => ({ ports: [{ ...CLOSED, accepted: 3 }] }), BACKING_OFF],
  ['heals', (second) => ({ ports: [second < 10 ? CLOSED : OPEN] }), [0, 5, 15]],
])('a Service that %s', async (_, see, dials) => expect(await listDials(see)).toEqual(dials))

test.each([{ ips: ['b'] }, { ports: ['TCP/81'] }])('a Service that gets %j is tried anew', async (edit) => {
  expect(
    await listDials(
      () => ({ ports: [OPEN] }),
      (second) => (second < 9 ? {} : edit),
    ),
  ).toEqual([0, 9])
})
