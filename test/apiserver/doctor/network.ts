/** Changes of the site's network. Each returns its reverse. */
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { ipBatch, run, succeeds } from '@clarion/lab/machine/run'
import { type Host, setSysctl } from '@clarion/lab/network/topology'
import { METALLB_AT } from '../support/lane.ts'
import { addRouter } from '../support/router.ts'
import type { Heal, Row } from './row.ts'
import { NODES, type Site } from './site.ts'

/** Pools in this network are not on the LAN. */
export const FAR_NETWORK = '198.51.100.0/24'

export const together =
  (...heals: readonly Heal[]): Heal =>
  () =>
    Promise.all(heals.map((heal) => heal()))

/** Runs commands of `ip` that add or delete something, and returns their reverse. */
export function configure({ ns }: Host, ...commands: readonly string[]): Heal {
  ipBatch(ns, commands)
  const reverse = (command: string) => command.replace(/ (add|del) /, (word) => (word === ' add ' ? ' del ' : ' add '))
  return () => ipBatch(ns, commands.map(reverse).reverse())
}

/** The reverse also restores the host's routes through the LAN, because the kernel deletes them with the address. */
export function leaveLan(host: Host, ...then: readonly string[]): Heal {
  const routes = run('ip', ['-n', host.ns, '-4', 'route']).match(/^\S+ via \S+/gm) ?? []
  return configure(host, ...routes.map((route) => `route del ${route}`), `address del ${host.ip}/24 dev eth0`, ...then)
}

/** Moves the machine of `doctor` behind a router, whose firewall drops the packets that match. */
export const behindRouter = (...dropped: readonly string[]): Row['arrange'] =>
  async function arrange({ lan, stranger, faults }) {
    setSysctl(stranger.ns, 'ipv4/ip_forward', 1)
    faults.forgetNeighbours(stranger)
    return together(
      configure(stranger, 'address add 203.0.113.1/24 dev eth0'),
      leaveLan(
        lan.watcher,
        'address add 203.0.113.9/24 dev eth0',
        ...['192.0.2.0/24', FAR_NETWORK].map((to) => `route add ${to} via 203.0.113.1`),
      ),
      ...lan.nodes.map((node) => configure(node, `route add 203.0.113.0/24 via ${stranger.ip}`)),
      ...dropped.map((match) => faults.drop(`ip saddr 203.0.113.9 ${match}`)),
    )
  }

/**
 * All nodes forward until the row ends, because one that forwards makes the others look unhealthy.
 * The speakers then start anew, because a speaker reports forwarding that was on and is off.
 */
export function forwardOnAllNodes(site: Site): void {
  const setForwarding = (value: number) => site.lan.nodes.map(({ ns }) => setSysctl(ns, 'ipv4/ip_forward', value))
  setForwarding(1)
  site.afterRow(async () => {
    await Promise.all(NODES.map(site.deletePod))
    setForwarding(0)
    await site.startSpeakers()
  })
}

/** Routes the far network to one node. */
export function routeFarNetwork({ lan, stranger }: Site, name: string): Heal {
  const node = lan.node(name)
  const setRoutes = (how: string) =>
    [lan.client, lan.watcher, stranger, ...lan.nodes].map(({ ns }) => {
      const route = ns === node.ns ? ['local', FAR_NETWORK, 'dev', 'lo'] : [FAR_NETWORK, 'via', node.ip]
      return succeeds('ip', ['-n', ns, 'route', how, ...route])
    })
  setRoutes('add')
  return () => setRoutes('del')
}

/** The nodes send the IPs of the pool to BIRD, until the row ends. */
export async function peerWithRouter(site: Site, pool: string): Promise<void> {
  const { stage, lan } = site
  const router = await addRouter(stage, site.stranger, lan.nodes, pool)
  const hasSessions = () =>
    run('ip', ['netns', 'exec', site.stranger.ns, 'ss', '-Ht', 'state', 'established', 'sport', '179']).trim() !== ''
  site.afterRow(async () => {
    await stage.lane.admin('DELETE', `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`)
    for (const kind of ['bgpadvertisements', 'bfdprofiles']) await stage.lane.admin('DELETE', `${METALLB_AT}/${kind}`)
    // The speakers keep their last peer for some seconds, and the next row would find its sessions down.
    await eventually('the speakers to forget the peer', async () => !hasSessions(), 60_000)
    await router.stop()
  })
}
