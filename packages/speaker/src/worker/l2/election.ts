/**
 * Runs the rules of failover (@clarion/heartbeat) on the clock, and translates between their ids and the names of nodes. It decides which
 * node holds an address on a link. Whether this node also answers for what it holds is decided by decide-answer.ts.
 */
import { createHash } from 'node:crypto'
import { rankBy, type TableDelta, type TableEntry } from '@clarion/core'
import {
  type AddressCandidates,
  type EntryChange,
  Failover,
  type Heard,
  type Heartbeat,
  type HeartbeatEffect,
  type NodeId,
  type StopCause,
  type TakeCause,
} from '@clarion/heartbeat'
import type { Ip, Mac } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { Because, FromWorker } from '../../protocol.ts'
import type { Speakers } from '../gossip/speakers.ts'
import type { Heartbeats } from './heartbeats.ts'
import type { LinkChange, Links } from './links.ts'
import { NodeIds } from './node-ids.ts'

const rank = rankBy((text) => createHash('sha256').update(text).digest('hex'))

/** Why an address has another holder. The fields are those of OwnerChange. */
export interface Cause {
  readonly because: Because
  readonly member?: string | undefined
  readonly link?: string | undefined
  readonly silentMs?: number | undefined
}

/** The cause of all that other nodes decide. */
const HEARD: Cause = { because: 'AnotherHolds' }

const PREFERENCES_IGNORED: FromWorker = {
  type: 'log',
  level: 'warn',
  msg: 'preferredNodeSelectors ignored',
  fields: {
    reason: 'PreferencesUnknown',
    remedy: 'turn gossip on, and replace the speakers of MetalLB and of Clarion before 0.3',
  },
}

interface ProxyReadiness {
  readonly isReady: boolean
  readonly waitsFor: ReadonlySet<Ip>
}

export interface ElectionParts {
  readonly node: string
  readonly clock: Clock
  readonly random: () => number
  readonly links: Links
  readonly speakers: Speakers
  readonly heartbeats: Pick<Heartbeats, 'timing' | 'perform' | 'drain'> | undefined
  readonly report: (message: FromWorker) => void
  /** Adds the optional parts to a heartbeat for all members. */
  readonly addParts: (link: number, heartbeat: Heartbeat) => Heartbeat
  readonly onTake: (address: Ip, link: number, cause: Cause) => void
  readonly onStop: (address: Ip, link: number, cause: Cause) => void
  /** The address may have other holders, or another entry. It follows all `onTake` and `onStop` of one event. */
  readonly onHolders: (address: Ip, cause: Cause) => void
  /** Clients on the link may send to another machine. */
  readonly onMisled: (address: Ip, link: number, rounds: 'all' | 'one') => void
  readonly onIsolated?: ((isIsolated: boolean) => void) | undefined
}

export class Election {
  readonly #parts: ElectionParts
  readonly #ids = new NodeIds()
  readonly #rules: Failover
  readonly #table = new Map<Ip, TableEntry>()
  /** Most addresses share this set of links. */
  readonly #allLinks = { has: (index: number): boolean => this.#parts.links.permits('all', index) }
  #proxy: ProxyReadiness = { isReady: true, waitsFor: new Set() }
  #followsPreferences: boolean
  #cancelTick = (): void => {}
  #tickAt = Number.POSITIVE_INFINITY
  #wasIsolated = false

