/**
 * The effect of an object on the configuration, before it is written: one function for each kind, for an admission webhook. As in MetalLB
 * a fault refuses, and references that depend on the order in which objects are made refuse nothing; unlike there
 *  - a fault that existed elsewhere refuses no object;
 *  - an edit of a pool is also compared with the advertisements; their faults are warnings, as are all faults that MetalLB accepts.
 */

import type { ClusterNetworks } from './cluster-networks.ts'
import { addressesOf } from './duplicate-pools.ts'
import { type ConfigFault, type ConfigFaultWord, faultAt, nameNodes, sortFaults } from './fault.ts'
import type {
  BFDProfileSpec,
  BGPAdvertisementSpec,
  BGPPeerSpec,
  BgpObjects,
  CommunitySpec,
  ConfigObject,
  ConfigObjects,
  IPAddressPoolSpec,
  L2AdvertisementSpec,
} from './objects.ts'
import { readConfig } from './read-config.ts'

/** The existing objects. More kinds allow more warnings; refusals need the kinds that MetalLB lists for each (metallb-compatibility.md#admission). */
export interface Existing extends ConfigObjects, ClusterNetworks {}

export interface Verdict {
  /** Any of them refuses the object. */
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
}

/**
 * Compared with pools. A new pool may have the addresses of another one: this is how a tool that deletes last renames a pool. Until then the
 * configuration has a fault, and the last valid one stays in force.
 */
export function validatePool(incoming: ConfigObject<IPAddressPoolSpec>, existing: Existing): Verdict {
  const after = { ...existing, pools: replaced(existing.pools, incoming) }
  const verdict = validateChange(existing, after, `IPAddressPool/${incoming.name}`)
  const isNew = !existing.pools.some(({ name }) => name === incoming.name)
  const former = isNew ? existing.pools.find((pool) => addressesOf(pool) === addressesOf(incoming)) : undefined
  if (former === undefined || verdict.faults.some(({ fault }) => fault !== 'AddressesOverlap')) return verdict
  const what = `IPAddressPool/${former.name} has the same addresses: no change of the configuration takes effect until one of the two is deleted`
  const place = { object: `IPAddressPool/${incoming.name}`, field: 'spec.addresses' }
  return { faults: [], warnings: sortFaults([...verdict.warnings, faultAt(place, 'PoolTwice', former.name, what)]) }
}

/** Compares it with L2Advertisements and pools. */
export function validateL2Advertisement(incoming: ConfigObject<L2AdvertisementSpec>, existing: Existing): Verdict {
  const after = { ...existing, l2Advertisements: replaced(existing.l2Advertisements, incoming) }
  return validateChange(existing, after, `L2Advertisement/${incoming.name}`)
}

/** Compares it with BGPAdvertisements, pools and nodes. */
export function validateBGPAdvertisement(incoming: ConfigObject<BGPAdvertisementSpec>, existing: Existing): Verdict {
  const advertisements = replaced(bgpOf(existing).advertisements, incoming)
  const after = withBgp(existing, { advertisements })
  return validateChange(existing, after, `BGPAdvertisement/${incoming.name}`)
}

/** Compares it with BGPPeers and nodes. */
export function validateBGPPeer(incoming: ConfigObject<BGPPeerSpec>, existing: Existing): Verdict {
  const after = withBgp(existing, { peers: replaced(bgpOf(existing).peers, incoming) })
  return validateChange(existing, after, `BGPPeer/${incoming.name}`)
}

/** Checks it alone. */
export function validateBFDProfile(incoming: ConfigObject<BFDProfileSpec>, existing: Existing): Verdict {
  const after = withBgp(existing, { bfdProfiles: replaced(bgpOf(existing).bfdProfiles, incoming) })
  return validateChange(existing, after, `BFDProfile/${incoming.name}`)
}

/** Compares it with Communities. */
export function validateCommunity(incoming: ConfigObject<CommunitySpec>, existing: Existing): Verdict {
  const after = withBgp(existing, { communities: replaced(bgpOf(existing).communities, incoming) })
  return validateChange(existing, after, `Community/${incoming.name}`)
}

/** The only deletion that is refused: of a profile that a session uses. */
export function validateBFDProfileDeletion(name: string, existing: Existing): Verdict {
  const users = bgpOf(existing).peers.filter(({ spec }) => spec.bfdProfile === name)
  const faults = users.map((peer) =>
    faultAt(
      { object: `BFDProfile/${name}`, field: 'metadata.name' },
      'ProfileInUse',
      peer.name,
      `failed to delete BFDProfile ${name}, used by BGPPeer ${peer.name}`, // MetalLB's words
    ),
  )
  return { faults: sortFaults(faults), warnings: [] }
}

/** A fault that later objects may fix refuses nothing, and no webhook of MetalLB refuses pools because of echo mode. */
const LATER: ReadonlySet<ConfigFaultWord> = new Set(['CommunityUnknown', 'ProfileUnknown', 'EchoWithIPv6'])
/** A pool has this warning until its advertisement exists, which is mostly written after it. The webhook warns of silenced Services instead. */
const TOO_EARLY: ReadonlySet<ConfigFaultWord> = new Set(['PoolNotAdvertised', 'PoolOnlyBGPAdvertised'])

/** Faults of objects of its own kind refuse it, if it causes them. */
function validateChange(before: Existing, after: Existing, incoming: string): Verdict {
  const kind = incoming.slice(0, incoming.indexOf('/') + 1)
  const known = new Set(everythingWrong(before).map(({ message }) => message))
  const why = everythingWrong(after).filter(({ object, message }) => object === incoming || !known.has(message))
  const refuses = ({ fault, object, isWarning }: Found) => !isWarning && !LATER.has(fault) && object.startsWith(kind)
  const plain = (found: readonly Found[]) => sortFaults(found.map(({ isWarning: _, ...fault }) => nameNodes(fault)))
  return {
    faults: plain(why.filter(refuses)),
    warnings: plain(why.filter((found) => !refuses(found) && !TOO_EARLY.has(found.fault))),
  }
}

interface Found extends ConfigFault {
  readonly isWarning: boolean
}

function everythingWrong(existing: Existing): readonly Found[] {
  const read = readConfig(existing, existing)
  const faults = [...('faults' in read ? read.faults : []), ...read.bgpFaults]
  return [
    ...faults.map((fault) => ({ ...fault, isWarning: false })),
    ...read.warnings.map((fault) => ({ ...fault, isWarning: true })),
  ]
}

function replaced<T extends { readonly name: string }>(list: readonly T[], incoming: T): readonly T[] {
  return [...list.filter(({ name }) => name !== incoming.name), incoming]
}

function bgpOf({ bgp }: Existing): BgpObjects {
  return bgp ?? { advertisements: [], peers: [], bfdProfiles: [], communities: [] }
}

function withBgp(existing: Existing, part: Partial<BgpObjects>): Existing {
  return { ...existing, bgp: { ...bgpOf(existing), ...part } }
}
