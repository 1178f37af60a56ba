/** The speaker's metrics under MetalLB's names, and Clarion's own. */
import type { NodeHealth, NodeLosses, ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { type CommonMetrics, commonMetrics, seriesOf } from '@clarion/program'
import { Counter, Gauge, Histogram, type Registry } from 'prom-client'
import { type Counters, MOVE_REASONS } from '../protocol.ts'
import { registerSessionMetrics } from './bgp/metrics.ts'
import type { Session } from './bgp/session-report.ts'

export interface AnsweredFor {
  readonly service: ServiceKey
  readonly ip: Ip
}

export interface BgpSource {
  sessions(): readonly Session[]
  /** The addresses that an established session carries. */
  announced(): Iterable<AnsweredFor>
}

export interface SpeakerMetrics extends CommonMetrics {
  /** Sets the function that lists, at each scrape, the addresses that this node answers for. */
  announced(read: () => Iterable<AnsweredFor>): void
  /** Sets where the BGP series are read from at each scrape. */
  bgp(source: BgpSource): void
  dropped(byReason: ReadonlyMap<string, number>): void
  members(count: number): void
  /** Sets the function that tells how many speakers should be gossip members, going by their pods and `--join`. */
  membersExpected(read: () => number): void
  /** Counts a frame in which another machine claims an address that this node answers for. The worker reports only some of a flood. */
  foreign(): void
  /** Sets the number of this node's addresses for which another machine answers now. */
  conflicts(count: number): void
  /** Counts a case in which a third machine answered for an address that another speaker had just announced. */
  announcementIgnored(): void
  /** Counts a verdict on another node's heartbeats. `silentMs` is how long that node was silent. */
  verdict(verdict: 'lost' | 'back' | 'paused', silentMs: number): void
  /** Sets the function that lists, at each scrape, the nodes whose heartbeats were lost lately. */
  losses(read: () => readonly NodeLosses[]): void
  /** Counts a move of an address to or from this node. After a failover, `silentMs` is the time since the lost owner's last heartbeat. */
  moved(because: string, silentMs: number | undefined): void
  nodeHealth(health: NodeHealth | undefined): void
  /** Takes the worker's report of each second. */
  take(counters: Counters): void
}

export function speakerMetrics(version: string, node: string): SpeakerMetrics {
  const common = commonMetrics(version, node)
  const registers = [common.registry]
  let announced: () => Iterable<AnsweredFor> = () => []
  let bgp: BgpSource | undefined
  registerSessionMetrics(common.registry, node, () => bgp?.sessions() ?? [])
  const announcing = new Gauge({
    name: 'metallb_speaker_announced',
    help: 'Addresses this node answers for.',
    labelNames: ['service', 'protocol', 'node', 'ip'],
    registers,
  })
  const seriesBy = (protocol: string, addresses: Iterable<AnsweredFor> = []) =>
    Array.from(addresses, ({ service, ip }) => ({ labels: { service, protocol, node, ip }, value: 1 }))
  seriesOf(announcing, () => [...seriesBy('layer2', announced()), ...seriesBy('bgp', bgp?.announced())])
  const received = byAddress(
    'metallb_layer2_requests_received',
    'ARP and NDP requests for an address that this node has answered.',
    registers,
  )
  const sent = byAddress('metallb_layer2_responses_sent', 'Answers sent.', registers)
  const gratuitous = byAddress('metallb_layer2_gratuitous_sent', 'Gratuitous frames sent.', registers)
  const drops = new Counter({
    name: 'clarion_drops_total',
    help: 'Dropped frames and packets, by reason.',
    labelNames: ['reason'],
    registers,
  })
  drops.inc({ reason: 'frame-queue-full' }, 0) // from the start: an alert notices the first increase
  const members = new Gauge({
    name: 'clarion_gossip_members',
    help: 'Speakers in the gossip cluster, including this one.',
    registers,
  })
  const expected = new Gauge({
    name: 'clarion_gossip_members_expected',
    help: 'Speaker pods: as many speakers should be in the gossip cluster.',
    registers,
  })
  const health = new Gauge({ name: 'clarion_gossip_health_score', help: '0 is healthy, 7 the worst.', registers })
  const foreign = new Counter({
    name: 'clarion_layer2_foreign_claims_total',
    help: 'Frames of other machines that claim an address that this node answers for.',
    registers,
  })
  const ignored = new Counter({
    name: 'clarion_layer2_announcements_ignored_total',
    help: 'Takeovers by other speakers after which this one found that a third machine answers for the address.',
    registers,
  })
  const conflicts = new Gauge({
    name: 'clarion_layer2_address_conflicts',
    help: 'Addresses of this node for which another machine answers.',
    registers,
  })
  const routerNotAnswering = new Gauge({
    name: 'clarion_layer2_router_not_answering',
    help: 'Addresses of this node whose ARP or NDP requests the router does not answer, although it answers those of the node.',
    registers,
  })
  const corrections = new Counter({
    name: 'clarion_layer2_corrections_total',
    help: 'Answers that only the periodic pass started or stopped. Each shows a bug of the speaker, and costs a few seconds.',
    registers,
  })
  const heard = new Gauge({
    name: 'clarion_failover_members',
    help: 'Speakers whose heartbeats arrive, including this one; 0 if it sends none.',
    registers,
  })
  const verdicts = new Counter({
    name: 'clarion_failover_verdicts_total',
    help: 'Nodes whose heartbeats were lost on a link, came back, or came back after a pause of the same speaker.',
    labelNames: ['verdict'],
    registers,
  })
  const losses = new Gauge({
    name: 'clarion_failover_recent_losses',
    help: 'How often the heartbeats of another node were lost in the last ten minutes, without notice.',
    labelNames: ['member'],
    registers,
  })
  const detection = new Histogram({
    name: 'clarion_failover_detection_seconds',
    help: 'From the last heartbeat of a node until it was lost.',
    buckets: [0.2, 0.3, 0.35, 0.4, 0.5, 0.7, 1, 2, 5],
    registers,
  })
  const takeover = new Histogram({
    name: 'clarion_failover_takeover_seconds',
    help: 'From the last heartbeat of a lost node until this node answered for an address of it.',
    buckets: [0.2, 0.3, 0.35, 0.4, 0.5, 0.7, 1, 2, 5],
    registers,
  })
  const moves = new Counter({
    name: 'clarion_failover_moves_total',
    help: 'Addresses that moved to this node or away from it, by reason.',
    labelNames: ['reason'],
    registers,
  })
  // These series start at 0, because Prometheus sees no increase in a series that begins with its first event.
  for (const verdict of ['lost', 'back', 'paused']) verdicts.inc({ verdict }, 0)
  for (const reason of MOVE_REASONS) moves.inc({ reason }, 0)
  const lateness = new Histogram({
    name: 'clarion_failover_timer_lateness_seconds',
    help: 'Worst lateness of the heartbeat timer in each second. Above half an interval the speaker lacks CPU time.',
    buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1],
    registers,
  })
  const unhealthy = new Gauge({
    name: 'clarion_node_unhealthy',
    help: 'It is 1 while the speaker judges its node unhealthy, with the reason and its effect. A healthy node has no series.',
    labelNames: ['node', 'reason', 'effect'],
    registers,
  })
  const dropped: SpeakerMetrics['dropped'] = (byReason) => {
    for (const [reason, count] of byReason) drops.inc({ reason }, count)
  }
  return {
    ...common,
    dropped,
    bgp(source) {
      bgp = source
    },
    verdict(verdict, silentMs) {
      verdicts.inc({ verdict })
      if (verdict === 'lost') detection.observe(silentMs / 1_000)
    },
    losses: (read) => seriesOf(losses, () => read().map(({ node: member, count }) => ({ labels: { member }, value: count }))),
    moved(because, silentMs) {
      moves.inc({ reason: because })
      if (silentMs !== undefined && Number.isFinite(silentMs)) takeover.observe(silentMs / 1_000)
    },
    announced(read) {
      announced = read
    },
    nodeHealth(health) {
      unhealthy.reset()
      if (health !== undefined) unhealthy.set({ node, ...health }, 1)
    },
    members: (count) => members.set(count),
    membersExpected: (read) => seriesOf(expected, () => [{ labels: {}, value: read() }]),
    conflicts: (count) => conflicts.set(count),
    foreign: () => foreign.inc(),
    announcementIgnored: () => ignored.inc(),
    take(counters) {
      // Only answered requests are counted, so MetalLB's two metrics have the same values.
      received(counters.answered, counters.gone)
      sent(counters.answered, counters.gone)
      gratuitous(counters.gratuitous, counters.gone)
      corrections.inc(counters.corrections ?? 0)
      routerNotAnswering.set(new Set(counters.ignoredRequests?.map(({ address }) => address)).size)
      dropped(counters.drops)
      health.set(counters.gossipHealth)
      heard.set(counters.heardNodes === undefined ? 0 : counters.heardNodes.length + 1)
      if (counters.timerLateMs !== undefined) lateness.observe(counters.timerLateMs / 1_000)
    },
  }
}

/**
 * Registers a counter with a series for each address. The returned function removes the series of `gone` addresses, and then adds the
 * counts.
 */
function byAddress(name: string, help: string, registers: Registry[]) {
  const counts = new Map<Ip, number>()
  seriesOf(new Counter({ name, help, labelNames: ['ip'], registers }), () =>
    Array.from(counts, ([ip, value]) => ({ labels: { ip }, value })),
  )
  return (counted: ReadonlyMap<Ip, number>, gone: Iterable<Ip>): void => {
    for (const ip of gone) counts.delete(ip)
    for (const [ip, count] of counted) counts.set(ip, (counts.get(ip) ?? 0) + count)
  }
}
