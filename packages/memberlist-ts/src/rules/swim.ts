import type { NodeName } from '../wire/message.ts'
import type { Endpoint } from './address.ts'
import { type Awareness, newAwareness } from './awareness.ts'
import { BroadcastQueue } from './broadcast-queue.ts'
import type { Config } from './config.ts'
import type { Effect, NodeView, Notice, Refusal } from './effects.ts'
import { type NodeRecord, NodeTable } from './node-table.ts'
import type { Random } from './random.ts'
import type { Suspicion } from './suspicion.ts'

/** Hooks of the application that must answer at once. They do not throw. */
export interface RuleHooks {
  readonly ackPayload: () => Uint8Array | null
  readonly broadcasts: (overhead: number, room: number) => readonly Uint8Array[]
  /** Returns false if `broadcasts` never yields a message. An idle gossip timer may then fire late, which saves wake-ups. */
  readonly mayBroadcast?: () => boolean
  readonly vetoAlive: (node: NodeView) => boolean
  readonly vetoMerge: (nodes: readonly NodeView[]) => boolean
  readonly isFormerSelf: (node: NodeView) => boolean
}

export interface SwimOptions {
  readonly config: Config
  readonly name: NodeName
  readonly self: Endpoint // as advertised
  readonly bindPort: number // replaces port 0 of others
  readonly meta: Uint8Array | null
  readonly vsn: Uint8Array
  readonly packetOverhead: number // the bytes that label and encryption add
  readonly isAllowed: (addr: Uint8Array) => boolean
  readonly random: Random
  readonly hooks: RuleHooks
}

/** A probe in progress. A node runs one at a time. */
export interface Probe {
  readonly seqNo: number
  readonly target: NodeView // its record when the ping was sent
  readonly sentAt: number
  readonly helpAt: number // without an ack by then, other members are asked to ping
  endAt: number
  asked: boolean // whether other members have been asked to ping
  expectedNacks: number // how many of the asked members support nacks
  nacks: number
  streamAnswered: boolean // whether the target has answered the TCP ping
}

/** A ping that this node has sent for another node. `to` and `node` name that requester. */
export interface Relay {
  readonly to: Endpoint
  readonly node: NodeName
  readonly seqNo: number // the requester's sequence number
  readonly nack: boolean // whether the requester wants a nack on timeout
  readonly endAt: number
}

/** The whole state of a node. It changes in `step` only, as a function of the events (with their time) and the random numbers. */
export interface Swim extends SwimOptions {
  readonly table: NodeTable
  readonly queue: BroadcastQueue
  readonly awareness: Awareness
  readonly suspicions: Map<NodeName, Suspicion>
  readonly relays: Map<number, Relay> // by our ping's sequence number, oldest first
  self: Endpoint
  meta: Uint8Array | null
  incarnation: number // this node's latest incarnation
  lastSeqNo: number
  probe: Probe | undefined
  probeIndex: number // the next position in `table.order`
  probeAt: number
  gossipAt: number
  pushPullAt: number
  steppedAt: number // the time of the last event
  leaving: boolean
  effects: Effect[] // of the present step
}

export function createSwim(options: SwimOptions): Swim {
  return {
    ...options,
    table: new NodeTable(options.random),
    queue: new BroadcastQueue(),
    awareness: newAwareness(options.config.awarenessMaxMultiplier),
    suspicions: new Map(),
    relays: new Map(),
    incarnation: 0,
    lastSeqNo: 0,
    probe: undefined,
    probeIndex: 0,
    probeAt: Number.POSITIVE_INFINITY,
    gossipAt: Number.POSITIVE_INFINITY,
    pushPullAt: Number.POSITIVE_INFINITY,
    steppedAt: Number.NEGATIVE_INFINITY,
    leaving: false,
    effects: [],
  }
}

/** Returns the next sequence number, beginning at 1. Own and relayed pings share the counter, so an ack matches only one. */
export function nextSeqNo(swim: Swim): number {
  swim.lastSeqNo = (swim.lastSeqNo + 1) >>> 0
  return swim.lastSeqNo
}

/** Returns a peer's port. Port 0 means "the same as ours", and in protocol version 1 all members share one port. */
export function effectivePort(swim: Swim, port: number): number {
  return port === 0 || swim.config.protocolVersion === 1 ? swim.bindPort : port
}

export function reportRefusal(swim: Swim, why: Refusal, node: NodeName = '', count = 1): void {
  swim.effects.push({ do: 'refuse', why, node, count })
}

export function notice(swim: Swim, what: Notice, node: NodeName): void {
  swim.effects.push({ do: 'notice', what, node })
}

/** Returns a snapshot of a mutable record. */
export function viewOf({ name, addr, port, meta, vsn, incarnation, state }: NodeRecord): NodeView {
  return { name, addr, port, meta, vsn, incarnation, state }
}

/** Reports a membership event to the application's listeners. */
export function tell(swim: Swim, event: 'join' | 'leave' | 'update' | 'accused', node: NodeRecord): void {
  swim.effects.push({ do: 'tell', event, node: viewOf(node) })
}
