/**
 * Bugs that cause needless moves. The release check lets a few of those pass, so its judge of the rate must notice these. The test plays
 * only ten histories, so a bug belongs here only if it shows in many.
 */
import type { Mutant } from './mutant.ts'

export const RATE_MUTANTS: readonly Mutant[] = [
  {
    name: 'by rate: the speaker that learns of a change first takes the address',
    file: 'packages/heartbeat/src/rules/planned-moves.ts',
    find: 'return weRankBetter && me.revision > beat.revision',
    replace: 'return me.revision > beat.revision',
    tests: ['test/chaos/run/compare-rates'],
  },
]
