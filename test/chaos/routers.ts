/** The BGP routers that the facts describe, and the objects by which the speakers peer with them. */
import type { Facts } from './history.ts'
import { AS_NUMBERS, hostCard, lanInterface, nextRoutersOf, routersOf } from './network.ts'

export interface Router {
  readonly name: string
  readonly address: string
  readonly as: number
  /** The nodes find it by its advertisements on the LAN, where they also hear each other's. */
  readonly isUnnumbered: boolean
}

const hasOwnPeers = (facts: Facts): boolean => !facts.has('bgp-gateway')

/** With two routers, only the first is internal or unnumbered, so a node has sessions of both kinds. */
export const bgpRoutersOf = (facts: Facts): readonly Router[] =>
  (facts.has('bgp') ? routersOf(facts) : []).map((name, i) => ({
    name,
    address: hostCard(name).ips[0] ?? '',
    as: i === 0 && hasOwnPeers(facts) && facts.has('bgp-internal') ? AS_NUMBERS.nodes : AS_NUMBERS.router,
    isUnnumbered: i === 0 && hasOwnPeers(facts) && facts.has('bgp-unnumbered'),
  }))

/** With the default times a session would need more than the ten seconds until a check. */
const SESSION = { myASN: AS_NUMBERS.nodes, holdTime: '6s', connectTime: '2s', dualStackAddressFamily: true }

export function peersOf(facts: Facts): readonly { readonly metadata: object; readonly spec: object }[] {
  if (!hasOwnPeers(facts)) {
    const metadata = { name: 'gateway', annotations: { 'clarion.dev/default-gateway': 'ipv4' } }
    return [{ metadata, spec: { ...SESSION, peerASN: AS_NUMBERS.router, interface: 'gateway-ipv4' } }]
  }
  return bgpRoutersOf(facts).map(({ name, address, as, isUnnumbered }) => {
    const at = isUnnumbered ? { interface: lanInterface(facts), dualStackAddressFamily: false } : { peerAddress: address }
    return { metadata: { name }, spec: { ...SESSION, peerASN: as, ...at } }
  })
}

export const dials = (facts: Facts, node: string, router: string): boolean =>
  hasOwnPeers(facts) || nextRoutersOf(facts, node).includes(router)
