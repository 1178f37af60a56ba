/** Two clusters on one LAN, with the same gossip key: a fault in one is nothing to the other. */
import { randomBytes, randomUUID } from 'node:crypto'
import type { LanCluster, LanClusterOptions } from '../../test/lab/cluster/lan-cluster.ts'
import { epoch } from '../../test/lab/instruments/epoch.ts'
import { getHttp, watchArp } from '../../test/lab/instruments/instruments.ts'
import { historyOf } from '../../test/lab/judges/history.ts'
import { FAULTS, measureTakeovers, ownerAlone, type Result, type TakeoverSeries } from '../../test/lab/judges/takeover.ts'
import type { Lifetime } from '../../test/lab/machine/lifetime.ts'
import { buildLan, type Host } from '../../test/lab/network/topology.ts'
import { movesIn } from './calm.ts'
import { openClarion, PREFIX } from './contenders.ts'
import { trace } from './trace.ts'

const ASK_EVERY = 20 // ms
const METRICS = 'http://127.0.0.1:9120/metrics'
const FOREIGN = /^clarion_drops_total\{reason="heartbeat-foreign-cluster"\} (\d+)$/m

/** The nodes are divided between the clusters. The uplink of the first one's owner is cut, and the second one is watched. */
export async function measureTwoClusters(options: Omit<LanClusterOptions, 'prefix'> & TakeoverSeries): Promise<Result> {
  const { nodes, lifetime, settled } = options
  const lan = buildLan({ prefix: PREFIX, nodes, lifetime })
  const secret = randomBytes(16).toString('base64')
  const open = async (members: readonly Host[], pool: string): Promise<LanCluster> => {
    const shared = { lan: { ...lan, nodes: members }, secret, pool, clusterUid: randomUUID() }
    const cluster = await openClarion({ ...options, nodes: members.length, shared })
    await cluster.stopController() // the next one has the same ports
    return cluster
  }
  const first = await open(lan.nodes.slice(0, nodes / 2), '192.0.2.128/26')
  const second = await open(lan.nodes.slice(nodes / 2), '192.0.2.192/26')
  const watch = await watchArp(lan.watcher, [second.address], ASK_EVERY, lifetime)
  const owner = await ownerAlone(watch, second, settled)
  const from = epoch()
  const { void: voided, figures } = await measureTakeovers(first, FAULTS.uplinkCut, options)
  const moves = movesIn(historyOf(watch.records(), second.address, from, epoch()), owner.mac)
  if (moves > 0) trace(second, from)
  const foreign: number[] = []
  for (const node of lan.nodes) foreign.push(await foreignHeartbeats(node, lifetime)) // all at once would be slow on a busy machine
  return {
    void: voided,
    figures: `${figures}; the other cluster: ${moves} moves; each speaker dropped ${Math.min(...foreign)} foreign heartbeats or more`,
  }
}

async function foreignHeartbeats(node: Host, lifetime: Lifetime): Promise<number> {
  const { body } = await getHttp(node, METRICS, lifetime)
  const count = Number(FOREIGN.exec(body)?.[1] ?? 0)
  if (count === 0) throw new Error(`${node.name} heard no heartbeat of the other cluster`)
  return count
}
