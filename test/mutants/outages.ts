/** Bugs that the judges of the histories at a bad API server must notice. */
import type { Mutant } from './mutant.ts'

const tests = ['test/outages/outages']

export const OUTAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'a leader lists everything again after a late renewal',
    file: 'packages/controller/src/leader/fresh-lead.ts',
    find: '    this.#hasLease = hasLease\n',
    replace: '    this.#hasLease = hasLease\n    if (hasLease && lead.term() === this.#refreshedTerm) this.#noteRestore()\n',
    tests,
  },
  {
    name: 'a new leader lists the Services again',
    file: 'packages/controller/src/leader/fresh-lead.ts',
    find: '(refresh) => this.#readConfiguration(refresh)',
    replace: 'async () => this.#options.cluster.relist?.()',
    tests,
  },
  {
    name: 'a leader assigns an IP without reading the reservations',
    file: 'packages/controller/src/allocation/read-before-write.ts',
    find: '!isLoss && status.ips.every((ip) => service.ips.includes(ip))',
    replace: '!isLoss',
    tests,
  },
  {
    name: 'a leader takes an IP away without reading the pools',
    file: 'packages/controller/src/allocation/read-before-write.ts',
    find: "isLoss ? 'configuration' : 'reservations'",
    replace: "'reservations'",
    tests,
  },
  {
    name: 'each try to take the Lease gets the shortest timeout',
    file: 'packages/core/src/lead/lead.ts',
    find: 'now < lead.calmAt ? lead.seconds : lead.times.shortest',
    replace: 'lead.times.shortest',
    tests,
  },
  {
    name: 'a leader writes every status again after a late renewal',
    file: 'packages/controller/src/leader/fresh-lead.ts',
    find: 'isLeading && this.#isNewLead',
    replace: 'isLeading',
    tests,
  },
  {
    name: 'a success beside a failed write pauses the conditions for ever',
    file: 'packages/controller/src/status/condition-writer.ts',
    find: "if (!this.#isPaused) this.#serverBackoff.forget('server')",
    replace: 'if (this.#isPaused) this.#serverBackoff.isWaiting = () => true',
    tests: ['packages/controller/src/status/condition-writer'],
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
    find: '!isCurrent(this.#health) ||',
    replace: '!isCurrent(this.#health) &&',
    tests,
  },
]