  constructor(parts: ElectionParts) {
    const { node, heartbeats, links, random } = parts
    const { intervalMs = 100, returnAfterMs = 0, standsIn } = heartbeats?.timing ?? {}
    const boot = Array.from({ length: 16 }, () => Math.floor(random() * 16).toString(16)).join('')
    this.#parts = parts
    this.#followsPreferences = parts.speakers.allKnowPreferences
    this.#rules = new Failover({
      node: this.#ids.idOf(node),
      electsByHeartbeat: heartbeats !== undefined,
      heartbeat: { cluster: '', boot, intervalMs },
      returnAfterMs,
      rank: (id, by) => rank(this.#ids.nameOf(id), by),
      rankLink: links.rank,
      awaitsProxy: (address) => !this.#proxy.isReady || this.#proxy.waitsFor.has(address),
      standsIn,
      restartAddress: (link) => (standsIn && parts.speakers.pods.isReplaced() ? links.ownAddressOn(link) : undefined),
    })
  }

  // Facts

  applyTable(deltas: readonly TableDelta[]): void {
    const changes = deltas.map((delta): EntryChange => {
      if (delta.do === 'set') this.#table.set(delta.entry.address, delta.entry)
      else this.#table.delete(delta.address)
      return delta.do === 'set' ? { do: 'set', entry: this.#candidatesOf(delta.entry) } : delta
    })
    this.#apply(this.#rules.table(changes, this.#now()), { because: 'TableChanged' })
    if (!this.#followsPreferences && deltas.some((delta) => delta.do === 'set' && delta.entry.preferred))
      this.#parts.report(PREFERENCES_IGNORED)
  }

  applyLinks({ isReassigned }: LinkChange): void {
    const { withHeartbeats, way } = this.#parts.links
    this.#apply(this.#rules.links(withHeartbeats, way?.index, this.#now()), { because: 'LinksBack' })
    if (isReassigned) this.#apply(this.#rules.touch(this.#table.keys()), { because: 'LinksBack' })
    this.#reportIsolation()
  }

  /** MetalLB's rule needs the living members, and takes nothing before they were met. */
  applyMembers(isServing: boolean, cause: Cause): void {
    const { speakers, links } = this.#parts
    const { nameOf } = this.#ids
    for (const node of speakers.others().values()) this.idOf(node) // Nodes that are no candidates, as with BGP alone, need names too.
    const members = {
      isAlive: (id: NodeId) => isServing && speakers.isAlive(nameOf(id)),
      isCutOff: () => !links.isReachable || (links.way !== undefined && (!links.way.carrier || speakers.isAlone)),
      ...(speakers.hasGossip && { sendsHeartbeats: (id: NodeId) => speakers.sendsHeartbeats(nameOf(id)) === true }),
    }
    this.#followPreferences(speakers.allKnowPreferences)
    this.#apply(this.#rules.gossip(members, this.#now()), cause)
    this.#apply(this.#rules.speaker({ ready: isServing }), cause)
  }

  #followPreferences(follows: boolean): void {
    if (follows === this.#followsPreferences) return
    this.#followsPreferences = follows
    this.applyTable([...this.#table.values()].flatMap((entry) => (entry.preferred ? { do: 'set', entry } : [])))
  }

  setSpeaker(news: { readonly leaving?: boolean; readonly revision?: bigint }): void {
    this.#apply(this.#rules.speaker(news), HEARD)
  }

  setProxy(proxy: ProxyReadiness): void {
    const ready =
      proxy.isReady && !this.#proxy.isReady
        ? this.#table.keys()
        : [...this.#proxy.waitsFor].filter((address) => !proxy.waitsFor.has(address))
    this.#proxy = proxy
    this.#apply(this.#rules.touch(ready), HEARD)
  }

  // Frames

  /** Call `scheduleTick` after the heartbeats that are read together: looking at all members costs more than reading one. */
  hearHeartbeat(link: number, heartbeat: Heartbeat, from: Mac, at: number): void {
    this.#parts.speakers.learnMac(from, this.#ids.nameOf(heartbeat.node))
    this.#perform(this.#rules.heartbeat(link, heartbeat, from, at, this.#now()), HEARD)
  }

  /** Any frame came in on the link, or its gateway has answered. */
  hearFrame(link: number, at: number, isGateway: boolean): void {
    if (isGateway) this.#rules.gatewayAnswered(link, at)
    else this.#rules.arrived(link, at)
    this.scheduleTick()
  }

  hearAnnouncement(link: number, address: Ip, by: Mac): void {
    this.#apply(this.#rules.announced(link, address, by, this.#now(), this.#now()), HEARD)
  }

  hearProbeAnswer = (link: number, ip: Ip, at: number): void => this.#rules.standIns.hearProbeAnswer(link, ip, at)

  hearStandInRequest(link: number, address: Ip, client: Mac): void {
    this.#rules.standIns.hearRequest(link, address, client, this.#now())
    this.scheduleTick()
  }

  // Results

  get table(): ReadonlyMap<Ip, TableEntry> {
    return this.#table
  }

  holds = (link: number, address: Ip): boolean => this.linksOf(address).includes(link)
  heldOn = (link: number): IterableIterator<Ip> => this.#rules.heldOn(link)
  /** The links on which this node holds the address. */
  linksOf = (address: Ip): readonly number[] => this.#rules.holdsOn(address)
  holderOn = (link: number, address: Ip): string | undefined => this.#nameOf(this.#rules.holderOn(link, address))
  standsInFor = (link: number, address: Ip): string | undefined => this.#nameOf(this.#rules.standsInFor(link, address))
  /** The MAC of the node for which this one stands in. */
  absentMacOn = (link: number, address: Ip): Mac | undefined => this.#rules.standIns.macOf(link, address)
  ownerByGossip = (address: Ip): string | undefined => this.#nameOf(this.#rules.ownerByGossip(address))
  livesOn = (link: number, node: string): boolean => this.#rules.livesOn(link, this.#ids.idOf(node))
  wasHeardOn = (link: number, node: string): boolean => this.#rules.wasHeardOn(link, this.#ids.idOf(node))
  isShared = (link: number): boolean => this.#rules.isShared(link)
  heardNodes = (): readonly string[] => Array.from(this.#rules.heardNodes(), this.#ids.nameOf).sort()
  heardOn = (link: number): readonly (Heard & { readonly linkIndex: number })[] => this.#rules.heardOn(link)
  mayAnswer = (address: Ip): ReadonlySet<Mac> => this.#rules.mayAnswer(address)
  idOf = (node: string): NodeId => this.#ids.idOf(node)
  nodeOf = (id: NodeId): string => this.#ids.nameOf(id)

  arrives = (link: number | undefined): boolean =>
    this.#parts.heartbeats === undefined || (link !== undefined && this.#rules.arrives(link, this.#now()))

  /** Candidates that come before this node, all of them if it is none. Only heartbeats put cordoned nodes last. */
  betterCandidates(address: Ip): readonly string[] {
    const entry = this.#table.get(address)
    const lasting = this.#parts.heartbeats && entry?.lasting
    const candidates = entry === undefined ? [] : this.#orderOf(entry)
    const order = lasting ? candidates.toSorted((a, b) => Number(lasting.includes(b)) - Number(lasting.includes(a))) : candidates
    const own = order.indexOf(this.#parts.node)
    return own === -1 ? order : order.slice(0, own)
  }

  // Time

  scheduleTick(): void {
    const now = this.#now()
    const at = Math.max(now, this.#rules.wakeAt(now))
    if (at === this.#tickAt || this.#tickAt <= now) return // incoming frames do not delay due work
    this.#cancelTick()
    this.#tickAt = at
    this.#cancelTick = at === Number.POSITIVE_INFINITY ? () => {} : this.#parts.clock.after(at - now, this.#tick)
  }

  close(): void {
    this.#cancelTick()
  }

  /** No member is judged before all waiting heartbeats are read. */
  #tick = (): void => {
    this.#parts.heartbeats?.drain(this.#now() - this.#tickAt)
    this.#tickAt = Number.POSITIVE_INFINITY
    this.#apply(this.#rules.tick(this.#now()), HEARD)
    this.#reportIsolation()
  }

  /** Without an L2Advertisement only the way has heartbeats, so the rules stop ticking when it loses its carrier. */
  #reportIsolation(): void {
    const isIsolated = this.#rules.isIsolated || this.#parts.links.way?.carrier === false
    if (isIsolated !== this.#wasIsolated) this.#parts.onIsolated?.(isIsolated)
    this.#wasIsolated = isIsolated
  }

  #now = (): number => this.#parts.clock.now()
  #nameOf = (id: NodeId | undefined): string | undefined => id && this.#ids.nameOf(id)

  #orderOf = ({ candidates, preferred = candidates }: TableEntry): readonly string[] =>
    this.#followsPreferences ? preferred : candidates

  #candidatesOf(entry: TableEntry): AddressCandidates {
    const { address, lasting, rankedBy, interfaces } = entry
    const ids = this.#orderOf(entry).map(this.idOf)
    const links = interfaces === 'all' ? this.#allLinks : { has: (index: number) => this.#parts.links.permits(interfaces, index) }
    return { address, candidates: ids, fit: lasting?.map(this.idOf) ?? ids, rankedBy, links }
  }

  #apply(effects: readonly HeartbeatEffect[], event: Cause): void {
    this.#perform(effects, event)
    this.scheduleTick()
  }

  #perform(effects: readonly HeartbeatEffect[], event: Cause): void {
    const { heartbeats, links, addParts, onTake, onStop, onHolders, onMisled, report } = this.#parts
    // Heartbeats go first: the last holder reads them before it receives the announcement.
    for (const effect of effects) {
      if (effect.do !== 'send') continue
      heartbeats?.perform(effect.to === undefined ? { ...effect, heartbeat: addParts(effect.link, effect.heartbeat) } : effect)
    }
    for (const effect of effects) {
      if (effect.do === 'take') onTake(effect.address, effect.link, this.#causeOf(effect, event))
      else if (effect.do === 'stop') onStop(effect.address, effect.link, this.#causeOf(effect, event))
      else if (effect.do === 'review') onHolders(effect.address, event)
      else if (effect.do === 'announce') onMisled(effect.address, effect.link, 'all')
      else if (effect.do === 'defend') onMisled(effect.address, effect.link, 'one')
      else if (effect.do === 'probe') heartbeats?.perform(effect)
      else if (effect.do === 'verdict') {
        const { verdict, node, link, silentMs } = effect
        const heardNodes = this.heardNodes()
        report({ type: 'verdict', verdict, node: this.#ids.nameOf(node), link: links.nameOf(link), silentMs, heardNodes })
      }
    }
  }

  #causeOf(effect: Extract<HeartbeatEffect, { readonly do: 'take' | 'stop' }>, event: Cause): Cause {
    const link = this.#parts.links.nameOf(effect.link)
    if (effect.why === 'FirstByGossip') return { ...event, link }
    const because = BECAUSE[effect.why]
    if (effect.do === 'stop') return { because, link, member: this.#nameOf(effect.to) }
    return { because, link, member: this.#nameOf(effect.from), silentMs: effect.silentMs }
  }
}

const BECAUSE: Readonly<Record<Exclude<TakeCause | StopCause, 'FirstByGossip'>, Because>> = {
  Vacant: 'Vacant',
  HolderLost: 'MemberLost',
  HolderLeaving: 'MemberLeft',
  HolderUnfit: 'HolderUnfit',
  BetterCandidate: 'BetterCandidate',
  StandsIn: 'StandsIn',
  SpeakerBack: 'SpeakerBack',
  StandInTimeUp: 'StandInTimeUp',
  StandInIgnored: 'StandInIgnored',
  AddressClaimed: 'AddressClaimed',
  AnotherHolds: 'AnotherHolds',
  SuccessorHeard: 'SuccessorHeard',
  NoCandidate: 'TableChanged',
  NotAnnounced: 'TableChanged',
  CarrierLost: 'LinksCut',
}
