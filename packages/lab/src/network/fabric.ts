/**
 * Turns a LAN into an EVPN-VXLAN fabric of FRR and Linux bridges, with ARP and ND suppression. Each rack gets a leaf, and the
 * LAN's switch becomes the underlay. Every leaf is the gateway of both VLANs, and has a client in each.
 */
import { startRouter } from '../bgp/routers.ts'
import { eventually } from '../machine/eventually.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import { ipBatch, run } from '../machine/run.ts'
import { addClient, beGateway, FAR, routeByDefault, startForwarding } from './router.ts'
import { addNamespace, DOCUMENTATION, type Host, type Lan, type LanPrefixes, setSysctl } from './topology.ts'

export interface Leaf {
  readonly name: string
  readonly ns: string
  /** This client is in the VLAN of the nodes. */
  readonly neighbour: Host
  /** This client is in the other VLAN, so the leaf routes its traffic to the nodes. */
  readonly routed: Host
}

const [NODE_VNI, FAR_VNI] = [10, 20]
const vtepOf = (leaf: number): string => `203.0.113.${leaf}`

/**
 * Builds the fabric, and resolves when each leaf has learnt all others as flood targets. By default each node is its own rack.
 */
export async function buildFabric(
  lan: Lan,
  lifetime: Lifetime,
  racks: readonly (readonly Host[])[] = lan.nodes.map((node) => [node]),
): Promise<readonly Leaf[]> {
  const leaves = racks.map((nodes, i) => addLeaf(lan, nodes, i + 1, lifetime))
  await Promise.all(leaves.map((leaf, i) => startRouter('frr', leaf, configOf(i + 1, leaves.length), lifetime)))
  // A leaf has one forwarding entry with the all-zero MAC for each other leaf, in each of the two VNIs.
  const countFlooded = ({ ns }: Leaf): number => run('bridge', ['-n', ns, 'fdb']).split('00:00:00:00:00:00').length - 1
  const haveMet = async (): Promise<boolean> => leaves.every((leaf) => countFlooded(leaf) === 2 * (leaves.length - 1))
  await eventually('the leaves to meet', haveMet, 60_000)
  return leaves
}

function addLeaf(lan: Lan, nodes: readonly Host[], number: number, lifetime: Lifetime): Leaf {
  const name = `l${number}`
  const ns = addNamespace(lan, name, lifetime)
  const neighbour = addClient(lan, { name: `v${number}`, number: 20 + number, subnet: DOCUMENTATION, behind: ns }, lifetime)
  const routed = addClient(lan, { name: `r${number}`, number: 30 + number, subnet: FAR, behind: ns }, lifetime)
  ipBatch(lan.switchNs, [
    `link add p-${name} mtu 1600 master br0 up type veth peer name uplink mtu 1600 netns ${ns}`,
    ...nodes.map(({ port }) => `link set ${port} netns ${ns}`),
  ])
  const vlan = (vni: number, subnet: LanPrefixes, hosts: readonly Host[]): readonly string[] => [
    `link add br${vni} address 02:00:00:00:ff:${vni} type bridge forward_delay 0 mcast_snooping 0`,
    `link add vx${vni} master br${vni} up type vxlan id ${vni} local ${vtepOf(number)} dstport 4789 nolearning`,
    `link set vx${vni} type bridge_slave neigh_suppress on learning off`,
    ...hosts.map(({ port }) => `link set ${port} master br${vni} up`),
    ...beGateway(`br${vni}`, subnet),
  ]
  ipBatch(ns, [
    `address add ${vtepOf(number)}/24 dev uplink`,
    'link set uplink up',
    ...vlan(NODE_VNI, DOCUMENTATION, [...nodes, neighbour]),
    ...vlan(FAR_VNI, FAR, [routed]),
  ])
  startForwarding(ns)
  setSysctl(ns, 'ipv4/conf/all/arp_accept', 1)
  setSysctl(ns, `ipv6/conf/br${FAR_VNI}/accept_untracked_na`, 1) // Otherwise replies do not find a client behind another leaf.
  for (const node of nodes) routeByDefault(node, DOCUMENTATION)
  return { name, ns, neighbour, routed }
}

function configOf(leaf: number, count: number): string {
  const others = Array.from({ length: count }, (_, i) => i + 1).filter((other) => other !== leaf)
  return `router bgp 64500
 bgp router-id ${vtepOf(leaf)}
 no bgp default ipv4-unicast
 neighbor leaves peer-group
 neighbor leaves remote-as 64500
 neighbor leaves timers connect 1
${others.map((other) => ` neighbor ${vtepOf(other)} peer-group leaves`).join('\n')}
 address-family l2vpn evpn
  neighbor leaves activate
  advertise-all-vni
`
}
