/** Layer 2 in the main thread: the worker gets the candidates of each address and the gossip peers, and its reports go to the operator. */
import { isDeepStrictEqual } from 'node:util'
import { type Change, staleKinds } from '@clarion/cluster'
import { coverage, type Rank, type ServiceKey, type TableDelta, type Unanswered } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Log } from '@clarion/program'
import type { FromWorker } from '../../protocol.ts'
import { type Announcer, type AnnouncerHost, type AnnouncerOptions, hasChangeOf } from '../announcer.ts'
import { GossipKeys } from '../gossip-key.ts'
import type { KeptFacts } from '../kept-facts.ts'
import type { NodeReport } from '../node-report.ts'
import { TableSender } from '../table-sender.ts'
import { AnnouncedHere } from './announced-here.ts'
import { createConflictReport } from './conflict-report.ts'
import { type AnnouncementDecision, createDecider, type Pass } from './decider.ts'
import { createDuePods } from './due-pods.ts'
import type { Observed } from './observed.ts'
import { peersOf } from './peers.ts'
import { Reporter } from './reporter.ts'
import { createRouterReport } from './router-report.ts'
import { createStatuses } from './statuses.ts'
import { createUnanswered } from './unanswered.ts'

export interface L2Options extends AnnouncerOptions {
  /** Where this speaker's gossip is bound; undefined without gossip. */
  readonly ownAddresses: readonly string[] | undefined
  /** Configured addresses of other speakers. */
  readonly join: readonly string[]
  readonly rank: Rank
  readonly standsIn?: boolean | undefined
  /** Gets every message first. */
  readonly observed: Observed
}

export interface L2Announcer extends Announcer<Omit<KeptFacts, 'bgp'>> {
  newGossipSecret(secret: Uint8Array): void
  decisions(): ReadonlyMap<ServiceKey, AnnouncementDecision>
  unanswered(decision: AnnouncementDecision): Unanswered | undefined
}

const REVISION_MS = 5_000
/** The best candidate corrects a new address within 3 s, but only with a revision that is not behind the holder's. */
const REVISIONS_AFTER_CHANGE = { everyMs: 500, forMs: 2_000 }
/** SIGTERM can come before the news that our pod is terminating, and only that news permits a stand-in. */
const AWAIT_POD_MS = 300

/** Messages that may start or end the answers for an address. */
const DIRTYING_MESSAGES: ReadonlySet<FromWorker['type']> = new Set(['joined', 'member', 'owners', 'answering', 'links'])

