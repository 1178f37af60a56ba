/** Layer 2 as an announcer of the fast worker: opens the sockets of responder, gossip and heartbeats for fast-path.ts, and reports their counts. */

import type { Ip } from '@clarion/inet'
import { createResponder, type Responder } from '@clarion/l2'
import { countingLinks, countsByName, type IgnoredLink, type Link, mapAddresses, type NamePattern } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { TransportFactory } from 'memberlist-ts'
import type { FromWorker, Layer2Message, WorkerOptions } from '../../protocol.ts'
import type { Announcer } from '../announcer.ts'
import { createGossip, type Gossip } from '../gossip/gossip.ts'
import { cardsOf, encodeMeta } from '../gossip/meta.ts'
import { FastPath } from './fast-path.ts'
import { type HeartbeatSockets, Heartbeats } from './heartbeats.ts'
import { createTally } from './tally.ts'
import { REOPEN_MS, REPORT_COUNTERS_EVERY_MS, SLACK_MS } from './timing.ts'

export interface Layer2Ground extends HeartbeatSockets {
  readonly clock: Clock
  readonly random: () => number
  /** undefined: UDP and TCP. */
  readonly transport: TransportFactory | undefined
  readonly report: (message: FromWorker) => void
}

export class Layer2Announcer implements Announcer<Layer2Message> {
  readonly #exclude: readonly NamePattern[]
  readonly #ground: Layer2Ground
  readonly #tally = createTally()
  readonly #gossip: Gossip | undefined
  readonly #heartbeats: Heartbeats | undefined
  readonly #responder: Responder
  readonly #fast: FastPath
  #links: ReadonlyMap<number, Link> = new Map()
  #ignored: readonly IgnoredLink[] = []
  #named: ReadonlySet<string> = new Set()
  #isReopening = false

