/** Bugs that the judges of the random histories of allocation must notice. */
import type { Mutant } from './mutant.ts'

export const ALLOCATION_MUTANTS: readonly Mutant[] = [
  {
    name: 'a reservation is ignored if a pool is requested',
    file: 'packages/core/src/allocate/find-address.ts',
    find: '  if (bound !== undefined) return bound\n',
    replace: '  if (bound !== undefined && pool === undefined) return bound\n',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'an excluded address is given by request',
    file: 'packages/core/src/addresses/constraints.ts',
    find: "return { why: 'AddressExcluded', ip, reservation: name, ...(closedByNetBox && { closedByNetBox }) }",
    replace: 'return undefined',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'a quota ignores bound addresses',
    file: 'packages/core/src/addresses/constraints.ts',
    find: 'bound: this.hasQuotas && pools !== undefined ?',
    replace: 'bound: this.hasQuotas && pools === undefined ?',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'an expired reservation is still used for new Services',
    file: 'packages/core/src/addresses/constraints.ts',
    find: 'return isExpired(reservation, now) ?',
    replace: 'return isExpired(reservation, now - 1_000) ?',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'a chosen address is given before it is written',
    file: 'packages/core/src/addresses/constraints.ts',
    find: 'if (reservation.proposed.has(ip)) return',
    replace: 'if (false) return',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'one address is chosen for two reservations',
    file: 'packages/core/src/allocate/chosen-addresses.ts',
    find: '  position.pool.take(position.block, position.offset)\n',
    replace: '',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'a bound Service waits on when its reservation has expired',
    file: 'packages/core/src/allocate/find-address.ts',
    find: '    if (isExpired(reservation, request.now)) continue\n',
    replace: '',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'a moving Service counts twice against its quota',
    file: 'packages/core/src/reserve/quotas.ts',
    find: 'this.#makesRoom(old, quota, counterKey)',
    replace: 'old === undefined',
    tests: ['test/plan/contention'],
  },
  {
    name: 'a requested address goes to a Service that requests none',
    file: 'packages/core/src/allocate/plan.ts',
    find: 'facts.index.requesters.size === 0',
    replace: 'true',
    tests: ['test/plan/contention'],
  },
  {
    name: 'a requested address is given away before its pair is free',
    file: 'packages/core/src/allocate/plan-service.ts',
    find: 'hasNoHolder(ip) && mayHave(ip)',
    replace: 'ip === undefined',
    tests: ['test/plan/contention'],
  },
  {
    name: 'a lowered quota takes addresses back',
    file: 'packages/core/src/allocate/keep-addresses.ts',
    find: '    const refusal = index.whyNotHold(ip, service)\n',
    replace:
      '    const refusal = index.whyNotHold(ip, service) ?? index.constraints.counts.whyNotGainAny(pool.name, familyOf(ip), service.namespace)\n',
    tests: ['packages/core/src/allocate/model-reserved'],
  },
  {
    name: 'waiting Services are not planned again',
    file: 'packages/core/src/allocate/loop.ts',
    find: '    this.mark(this.index.waiting)\n',
    replace: '',
    tests: ['packages/core/src/allocate/model.slow'],
  },
  {
    name: 'a plan sees the externalIPs of all edits from its start',
    file: 'packages/cli/src/predict/simulation.ts',
    find: '{ nodes, serviceCidrs, services }',
    replace: '{ nodes, serviceCidrs, services: after.services }',
    tests: ['test/plan/prediction'],
  },
  {
    name: 'a prediction tries one order',
    file: 'packages/cli/src/predict/predict.ts',
    find: 'edits.length === 0 ?',
    replace: 'true ?',
    tests: ['test/plan/prediction'],
  },
]
