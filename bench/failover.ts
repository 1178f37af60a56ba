/**
 * Measures how long an address is without an answer: `npm run bench -- failover [ROW…] [--runs 10] [--settled 3] [--minutes 1] [--speaker
 * '--FLAG=VALUE …']`. Nodes are network namespaces, with the speakers of this working tree. `--settled`: seconds for which one node alone must
 * answer before the next run. `--minutes`: the length of a run without a fault. Results are kept in bench/results/failover.md.
 */
import { parseArgs } from 'node:util'
import { bundle } from '../scripts/build.ts'
import type { LanCluster } from '../test/lab/cluster/lan-cluster.ts'
import {
  type Contender,
  FAULTS,
  measureTakeovers,
  type Result,
  type TakeoverFault,
  type TakeoverSeries,
} from '../test/lab/judges/takeover.ts'
import { type Lifetime, openLifetime } from '../test/lab/machine/lifetime.ts'
import { metersAreUrgent } from '../test/lab/machine/processes.ts'
import { continueIsolated } from '../test/lab/network/isolation.ts'
import { whyNoLan } from '../test/lab/network/lane.ts'
import { measureCalm, switchAway } from './failover/calm.ts'
import {
  clarionFiltered,
  clarionInCrowd,
  clarionWithPodAway,
  downloadContenders,
  keepalived,
  metallb,
  openClarion,
} from './failover/contenders.ts'
import { manyServices, measureMany } from './failover/many.ts'
import { arpFlood, busy, jitters, loses, type Noise, syncing } from './failover/noise.ts'
import { measureSplits } from './failover/partitions.ts'
import { measurePauses, PAUSE_MS } from './failover/pauses.ts'
import { MOVES, type Move, measureMoves } from './failover/planned.ts'
import { measureRest } from './failover/rest.ts'
import { keep } from './failover/results.ts'
import { measureTwoClusters } from './failover/two-clusters.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: 'string' },
    settled: { type: 'string', default: '3' },
    minutes: { type: 'string', default: '1' },
    speaker: { type: 'string', default: '' },
  },
})

interface Setting extends TakeoverSeries {
  readonly nodes: number
  readonly lifetime: Lifetime
  /** Flags of Clarion's speakers. */
  readonly flags: readonly string[]
}

interface Row {
  readonly fault: string
  readonly nodes: number
  readonly runs: number
  readonly goal: string
  readonly measure: (setting: Setting) => Promise<Result>
}

const faulty =
  (fault: TakeoverFault, open: (setting: Setting) => Promise<Contender> = openClarion): Row['measure'] =>
  async (setting) => {
    const contender = await open(setting)
    try {
      return await measureTakeovers(contender, fault, setting)
    } finally {
      await contender.end?.()
    }
  }

const inCluster =
  (measure: (cluster: LanCluster, series: TakeoverSeries) => Promise<Result>): Row['measure'] =>
  async (setting) =>
    measure(await openClarion(setting), setting)

const planned = (move: Move) => inCluster((cluster, series) => measureMoves(cluster, move, series))
const split = (ms: number) => inCluster((cluster, series) => measureSplits(cluster, ms, series))
const returningAfter = (seconds: number, setting: Setting): Setting => ({
  ...setting,
  flags: [...setting.flags, `--failover-return-after=${seconds}`],
})
/** A node that takes its addresses back moves them too. */
const NEVER = 86_400
const withoutReturns =
  (measure: (cluster: LanCluster, series: TakeoverSeries) => Promise<Result>): Row['measure'] =>
  (setting) =>
    inCluster(measure)(returningAfter(NEVER, setting))
/** Five such rows last for two hours. */
const undisturbed = (what: string, noise: Noise): Row => ({
  fault: `no fault, ${what}`,
  nodes: 5,
  runs: 24,
  goal: '0 moves, silences ≤ 2.5 intervals',
  measure: withoutReturns((cluster, series) =>
    measureCalm(cluster, noise(Number(values.minutes) * 60_000), { ...series, allLive: true }),
  ),
})

const THIRD = 'p50 ≤ 0.32 s, worst ≤ 0.45 s'
const UPLINK = { fault: 'uplink cut behind the switch, carrier stays', runs: 30, goal: THIRD, measure: faulty(FAULTS.uplinkCut) }
const ABRUPT = { nodes: 3, runs: 30, goal: THIRD }
const PLANNED = { nodes: 3, runs: 20, goal: 'no datagram lost, no new connection failed' }
const SPLIT = { nodes: 4, runs: 10, goal: 'an answer within 0.7 s on each side, one answerer within 1 s of healing' }
const COMPARED = { fault: UPLINK.fault, nodes: 5, runs: 20, goal: 'comparison' }

