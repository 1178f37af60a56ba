/**
 * One node answers for each address on each part of each LAN, after any events: random histories of each kind check the rules of failover
 * from outside and compare them with a plain form of the same rules. A failed history is printed; `main.ts KIND 1 SEED log` repeats it.
 *
 * Only this simulator plays MetalLB's speakers, forty nodes and 10,000 addresses. New kinds of faults go into test/chaos.
 */
import { describe, expect, test } from '@jest/globals'
import { playHistory, TRIALS } from './histories.ts'

/** The number of histories of each kind. FAILOVER_HISTORIES=500 takes some minutes. */
const HISTORIES = Number(process.env.FAILOVER_HISTORIES ?? (process.env.CLARION_LONG ? 10 : 2))
const FIRST = Number(process.env.FAILOVER_SEED ?? 1)

describe('one second after a change one node answers on each side of the LAN', () => {
  const trials = Object.entries(TRIALS).filter(([name]) => name !== 'MetalLB alone')
  test.each(trials)(
    '%s',
    (_, trial) => {
      for (let seed = FIRST; seed < FIRST + HISTORIES / (trial.weight ?? 1); seed++) {
        const { faults, lines, worst, moves } = playHistory(trial, seed)
        expect(faults === 0 ? [] : [`seed ${seed}`, ...lines]).toEqual([])
        expect(moves).toBeLessThanOrEqual(trial.mostMoves ?? Number.POSITIVE_INFINITY)
        expect(worst.misled).toBeLessThan(trial.misledMs ?? 3_500)
      }
    },
    600_000,
  )
})
