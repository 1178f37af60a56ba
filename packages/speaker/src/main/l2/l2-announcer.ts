/**
 * The main thread's half of layer 2. It sends the candidate nodes of each address and the gossip peers to the worker, and turns the
 * worker's reports into logs, metrics, Events and statuses.
 *
 * announcer.ts describes the methods and their order. The "table" is that list of candidates, which decider.ts computes. The worker elects
 * the owners. "Kept" facts come from facts.json, which the previous speaker saved. A link owner is the node that answers for an address on
 * one LAN.
 */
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
  /** The addresses to which this speaker's gossip is bound, or undefined if gossip is off. */
  readonly ownAddresses: readonly string[] | undefined
  /** The addresses of other speakers that `--join` lists. */
  readonly join: readonly string[]
  readonly rank: Rank
  /** True if other nodes shall answer with this node's MAC while its speaker is replaced (`--stand-in-during-updates`). */
  readonly standsIn?: boolean | undefined
  /** The state that the worker has reported. The announcer updates it with each message before it does anything else. */
  readonly observed: Observed
}

export interface L2Announcer extends Announcer<Omit<KeptFacts, 'bgp'>> {
  newGossipSecret(secret: Uint8Array): void
  decisions(): ReadonlyMap<ServiceKey, AnnouncementDecision>
  unanswered(decision: AnnouncementDecision): Unanswered | undefined
}

/** How often the worker is told of a newer revision: the newest resourceVersion seen, by which speakers tell whose facts are newer. */
const REVISION_MS = 5_000
/**
 * After a change of the table, the revision is checked more often. The best candidate has 3 s to take a new address from a quicker node,
 * but may do so only if its revision is not behind that of the link owner.
 */
const REVISIONS_AFTER_CHANGE = { everyMs: 500, forMs: 2_000 }
/**
 * How long to wait after SIGTERM for the watch to show that our pod is terminating. A leaving speaker gets a stand-in only if it has seen
 * that.
 */
const AWAIT_POD_MS = 300

/** After these messages of the worker, the set of Services that no node answers for may have changed. */
const DIRTYING_MESSAGES: ReadonlySet<FromWorker['type']> = new Set(['joined', 'member', 'owners', 'answering', 'links'])

export function createL2Announcer(options: L2Options, host: AnnouncerHost, nodeReport: NodeReport): L2Announcer {
  const { node, ownAddresses, join, lbClass, ignoreExcludeLB, rank, cluster, clock, log, metrics, observed, send } = options
  const { facts } = cluster
  const { config, configWithFormerPool, perform } = host
  const withoutGossip = ownAddresses === undefined
  const decider = createDecider({ node, lbClass, ignoreExcludeLB, withoutGossip, rank, config, configWithFormerPool })
  // `serves`: `serve` has been called. `links`: the number of interfaces that may announce. `joined`: the worker has joined gossip.
  // `hasPod`: this node has a speaker pod that is not terminating. `otherKey`: the addresses of speakers with another gossip key.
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
    // Gossip has only this speaker, although at least two others have pods.
    isAlone: () => observed.members()?.length === 1 && facts.speakers.size > 2,
    absentNodes() {
      if (withoutGossip) return [] // Without gossip, a node whose heartbeats are not heard may be alive on another LAN.
      const living = new Set([node, ...(observed.members() ?? []), ...(observed.heardNodes() ?? [])])
      return Array.from(facts.speakers.values(), (pod) => pod.node).filter((name) => !living.has(name))
    },
  })

  // The revision that the worker was last sent. Only the last piece of a change has one, because the table is incomplete before.
  let revision: bigint | undefined
  const table = new TableSender<TableDelta>((deltas, isLast) => {
    if (isLast) revision = cluster.revision?.()
    send({ type: 'table', deltas, finalSize: decider.table().size, revision: isLast ? revision : undefined })
  }, clock)
  /** Cancels the next check of the revision. It is polled, because watch bookmarks advance it even when no object changes. */
  let cancelRevision = () => {}
  let fastChecksUntil = Number.NEGATIVE_INFINITY
  const checkRevisionSooner = (): void => {
    const isCheckingFast = clock.now() < fastChecksUntil
    fastChecksUntil = clock.now() + REVISIONS_AFTER_CHANGE.forMs
    if (isCheckingFast) return
    cancelRevision()
    cancelRevision = clock.after(REVISIONS_AFTER_CHANGE.everyMs, checkRevision)
  }
  const checkRevision = () => {
    if (cluster.revision === undefined) return
    if (cluster.revision() !== revision) table.add([]) // An empty change carries the new revision to the worker.
    const delayMs = clock.now() < fastChecksUntil ? REVISIONS_AFTER_CHANGE.everyMs : REVISION_MS
    cancelRevision = clock.after(delayMs, checkRevision)
  }

  metrics.losses(observed.losses)
  const duePods = createDuePods(clock.now)
  if (ownAddresses !== undefined)
    metrics.membersExpected(() => peersOf(duePods(facts.speakers.values()), join, { node, ownAddresses }).count + 1)

  /** The addresses from facts.json. Those that the cluster no longer has are deleted from the worker's table in `serve`. */
  let keptAddresses: readonly Ip[] = []
  let peers: readonly string[] = []
  /** The cluster's UID as it was last sent to the worker. */
  let clusterUid: string | undefined

  let sentProxy: object = { bootWait: undefined, waitsFor: new Set() }
  /** Tells the worker what this node still waits for before it can forward, if that has changed. */
  const sendProxy = () => {
    const waitsFor = new Set([...host.proxy.waitsFor()].flatMap((key) => facts.services.get(key)?.ips ?? []))
    const proxyState = { bootWait: host.proxy.bootWait(), waitsFor }
    if (!isDeepStrictEqual(proxyState, sentProxy)) send({ type: 'kube-proxy', ...proxyState })
    sentProxy = proxyState
  }
  host.proxy.onChange(sendProxy)

  const keys = new GossipKeys(send)
  /**
   * Whether a MetalLB speaker may be running. A forbidden watch of pods counts too: during a rollback to MetalLB 0.13, whose RBAC role
   * does not allow that watch, the refusal may be the only sign.
   */
  const mayHaveMetalLB = (): boolean =>
    facts.speakers.values().some(({ isMetalLB }) => isMetalLB) ||
    staleKinds(cluster).some(({ kind, why }) => kind === 'Pod' && why === 'Forbidden')

  /** Sends the worker the gossip keys, the speaker pods and the peers, as far as the changes affect them. */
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
      keptAddresses = kept.entries.map(({ address }) => address)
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
        if (state.serves) checkRevisionSooner()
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
      const gone = keptAddresses.filter((address) => !decider.table().has(address))
      if (gone.length > 0) table.add(gone.map((address) => ({ do: 'delete', address })))
      checkRevision()
      // The newest key is used instead of the argument, because the mounted file may be older than the Secret from the API server.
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
      // Waits for the watch event only if the pod may be deleted. Otherwise none will come, and the handover must not be delayed: the node
      // may be shutting down, and refuses clients until then.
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