const many = (count: number): Row => ({
  ...{ fault: `${UPLINK.fault}, ${count.toLocaleString('en')} Services`, nodes: 5, runs: 10 },
  goal: 'first address p50 ≤ 0.32 s, all within 3 s',
  measure: (setting) =>
    inCluster((cluster, series) => measureMany(cluster, { count, isPair: false }, series))(returningAfter(2, setting)),
})
/** All addresses move from one node to another; a third one only sends heartbeats. */
const manyOfPair = (count: number): Row => ({
  ...{ fault: `${UPLINK.fault}, one node has all ${count.toLocaleString('en')} addresses`, nodes: 3, runs: 5 },
  goal: 'first address p50 ≤ 0.32 s, 1,000 a second',
  measure: withoutReturns((cluster, series) => measureMany(cluster, { count, isPair: true }, series)),
})

/** In seconds, for keepalived: at 0.01, backups of five take over while the master lives, on two busy cores. */
const FASTEST_STABLE = 0.03

const fastest = (setting: Setting): Promise<Contender> =>
  openClarion({ ...setting, flags: [...setting.flags, '--failover-profile=fastest'] })
const tunedKeepalived = (setting: Setting): Promise<Contender> => keepalived(setting, FASTEST_STABLE)
const TUNED = `keepalived, advertisements every ${FASTEST_STABLE} s`
const paused = (subject: string, goal: string, open: (setting: Setting) => Promise<Contender>): Row => ({
  ...{ fault: `${subject}the owner’s process paused for ${PAUSE_MS / 1_000} s`, nodes: 3, runs: 20, goal },
  measure: async (setting) => measurePauses(await open(setting), setting),
})

