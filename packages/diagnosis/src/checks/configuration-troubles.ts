import type { ConfigFault } from '@clarion/core'
import { faultWithoutObject } from '@clarion/core'
import { type Evidence, hasOtherAnnouncer } from '../evidence/evidence.ts'
import { describeHeldRelease } from '../reports/address-words.ts'
import { remedyFor } from '../reports/remedies.ts'
import type { Trouble } from './trouble.ts'

const FAULTS_PAGE = 'docs/reference/configuration-faults.md'

export function findConfigurationTroubles({ connection, allocation, services }: Evidence): readonly Trouble[] {
  const { facts, namespace } = connection
  const unreadable = facts.faults.map(
    ({ where, message }): Trouble => ({
      kind: 'configuration',
      name: where,
      state: 'unreadable',
      message,
      remedy: 'correct the field that the message names',
    }),
  )
  if (allocation.isBlind) return unreadable
  const { config, faults, bgpFaults, warnings, blocked } = allocation
  const held = blocked &&
    config && { kind: 'held-release' as const, state: 'release held', ...describeHeldRelease(blocked, namespace) }
  const noPools = {
    message: 'there is no IPAddressPool, so no Service can get an address',
    remedy: remedyFor({ why: 'NoPools' }, namespace),
  }
  // The Services of a pool without an advertisement have the same trouble, and a more exact remedy.
  const silentPools = new Set(services.unanswered.map(({ allocatedFromPool }) => `IPAddressPool/${allocatedFromPool}`))
  const isMeant = ({ fault, object }: ConfigFault) =>
    (fault === 'PoolNotAdvertised' || fault === 'PoolOnlyBGPAdvertised') &&
    (silentPools.has(object) || hasOtherAnnouncer(connection))
  return [
    ...(held ? Array.from(blocked.lost.keys(), (name): Trouble => ({ ...held, name, is: 'service' })) : []),
    ...[...faults, ...bgpFaults].map((fault) => describeFault('configuration', 'refused', fault)),
    ...unreadable,
    ...(config?.pools.length === 0 ? [{ kind: 'no-pools', name: 'Address pools', state: 'none', ...noPools } as const] : []),
    ...warnings.filter((one) => !isMeant(one)).map((fault) => describeFault('warning', 'probably a mistake', fault)),
  ]
}

function describeFault(kind: Trouble['kind'], state: string, fault: ConfigFault): Trouble {
  const { object: name, fault: why, field, entry } = fault
  if (why !== 'PoolUnknown' && why !== 'PeerUnknown')
    return { kind, name, state, why, message: faultWithoutObject(fault), remedy: `${FAULTS_PAGE} has the fix for ${why}` }
  const message = `${field} names ${JSON.stringify(entry)}, which does not exist`
  const remedy = `correct the name, or create the ${why === 'PoolUnknown' ? 'IPAddressPool' : 'BGPPeer'}`
  return { kind, name, state: 'unknown name', why, message, remedy }
}
