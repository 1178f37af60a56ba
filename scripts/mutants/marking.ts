import type { Mutant } from './mutants.ts'

export const MARKING_MUTANTS: readonly Mutant[] = [
  {
    name: 'a refused probe counts as silence',
    file: 'packages/core/src/mark/losses.ts',
    find: "answers.get(node) !== 'silent'",
    replace: "answers.get(node) === 'accepted'",
    tests: ['packages/controller/src/marking'],
  },
  {
    name: 'a controller that reaches only its own node marks pods',
    file: 'packages/core/src/mark/losses.ts',
    find: 'witnesses.length >= REPORTS_NEEDED',
    replace: 'witnesses.length > 0',
    tests: ['packages/controller/src/marking'],
  },
  {
    name: 'the pods of a node behind a firewall are marked',
    file: 'packages/core/src/mark/losses.ts',
    find: '!this.#wasReachable(loss.node)',
    replace: 'false',
    tests: ['packages/controller/src/marking'],
  },
  {
    name: 'pods are marked when half of the nodes are lost',
    file: 'packages/core/src/mark/losses.ts',
    find: '3 * reported.size',
    replace: '2 * reported.size',
    tests: ['packages/controller/src/marking'],
  },
  {
    name: 'an undone mark is forgotten with its loss',
    file: 'packages/core/src/mark/losses.ts',
    find: ' || this.#sparedUntil.has(loss.node)',
    replace: '',
    tests: ['packages/controller/src/marking'],
  },
  {
    name: 'the pods of two dead nodes replace each other',
    file: 'packages/core/src/mark/choose-pods.ts',
    find: "!reported.has(one.node ?? '')",
    replace: 'one.node !== node',
    tests: ['packages/core/src/mark/choose-pods'],
  },
  {
    name: 'the last port of a restarted switch counts as a lost node',
    file: 'packages/core/src/mark/report-lost.ts',
    find: '{ lost: [], known: [] }',
    replace: '{ lost: [], known }',
    tests: ['packages/core/src/mark/report-lost'],
  },
  {
    name: 'a dead node is reported as blocked by a firewall',
    file: 'packages/core/src/mark/blocked-nodes.ts',
    find: 'return !isMissed && ',
    replace: 'return ',
    tests: ['packages/controller/src/marking/marker'],
  },
]
