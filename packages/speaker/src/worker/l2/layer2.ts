/**
 * Wires the parts of layer 2 together. Data flows one way, and the main thread only gets a report. For example, node n1 loses power, and
 * this node is the next candidate:
 *
 *     frames     heartbeats.ts    the last heartbeat of n1 is 350 ms old, and n3 reports that it hears none either
 *     verdict    election.ts      the kernel of n1 answers no probe, so the rules of @clarion/heartbeat count n1 as lost on eth0
 *     link owner election.ts      no better candidate is heard there, so this node holds 192.0.2.40
 *     the LAN    election.ts      no other machine is known to answer for it, so nothing makes this node withhold its answers
 *     answer     answers.ts       decideAnswer says `Answers`, and the responder sends the gratuitous ARP
 *     report     owners.ts        the main thread logs `took over`
 *
 * A link is an interface of this node, and the link owner is the node that is elected for (holds) an address on that LAN. A stand-in answers
 * with the MAC of a node whose speaker is absent. The table, which the main thread sends, lists the candidate nodes of each address.
 */
import type { Ip, Mac } from '@clarion/inet'
import { createResponder, type Foreign, type Responder, type ResponderOptions, shareRouterEntries } from '@clarion/l2'
import { countingLinks, countsByName, type IgnoredLink, type Link, mapAddresses } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { TransportFactory } from 'memberlist-ts'
import type { Counters, FromWorker, Layer2Message, WorkerOptions } from '../../protocol.ts'
import type { Announcer } from '../announcer.ts'
import { createGossip, type Gossip } from '../gossip/gossip.ts'
import { encodeMeta, nicsOf } from '../gossip/meta.ts'
import { Speakers } from '../gossip/speakers.ts'
import { Answers } from './answers.ts'
import { Election } from './election.ts'
import { type HeartbeatSockets, Heartbeats } from './heartbeats.ts'
import { Lifecycle } from './lifecycle.ts'
import { Links } from './links.ts'
import { Outages } from './outages.ts'
import { Owners } from './owners.ts'
import { Signatures } from './signatures.ts'
import { createTally } from './tally.ts'
import { REOPEN_MS, REPORT_COUNTERS_EVERY_MS, SLACK_MS } from './timing.ts'
import { Unheard } from './unheard.ts'

export interface Layer2Deps extends HeartbeatSockets {
  readonly clock: Clock
  readonly random: () => number
  /** The transport for gossip. If it is undefined, memberlist uses ordinary UDP and TCP sockets. */
  readonly transport: TransportFactory | undefined
  readonly report: (message: FromWorker) => void
}

export class Layer2 implements Announcer<Layer2Message> {
  readonly tally = createTally()
  /** Undefined if gossip is off. The speaker pods then tell which nodes are alive (pod-members.ts). */
  readonly gossip: Gossip | undefined
  readonly responder: Responder
  /** Undefined if heartbeats are off. MetalLB's gossip election then decides every address. */
  readonly #heartbeats: Heartbeats | undefined
  readonly #options: WorkerOptions
  readonly #deps: Layer2Deps
  readonly #links = new Links()
  readonly #speakers: Speakers
  readonly #lifecycle: Lifecycle
  readonly #election: Election
  readonly #answers: Answers
  readonly #owners: Owners
  readonly #outages: Outages
  readonly #signatures: Signatures
  readonly #unheard: Unheard
  #hostLinks: ReadonlyMap<number, Link> = new Map()
  #ignored: readonly IgnoredLink[] = []
  #isReopening = false
  /** The number of addresses that the table will have when all its pieces have arrived. */
  #finalTableSize = 0

