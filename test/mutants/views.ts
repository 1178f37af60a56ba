/** Bugs that the comparison of the views with the wire must notice. */
import type { Mutant } from './mutant.ts'

const tests = ['test/views/views']

export const VIEW_MUTANTS: readonly Mutant[] = [
  {
    name: 'the takeovers of a node that was cut off are listed as failovers',
    file: 'packages/speaker/src/main/owners/doubtful-takeovers.ts',
    find: 'this.#isCertain(move, link)',
    replace: 'true',
    tests,
  },
  {
    name: 'a node that is cut off is shown as the owner',
    file: 'packages/diagnosis/src/ownership/answering.ts',
    find: 'return !gone.has(node) && interfaces.some(leadsToClients)',
    replace: 'return interfaces.length > 0',
    tests,
  },
  {
    name: 'the page forgets a lost node when the last speakers fall silent',
    file: 'packages/diagnosis/src/feed/follow-speakers.ts',
    find: 'lastHeard.length > 0 && areAllSilent()',
    replace: 'false',
    tests,
  },
]
