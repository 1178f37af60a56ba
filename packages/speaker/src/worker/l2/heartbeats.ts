/** The heartbeats of this node on its links, and whether other frames arrive there. */

import { createHash, type KeyObject } from 'node:crypto'
import { HEARTBEAT_GROUP, type Heartbeat, type HeartbeatEffect, MAX_REQUESTED, type SwitchTest } from '@clarion/heartbeat'
import { type HeartbeatPort, heartbeatKey, type OpenHeartbeatPort } from '@clarion/heartbeat/net'
import type { Ip, Mac } from '@clarion/inet'
import { createLinkProbe, type LinkProbe } from '@clarion/l2'
import type { LinkCounters, OpenLinkCounters, OpenPacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { FromWorker, HeartbeatOptions } from '../../protocol.ts'
import { BOTH_IDS_MS } from './timing.ts'

const MAX_KEYS = 3
const MAX_CLUSTERS = 3
/** With so few addresses all move at once, in any order. */
const FEW = 50
const MAX_WAITING = 1_000

export type SendingEffect = Extract<
  HeartbeatEffect,
  { readonly do: 'send' | 'count-frames' | 'probe-gateway' | 'probe-kernel' | 'greet' | 'test-switch' }
>

export interface HeartbeatSockets {
  readonly openHeartbeats: OpenHeartbeatPort
  readonly openPacketSocket: OpenPacketSocket
  readonly openLinkCounters: OpenLinkCounters
}

export interface HeartbeatsOptions {
  readonly deps: HeartbeatSockets
  readonly timing: HeartbeatOptions
  readonly clock: Clock
  readonly onDrop: (why: string, count: number) => void
  /** A link has no socket for heartbeats, or none for requests to its gateway: the next `setLinks` tries again. */
  readonly onFault: (fault: 'HeartbeatsClosed' | 'LinkFault', link: string, why: string) => void
  readonly report: (message: FromWorker) => void
}

/** Links are given by index, and `at` is the kernel's time of arrival. */
export interface FrameListener {
  onHeartbeat(link: number, heartbeat: Heartbeat, from: Mac, at: number): void
  onUnproven(link: number, heartbeat: Heartbeat, at: number): void
  /** After the heartbeats that were read together. */
  onRead(): void
  /** Any frame came in on the link, or its gateway has answered. */
  onArrival(link: number, at: number, isGateway: boolean): void
  /** The kernel of a node has answered a probe. */
  onKernel(link: number, ip: Ip, source: Mac, at: number): void
  onSwitchTest(link: number, test: SwitchTest, mac: Mac): void
}

interface OnLink {
  readonly link: Link
  readonly port: HeartbeatPort
  /** Addresses that clients have requested here since a heartbeat named them. */
  readonly requested: Set<Ip>
}

export class Heartbeats {
  readonly timing: HeartbeatOptions
  readonly #options: HeartbeatsOptions
  readonly #links = new Map<number, OnLink>()
  #counters: LinkCounters | undefined
  #probe: LinkProbe | undefined
  #listener: FrameListener | undefined
  /** Ids of this cluster, the newest first. */
  #clusters: readonly string[] = []
  #bothIdsUntil = 0
  #worstLateMs = 0
  #keys: readonly KeyObject[] = []

  constructor(options: HeartbeatsOptions) {
    this.#options = options
    this.timing = options.timing
  }

  /** Starts sending and receiving heartbeats. `cluster`: a text that no other cluster has. */
  start(cluster: string | undefined, key: Uint8Array | undefined, listener: FrameListener): void {
    this.#listener = listener
    this.#clusters = uniqueIds([...this.#clusters, idOf(cluster)])
    this.#keys = latest([heartbeatKey(key), ...this.#keys])
    const { deps, clock, onFault, report } = this.#options
    const counters = deps.openLinkCounters()
    this.#counters = counters
    this.#probe = createLinkProbe({
      open: deps.openPacketSocket,
      counters,
      clock,
      onGateway: (link, at) => listener.onArrival(link, at, true),
      onArrival: (link, at) => listener.onArrival(link, at, false),
      onNode: listener.onKernel,
      group: HEARTBEAT_GROUP,
      onSwitchTest: listener.onSwitchTest,
      onFault: (link, why) => onFault('LinkFault', link, why),
    })
    if (key === undefined)
      report({ type: 'log', level: 'warn', msg: 'heartbeats not protected: there is no gossip key', fields: {} })
  }

  /**
   * The newest key: others get it within minutes, and are heard with the former ones until then. The API server and the mounted file both
   * bring it, perhaps before `start`.
   */
  addKey(key: Uint8Array): void {
    this.#keys = latest([...this.#keys, heartbeatKey(key)])
  }

  /** The cluster has a new id, perhaps before `start`. Others are heard with the former ones too. */
  addCluster(cluster: string | undefined): void {
    this.#clusters = uniqueIds([idOf(cluster), ...this.#clusters])
    this.#bothIdsUntil = this.#options.clock.now() + BOTH_IDS_MS
  }

  setLinks(links: readonly Link[]): void {
    if (this.#listener === undefined) return
    const wanted = new Map(links.map((link) => [link.index, link]))
    for (const [index, { link }] of this.#links) {
      const now = wanted.get(index)
      if (now === undefined || now.mac !== link.mac) this.#close(index)
    }
    for (const link of links) if (!this.#links.has(link.index)) this.#open(link)
    this.#probe?.setLinks(links)
  }

  perform(effect: SendingEffect): void {
    if (effect.do === 'send') this.#send(effect)
    else if (effect.do === 'count-frames') this.#probe?.countFrames(effect.link)
    else if (effect.do === 'probe-gateway') this.#probe?.askGateway(effect.link)
    else if (effect.do === 'greet') this.#probe?.greet(effect.link)
    else if (effect.do === 'test-switch') this.#probe?.testSwitch(effect.link, effect.test, effect.ip, effect.mac)
    else this.#probe?.askNode(effect.link, effect.ip, effect.mac, effect.isAnonymous)
  }

  #send(effect: Extract<SendingEffect, { readonly do: 'send' }>): void {
    const on = this.#links.get(effect.link)
    if (on === undefined) return
    const requested = requestedIn(effect.heartbeat, on)
    const ids = this.#clusters.slice(0, this.#options.clock.now() < this.#bothIdsUntil ? 2 : 1)
    for (const cluster of ids) on.port.send({ ...effect.heartbeat, cluster, requested }, effect.to)
  }

  /** A client has requested the address on the link, and got it. */
  answered(address: Ip, link: number): void {
    const requested = this.#links.get(link)?.requested
    if (requested !== undefined && requested.size < MAX_WAITING) requested.add(address)
  }

  /** The longest delay of the rules' timer since the last call. */
  timerLateMs(): number {
    const worst = this.#worstLateMs
    this.#worstLateMs = 0
    return worst
  }

  answersDummy = (link: number, gateway: Ip): boolean => this.#probe?.answersDummy(link, gateway) === true

  kernelDrops = (): number => this.#links.values().reduce((sum, { port }) => sum + port.kernelDrops(), 0)

  /** Passes on all waiting ones. `lateMs`: a timer woke this speaker so late. */
  drain(lateMs = 0): void {
    this.#worstLateMs = Math.max(this.#worstLateMs, lateMs)
    for (const { port } of this.#links.values()) port.drain()
  }

  close(): void {
    for (const index of [...this.#links.keys()]) this.#close(index)
    this.#probe?.close()
    this.#counters?.close()
    this.#listener = undefined
  }

  #open(link: Link): void {
    const { deps, onDrop, onFault } = this.#options
    const failed = (why: string) => {
      this.#close(link.index)
      onFault('HeartbeatsClosed', link.name, why)
    }
    try {
      const port = deps.openHeartbeats(link, {
        clusters: () => this.#clusters,
        keys: () => this.#keys,
        onHeartbeat: (heartbeat, from, at) => this.#listener?.onHeartbeat(link.index, heartbeat, from, at),
        onUnproven: (heartbeat, at) => this.#listener?.onUnproven(link.index, heartbeat, at),
        onRead: () => this.#listener?.onRead(),
        onDrop,
        onClosed: failed,
      })
      this.#links.set(link.index, { link, port, requested: new Set() })
    } catch (error) {
      failed(error instanceof Error ? error.message : String(error))
    }
  }

  #close(index: number): void {
    const on = this.#links.get(index)
    this.#links.delete(index)
    on?.port.close()
  }
}

/** A slice of a string would compare slowly. */
const idOf = (cluster = ''): string => createHash('sha256').update(cluster).digest().toString('hex', 0, 8)
const uniqueIds = (ids: readonly string[]): readonly string[] => [...new Set(ids)].slice(0, MAX_CLUSTERS)

/** Each key once. */
function latest(keys: readonly KeyObject[]): readonly KeyObject[] {
  return keys.filter((key, i) => !keys.slice(i + 1).some((later) => later.equals(key))).slice(-MAX_KEYS)
}

function requestedIn({ kind, holdCount }: Heartbeat, { requested }: OnLink): Heartbeat['requested'] {
  if (kind !== 'beat' || requested.size === 0) return undefined
  const next = [...requested.keys().take(MAX_REQUESTED)]
  for (const address of next) requested.delete(address)
  return holdCount > FEW ? next : undefined
}
