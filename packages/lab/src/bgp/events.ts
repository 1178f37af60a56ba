/** Failures and drains of BGP nodes. Each returns how many packets a client behind the router lost meanwhile. */
import { extname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { UDP_PORT } from '../cluster/manifests.ts'
import { DIST } from '../cluster/programs.ts'
import { nodeProgram, start } from '../machine/processes.ts'
import type { Host } from '../network/topology.ts'
import type { BgpCluster } from './bgp-cluster.ts'
import type { Flows } from './flows.ts'
import { nodeObjects, WEB_IP, WEB_ROUTE } from './objects.ts'

const FLOWS = join(import.meta.dirname, `flows${extname(import.meta.filename)}`)
/** A kubelet takes about this long from a pod's deletion to SIGTERM. */
const KUBELET_MS = 1_000

/** Sends UDP traffic to the Service from behind the router while `event` runs, and returns the counts. */
export async function flowsDuring({ lan, lifetime }: BgpCluster, event: () => Promise<unknown>): Promise<Flows> {
  const meter = start({ name: 'flows', host: lan.far, urgent: true, ...nodeProgram(FLOWS, [WEB_IP, String(UDP_PORT)]) }, lifetime)
  try {
    await meter.log.message('sending', { within: 30_000 })
    await event()
    meter.tell('stop')
    return JSON.parse((await meter.log.message('result', { within: 30_000 })).text).flows
  } finally {
    await meter.kill()
  }
}

const routedAround = ({ lan }: BgpCluster, node: Host) =>
  lan.routedTo(
    WEB_ROUTE,
    lan.nodes.filter((other) => other !== node),
  )

/** Pulls a node's cable until the router has dropped its route. Resolves when the node is a next hop again. */
export async function cutNode(cluster: BgpCluster, node: Host): Promise<Flows> {
  const flows = await flowsDuring(cluster, () => {
    cluster.faults.pullCable(node)
    return routedAround(cluster, node)
  })
  cluster.faults.plugCable(node)
  await cluster.lan.routedTo(WEB_ROUTE, cluster.lan.nodes)
  return flows
}

/** The node is cordoned, its speaker stops, and it is switched off at once. Resolves when it is a next hop again. */
export async function drainNode(cluster: BgpCluster, node: Host): Promise<Flows> {
  const flows = await flowsDuring(cluster, async () => {
    cluster.write(node.name, nodeObjects(node, { isCordoned: true }))
    await cluster.speaker(node).stop()
    cluster.faults.pullCable(node)
  })
  cluster.faults.plugCable(node)
  cluster.write(node.name, nodeObjects(node))
  cluster.startSpeaker(node)
  await cluster.lan.routedTo(WEB_ROUTE, cluster.lan.nodes)
  return flows
}

/** Ends a speaker by a rolling update or by SIGKILL, and starts its successor `pauseMs` later. `dist` selects the bundles of another release. */
export const restartSpeaker = (
  cluster: BgpCluster,
  node: Host,
  how: 'update' | 'kill',
  pauseMs = 0,
  dist = DIST,
): Promise<Flows> =>
  flowsDuring(cluster, async () => {
    if (how === 'update') {
      cluster.write(node.name, nodeObjects(node, { isPodDeleted: true }))
      await sleep(KUBELET_MS)
      await cluster.speaker(node).stop()
      cluster.write(node.name, nodeObjects(node))
    } else await cluster.speaker(node).kill()
    await sleep(pauseMs)
    cluster.startSpeaker(node, { dist })
    await cluster.watchLog(node).next({ event: 'sessionUp' })
  })
