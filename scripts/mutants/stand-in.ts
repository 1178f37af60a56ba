import type { Mutant } from './mutants.ts'

const tests = ['test/chaos/stand-in']

export const STAND_IN_MUTANTS: readonly Mutant[] = [
  {
    name: 'a stand-in announces its own MAC',
    file: 'packages/l2/src/net/responder.ts',
    find: '!isQuiet && standInOf(address, link) === undefined',
    replace: '!isQuiet',
    tests,
  },
  {
    name: 'a stand-in goes on for a dead node',
    file: 'packages/heartbeat/src/rules/stand-ins.ts',
    find: "if (absence.cards.values().some(isGone)) this.#end(absence, 'HolderLost')",
    replace: '',
    tests: tests,
  },
  {
    name: 'a stand-in does not probe on the gossip link',
    file: 'packages/heartbeat/src/rules/stand-ins.ts',
    find: 'watchCard(absence, way.link, member)',
    replace: 'void member',
    tests,
  },
  {
    name: 'a better candidate takes an address from its stand-in',
    file: 'packages/heartbeat/src/rules/settle.ts',
    find: 'const staysForNow = absent !== undefined || ',
    replace: 'const staysForNow = ',
    tests: ['packages/heartbeat/src/rules/failover'],
  },
  {
    name: 'a speaker stands in for a stand-in',
    file: 'packages/heartbeat/src/rules/settle.ts',
    find: ' && standsInFor === undefined',
    replace: '',
    tests,
  },
  {
    name: 'the shutdown of a node counts as a restart',
    file: 'packages/speaker/src/worker/l2/election.ts',
    find: 'standsIn === true && speakers.pods.isReplaced()',
    replace: 'standsIn === true',
    tests,
  },
  {
    name: 'the checks of other speakers get the MAC of the absent node',
    file: 'packages/speaker/src/worker/l2/fast-path.ts',
    find: 'this.#speakers.nodeOf(from) !== undefined || ',
    replace: '',
    tests: ['packages/speaker/src/worker/l2/fast-path'],
  },
]
