/** Planned actions on nodes and speakers, under 1,000 datagrams and 100 connections a second: nothing may be lost. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { LanCluster } from '../../test/lab/cluster/lan-cluster.ts'
import { epoch } from '../../test/lab/instruments/epoch.ts'
import type { Claim } from '../../test/lab/judges/history.ts'
import { type Cost, openStream } from '../../test/lab/judges/stream.ts'
import { ownerAlone, type Result, type TakeoverSeries } from '../../test/lab/judges/takeover.ts'
import type { Host } from '../../test/lab/network/topology.ts'
import { trace } from './trace.ts'

export interface Move {
  /** Before any traffic. */
  readonly prepare?: (cluster: LanCluster, owner: Host) => Promise<unknown>
  readonly act: (cluster: LanCluster, owner: Host) => Promise<unknown>
  /** Restores the initial state, with traffic, when another node answers and all have settled. */
  readonly undo?: (cluster: LanCluster, owner: Host) => Promise<unknown>
}

const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers'
const BACK_AFTER = 2_000 // ms
const MOST_SILENCE = 500 // ms
const MOVED_WITHIN = 20_000 // ms

const stop = (cluster: LanCluster, owner: Host) => cluster.speaker(owner).stop()
const start = (cluster: LanCluster, owner: Host) => cluster.start(owner)
const switchOn = (cluster: LanCluster, owner: Host) => {
  cluster.faults.plugCable(owner)
  return cluster.start(owner)
}
const switchOff = async (cluster: LanCluster, owner: Host) => {
  await cluster.speaker(owner).stop()
  cluster.faults.pullCable(owner)
}

export const MOVES = {
  sigterm: { act: stop, undo: start },
  rollingUpdate: {
    async act(cluster) {
      for (const node of cluster.lan.nodes) {
        await stop(cluster, node)
        await start(cluster, node)
      }
    },
  },
  label: {
    act: async (cluster, { name }) =>
      cluster.edit('nodes.yaml', (text) => text.replace(`hostname: ${name}\n`, `hostname: ${name}\n    ${EXCLUDED}: ""\n`)),
    undo: async (cluster) => cluster.edit('nodes.yaml'),
  },
  /** `kubectl drain`, and a reboot: pods of DaemonSets run until the machine stops. */
  drain: {
    async act(cluster, owner) {
      const { name } = owner
      cluster.edit('services.yaml', (text) => text.replaceAll(endpointOf(name), `$1false`))
      cluster.edit('nodes.yaml', (text) =>
        text.replace(`hostname: ${name}\n`, `hostname: ${name}\nspec:\n  unschedulable: true\n`),
      )
      await switchOff(cluster, owner)
    },
    async undo(cluster, owner) {
      await switchOn(cluster, owner)
      cluster.edit('nodes.yaml')
      cluster.edit('services.yaml')
    },
  },
  advertisement: {
    act: async (cluster, { name }) =>
      cluster.edit('pool.yaml', (text) => {
        const others = `{matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [${name}]}]}`
        return text.replace('  ipAddressPools:\n', `  nodeSelectors: [${others}]\n  ipAddressPools:\n`)
      }),
    undo: async (cluster) => cluster.edit('pool.yaml'),
  },
  returns: { prepare: switchOff, act: switchOn },
  killedAndBack: {
    async act(cluster, owner) {
      await cluster.speaker(owner).kill()
      await sleep(BACK_AFTER)
      await start(cluster, owner)
    },
  },
} satisfies Readonly<Record<string, Move>>

/** The endpoint of a node, until it is ready. */
const endpointOf = (node: string) => new RegExp(`(nodeName: ${node}\\n +conditions:\\n +ready: )true`, 'g')

/** Moves the owner each time when one node alone has answered for `settled` milliseconds. */
export async function measureMoves(
  cluster: LanCluster,
  { prepare, act, undo }: Move,
  { runs, settled }: TakeoverSeries,
): Promise<Result> {
  const stream = await openStream({ ...cluster, unread: cluster.unread })
  const alone = () => ownerAlone(stream.watch, cluster, settled)
  const costs: Cost[] = []
  for (let run = 1; run <= runs; run++) {
    const owner = await alone()
    const from = epoch()
    await prepare?.(cluster, owner)
    if (prepare !== undefined) await alone()
    const cost = await stream.during(`run ${run}`, async () => {
      const begun = epoch()
      await act(cluster, owner)
      const acted = epoch() - begun
      if (undo !== undefined) {
        const moved = ({ at, ip, mac }: Claim) => at > begun && ip === cluster.address && mac !== owner.mac
        await stream.watch.waitFor(moved, 'another node to answer', MOVED_WITHIN)
        await alone()
        await undo(cluster, owner)
      }
      await alone()
      return acted
    })
    costs.push(cost)
    if (cost.lost > 0 || cost.history.silence > MOST_SILENCE) trace(cluster, from)
  }
  return { void: 0, figures: summary(costs) }
}

function summary(costs: readonly Cost[]): string {
  const sum = (of: (cost: Cost) => number) => costs.reduce((total, cost) => total + of(cost), 0)
  const most = (of: (cost: Cost) => number) => Math.round(Math.max(...costs.map(of)))
  const reset = ({ tcp }: Cost) => tcp.failed.ECONNRESET ?? 0
  const failed = ({ tcp }: Cost) => Object.values(tcp.failed).reduce((total, count) => total + count, 0)
  return [
    `${sum(({ lost }) => lost)} of ${sum(({ udp }) => udp.sent)} datagrams lost`,
    `${sum((cost) => failed(cost) - reset(cost))} of ${sum(({ tcp }) => tcp.opened)} new connections failed`,
    `${sum(reset)} reset in the moment of a move`,
    `an open one broken ${most(({ tcp }) => tcp.heldLost)} times at most`,
    `nobody answered for ${most(({ history }) => history.silence)} ms at most, two for ${most(({ history }) => history.both)} ms`,
  ].join('; ')
}
