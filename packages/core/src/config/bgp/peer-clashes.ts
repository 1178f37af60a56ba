/**
 * Finds pairs of BGPPeers that clash on a node which both select. MetalLB checks pairs only in its FRR modes. Two sessions with one
 * router make no sense in any mode, so they are an error here. What only MetalLB's FRR configuration cannot express is a warning.
 */
import type { Family } from '@clarion/inet'
import { byText, type ConfigFault, type ConfigFaultWord, faultAt, quote } from '../fault.ts'
import type { Selector } from '../selector.ts'
import { annotationField, DEFAULT_GATEWAY } from './annotations.ts'
import type { Placement } from './local-pref.ts'

/** The fields of a BGPPeer that are compared with those of other peers. */
export interface Seat {
  readonly name: string
  readonly nodeSelectors: readonly Selector[]
  /** The peer's address or interface. It is empty if neither is given. */
  readonly at: string
  /** Set for a peer at the default gateway. `at` is then a placeholder, but must not clash either, because older speakers compare it. */
  readonly gateway?: Family | undefined
  readonly vrf: string
  readonly port: number
  readonly myASN: number
  readonly routerId: string
}

interface Rule {
  readonly fault: ConfigFaultWord
  readonly field: string
  /** Only peers with the same group are compared. A peer whose group is undefined is compared with none. */
  readonly group: (seat: Seat) => string | undefined
  readonly clash: (seat: Seat, first: Seat) => boolean
  readonly entry: (seat: Seat) => string
  readonly what: (seat: Seat, first: Seat) => string
}

const whereOf = ({ at, vrf }: Seat) => (vrf === '' ? at : `${at}-vrf-${vrf}`)
const other = (first: Seat) => `BGPPeer/${first.name}, which has a node in common`

const REFUSED: readonly Rule[] = [
  {
    fault: 'PeerTwice',
    field: 'metadata.name',
    group: (seat) => (seat.at === '' ? undefined : `${whereOf(seat)} ${seat.port}`),
    clash: () => true,
    entry: whereOf,
    what: (seat, first) => `peer ${quote(whereOf(seat))} already exists as ${other(first)}`,
  },
  {
    fault: 'PeerTwice',
    field: annotationField(DEFAULT_GATEWAY),
    group: ({ gateway, vrf, port }) => gateway && `${gateway} ${vrf} ${port}`,
    clash: (seat, first) => seat.at !== first.at,
    entry: ({ gateway }) => `gateway-${gateway}`,
    what: (seat, first) => `peer ${quote(`gateway-${seat.gateway}`)} already exists as ${other(first)}`,
  },
]

const WARNED: readonly Rule[] = [
  {
    fault: 'PeerAddressShared',
    field: 'spec.peerPort',
    group: (seat) => (seat.at === '' ? undefined : whereOf(seat)),
    clash: (seat, first) => seat.port !== first.port,
    entry: ({ port }) => String(port),
    what: (seat, first) =>
      `${other(first)}, is at ${quote(whereOf(seat))} too, on port ${first.port}; MetalLB's FRR modes refuse that`,
  },
  {
    fault: 'RouterIDsDiffer',
    field: 'spec.routerID',
    group: () => '',
    clash: (seat, first) => seat.routerId !== first.routerId,
    entry: ({ routerId }) => routerId,
    what: (_, first) => `${other(first)}, has ${first.routerId || 'none'}; MetalLB's FRR modes refuse different router IDs`,
  },
  {
    fault: 'OwnASNsDiffer',
    field: 'spec.myASN',
    group: ({ vrf }) => vrf,
    clash: (seat, first) => seat.myASN !== first.myASN,
    entry: ({ myASN }) => String(myASN),
    what: (_, first) => `${other(first)}, has ${first.myASN}; MetalLB's FRR modes refuse different AS numbers in one VRF`,
  },
]

export function findClashes(
  seats: readonly Seat[],
  placement: Placement,
): { readonly faults: readonly ConfigFault[]; readonly warnings: readonly ConfigFault[] } {
  const find = (rules: readonly Rule[]) => rules.flatMap((rule) => clashesBy(rule, seats, placement))
  return {
    faults: find(REFUSED).map(({ said, seat, first }) => ({
      ...said,
      nodes: placement.commonNodes(seat.nodeSelectors, first.nodeSelectors),
    })),
    warnings: find(WARNED).map(({ said }) => said),
  }
}

/**
 * Applies one rule. On each node, every peer of a group is compared only with the first by name: if two peers differ, one of them differs
 * from the first. So a thousand peers do not cause a million comparisons. Each peer is reported at most once.
 */
function clashesBy({ fault, field, group, clash, entry, what }: Rule, seats: readonly Seat[], placement: Placement) {
  const groupsOfSeveral = [...Map.groupBy(seats, group)].filter(([key, { length }]) => key !== undefined && length > 1)
  const clashesWith = new Map<Seat, Seat>()
  for (const [, inGroup] of groupsOfSeveral) {
    const [sample] = inGroup
    if (sample === undefined || inGroup.every((seat) => seat === sample || !clash(seat, sample))) continue
    for (const [first, ...others] of placement.meetings(inGroup)) {
      if (first === undefined) continue
      for (const seat of others) {
        const before = clashesWith.get(seat)
        if (clash(seat, first) && (before === undefined || byText(first.name, before.name) < 0)) clashesWith.set(seat, first)
      }
    }
  }
  return [...clashesWith].map(([seat, first]) => ({
    said: faultAt({ object: `BGPPeer/${seat.name}`, field }, fault, entry(seat), what(seat, first)),
    seat,
    first,
  }))
}
