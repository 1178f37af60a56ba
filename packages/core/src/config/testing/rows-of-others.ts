import { ip } from '../../../../inet/src/testing/addresses.ts'
import { cidrs } from '../../allocate/testing/views.ts'
import type { FaultRow } from './fault-row.ts'
import { advertisementObject, bgpAdvertisementObject, communityObject, peerObject, poolObject, profileObject } from './objects.ts'

const pools = [poolObject('web', ['10.0.0.0/24'])]
const x = (interfaces: readonly string[]) => ({ pools, l2Advertisements: [advertisementObject('x', { interfaces })] })
const AT = 'L2Advertisement/x spec.interfaces'

/** Pools, L2Advertisements, Communities and BFDProfiles, and references to missing objects. */
export const ROWS_OF_OTHERS: readonly FaultRow[] = [
  {
    when: 'a pool without addresses',
    written: { pools: [poolObject('web', [])] },
    found: ['PoolWithoutAddresses IPAddressPool/web spec.addresses'],
  },
  {
    when: 'invalid annotations',
    written: {
      pools: [
        poolObject('web', ['10.0.0.0/24'], {
          annotations: {
            'clarion.dev/rest-released': '1d',
            'clarion.dev/order': 'random',
            'clarion.dev/conflict': 'fight',
            'clarion.dev/changing-range': 'true',
          },
        }),
      ],
    },
    found: [
      'ChangingRangeInvalid IPAddressPool/web metadata.annotations[clarion.dev/changing-range] true',
      'ConflictInvalid IPAddressPool/web metadata.annotations[clarion.dev/conflict] fight',
      'OrderInvalid IPAddressPool/web metadata.annotations[clarion.dev/order] random',
      'RestInvalid IPAddressPool/web metadata.annotations[clarion.dev/rest-released] 1d',
    ],
  },
  {
    when: 'invalid annotations for NetBox',
    written: {
      pools: [
        poolObject('a', ['10.0.0.0/24'], { annotations: { 'clarion.dev/netbox-tag': 'Clarion Prod' } }),
        poolObject('b', ['10.0.1.0/24'], {
          annotations: { 'clarion.dev/netbox-tag': 'prod', 'clarion.dev/netbox-spare': 'five' },
        }),
      ],
    },
    found: [
      'NetBoxInvalid IPAddressPool/a metadata.annotations[clarion.dev/netbox-tag] Clarion Prod',
      'NetBoxInvalid IPAddressPool/b metadata.annotations[clarion.dev/netbox-spare] five',
    ],
  },
  {
    when: 'a pool that contains the address of a node, and one that lies in the network of its pods',
    written: {
      pools: [poolObject('lan', ['10.0.0.0/24']), poolObject('pods', ['10.244.1.16/28']), poolObject('web', ['10.0.1.0/24'])],
    },
    nodes: new Map([
      [
        'n1',
        {
          labels: new Map(),
          networks: cidrs('10.0.0.7/32', '10.244.1.0/24', '2001:db8::7/128'),
        },
      ],
    ]),
    found: [
      'AddressOfNode IPAddressPool/lan spec.addresses 10.0.0.7',
      'AddressOfNode IPAddressPool/pods spec.addresses 10.244.1.0/24',
    ],
  },
  {
    when: 'a pool with the first address of the network of the nodes: each router of it has this address too',
    written: { pools: [poolObject('six', ['2001:db8::/120']), poolObject('web', ['2001:db8:1::/120'])] },
    nodes: new Map(
      ['2001:db8::1:7/128', '2001:db8::1:8/128'].map((address) => [address, { labels: new Map(), networks: cidrs(address) }]),
    ),
    found: ['AddressOfNode IPAddressPool/six spec.addresses 2001:db8::'],
  },
  {
    when: 'a pool with the address of a BGP router',
    written: {
      pools: [poolObject('web', ['192.0.2.0/24'])],
      peers: [peerObject('tor', { peerAddress: '192.0.2.1' })],
    },
    found: ['AddressOfPeer IPAddressPool/web spec.addresses 192.0.2.1'],
  },
  {
    when: 'externalIPs in a pool: only the one that another Service has is named',
    written: { pools },
    services: new Map([
      ['shop/gateway', { ips: [ip('10.0.0.1')], externalIps: ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(ip) }],
      ['shop/app', { ips: [ip('10.0.0.2')], externalIps: [] }],
    ]),
    found: ['AddressOfService IPAddressPool/web spec.addresses 10.0.0.2'],
  },
  {
    when: 'pools that contain cluster IPs: each one outside all ServiceCIDRs is named',
    written: {
      pools: [poolObject('lan', ['10.0.0.0/24']), poolObject('wide', ['10.96.0.0/11']), poolObject('web', ['10.0.1.0/24'])],
    },
    services: new Map([
      ['shop/api', { clusterIps: ['10.0.0.7', '2001:db8::7'].map(ip) }],
      ['shop/web', { clusterIps: [ip('10.96.0.7')] }],
    ]),
    serviceCidrs: new Map([['kubernetes', cidrs('10.96.0.0/16', '2001:db8:1::/112')]]),
    found: [
      'AddressOfService IPAddressPool/lan spec.addresses 10.0.0.7',
      'AddressOfService IPAddressPool/wide spec.addresses 10.96.0.0/16',
    ],
  },
  {
    when: 'a CIDR with host bits, and one that no client reaches',
    written: { pools: [poolObject('web', ['10.0.0.200/28', '127.0.0.0/24'])] },
    found: [
      'HostBitsSet IPAddressPool/web spec.addresses[0] 10.0.0.200/28',
      'AddressesUnusable IPAddressPool/web spec.addresses[1] 127.0.0.0/24',
    ],
  },
  {
    when: 'an address without a length',
    written: { pools: [poolObject('web', ['10.0.0.1'])] },
    found: ['AddressInvalid IPAddressPool/web spec.addresses[0] 10.0.0.1'],
  },
  {
    when: 'a reversed range',
    written: { pools: [poolObject('web', ['10.0.0.2-10.0.0.1'])] },
    found: ['RangeReversed IPAddressPool/web spec.addresses[0] 10.0.0.2-10.0.0.1'],
  },
  {
    when: 'a range from IPv4 to IPv6, which is an empty pool for MetalLB',
    written: { pools: [poolObject('web', ['1.2.3.4-fc00::1'])] },
    found: ['RangeMixesFamilies IPAddressPool/web spec.addresses[0] 1.2.3.4-fc00::1'],
  },
  {
    when: 'a network inside another',
    written: { pools: [...pools, poolObject('x', ['10.0.0.8/29'])] },
    found: ['AddressesOverlap IPAddressPool/x spec.addresses[0] 10.0.0.8/29'],
    fragment: 'overlaps with already defined CIDR',
  },
  {
    when: 'a pool name twice',
    written: { pools: [...pools, poolObject('web', ['10.1.0.0/24'])] },
    found: ['PoolNameTwice IPAddressPool/web metadata.name web'],
  },
  {
    when: 'a pool that no advertisement covers',
    written: { pools },
    found: ['PoolNotAdvertised IPAddressPool/web metadata.name web'],
  },
  {
    when: 'a pool that only BGP advertises',
    written: { pools, advertisements: [bgpAdvertisementObject('x')] },
    found: ['PoolOnlyBGPAdvertised IPAddressPool/web metadata.name web'],
  },
  { when: 'interfaces by name', written: x(['eth0', 'enp0s31f6', 'bond0.100', 'br-lan', 'veth12345678901']), found: [] },
  {
    when: 'patterns for interfaces, and impossible names',
    written: x(['eth*', 'eth[01]', 'eth.*', '', 'enp0s31f6enp0s31f6', 'eth 0', 'a/b']),
    found: ['eth*', 'eth[01]', 'eth.*', '', 'enp0s31f6enp0s31f6', 'eth 0', 'a/b'].map((name, i) =>
      `InterfaceDoubtful ${AT}[${i}] ${name}`.trim(),
    ),
  },
  {
    when: 'an L2Advertisement name twice',
    written: { pools, l2Advertisements: [advertisementObject('x'), advertisementObject('x')] },
    found: ['AdvertisementNameTwice L2Advertisement/x metadata.name x'],
  },
  {
    when: 'an alias twice, in one object and in another',
    written: { communities: [communityObject('b', { blue: '1:2' }), communityObject('a', { blue: '1:1' })] },
    found: ['AliasTwice Community/b spec.communities[0] blue'],
    fragment: 'duplicate definition of community',
  },
  {
    when: 'a community of three parts',
    written: { communities: [communityObject('a', { blue: '1:2:3' })] },
    found: ['CommunityInvalid Community/a spec.communities[0] 1:2:3'],
    fragment: 'invalid community format',
  },
  {
    when: 'a community out of range',
    written: { communities: [communityObject('a', { blue: '1:70000' })] },
    found: ['CommunityInvalid Community/a spec.communities[0] 1:70000'],
    fragment: 'invalid community value: invalid section',
  },
  {
    when: 'a community of four parts that is not large',
    written: { communities: [communityObject('a', { blue: 'big:1:2:3' })] },
    found: ['CommunityInvalid Community/a spec.communities[0] big:1:2:3'],
    fragment: 'expected community to be of format large',
  },
  {
    when: 'BFD out of range',
    written: {
      bfdProfiles: [
        profileObject('x', {
          receiveInterval: 9,
          transmitInterval: 60_001,
          detectMultiplier: 1,
          echoInterval: 5,
          minimumTtl: 255,
        }),
        profileObject('y', {
          receiveInterval: 10,
          transmitInterval: 60_000,
          detectMultiplier: 255,
          echoInterval: 50,
          minimumTtl: 1,
        }),
      ],
    },
    found: ['detectMultiplier 1', 'echoInterval 5', 'minimumTtl 255', 'receiveInterval 9', 'transmitInterval 60001'].map(
      (what) => `BFDValueOutOfRange BFDProfile/x spec.${what}`,
    ),
  },
  {
    when: 'a profile name twice',
    written: { bfdProfiles: [profileObject('x'), profileObject('x')] },
    found: ['ProfileNameTwice BFDProfile/x metadata.name x'],
  },
]
