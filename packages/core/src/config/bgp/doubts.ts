/** Warnings about valid BGP objects that do not do what their author probably expects. */
import { familyOf } from '@clarion/inet'
import { type ConfigFault, faultAt } from '../fault.ts'
import { annotationField, PREPEND } from './annotations.ts'
import { type BgpAdvertisementView, type BgpConfig, type BgpPeerView, isForPeer } from './bgp-config.ts'
import type { Placement } from './local-pref.ts'

/**
 * Few nodes reboot faster than this. A node that is back within the hold time resets its old connection. The router takes that for a
 * graceful restart, and keeps the routes although the node cannot forward yet. With a hold time up to this limit, the session ends first.
 */
const FASTEST_REBOOT_MS = 10_000

/** `placement` resolves node selectors to the existing nodes. */
export function findDoubts({ peers, advertisements }: BgpConfig, placement: Placement): readonly ConfigFault[] {
  return [
    ...peers.flatMap((peer) => [...doubtPeer(peer, placement)]),
    ...advertisements.flatMap((advertisement) => [...doubtAdvertisement(advertisement, peers)]),
  ]
}

function* doubtPeer(
  { name, timers, bfdProfile, gracefulRestart, routerId, nodeSelectors }: BgpPeerView,
  placement: Placement,
): Iterable<ConfigFault> {
  const at = (field: string) => ({ object: `BGPPeer/${name}`, field })
  if (timers.hold === 0 && bfdProfile === undefined) {
    yield faultAt(
      at('spec.holdTime'),
      'HoldTimeZero',
      '0s',
      'with a hold time of 0 and no BFD, the router keeps the routes of a dead node',
    )
  }
  const endsBeforeReboot = timers.hold !== undefined && timers.hold > 0 && timers.hold <= FASTEST_REBOOT_MS
  if (gracefulRestart && bfdProfile === undefined && !endsBeforeReboot) {
    yield faultAt(
      at('spec.enableGracefulRestart'),
      'GracefulRestartWithoutBFD',
      'true',
      'with graceful restart and no BFD, the router may keep the routes of a rebooting node for the restart time',
    )
  }
  if (routerId === undefined) return
  if (familyOf(routerId) === 'ipv6') {
    yield faultAt(at('spec.routerID'), 'FieldWithoutEffect', routerId, 'an IPv6 address has no effect as a router ID')
  } else if (placement.nodesOf(nodeSelectors).size > 1) {
    yield faultAt(
      at('spec.routerID'),
      'RouterIDShared',
      routerId,
      'several nodes use this router ID, and a router may accept only one of them',
    )
  }
}

const isInternal = ({ peerASN, myASN }: BgpPeerView): boolean => peerASN === 'internal' || peerASN === myASN

function* doubtAdvertisement(advertisement: BgpAdvertisementView, all: readonly BgpPeerView[]): Iterable<ConfigFault> {
  const { name, localPref, prepend = 0 } = advertisement
  if (localPref === 0 && prepend === 0) return
  const at = (field: string) => ({ object: `BGPAdvertisement/${name}`, field })
  const peers = all.filter((peer) => isForPeer(advertisement, peer))
  if (peers.length === 0) return
  if (localPref > 0 && !peers.some(isInternal)) {
    yield faultAt(at('spec.localPref'), 'FieldWithoutEffect', String(localPref), 'localPref has no effect on peers in another AS')
  }
  if (prepend > 0 && peers.every(isInternal)) {
    yield faultAt(
      at(advertisement.isPrependInSpec ? 'spec.asPathPrepend' : annotationField(PREPEND)),
      'FieldWithoutEffect',
      String(prepend),
      'prepending has no effect on peers in the same AS',
    )
  }
}
