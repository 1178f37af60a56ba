/** Bugs that the judges of the histories at a bad API server must notice. */
import type { Mutant } from './mutant.ts'

const tests = ['test/outages/outages']

export const OUTAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'a leader lists everything again after a late renewal',
    file: 'packages/controller/src/leader/fresh-lead.ts',
    find: '    hasLease = mayWrite\n',
    replace: "    hasLease = mayWrite\n    if (hasLease && lead.term() === relistedTerm) void pauseAndRelist('everything')\n",
    tests,
  },
  {
    name: 'a new leader lists the Services again',
    file: 'packages/controller/src/leader/fresh-lead.ts',
    find: "void pauseAndRelist('configuration')",
    replace: "void pauseAndRelist('everything')",
    tests,
  },
  {
    name: 'a success beside a failed write pauses the conditions for ever',
    file: 'packages/controller/src/status/condition-writer.ts',
    find: "if (!this.#isPaused) this.#serverBackoff.succeeded('server')",
    replace: 'if (this.#isPaused) this.#serverBackoff.isWaiting = () => true',
    tests,
  },
  {
    name: 'a speaker believes in a status whose deletion had no answer',
    file: 'packages/kube/src/write/service-statuses.ts',
    find: '    else written.status = undefined //',
    replace: '    //',
    tests,
  },
  {
    name: 'pods are marked while the watch of EndpointSlices is broken',
    file: 'packages/kube/src/marking-port.ts',
    find: 'this.staleKinds().length > 0 ||',
    replace: 'this.staleKinds().length > 0 &&',
    tests,
  },
]
