/**
 * Two racks beside the LAN of a BgpCluster, which stays the management network. Both routers also have the address fe80::1.
 *
 *     BIRD  198.19.1.1 ── rack-bird ── a NIC of a node, with 198.19.1.11 for n1
 *     FRR   198.19.2.1 ── rack-frr
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ipBatch, run } from '../machine/run.ts'
import type { Host } from '../network/topology.ts'
import type { BgpCluster } from './bgp-cluster.ts'
import { nodeObjects } from './objects.ts'
import { becomes, ROUTER } from './routed-lan.ts'
import { type Router, type RouterKind, startRouter } from './routers.ts'

const SUBNETS = { bird: '198.19.1', frr: '198.19.2' }
const KINDS = ['bird', 'frr'] as const

export const gatewayOf = (rack: RouterKind): string => `${SUBNETS[rack]}.1`
export const addressIn = (rack: RouterKind, { ip }: Host): string => `${SUBNETS[rack]}.${ip.split('.')[3]}`

export class Racks {
  readonly #cluster: BgpCluster
  readonly #hosts: Readonly<Record<RouterKind, Host>>
  readonly #routers = new Map<RouterKind, Router>()

  constructor(cluster: BgpCluster) {
    const { switchNs, client, watcher, nodes } = cluster.lan
    this.#cluster = cluster
    // A rack is named after its routing daemon. The LAN's client and watcher hosts are reused as the two routers.
    this.#hosts = { bird: client, frr: watcher }
    for (const rack of KINDS) {
      ipBatch(switchNs, [`link add rack-${rack} up type bridge forward_delay 0 mcast_snooping 0`])
      this.plug(this.#hosts[rack], rack, 'eth1', gatewayOf(rack))
      ipBatch(this.#hosts[rack].ns, ['address add fe80::1/64 dev eth1'])
    }
    for (const { ns } of nodes) ipBatch(ns, [`route add default via ${ROUTER.ip} metric 200`])
  }

  plug({ name, ns }: Host, rack: RouterKind, nic: string, address: string): void {
    const { switchNs } = this.#cluster.lan
    ipBatch(ns, [
      `link add ${nic} up type veth peer name ${name}-${nic} netns ${switchNs}`,
      `address add ${address}/24 dev ${nic}`,
    ])
    ipBatch(switchNs, [`link set ${name}-${nic} master rack-${rack} up`])
  }

  /** Gives the node a cable, an address and a default route in this rack, and makes that address the Node's InternalIP. */
  install(node: Host, rack: RouterKind): void {
    const ip = addressIn(rack, node)
    this.plug(node, rack, 'eth1', ip)
    ipBatch(node.ns, [`route add default via ${gatewayOf(rack)} metric 100`])
    // Only the Node gets the rack's address. The speaker's Pod keeps its address on the management network.
    const [object = {}] = nodeObjects({ ...node, ip })
    this.#cluster.write(node.name, [object, ...nodeObjects(node).slice(1)])
  }

  /** Starts or reconfigures the router with the output of `clarion peers --router-config`. */
  async configure(rack: RouterKind, edit = (config: string) => config): Promise<Router> {
    const config = edit(this.#cluster.clarion('peers', '--router-config', rack))
    const router = this.#routers.get(rack) ?? (await startRouter(rack, this.#hosts[rack], config, this.#cluster.lifetime))
    if (this.#routers.has(rack)) {
      const { folder } = router
      const file = join(folder, `${rack}.conf`)
      writeFileSync(file, config)
      if (rack === 'bird') router.command('configure')
      else run('vtysh', ['--vty_socket', folder, '--config_dir', folder, '-f', file])
    }
    this.#routers.set(rack, router)
    return router
  }

  /** Resolves when the kernel of each router has exactly these next hops. */
  routedTo(prefix: string, wanted: Readonly<Record<RouterKind, readonly string[]>>): Promise<void> {
    const { nextHops } = this.#cluster.lan
    return becomes(() => ({ bird: nextHops(prefix, this.#hosts.bird), frr: nextHops(prefix, this.#hosts.frr) }), wanted)
  }
}
