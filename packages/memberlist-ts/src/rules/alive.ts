import { MAX_META, MAX_NAME } from '../wire/limits.ts'
import type { Alive } from '../wire/message.ts'
import { isUsable, sameBytes } from './address.ts'
import type { NodeView, Refusal } from './effects.ts'
import { isGone, type NodeRecord } from './node-table.ts'
import { refute } from './refute.ts'
import { broadcast } from './send.ts'
import { effectivePort, reportRefusal, type Swim, tell, viewOf } from './swim.ts'
import { areLegalVersions } from './versions.ts'

/** Returns why an alive message is invalid, if it is. Of these checks, the Go library makes only a looser one of the versions. */
export function whyUnusable({ Node, Addr, Port, Meta, Incarnation, Vsn }: Alive): Refusal | undefined {
  if (!areLegalVersions(Vsn)) return 'VersionsIllegal'
  if (Node === '' || Node.length > MAX_NAME) return 'NameUnusable'
  if (!isUsable(Addr) || Port === 0) return 'AddressUnusable'
  if ((Meta?.length ?? 0) > MAX_META) return 'MetaTooLong'
  return Incarnation === 0 ? 'IncarnationZero' : undefined
}

interface AliveOrigin {
  /** Whether this node has made the message about itself. Such a message is adopted and not refuted. */
  readonly isOwn: boolean
  /** The number that `broadcast-done` reports when the broadcast ends. */
  readonly ticket?: number
}

const FROM_PEER: AliveOrigin = { isOwn: false }

/**
 * Handles an alive message (PROTOCOL.md#alive): it updates the table and passes the message on, unless that is outdated. A wrong
 * message about this node is refuted.
 */
export function onAlive(swim: Swim, message: Alive, now: number, { isOwn, ticket }: AliveOrigin = FROM_PEER): void {
  const isUs = message.Node === swim.name
  if (isUs && swim.leaving) return
  const alive = { ...message, Port: effectivePort(swim, message.Port) }
  const why = whyUnusable(alive) ?? (swim.hooks.vetoAlive(claimedNode(alive)) ? 'AliveVetoed' : undefined)
  if (why !== undefined) {
    reportRefusal(swim, why, alive.Node)
    return
  }

  const known = swim.table.get(alive.Node)
  const admission = known === undefined ? admitNewNode(swim, alive) : checkAddress(swim, known, alive, now)
  if (admission === 'AddressConflict' && known !== undefined) {
    if (isUs && swim.hooks.isFormerSelf(claimedNode(alive))) return // our next push/pull corrects the sender
    swim.effects.push({ do: 'tell-conflict', node: viewOf(known), other: claimedNode(alive) })
  }
  if (admission !== 'same' && admission !== 'reclaim' && admission !== 'new') {
    reportRefusal(swim, admission, alive.Node)
    return
  }

  const node = known ?? addUnknown(swim, alive, now)
  // A message about us is checked even at our present incarnation. A reclaimed name may begin with any incarnation.
  const isOutdated = isUs
    ? alive.Incarnation < node.incarnation
    : admission !== 'reclaim' && alive.Incarnation <= node.incarnation
  if (isOutdated) return
  swim.suspicions.delete(node.name)
  if (isUs && !isOwn) {
    if (alive.Incarnation !== node.incarnation || !saysTheSame(alive, node)) refute(swim, node, alive.Incarnation)
    return
  }
  broadcast(swim, alive, ticket)
  adopt(swim, node, alive, now)
}

function admitNewNode(swim: Swim, { Addr }: Alive): 'new' | Refusal {
  if (!swim.isAllowed(Addr)) return 'AddressNotAllowed'
  return swim.table.size < swim.config.maxNodes ? 'new' : 'TableFull'
}

/**
 * Checks the address in a message about a known node. Another address may reclaim the name only if the node has left, or has been
 * dead for `deadNodeReclaimTime`.
 */
function checkAddress(swim: Swim, node: NodeRecord, { Addr, Port }: Alive, now: number): 'same' | 'reclaim' | Refusal {
  if (node.port === Port && sameBytes(node.addr, Addr)) return 'same'
  if (!swim.isAllowed(Addr)) return 'AddressNotAllowed'
  const { deadNodeReclaimTime } = swim.config
  const isOld = deadNodeReclaimTime > 0 && now - node.since > deadNodeReclaimTime
  return node.state === 'left' || (node.state === 'dead' && isOld) ? 'reclaim' : 'AddressConflict'
}

/** Adds a node as dead with incarnation 0, so that a higher incarnation in the message revives it and reports a join. */
function addUnknown(swim: Swim, { Node, Addr, Port, Meta, Vsn }: Alive, now: number): NodeRecord {
  const node: NodeRecord = {
    name: Node,
    addr: copyBytes(Addr),
    port: Port,
    meta: Meta === null ? null : copyBytes(Meta),
    vsn: copyBytes(Vsn),
    incarnation: 0,
    state: 'dead',
    since: now,
  }
  swim.table.add(node)
  return node
}

/** Copies an accepted message into the node's record, and reports a join or an update (PROTOCOL.md#alive, step 4). */
function adopt(swim: Swim, node: NodeRecord, alive: Alive, now: number): void {
  const wasGone = isGone(node)
  const hasNewMeta = !sameBytes(node.meta ?? NO_BYTES, alive.Meta ?? NO_BYTES)
  node.vsn = copyBytes(alive.Vsn)
  node.incarnation = alive.Incarnation
  node.meta = alive.Meta === null ? null : copyBytes(alive.Meta)
  swim.table.move(node, { addr: copyBytes(alive.Addr), port: alive.Port })
  if (node.state !== 'alive') {
    node.state = 'alive'
    node.since = now
  }
  if (wasGone) tell(swim, 'join', node)
  else if (hasNewMeta) tell(swim, 'update', node)
}

const NO_BYTES = new Uint8Array(0)

/** Copies bytes for storing, because a view would keep its whole packet in memory. */
function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes)
}

function saysTheSame({ Meta, Vsn }: Alive, node: NodeRecord): boolean {
  return sameBytes(Meta ?? NO_BYTES, node.meta ?? NO_BYTES) && sameBytes(Vsn, node.vsn)
}

/** Returns the node as the message describes it. */
export function claimedNode({ Node, Addr, Port, Meta, Vsn, Incarnation }: Alive): NodeView {
  return { name: Node, addr: Addr, port: Port, meta: Meta, vsn: Vsn, incarnation: Incarnation, state: 'alive' }
}