  /**
   * The parts refer to each other through callbacks. A part must not call one while it is constructed, because later parts do not exist
   * yet.
   */
  constructor(options: WorkerOptions, deps: Layer2Deps, make = { createGossip, createResponder }) {
    const { node, heartbeats: timing } = options
    const { clock, random, report } = deps
    this.#options = options
    this.#deps = deps
    const heartbeats =
      timing && new Heartbeats({ deps, timing, clock, report, onDrop: this.tally.drop, onFault: this.#reopenSoon })
    this.#heartbeats = heartbeats
    this.gossip = options.gossip && make.createGossip(options.gossip, this.#wireGossip())
    this.#setMeta([])
    this.responder = make.createResponder(this.#wireResponder())
    this.#outages = new Outages(clock, report)
    this.#speakers = new Speakers(node, this.gossip !== undefined, clock)
    this.#signatures = new Signatures(clock)
    const facts = { node, clock, random, report, responder: this.responder, links: this.#links, speakers: this.#speakers }
    this.#lifecycle = new Lifecycle({
      ...facts,
      gossip: this.gossip,
      sendsHeartbeats: heartbeats !== undefined,
      onMembers: (cause) => this.#election.applyMembers(cause),
      onMissed: () => this.#election.correctAllClients(),
      onRejoined: (link) => {
        this.#election.checkHeldOn(link)
        this.#answers.applyLinks()
      },
    })
    this.#election = new Election({
      ...facts,
      heartbeats,
      lifecycle: this.#lifecycle,
      signatures: this.#signatures,
      onStep: (address, cause) => {
        this.#owners.noteCause(address, cause)
        this.#outages.noteCause(address, cause)
      },
      onChange: (address, cause) => this.#answers.reconcile(address, cause),
    })
    const decided = { ...facts, lifecycle: this.#lifecycle, election: this.#election }
    this.#unheard = new Unheard(decided)
    this.#owners = new Owners(decided)
    this.#answers = new Answers({ ...decided, owners: this.#owners })
    clock.after(0, this.#reportCounters)
  }

  // Messages of the main thread

  handle(message: Layer2Message): void {
    if ('secretKey' in message) this.#signatures.secretKey = message.secretKey
    if ('cluster' in message) this.#signatures.cluster = message.cluster
    switch (message.type) {
      case 'table':
        this.#applyTable(message)
        break
      case 'serve':
        if (this.#lifecycle.phase !== 'waiting') break
        this.#heartbeats?.start(message.cluster, message.secretKey, this.#election.listener)
        void this.#lifecycle.becomeJoining(message.secretKey, () => this.#applyLinks())
        this.#applyLinks()
        break
      case 'key':
        this.gossip?.addKey(message.secretKey, message.aliases, message.revoked)
        this.#heartbeats?.addKey(message.secretKey)
        this.#lifecycle.rejoin.soon()
        break
      case 'cluster':
        this.#heartbeats?.addCluster(message.cluster)
        break
      case 'peers':
        this.gossip?.setPodAddress(message.own)
        this.#speakers.listed = message
        break
      case 'kube-proxy':
        this.#election.setProxy(message)
        break
      case 'checks':
        this.#election.rules.setCheckResults(message.results, this.#deps.clock.now())
        break
      case 'pods':
        this.#speakers.setPods(message.nodes)
        // This speaker counts as leaving once its pod terminates, because others may take over before SIGTERM arrives.
        this.#election.setSpeaker({ leaving: this.#speakers.pods.isReplaced() })
        if (this.#speakers.hasGossip) this.#election.reviewRivals()
        else this.#election.applyMembers({ because: 'PodsChanged' })
    }
  }

  #applyTable({ deltas, finalSize = 0, revision }: Extract<Layer2Message, { type: 'table' }>): void {
    this.#finalTableSize = finalSize
    if (revision !== undefined) this.#election.setSpeaker({ revision })
    if (this.#links.select(deltas)) {
      // An interface that was ignored may have to announce now, because an advertisement names it.
      const countsNow = ({ link, why }: IgnoredLink): boolean => countsByName(why) && this.#links.selectedNames.has(link.name)
      if (this.#ignored.some(countsNow)) this.setLinks(this.#hostLinks)
      this.#applyLinks()
    }
    this.#election.applyTable(deltas)
    for (const delta of deltas) if (delta.do === 'delete') this.tally.forget(delta.address)
  }

  /**
   * Hands over and shuts down. The node takes no new address, and answers for each of its own until the successor is heard, or LEAVE_MS is
   * up.
   */
  async leave(): Promise<void> {
    this.gossip?.stop()
    this.responder.quiet()
    this.#election.leave()
    await this.#lifecycle.becomeLeaving(this.#answers.handedOver())
    this.close()
    await this.#lifecycle.shutDownGossip()
  }

  close(): void {
    this.#lifecycle.becomeClosed()
    this.#election.close()
    this.#answers.close()
    this.#owners.flush()
    this.#heartbeats?.close()
    this.responder.close()
  }

  // Links

  setLinks(links: ReadonlyMap<number, Link>): void {
    const { counting, ignored, onlyByName } = countingLinks(links.values(), this.#options.exclude, this.#links.selectedNames)
    this.#hostLinks = links
    this.#ignored = ignored
    const ports = ignored.flatMap(({ link, why }) => (why === 'LinkEnslaved' ? [link] : []))
    this.gossip?.links(links.values())
    this.#setMeta(counting)
    this.#links.host = { counting, ports, ignored: ignored.map(({ link }) => link), onlyByName }
    this.#applyLinks()
    const reasons = ignored.map(({ link: { name, mac }, why }) => ({ name, mac, why }))
    this.#deps.report({ type: 'links', counting, ignored: reasons, interfaceOf: mapAddresses(links.values()) })
  }

  /** Sends heartbeats also on the link that has this local address of a BGP session. */
  selectLinkToRouter(local: Ip): void {
    if (this.#links.selectToRouter(local)) this.#applyLinks()
  }

  /** Passes the present links to all parts of layer 2, which also opens any missing sockets. */
  #applyLinks(): void {
    if (this.#lifecycle.phase === 'closed') return
    const links = this.#links
    const change = links.update(this.#lifecycle.gossipAddress, this.#lifecycle.isHeartbeatsOnly)
    this.#lifecycle.rejoinOn(change)
    this.#heartbeats?.setLinks(links.withHeartbeats)
    this.responder.setLinks(links.announcing, links.host.ports)
    if (this.#lifecycle.phase !== 'waiting') this.#election.applyLinks(change)
    this.#answers.applyLinks()
  }

  /**
   * Reports that a link has no socket, and schedules another try. It must keep trying, because other nodes may believe that this node
   * answers there.
   */
  #reopenSoon = (fault: string, link: string, why: string): void => {
    this.#deps.report({ type: 'fault', fault, fields: { link, why } })
    if (this.#isReopening) return
    this.#isReopening = true
    this.#deps.clock.after(REOPEN_MS, () => {
      this.#isReopening = false
      this.#applyLinks()
    })
  }

  // Gossip

  #wireGossip(): Parameters<typeof createGossip>[1] {
    const { clock, random, report, transport } = this.#deps
    return {
      node: this.#options.node,
      clock,
      report,
      options: {
        random,
        onDrop: this.tally.drop,
        log: (level, msg, fields) => report({ type: 'log', level, msg, fields }),
        ...(transport && { transport }),
      },
      onReachable: (isReachable) => {
        this.#links.isReachable = isReachable
        this.#applyLinks()
      },
    }
  }

  #setMeta(links: readonly Link[]): void {
    this.gossip?.setMeta(encodeMeta({ sendsHeartbeats: this.#heartbeats !== undefined, nics: nicsOf(links) }))
  }

  // ARP and NDP. The responder knows links by their names, and the rules by their indexes.

  #wireResponder(): ResponderOptions {
    const { clock, openPacketSocket } = this.#deps
    const { indexOf } = this.#links
    const rulesOn = (link: string) => this.#election.rules.on(indexOf(link))
    return {
      open: openPacketSocket,
      clock,
      refreshMs: this.#options.refreshMs || undefined,
      beforeAnswer: () => this.#heartbeats?.drain(),
      delayAnswer: (address, link) => rulesOn(link)?.delayAnswer(address, clock.now()) ?? 0,
      mayRepeat: (link) => this.#heartbeats === undefined || this.#election.rules.mayRepeat(indexOf(link), clock.now()),
      // `Plain` is a switch that is known not to answer ARP from a cache of its own.
      isPlain: (link) => rulesOn(link)?.switchCache.kindAt(clock.now()) === 'Plain',
      answersDummy: (link, router) => this.#heartbeats?.answersDummy(indexOf(link), router) === true,
      maxRouterEntries: (link, address) => {
        const cluster = { addresses: Math.max(this.#election.table.size, this.#finalTableSize), speakers: this.#speakers.count }
        return shareRouterEntries(cluster, rulesOn(link)?.requested.has(address) === true)
      },
      // Gratuitous announcements and probes share one rate limit for each switch port.
      port: {
        roomAt: (link, frame) => this.#election.rules.probes.roomAt(frame, indexOf(link)),
        count: (link, now) => this.#election.rules.probes.countAnnouncement(indexOf(link), now),
      },
      onDrop: this.tally.drop,
      onAnswered: this.#noteAnswered,
      onAnnounced: (address, link) => {
        this.tally.announced(address)
        this.#outages.noteAnnounced(address, link)
      },
      onSigned: this.#hearSignature,
      onStandInRequest: this.#hearStandInRequest,
      onForeign: this.#hearLanClaim,
      onFault: (link, why) => this.#reopenSoon('LinkFault', link, why),
    }
  }

  #noteAnswered = (address: Ip, name: string, asker: Mac): void => {
    this.tally.answered(address)
    const link = this.#links.named(name)?.index
    if (link === undefined) return
    const rules = this.#election.rules.on(link)
    const isClient = this.#speakers.nodeOf(asker) === undefined // Other speakers probe every address after a takeover.
    if (isClient) {
      this.#heartbeats?.answered(address, link)
      rules?.requested.add(address)
      rules?.noteAnswered(address, this.#deps.clock.now())
    }
    this.#owners.noteRequest(link)
  }

  /** Learns which node a MAC belongs to, from the signature in its probe (signatures.ts). */
  #hearSignature = (address: Ip, from: Mac, signature: Mac): void => {
    if (this.#speakers.nodeOf(from) !== undefined) return
    const node = this.#signatures.findSigner(signature, from, this.#election.table.get(address)?.candidates ?? [])
    if (node !== undefined) this.#speakers.learnMac(from, node)
  }

  /**
   * Handles a request for an address for which this node stands in. Returns true if it comes from a client, and not from a cluster node.
   */
  #hearStandInRequest = (address: Ip, name: string, from: Mac): boolean => {
    const link = this.#links.named(name)?.index
    if (link === undefined || this.#speakers.nodeOf(from) !== undefined || this.#links.isOurs(from)) return false
    this.#election.hearStandInRequest(link, address, from)
    return true
  }

  /** Handles a frame in which another machine claims an address that this node answers for. */
  #hearLanClaim = (lanClaim: Foreign): void => {
    const { address, mac } = lanClaim
    const { pods, hasGossip } = this.#speakers
    const election = this.#election
    const link = this.#links.named(lanClaim.link)?.index
    if (link === undefined) return
    this.#heartbeats?.drain() // A heartbeat in the queue may show that the claim comes from the next link owner.
    if (!lanClaim.isAnswer) election.hearAnnouncement(link, address, mac)
    // A speaker whose pod terminates expects others to claim its addresses.
    const isOursToDefend = this.#lifecycle.isServing && !pods.isReplaced() && election.rules.holdsOn(address).includes(link)
    if (!isOursToDefend) return

    // Without gossip, such a claim can be the first sign of a new speaker. `heard` then marks that speaker's node as alive.
    const isFromRestartedSpeaker = !hasGossip && pods.heard(election.betterCandidates(address))
    if (isFromRestartedSpeaker) {
      election.applyMembers({ because: 'PodsChanged' })
      return
    }
    election.checkLanClaim(link, lanClaim)
    this.#deps.report({ type: 'foreign', address, mac, link: lanClaim.link })
  }

  // Counters

  #reportCounters = (): void => {
    const lost = { 'frame-queue-full': this.responder.kernelDrops(), 'heartbeat-queue-full': this.#heartbeats?.kernelDrops() }
    for (const [why, count = 0] of Object.entries(lost)) if (count > 0) this.tally.drop(why, count)
    const counters = {
      ...this.tally.read(this.gossip?.health() ?? 0),
      ignoredRequests: this.responder.announcements.listIgnored(),
      corrections: this.#answers.readCorrections(),
      ...(this.#heartbeats && this.#readHeartbeats(this.#heartbeats)),
    }
    this.#deps.report({ type: 'counters', counters })
    this.#deps.clock.after(REPORT_COUNTERS_EVERY_MS, this.#reportCounters, SLACK_MS)
  }

  #readHeartbeats(heartbeats: Heartbeats): Partial<Counters> {
    const { rules, heardNodes } = this.#election
    const { nameOf } = this.#links
    return {
      heardNodes: heardNodes(),
      slowInterfaces: rules.slowLinks().map(({ link, ms, why }) => ({ interface: nameOf(link), intervalMs: ms, why })),
      interfacesReachingClients: rules.linksReachingClients(this.#deps.clock.now()).map(nameOf),
      unheard: this.#unheard.read(),
      timerLateMs: heartbeats.timerLateMs(),
    }
  }
}