const ROWS: Readonly<Record<string, Row>> = {
  uplink: { ...UPLINK, nodes: 5, runs: 300 },
  'uplink-fastest': {
    ...COMPARED,
    fault: `profile fastest: ${UPLINK.fault}`,
    goal: 'ahead of tuned keepalived',
    measure: faulty(FAULTS.uplinkCut, fastest),
  },
  'uplink-3': { ...UPLINK, nodes: 3 },
  'uplink-10': { ...UPLINK, nodes: 10 },
  'uplink-2': { ...UPLINK, nodes: 2, goal: 'p50 ≤ 0.45 s' },
  'uplink-100': {
    ...UPLINK,
    nodes: 5,
    runs: 10,
    fault: `${UPLINK.fault}, beside 95 further speakers`,
    goal: 'p50 ≤ 0.5 s',
    measure: faulty(FAULTS.uplinkCut, (setting) => clarionInCrowd(setting, 95)),
  },
  'uplink-many-1000': many(1_000),
  'uplink-many': many(10_000),
  'uplink-all-1000': manyOfPair(1_000),
  'uplink-all': manyOfPair(10_000),
  cable: { ...ABRUPT, fault: 'cable pulled', measure: faulty(FAULTS.cablePulled) },
  stopped: { ...ABRUPT, fault: 'node stopped', measure: faulty(FAULTS.nodeStopped) },
  killed: { ...ABRUPT, fault: 'speaker killed', goal: 'no datagram lost, worst ≤ 3 s', measure: faulty(FAULTS.killed) },
  paused: paused('', '0 moves', openClarion),
  'paused-fastest': paused('profile fastest: ', '0 moves', fastest),
  'killed-and-back': {
    ...ABRUPT,
    fault: 'speaker killed and back in 2 s',
    goal: 'open connections broken once at most',
    measure: planned(MOVES.killedAndBack),
  },
  'lan-cable': {
    ...ABRUPT,
    fault: 'two networks, the LAN cable pulled',
    goal: 'p50 ≤ 0.36 s',
    measure: faulty(FAULTS.cablePulled, (setting) => openClarion({ ...setting, twoNetworks: true })),
  },
  'cluster-cable': {
    ...ABRUPT,
    fault: 'two networks, the cluster cable pulled, the pod on another node',
    goal: 'datagrams p50 ≤ 0.6 s',
    measure: faulty(FAULTS.clusterCablePulled, clarionWithPodAway),
  },
  'cluster-uplink': {
    ...ABRUPT,
    fault: 'two networks, the cluster uplink cut behind the switch, the pod on another node',
    goal: 'datagrams p50 ≤ 0.6 s',
    measure: faulty(FAULTS.clusterUplinkCut, clarionWithPodAway),
  },
  'split-1': { ...SPLIT, fault: 'link between two switches cut for 1 s', measure: split(1_000) },
  'split-35': { ...SPLIT, fault: 'link between two switches cut for 35 s', measure: split(35_000) },
  'split-120': { ...SPLIT, fault: 'link between two switches cut for 120 s', measure: split(120_000) },
  deaf: { ...SPLIT, fault: 'the owner sends and does not receive', goal: 'worst ≤ 0.7 s', measure: faulty(FAULTS.deaf) },
  filtered: {
    ...SPLIT,
    fault: 'heartbeats filtered, uplink cut',
    goal: 'as gossip',
    measure: faulty(FAULTS.uplinkCut, clarionFiltered),
  },
  'switch-away': {
    nodes: 5,
    runs: 10,
    fault: 'whole switch away for 10 s',
    goal: '0 moves',
    measure: withoutReturns((cluster, series) => measureCalm(cluster, switchAway(10_000), { ...series, allLive: false })),
  },
  loss: undisturbed('5 % loss', loses(5)),
  jitter: undisturbed('frames late by 0 to 100 ms', jitters),
  busy: undisturbed('all cores busy', busy),
  'arp-flood': undisturbed('20,000 foreign ARP requests a second', arpFlood),
  syncing: undisturbed('10,000 Services syncing', syncing),
  'two-clusters': {
    ...{ nodes: 6, runs: 10, fault: `two clusters with one key: ${UPLINK.fault}, in one`, goal: '0 moves in the other' },
    measure: (setting) => measureTwoClusters(returningAfter(NEVER, setting)),
  },
  rest: {
    ...{ nodes: 10, runs: 5, fault: 'no fault, 100 Services', goal: 'speaker at most 4 % of a core, 40 kbit/s' },
    async measure(setting) {
      const cluster = await openClarion(setting)
      await manyServices(cluster, 100, cluster.lan.nodes)
      return measureRest(cluster, setting)
    },
  },
  'rest-100': {
    ...{ nodes: 5, runs: 5, fault: 'no fault, beside 95 further speakers', goal: 'heartbeats at most 5 % of a core' },
    async measure(setting) {
      const lifetime = openLifetime()
      const flags = [...setting.flags, '--fast-failure-detection=false']
      const without = await clarionInCrowd({ ...setting, flags, lifetime }, 95)
        .then((cluster) => measureRest(cluster, setting))
        .finally(() => lifetime.end())
      const { figures, ...others } = await measureRest(await clarionInCrowd(setting, 95), setting)
      return { ...others, figures: `${figures}; without heartbeats ${without.figures}` }
    },
  },
  sigterm: { ...PLANNED, fault: 'planned: SIGTERM to the speaker, and its start', measure: planned(MOVES.sigterm) },
  'rolling-update': { ...PLANNED, fault: 'planned: rolling update of the speakers', measure: planned(MOVES.rollingUpdate) },
  label: { ...PLANNED, fault: 'planned: node excluded by label, and back', measure: planned(MOVES.label) },
  drain: { ...PLANNED, fault: 'planned: drain and reboot', measure: planned(MOVES.drain) },
  advertisement: { ...PLANNED, fault: 'planned: advertisement edited, and back', measure: planned(MOVES.advertisement) },
  returns: { ...PLANNED, fault: 'planned: node returns', measure: planned(MOVES.returns) },
  'uplink-keepalived': {
    ...COMPARED,
    fault: `keepalived, defaults: ${UPLINK.fault}`,
    measure: faulty(FAULTS.uplinkCut, keepalived),
  },
  'uplink-keepalived-fast': {
    ...COMPARED,
    fault: `${TUNED}: ${UPLINK.fault}`,
    measure: faulty(FAULTS.uplinkCut, tunedKeepalived),
  },
  'paused-keepalived': paused('keepalived, defaults: ', 'comparison', keepalived),
  'paused-keepalived-fast': paused(`${TUNED}: `, 'comparison', tunedKeepalived),
  'uplink-mixed': {
    ...{ nodes: 4, runs: 20, fault: `two speakers of MetalLB, two of Clarion: ${UPLINK.fault}`, goal: 'MetalLB’s worst + 0.2 s' },
    measure: faulty(FAULTS.uplinkCut, (setting) => metallb(setting, 2)),
  },
  'uplink-metallb': { ...COMPARED, fault: `MetalLB’s speakers: ${UPLINK.fault}`, measure: faulty(FAULTS.uplinkCut, metallb) },
}

const unknown = positionals.filter((name) => !(name in ROWS))
if (unknown.length > 0) throw new Error(`no row is called ${unknown.join(', ')}; there are ${Object.keys(ROWS).join(', ')}`)
await continueIsolated(() => downloadContenders(positionals.length > 0 ? positionals : Object.keys(ROWS)))
const missing = whyNoLan()
if (missing !== undefined) console.log(`skipped: ${missing}`)
else {
  await bundle()
  for (const [name, row] of Object.entries(ROWS))
    if (positionals.length === 0 || positionals.includes(name)) await measure(name, row)
}

async function measure(name: string, row: Row): Promise<void> {
  const lifetime = openLifetime()
  try {
    console.log(`${name}: ${row.fault}, ${row.nodes} nodes${metersAreUrgent() ? '' : ' (meters without real-time priority)'}`)
    const runs = Number(values.runs ?? row.runs)
    const flags = values.speaker.split(' ').filter(Boolean)
    const result = await row.measure({ nodes: row.nodes, runs, settled: Number(values.settled) * 1_000, flags, lifetime })
    console.log(`${name}: ${result.figures}; ${result.void} of ${runs} runs void; goal: ${row.goal}`)
    keep({ ...row, ...result, runs, row: name }, Object.keys(ROWS))
  } finally {
    lifetime.end()
  }
}
