/** A few short histories with chosen faults. The planted bugs of test/mutants prove their judges, and `npm run test:outages` draws others. */
import { hash } from 'node:crypto'
import { expect, test } from '@jest/globals'
import type { FaultName } from './faults.ts'
import { playHistory } from './play.ts'

test.each<FaultName>(['etcd-pause', 'leader-stop', 'lost-answers'])(
  'the cluster recovers from three rounds of %s',
  async (fault) => {
    expect(await playHistory(1, { rounds: [[fault], [fault], [fault]], replicas: 2, hasBgp: true, marksPods: false })).toEqual([])
  },
)

// A hold of the team's Services protects all other IPs too, so these seeds have a round without one.
test.each<[fault: FaultName, replicas: 1 | 2, seed: number]>([
  ['controllers-cut-off', 1, 1],
  ['stalled-controllers', 1, 1],
  ['slow-admission', 1, 1],
  ['stalled-standby', 2, 5],
])('no Service gets a wrong IP or stays without one in two rounds of %s (replicas: %i)', async (fault, replicas, seed) => {
  expect(await playHistory(seed, { rounds: [[fault], [fault]], replicas, hasBgp: false, marksPods: false })).toEqual([])
})

test("a dead node's pods are marked, but not while a watch is broken", async () => {
  expect(
    await playHistory(1, { rounds: [['node-death'], ['node-death-unwatched']], replicas: 2, hasBgp: false, marksPods: true }),
  ).toEqual([])
})

test('a seed repeats its history exactly, and another seed does not', async () => {
  const trace = async (seed: number): Promise<string> => {
    const lines: string[] = []
    const rounds = [['slow-server', 'leader-crash', 'speaker-crash']] as const
    await playHistory(seed, { rounds, replicas: 2, hasBgp: false, marksPods: false }, { trace: (line) => lines.push(line) })
    return hash('sha256', lines.join('\n'))
  }
  const first = await trace(1)
  expect(await trace(1)).toBe(first)
  expect(await trace(2)).not.toBe(first)
})