export function createL2Announcer(options: L2Options, host: AnnouncerHost, nodeReport: NodeReport): L2Announcer {
  const { node, ownAddresses, join, lbClass, ignoreExcludeLB, rank, cluster, clock, log, metrics, observed, send } = options
  const { facts } = cluster
  const { config, configWithFormerPool, perform } = host
  const withoutGossip = ownAddresses === undefined
  const decider = createDecider({ node, lbClass, ignoreExcludeLB, withoutGossip, rank, config, configWithFormerPool })
  const state = { serves: false, links: 0, joined: false, hasPod: false, otherKey: [] as readonly string[] }

  const here = new AnnouncedHere(node)
  const deps = { ...options, facts, decisions: decider.decisions, here, perform }
  const unanswered = createUnanswered({
    ...deps,
    configLoaded: () => config() !== undefined,
    isLeftToBgp(key, pool) {
      const [service, inForce] = [facts.services.get(key), configWithFormerPool(key) ?? config()]
      return service !== undefined && inForce !== undefined && coverage(service, pool, inForce)?.by === 'OnlyBGP'
    },
    gossip: !withoutGossip,
  })
  const statuses = createStatuses({ ...deps, unanswered, nodeReport })
  const reportConflict = createConflictReport({ ...deps, changed: statuses.review })
  const reportRouters = createRouterReport(deps)
  const reporter = new Reporter({
    ...deps,
    statuses,
    interfaces: observed.interfaces,
    isAlone: () => observed.members()?.length === 1 && facts.speakers.size > 2,
    absentNodes() {
      if (withoutGossip) return [] // A silent node may be on another LAN.
      const living = new Set([node, ...(observed.members() ?? []), ...(observed.heardNodes() ?? [])])
      return Array.from(facts.speakers.values(), (pod) => pod.node).filter((one) => !living.has(one))
    },
  })

  let revision: bigint | undefined
  const table = new TableSender<TableDelta>((deltas, isLast) => {
    if (isLast) revision = cluster.revision?.()
    send({ type: 'table', deltas, finalSize: decider.table().size, revision: isLast ? revision : undefined })
  }, clock)
  /** Time alone makes facts newer: the server's bookmarks show it. */
  let cancelRevision = () => {}
  let hurriesUntil = Number.NEGATIVE_INFINITY
  const hurryRevision = (): void => {
    const isHurrying = clock.now() < hurriesUntil
    hurriesUntil = clock.now() + REVISIONS_AFTER_CHANGE.forMs
    if (isHurrying) return
    cancelRevision()
    cancelRevision = clock.after(REVISIONS_AFTER_CHANGE.everyMs, watchRevision)
  }
  const watchRevision = () => {
    if (cluster.revision === undefined) return
    if (cluster.revision() !== revision) table.add([])
    cancelRevision = clock.after(clock.now() < hurriesUntil ? REVISIONS_AFTER_CHANGE.everyMs : REVISION_MS, watchRevision)
  }

  metrics.losses(observed.losses)
  const due = createDuePods(clock.now)
  if (ownAddresses !== undefined)
    metrics.membersExpected(() => peersOf(due(facts.speakers.values()), join, { node, ownAddresses }).count + 1)

  let begunWith: readonly Ip[] = []
  let peers: readonly string[] = []
  /** The one that the worker knows. */
  let clusterUid: string | undefined

  let sentProxy: object = { bootWait: undefined, waitsFor: new Set() }
  const sendProxy = () => {
    const waitsFor = new Set([...host.proxy.waitsFor()].flatMap((key) => facts.services.get(key)?.ips ?? []))
    const now = { bootWait: host.proxy.bootWait(), waitsFor }
    if (!isDeepStrictEqual(now, sentProxy)) send({ type: 'kube-proxy', ...now })
    sentProxy = now
  }
  host.proxy.onChange(sendProxy)

  const keys = new GossipKeys(send)
  /** The role of MetalLB 0.13 forbids watching pods. On the way back to it, that refusal may be all that this speaker sees. */
  const mayHaveMetalLB = (): boolean =>
    facts.speakers.values().some(({ isMetalLB }) => isMetalLB) ||
    staleKinds(cluster).some(({ kind, why }) => kind === 'Pod' && why === 'Forbidden')

  const sendGossipFacts = (changes: readonly Change[] | undefined) => {
    if (hasChangeOf(changes, 'gossip-secret') && facts.gossipSecret !== undefined) keys.setSecret(facts.gossipSecret)
    if (hasChangeOf(changes, 'speakers') || hasChangeOf(changes, 'health')) keys.setMetalLB(mayHaveMetalLB())
    if (hasChangeOf(changes, 'speakers')) {
      const pods = [...facts.speakers.values()].filter(({ state }) => state !== 'terminating')
      state.hasPod = pods.some((pod) => pod.node === node)
      send({ type: 'pods', nodes: new Map(pods.map(({ node, state }) => [node, state === 'ready'])) })
    }
    if (hasChangeOf(changes, 'speakers') && ownAddresses !== undefined) {
      const { addresses, nodes, own } = peersOf(facts.speakers.values(), join, { node, ownAddresses })
      peers = addresses
      host.keepSoon()
      send({ type: 'peers', addresses, nodes, own })
    }
  }

  return {
    receive(message) {
      observed.take(message)
      if (message.type === 'links') state.links = message.counting.length
      if (message.type === 'joined') state.joined = true
      if (message.type === 'other-key') state.otherKey = message.addresses
      if (message.type === 'counters') reportRouters(message.counters.ignoredRequests ?? [])
      if (state.joined && DIRTYING_MESSAGES.has(message.type)) unanswered.markDirty()
      if (message.type === 'conflict' || message.type === 'arp-proxy') reportConflict(message)
      reporter.receive(message)
    },
    begin(kept, secretKey) {
      sendProxy()
      keys.setMetalLB(kept.hasMetalLB === true)
      begunWith = kept.entries.map(({ address }) => address)
      clusterUid = kept.clusterUid
      table.add(kept.entries.map((entry) => ({ do: 'set', entry })))
      send({ type: 'peers', addresses: kept.peers })
      table.whenSent(() => send({ type: 'serve', secretKey, cluster: kept.clusterUid }))
    },
    pass(changes, isConfigNew) {
      if (facts.clusterUid !== clusterUid) {
        clusterUid = facts.clusterUid
        send({ type: 'cluster', cluster: clusterUid })
        host.keepSoon()
      }
      sendProxy()
      const pass = decider.pass(facts, changes, isConfigNew)
      if (pass.deltas.length > 0) {
        table.add(pass.deltas)
        if (state.serves) hurryRevision()
        host.keepSoon()
      }
      reporter.noteDecisions(pass.decided.map(({ now }) => now))
      logDecisions(pass.decided, log)
      if (pass.decided.length > 0 || isConfigNew) unanswered.markDirty()
      if (state.serves) sendGossipFacts(changes)
    },
    serve(secretKey) {
      state.serves = true
      sendGossipFacts(undefined)
      const gone = begunWith.filter((address) => !decider.table().has(address))
      if (gone.length > 0) table.add(gone.map((address) => ({ do: 'delete', address })))
      watchRevision()
      // The mounted file may be older than the Secret that the API server has just brought.
      table.whenSent(() => send({ type: 'serve', secretKey: secretKey && keys.newest, cluster: facts.clusterUid }))
    },
    kept: () => ({ entries: [...decider.table().values()], clusterUid: facts.clusterUid, peers, hasMetalLB: keys.hasMetalLB }),
    missing: () => [
      ...(state.links > 0 ? [] : ['NoLinks']),
      ...(state.joined ? [] : ['NotJoined']),
      ...state.otherKey.map((address) => `OtherGossipKey: ${address}`),
    ],
    async prepareLeave() {
      if (!options.standsIn || !state.hasPod) return
      const timeUp = new Promise<true>((resolve) => clock.after(AWAIT_POD_MS, () => resolve(true)))
      // No news will come for a pod that is not deleted. Its node may be shutting down, and refuses clients until the handover.
      if (await Promise.race([cluster.isOwnPodDeleted?.() ?? true, timeUp])) await timeUp
    },
    end() {
      cancelRevision()
      reporter.stop()
      return statuses.end()
    },
    newGossipSecret: (secret) => keys.setSecret(secret),
    decisions: decider.decisions,
    unanswered: unanswered.why,
  }
}

function logDecisions(decided: Pass['decided'], log: Log): void {
  for (const { now } of decided) {
    if (!('why' in now))
      log.debug('candidates', { service: now.service, ips: now.ips, candidates: now.candidates, others: now.outOfTheRunning })
    else log.debug('not announced', { ...now, service: now.service, reason: now.why })
  }
}