  constructor({ node, exclude, gossip, heartbeats, refreshMs }: WorkerOptions, ground: Layer2Ground) {
    const { clock, random, report, transport } = ground
    const onDrop = this.#tally.drop
    this.#exclude = exclude
    this.#ground = ground
    this.#heartbeats =
      heartbeats && new Heartbeats({ ground, timing: heartbeats, clock, onDrop, onFault: this.#reopenSoon, report })
    this.#gossip =
      gossip &&
      createGossip(gossip, {
        node,
        clock,
        options: {
          random,
          onDrop,
          log: (level, msg, fields) => report({ type: 'log', level, msg, fields }),
          ...(transport && { transport }),
        },
        report,
        onReachable: (isReachable) => this.#fast.setReachable(isReachable),
      })
    this.#setMeta([])
    this.#responder = this.#openResponder(refreshMs)
    const sockets = { responder: this.#responder, gossip: this.#gossip, heartbeats: this.#heartbeats }
    this.#fast = new FastPath({ node, clock, random, report, onNamed: this.#countNamedLinks, ...sockets })
    clock.after(0, this.#reportCounters)
  }

  handle(message: Layer2Message): void {
    if (message.type === 'key') {
      this.#gossip?.addKey(message.secretKey, message.aliases, message.revoked)
      this.#heartbeats?.addKey(message.secretKey)
    }
    if (message.type === 'cluster') this.#heartbeats?.addCluster(message.cluster)
    if (message.type === 'peers') this.#gossip?.podAddress(message.own)
    this.#fast.handle(message)
    for (const delta of message.type === 'table' ? message.deltas : [])
      if (delta.do === 'delete') this.#tally.forget(delta.address)
  }

  setLinks(links: ReadonlyMap<number, Link>): void {
    const { counting, ignored, onlyByName } = countingLinks(links.values(), this.#exclude, this.#named)
    this.#links = links
    this.#ignored = ignored
    const ports = ignored.flatMap(({ link, why }) => (why === 'LinkEnslaved' ? [link] : []))
    this.#gossip?.links(links.values())
    this.#setMeta(counting)
    this.#fast.setLinks({ counting, ports, ignored: ignored.map(({ link }) => link), onlyByName })
    this.#ground.report({
      type: 'links',
      counting,
      ignored: ignored.map(({ link: { name, mac }, why }) => ({ name, mac, why })),
      interfaceOf: mapAddresses(links.values()),
    })
  }

  leave(): Promise<void> {
    this.#gossip?.stop()
    return this.#fast.leave()
  }

  selectLinkToRouter = (local: Ip): void => this.#fast.selectLinkToRouter(local)
  close = (): void => this.#fast.close()
  members = (): readonly string[] => this.#gossip?.members().map(({ name }) => name) ?? []
  answering = (): ReadonlyMap<Ip, readonly string[]> => this.#responder.answering()
  drops = (): ReadonlyMap<string, number> => this.#tally.drops()

  #countNamedLinks = (names: ReadonlySet<string>): void => {
    this.#named = names
    if (this.#ignored.some(({ link, why }) => countsByName(why) && names.has(link.name))) this.setLinks(this.#links)
  }

  #setMeta(links: readonly Link[]): void {
    this.#gossip?.setMeta(encodeMeta({ sendsHeartbeats: this.#heartbeats !== undefined, cards: cardsOf(links) }))
  }

  #openResponder(refreshMs: number): Responder {
    return createResponder({
      open: this.#ground.openPacketSocket,
      clock: this.#ground.clock,
      beforeAnswer: () => this.#heartbeats?.drain(),
      refreshMs: refreshMs === 0 ? undefined : refreshMs,
      mayRepeat: (link) => this.#fast.mayRepeat(link),
      isPlain: (link) => this.#fast.isPlain(link),
      delayAnswer: (address, link) => this.#fast.delayAnswer(address, link),
      mostRouterEntries: (link, address) => this.#fast.mostRouterEntries(link, address),
      port: {
        roomAt: (link, frame) => this.#fast.port.roomAt(link, frame),
        count: (link, now) => this.#fast.port.count(link, now),
      },
      onDrop: this.#tally.drop,
      onAnswered: (address, link, asker) => {
        this.#tally.answered(address)
        this.#fast.noteAnswered(address, link, asker)
      },
      onAnnounced: (address, link, frames) => {
        this.#tally.announced(address, link, frames)
        this.#fast.noteAnnounced(address, link)
      },
      onSigned: (address, from, signature) => this.#fast.hearSignature(address, from, signature),
      onStandInRequest: (address, link, from) => this.#fast.hearStandInRequest(address, link, from),
      onForeign: (claim) => this.#fast.hearClaim(claim),
      onFault: (link, why) => this.#reopenSoon('LinkFault', link, why),
    })
  }

  /** Links without a socket are tried until they have one: for the others this node still answers there. */
  #reopenSoon = (fault: string, link: string, why: string): void => {
    this.#ground.report({ type: 'fault', fault, fields: { link, why } })
    if (this.#isReopening) return
    this.#isReopening = true
    this.#ground.clock.after(REOPEN_MS, () => {
      this.#isReopening = false
      this.#fast.applyLinks()
    })
  }

  #reportCounters = (): void => {
    const lost = {
      'frame-queue-full': this.#responder.kernelDrops(),
      'heartbeat-queue-full': this.#heartbeats?.kernelDrops() ?? 0,
    }
    for (const [why, count] of Object.entries(lost)) if (count > 0) this.#tally.drop(why, count)
    const counted = this.#tally.read(this.#gossip?.health() ?? 0)
    const ignoredRequests = this.#responder.ignoredRequests()
    const counters = { ...counted, ignoredRequests, ...this.#fast.readCounters(), timerLateMs: this.#heartbeats?.timerLateMs() }
    this.#ground.report({ type: 'counters', counters })
    this.#ground.clock.after(REPORT_COUNTERS_EVERY_MS, this.#reportCounters, SLACK_MS)
  }
}
