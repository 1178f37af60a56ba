import type { Link } from '@clarion/link/rules'
import { expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../../link/src/testing/links.ts'
import { Links } from './links.ts'

const BOND = aLink({ index: 3, name: 'bond0', kind: 'bond', bondDelayMs: 300 })
const VLAN = aLink({ index: 4, name: 'bond0.7', kind: 'vlan', parent: BOND.index })
const BRIDGE = aLink({ index: 5, name: 'br0', kind: 'bridge' })

test.each<[string, Link, readonly Link[], number]>([
  ['a bond', BOND, [], 300],
  ['a VLAN on a bond', VLAN, [BOND], 300],
  ['a bridge on a VLAN on a bond', BRIDGE, [BOND, { ...VLAN, master: BRIDGE.index }], 300],
  ['a NIC beside a bond', aLink(), [BOND], 0],
  ['a veth whose peer has the index of a bond in another namespace', aLink({ kind: 'veth', parent: BOND.index }), [BOND], 0],
])('the election learns for how long frames may be missing on %s', (_, link, ignored, gapMs) => {
  const links = new Links()
  links.host = { counting: [link], ports: [], ignored }
  links.update(undefined, true)
  expect(links.describeForElection()).toMatchObject([{ index: link.index, gapMs }])
})

test.each([
  ['in the subnet of one link', '10.7.0.40', ['vlan7']],
  ['outside every subnet', '203.0.113.40', ['uplink']],
])('clients of an address %s are expected there, or else behind a gateway', (_, address, expected) => {
  const inSubnet = (own: string) => [{ ip: ip(own), prefixLength: 24 }]
  const counting = [
    aLink({ index: 2, name: 'uplink', addresses: inSubnet('192.0.2.11'), gateways: [ip('192.0.2.1')] }),
    aLink({ index: 3, name: 'vlan7', addresses: inSubnet('10.7.0.11'), gateways: [] }),
    aLink({ index: 4, name: 'vlan8', addresses: inSubnet('10.8.0.11'), gateways: [] }),
  ]
  const links = new Links()
  links.host = { counting, ports: [], ignored: [] }
  links.update('10.8.0.11', true)
  expect(counting.filter(({ index }) => links.expectsClients(index, ip(address))).map(({ name }) => name)).toEqual(expected)
  links.select([
    { do: 'set', entry: { address: ip(address), service: 'a/b', candidates: [], rankedBy: ip(address), interfaces: 'all' } },
  ])
  links.update('10.8.0.11', true)
  // The pods of other nodes are behind the link of the gossip address.
  expect(links.describeForElection().map(({ hasClients }) => hasClients)).toEqual([false, false, true])
})
