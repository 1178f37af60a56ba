/**
 * Finds pairs of BGPPeers that clash on a node which both select. MetalLB checks pairs only in its FRR modes. Two sessions with one address
 * and port of a router make no sense in any mode, so they are an error here. What only MetalLB's FRR configuration cannot express is a
 * warning.
 */
import type { Family } from '@clarion/inet'
import { byText, type ConfigFault, type ConfigFaultWord, faultAt, quote } from '../fault.ts'
import type { Selector } from '../selector.ts'
import { annotationField, DEFAULT_GATEWAY } from './annotations.ts'
import type { Placement } from './local-pref.ts'

/** The fields of a BGPPeer that are compared with those of other peers. */
export interface PeerIdentity {
  readonly name: string
  readonly nodeSelectors: readonly Selector[]
  /** The peer's address or interface. It is empty if neither is given. */
  readonly at: string
  /** Set for a peer at the default gateway. `at` is then a placeholder, but must not clash either, because MetalLB would refuse that. */
  readonly gateway?: Family | undefined
  readonly vrf: string
  readonly port: number
  readonly myASN: number
  readonly routerId: string
}

/** One check of pairs. `peer` is the one that gets the fault, and `first` the one that it clashes with. */
interface Rule {
  readonly fault: ConfigFaultWord
  readonly field: string
  /** Only peers with the same group are compared. A peer whose group is undefined is compared with none. */
  readonly group: (peer: PeerIdentity) => string | undefined
  readonly clash: (peer: PeerIdentity, first: PeerIdentity) => boolean
  /** Returns the faulty value, and `what` the message. */
  readonly entry: (peer: PeerIdentity) => string
  readonly what: (peer: PeerIdentity, first: PeerIdentity) => string
}

const whereOf = ({ at, vrf }: PeerIdentity) => (vrf === '' ? at : `${at}-vrf-${vrf}`)
const other = (first: PeerIdentity) => `BGPPeer/${first.name}, which has a node in common`

const REFUSED: readonly Rule[] = [
  {
    fault: 'PeerTwice',
    field: 'metadata.name',
    group: (peer) => (peer.at === '' ? undefined : `${whereOf(peer)} ${peer.port}`),
    clash: () => true,
    entry: whereOf,
    what: (peer, first) => `peer ${quote(whereOf(peer))} already exists as ${other(first)}`,
  },
  {
    fault: 'PeerTwice',
    field: annotationField(DEFAULT_GATEWAY),
    group: ({ gateway, vrf, port }) => gateway && `${gateway} ${vrf} ${port}`,
    // Equal placeholders are already reported by the rule above.
    clash: (peer, first) => peer.at !== first.at,
    entry: ({ gateway }) => `gateway-${gateway}`,
    what: (peer, first) => `peer ${quote(`gateway-${peer.gateway}`)} already exists as ${other(first)}`,
  },
]

const WARNED: readonly Rule[] = [
  {
    fault: 'PeerAddressShared',
    field: 'spec.peerPort',
    group: (peer) => (peer.at === '' ? undefined : whereOf(peer)),
    clash: (peer, first) => peer.port !== first.port,
    entry: ({ port }) => String(port),
    what: (peer, first) =>
      `${other(first)}, is at ${quote(whereOf(peer))} too, on port ${first.port}; MetalLB's FRR modes refuse that`,
  },
  {
    fault: 'RouterIDsDiffer',
    field: 'spec.routerID',
    group: () => '',
    clash: (peer, first) => peer.routerId !== first.routerId,
    entry: ({ routerId }) => routerId,
    what: (_, first) => `${other(first)}, has ${first.routerId || 'none'}; MetalLB's FRR modes refuse different router IDs`,
  },
  {
    fault: 'OwnASNsDiffer',
    field: 'spec.myASN',
    group: ({ vrf }) => vrf,
    clash: (peer, first) => peer.myASN !== first.myASN,
    entry: ({ myASN }) => String(myASN),
    what: (_, first) => `${other(first)}, has ${first.myASN}; MetalLB's FRR modes refuse different AS numbers in one VRF`,
  },
]

/** `peers` must be sorted by name. */
export function findClashes(
  peers: readonly PeerIdentity[],
  placement: Placement,
): { readonly faults: readonly ConfigFault[]; readonly warnings: readonly ConfigFault[] } {
  const find = (rules: readonly Rule[]) => rules.flatMap((rule) => clashesBy(rule, peers, placement))
  return {
    faults: find(REFUSED).map(({ problem, peer, first }) => ({
      ...problem,
      nodes: placement.commonNodes(peer.nodeSelectors, first.nodeSelectors),
    })),
    warnings: find(WARNED).map(({ problem }) => problem),
  }
}

/**
 * Applies one rule. On each node, every peer of a group is compared only with the first by name: if two peers differ, one of them differs
 * from the first. So a thousand peers do not cause a million comparisons. Each peer is reported at most once.
 */
function clashesBy({ fault, field, group, clash, entry, what }: Rule, peers: readonly PeerIdentity[], placement: Placement) {
  const groupsOfSeveral = [...Map.groupBy(peers, group)].filter(([key, { length }]) => key !== undefined && length > 1)
  const clashesWith = new Map<PeerIdentity, PeerIdentity>()
  for (const [, inGroup] of groupsOfSeveral) {
    const [sample] = inGroup
    // If no peer of the group clashes with the first, no two of them clash, and the nodes need not be resolved.
    if (sample === undefined || inGroup.every((peer) => peer === sample || !clash(peer, sample))) continue
    for (const [first, ...others] of placement.groupByNode(inGroup)) {
      if (first === undefined) continue
      for (const peer of others) {
        const before = clashesWith.get(peer)
        if (clash(peer, first) && (before === undefined || byText(first.name, before.name) < 0)) clashesWith.set(peer, first)
      }
    }
  }
  return [...clashesWith].map(([peer, first]) => ({
    problem: faultAt({ object: `BGPPeer/${peer.name}`, field }, fault, entry(peer), what(peer, first)),
    peer,
    first,
  }))
}
