/** Random histories in some settings, and planted bugs that must be found there. A failure prints its seed and the story. */

import { randomInt } from 'node:crypto'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import type { Bug } from './bugs.ts'
import { actsOf } from './commands.ts'
import type { Profile } from './profiles.ts'
import { ModelWorld, type Planted } from './world.ts'

const { MODEL_SEED, MODEL_RUNS, CLARION_QUICK, CLARION_LONG, CLARION_PROPERTY_SEED } = process.env
const IS_WHOLE = (CLARION_LONG ?? MODEL_RUNS) !== undefined
const [SHORT_SHARE, NORMAL_SHARE] = [0.05, 0.3]

export interface Suite {
  readonly profiles: readonly Profile[]
  readonly bugs: readonly Bug[]
  /** Histories in each setting and for each seed, by default. */
  readonly runs: number
}

/** Each seed has its share of the histories. `npm test` plays a few, and only the slow suite plays all. */
function chooseSeeds(): readonly (readonly [seed: number, share: number])[] {
  if (MODEL_SEED !== undefined) return [[Number(MODEL_SEED), 1]]
  if (CLARION_QUICK !== undefined) return [[1, SHORT_SHARE]]
  return [
    [1, IS_WHOLE ? 1 : NORMAL_SHARE],
    [Number(CLARION_PROPERTY_SEED ?? randomInt(2 ** 31)), IS_WHOLE ? 1 : SHORT_SHARE],
  ]
}

export function modelSuite({ profiles, bugs, runs }: Suite): void {
  const allRuns = Number(MODEL_RUNS ?? runs)
  const mostMs = 60_000 + allRuns * 20
  describe.each(chooseSeeds())('seed %i', (seed, share) => {
    const numRuns = Math.ceil(allRuns * share)
    test.each(profiles)(
      'I1, I2, I3 and rest: $name',
      (profile) => {
        let writes = 0
        let refusals = 0
        const met = new Set<string>()
        const count = ({ store, refused }: ModelWorld) => {
          writes += store.writes
          refusals += store.refusals
          for (const why of refused) met.add(why)
        }
        fc.assert(histories(profile, {}, count), { seed, numRuns })
        if (share < 1) return // A few histories need not meet every case.
        expect(writes).toBeGreaterThan(5 * numRuns)
        expect(refusals).toBeGreaterThan(numRuns / 5)
        expect([...met]).toEqual(expect.arrayContaining([...(profile.meets ?? [])]))
      },
      mostMs,
    )
  })

  if (!IS_WHOLE) return
  describe('a planted bug is found', () => {
    test.each(bugs)(
      '$name',
      (bug) => {
        const profile = profiles.find(({ name }) => name === bug.where)
        if (profile === undefined) throw new Error(`no setting is called ${bug.where}`)
        const { failed, errorInstance } = fc.check(
          histories(profile, bug, () => {}),
          { seed: 1, numRuns: 100_000, endOnFailure: true },
        )
        expect([failed, `${errorInstance}`]).toEqual([true, expect.stringMatching(bug.breaks)])
      },
      mostMs,
    )
  })
}

function histories(profile: Profile, planted: Planted, ended: (world: ModelWorld) => void) {
  return fc.property(actsOf(profile), (history) => {
    const world = new ModelWorld(profile.pools[0] ?? [], planted, profile.controllers)
    fc.modelRun(() => ({ model: {}, real: world }), history)
    world.cooldown()
    ended(world)
  })
}
