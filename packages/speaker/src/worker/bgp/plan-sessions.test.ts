import { expect, test } from '@jest/globals'
import { PEER } from '../../../../bgp/src/testing/samples.ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../../link/src/testing/links.ts'
import type { ResolvedPeer } from '../../bgp-protocol.ts'
import { planSessions } from './plan-sessions.ts'

const NAMED: ResolvedPeer = { ...PEER, name: 'named', at: { address: ip('192.0.2.1') }, ebgpMultiHop: false, bfd: undefined }
const GATEWAY: ResolvedPeer = { ...NAMED, name: 'tor', at: { gateway: 'ipv4' } }
const GATEWAY6: ResolvedPeer = { ...GATEWAY, at: { gateway: 'ipv6' } }
const via = (name: string, ...hops: readonly string[]) =>
  aLink({ name, defaultRoutes: hops.map((hop) => ({ ip: ip(hop), table: 254, metric: 0 })) })
const LINKS = [via('eth0', '192.0.2.2', '192.0.2.1', 'fe80::1'), via('eth1', '192.0.2.2', 'fe80::1')]
const MANY = [...'123456789'].map((last) => `192.0.2.${last}`)

test.each([
  ['each next hop is dialled once', [GATEWAY], LINKS, ['192.0.2.1', '192.0.2.2']],
  ['a link-local address is one router for each link', [GATEWAY6], LINKS, ['fe80::1%eth0', 'fe80::1%eth1']],
  ['a peer that names the address goes first', [GATEWAY, NAMED], LINKS, ['192.0.2.2', 'named']],
  ['an unnumbered peer goes first', [GATEWAY6, { ...NAMED, at: { interface: 'eth0' } }], LINKS, ['fe80::1%eth1', 'named']],
  ['a peer of another VRF does not', [GATEWAY, { ...NAMED, vrf: 'red' }], LINKS, ['192.0.2.1', '192.0.2.2', 'named']],
  ['no next hop is left', [GATEWAY, NAMED], [via('eth0', '192.0.2.1')], ['named', 'GatewayHasPeer']],
  ['the family has no default route', [GATEWAY], [via('eth0', 'fe80::1')], ['NoGateway']],
  ['the VRF is missing', [{ ...GATEWAY, vrf: 'red' }], LINKS, ['InterfaceMissing']],
  ['the next hops are bounded', [GATEWAY], [via('eth0', ...MANY)], [...MANY.slice(0, 8), 'TooManyGateways']],
])('%s', (_, peers, links, expected) => {
  const { sessions, undialled } = planSessions(peers, links)
  const dialled = Array.from(sessions.values(), ({ name, gateway }) => gateway ?? name)
  expect([...dialled, ...undialled.map(({ reason }) => reason)]).toEqual(expected)
})
