import type { BGPPeerSpec } from '../objects.ts'
import type { FaultRow } from './fault-row.ts'
import { bgpAdvertisementObject, gatewayObject, inRack, peerObject, profileObject, racks } from './objects.ts'

const one = (spec: Partial<BGPPeerSpec>) => ({ peers: [peerObject('x', spec)], bfdProfiles: [profileObject('fast')] })
const two = (a: Partial<BGPPeerSpec>, b: Partial<BGPPeerSpec>) => ({ peers: [peerObject('b', b), peerObject('a', a)] })
const SAME = { peerAddress: '10.0.0.1' }
const R1 = { nodeSelectors: [inRack('r1')] }
const R2 = { nodeSelectors: [inRack('r2')] }
const NODES = racks({ n1: 'r1', n2: 'r2' })
const PASSWORD = 'a secret nobody should read'

/** Faults of BGPPeers. */
export const ROWS_OF_PEERS: readonly FaultRow[] = [
  { when: 'myASN is 0', written: one({ myASN: 0 }), found: ['OwnASNMissing BGPPeer/x spec.myASN 0'] },
  {
    when: 'neither peerASN nor dynamicASN',
    written: one({ peerASN: undefined }),
    found: ['PeerASNUnclear BGPPeer/x spec.peerASN'],
  },
  { when: 'peerASN is 0', written: one({ peerASN: 0 }), found: ['PeerASNUnclear BGPPeer/x spec.peerASN'] },
  {
    when: 'both peerASN and dynamicASN',
    written: one({ dynamicASN: 'external' }),
    found: ['PeerASNUnclear BGPPeer/x spec.dynamicASN external'],
  },
  {
    when: 'an invalid dynamicASN',
    written: one({ peerASN: undefined, dynamicASN: 'any' }),
    found: ['DynamicASNInvalid BGPPeer/x spec.dynamicASN any'],
  },
  { when: 'any of our own AS', written: one({ peerASN: undefined, dynamicASN: 'internal' }), found: [] },
  {
    when: 'ebgpMultiHop inside an AS',
    written: one({ peerASN: 64_500, ebgpMultiHop: true }),
    found: ['MultiHopWithinAS BGPPeer/x spec.ebgpMultiHop true'],
  },
  {
    when: 'neither peerAddress nor interface',
    written: one({ peerAddress: undefined }),
    found: ['PeerAddressUnclear BGPPeer/x spec.peerAddress'],
  },
  {
    when: 'both peerAddress and interface',
    written: one({ interface: 'eth0' }),
    found: ['PeerAddressUnclear BGPPeer/x spec.interface eth0'],
  },
  { when: 'only an interface', written: one({ peerAddress: '', interface: 'eth0' }), found: [] },
  {
    when: 'invalid addresses',
    written: one({ peerAddress: '10.0.0.300', sourceAddress: 'eth0', routerID: '1' }),
    found: [
      'PeerAddressInvalid BGPPeer/x spec.peerAddress 10.0.0.300',
      'PeerAddressInvalid BGPPeer/x spec.routerID 1',
      'PeerAddressInvalid BGPPeer/x spec.sourceAddress eth0',
    ],
    fragment: 'invalid BGPPeer address',
  },
  { when: 'a hold time under 3s', written: one({ holdTime: '2999ms' }), found: ['TimerInvalid BGPPeer/x spec.holdTime 2999ms'] },
  {
    when: 'a hold time of 0 or 3s',
    written: { peers: [peerObject('x', { holdTime: '0s' }), peerObject('y', { holdTime: '3s' })] },
    found: ['HoldTimeZero BGPPeer/x spec.holdTime 0s'],
  },
  {
    when: 'graceful restart without BFD',
    written: one({ enableGracefulRestart: true }),
    found: ['GracefulRestartWithoutBFD BGPPeer/x spec.enableGracefulRestart true'],
  },
  {
    when: 'graceful restart with a hold time that outlasts a reboot',
    written: one({ enableGracefulRestart: true, holdTime: '11s' }),
    found: ['GracefulRestartWithoutBFD BGPPeer/x spec.enableGracefulRestart true'],
  },
  { when: 'graceful restart with a short hold time', written: one({ enableGracefulRestart: true, holdTime: '10s' }), found: [] },
  { when: 'graceful restart with BFD', written: one({ enableGracefulRestart: true, bfdProfile: 'fast' }), found: [] },
  { when: 'an invalid hold time', written: one({ holdTime: '90' }), found: ['TimerInvalid BGPPeer/x spec.holdTime 90'] },
  {
    when: 'a keepalive below zero',
    written: one({ keepaliveTime: '-1s' }),
    found: ['TimerInvalid BGPPeer/x spec.keepaliveTime -1s'],
  },
  {
    when: 'a keepalive longer than the hold time',
    written: one({ holdTime: '9s', keepaliveTime: '10s' }),
    found: ['KeepaliveLongerThanHold BGPPeer/x spec.keepaliveTime 10s'],
  },
  { when: 'a keepalive as long as the hold time', written: one({ holdTime: '9s', keepaliveTime: '9s' }), found: [] },
  {
    when: 'a connect time that is no whole second',
    written: one({ connectTime: '1500ms' }),
    found: ['TimerInvalid BGPPeer/x spec.connectTime 1500ms'],
  },
  {
    when: 'both password and passwordSecret',
    written: one({ password: PASSWORD, passwordSecret: { name: 'bgp' } }),
    found: ['PasswordTwice BGPPeer/x spec.passwordSecret bgp'],
  },
  { when: 'a passwordSecret, there or not: it is not read', written: one({ passwordSecret: { name: 'bgp' } }), found: [] },
  {
    when: 'a missing profile',
    written: one({ bfdProfile: 'slow' }),
    found: ['ProfileUnknown BGPPeer/x spec.bfdProfile slow'],
  },
  { when: 'a profile that is there', written: one({ bfdProfile: 'fast' }), found: [] },
  {
    when: 'several faults at once',
    written: one({ myASN: 0, bfdProfile: 'slow', holdTime: '1s' }),
    found: [
      'ProfileUnknown BGPPeer/x spec.bfdProfile slow',
      'TimerInvalid BGPPeer/x spec.holdTime 1s',
      'OwnASNMissing BGPPeer/x spec.myASN 0',
    ],
  },
  {
    when: 'an invalid selector',
    written: one({ nodeSelectors: [inRack()] }),
    found: [`SelectorInvalid BGPPeer/x spec.nodeSelectors[0] ${JSON.stringify(inRack())}`],
  },
  {
    when: 'a field without effect',
    written: one({ disableMP: true }),
    found: ['FieldWithoutEffect BGPPeer/x spec.disableMP true'],
  },
  {
    when: 'the AS of the peer as localASN',
    written: one({ localASN: 64_512 }),
    found: ['LocalASNOfPeer BGPPeer/x spec.localASN 64512'],
  },
  {
    when: 'an IPv6 router ID',
    written: one({ routerID: 'fc00::1' }),
    found: ['FieldWithoutEffect BGPPeer/x spec.routerID fc00::1'],
  },
  {
    when: 'one router ID for all nodes',
    written: one({ routerID: '10.0.0.7' }),
    nodes: NODES,
    found: ['RouterIDShared BGPPeer/x spec.routerID 10.0.0.7'],
  },
  {
    when: 'annotations that are misspelt or misplaced',
    written: {
      peers: [{ ...peerObject('x'), annotations: { 'clarion.dev/take-over': 'yes', 'clarion.dev/med': '5' } }],
      advertisements: [{ ...bgpAdvertisementObject('a'), annotations: { 'clarion.dev/as-path-prepend': '11' } }],
    },
    found: [
      'AnnotationIgnored BGPAdvertisement/a metadata.annotations[clarion.dev/as-path-prepend] 11',
      'AnnotationIgnored BGPPeer/x metadata.annotations[clarion.dev/med] 5',
      'AnnotationIgnored BGPPeer/x metadata.annotations[clarion.dev/take-over] yes',
    ],
  },
  {
    when: 'a local preference for external peers',
    written: { ...one({}), advertisements: [bgpAdvertisementObject('a', { localPref: 7 })] },
    found: ['FieldWithoutEffect BGPAdvertisement/a spec.localPref 7'],
  },
  {
    when: 'prepending for internal peers',
    written: {
      ...one({ peerASN: 64_500 }),
      advertisements: [{ ...bgpAdvertisementObject('a', { localPref: 7 }), annotations: { 'clarion.dev/as-path-prepend': '2' } }],
    },
    found: ['FieldWithoutEffect BGPAdvertisement/a metadata.annotations[clarion.dev/as-path-prepend] 2'],
  },
  {
    when: 'asPathPrepend for internal peers, beside an annotation with another number',
    written: {
      ...one({ peerASN: 64_500 }),
      advertisements: [
        {
          ...bgpAdvertisementObject('a', { localPref: 7, asPathPrepend: 3 }),
          annotations: { 'clarion.dev/as-path-prepend': '2' },
        },
      ],
    },
    found: [
      'AnnotationIgnored BGPAdvertisement/a metadata.annotations[clarion.dev/as-path-prepend] 2',
      'FieldWithoutEffect BGPAdvertisement/a spec.asPathPrepend 3',
    ],
  },
  {
    when: 'one name twice',
    written: { peers: [peerObject('x'), peerObject('x', SAME)] },
    found: ['PeerNameTwice BGPPeer/x metadata.name x'],
  },
  {
    when: 'two identical peers',
    written: two(SAME, SAME),
    found: ['PeerTwice BGPPeer/b metadata.name 10.0.0.1'],
    fragment: 'already exists',
  },
  {
    when: 'two peers in one VRF at one address, written in two ways',
    written: two({ peerAddress: 'fc00:0::1', vrf: 'red' }, { peerAddress: 'fc00::1', vrf: 'red', myASN: 64_500, holdTime: '9s' }),
    found: ['PeerTwice BGPPeer/b metadata.name fc00::1-vrf-red'],
  },
  {
    when: 'two peers at one interface',
    written: two({ interface: 'eth0', peerAddress: '' }, { interface: 'eth0', peerAddress: '' }),
    found: ['PeerTwice BGPPeer/b metadata.name eth0'],
  },
  { when: 'one address in two VRFs', written: two({ ...SAME, vrf: 'red' }, SAME), found: [] },
  { when: 'one address from two sets of nodes', written: two({ ...SAME, ...R1 }, { ...SAME, ...R2 }), nodes: NODES, found: [] },
  { when: 'one address with two selectors, and no known node', written: two({ ...SAME, ...R1 }, { ...SAME, ...R2 }), found: [] },
  {
    when: 'one address with one selector, and no known node',
    written: two({ ...SAME, ...R1 }, { ...SAME, ...R1 }),
    found: ['PeerTwice BGPPeer/b metadata.name 10.0.0.1'],
  },
  {
    when: 'one address with and without a selector, and no known node',
    written: two({ ...SAME, ...R1 }, SAME),
    found: ['PeerTwice BGPPeer/b metadata.name 10.0.0.1'],
  },
  {
    when: 'two peers at one address with a node in common',
    written: two({ ...SAME, ...R1 }, SAME),
    nodes: NODES,
    found: ['PeerTwice BGPPeer/b metadata.name 10.0.0.1'],
  },
  {
    when: 'two peers at one address and two ports: some BGP programs accept them',
    written: two(SAME, { ...SAME, peerPort: 1179 }),
    found: ['PeerAddressShared BGPPeer/b spec.peerPort 1179'],
  },
  {
    when: 'two router IDs on a node',
    written: two({ routerID: '10.0.0.7' }, { routerID: '10.0.0.8' }),
    found: ['RouterIDsDiffer BGPPeer/b spec.routerID 10.0.0.8'],
  },
  { when: 'two router IDs on two nodes', written: two({ routerID: '10.0.0.7', ...R1 }, R2), nodes: NODES, found: [] },
  { when: 'two AS numbers on a node', written: two({ myASN: 1 }, { myASN: 2 }), found: ['OwnASNsDiffer BGPPeer/b spec.myASN 2'] },
  { when: 'two AS numbers in two VRFs', written: two({ myASN: 1 }, { myASN: 2, vrf: 'red' }), found: [] },
  { when: 'a gateway of each family', written: { peers: [gatewayObject('a', 'ipv4'), gatewayObject('b', 'ipv6')] }, found: [] },
  {
    when: 'a gateway of no family',
    written: { peers: [gatewayObject('a', 'true')] },
    found: ['AnnotationIgnored BGPPeer/a metadata.annotations[clarion.dev/default-gateway] true'],
  },
  {
    when: 'one gateway twice',
    written: { peers: [gatewayObject('a', 'ipv4'), gatewayObject('b', 'ipv4', { interface: 'other' })] },
    found: ['PeerTwice BGPPeer/b metadata.annotations[clarion.dev/default-gateway] gateway-ipv4'],
  },
  {
    when: 'two gateways with one placeholder',
    written: { peers: [gatewayObject('a', 'ipv4'), gatewayObject('b', 'ipv6', { interface: 'gateway-ipv4' })] },
    found: ['PeerTwice BGPPeer/b metadata.name gateway-ipv4'],
  },
  ...[undefined, '0.0.0.0', '0::0'].map((peerAddress) => ({
    when: `a gateway with the address ${peerAddress}, which would harm 0.4`,
    written: { peers: [gatewayObject('a', 'ipv4', { interface: undefined, peerAddress })] },
    found: ['PeerAddressUnclear BGPPeer/a spec.interface'],
    fragment: 'write interface: gateway-ipv4',
  })),
]

export const A_PASSWORD = PASSWORD
