/** Computes how the IPs of each pool are used now (the "address plan"), without what the controller is about to assign. */

import { indexedFacts } from '@clarion/cluster'
import { type AddressIndex, type AddressPlan, planAddresses, rebuildAddressIndex } from '@clarion/core'
import { didYouMean } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import type { ClusterConnection } from '../cluster/connection.ts'
import { awaitsFirstPool, type Decided, decideAll } from '../cluster/decide.ts'
import { describeHeldRelease } from './address-words.ts'
import type { Reason } from './explanation.ts'

export interface PoolSurvey {
  readonly plan: AddressPlan
  readonly index: AddressIndex
  /** The mass release that waits for an operator's confirmation, if there is one. */
  readonly held: Reason | null
  /** Objects that cannot be read: a missing pool may be among them. */
  readonly notes: readonly string[]
}

/** With `names`, the plan has only these pools. */
export function surveyPools(
  { facts, unknownNames, namespace, settings: { lbClass } }: ClusterConnection,
  names: readonly string[] = [],
  { config, faults, releaseHold }: Pick<Decided, 'config' | 'faults' | 'releaseHold'> = decideAll(facts, lbClass),
): PoolSurvey {
  if (config === undefined)
    throw new CommandRefused(`The configuration has faults, so its pools cannot be counted: ${faults[0]?.message}.`)
  const index = rebuildAddressIndex({ ...indexedFacts(facts), config, lbClass })
  const plan = planAddresses(index)
  const poolNames = config.pools.map(({ name }) => name)
  const unknown = names.find((name) => !poolNames.includes(name))
  if (unknown !== undefined)
    throw new CommandRefused(`There is no IPAddressPool ${JSON.stringify(unknown)}${didYouMean(unknown, poolNames) || '.'}`)
  return {
    plan: names.length === 0 ? plan : { pools: plan.pools.filter(({ view }) => names.includes(view.name)), outside: [] },
    index,
    held: releaseHold === undefined || awaitsFirstPool(facts) ? null : describeHeldRelease(releaseHold, namespace),
    notes: [...facts.faults.map(({ where, message }) => `${where}: ${message}`), ...unknownNames],
  }
}
