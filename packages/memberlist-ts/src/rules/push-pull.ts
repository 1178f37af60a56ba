import type { Alive, PushPull, PushPullNode } from '../wire/message.ts'
import { claimedNode, onAlive, whyUnusable } from './alive.ts'
import { onDead } from './dead.ts'
import type { NodeView, Refusal } from './effects.ts'
import { isFormerSelf, leaveEntriesFor, supersedeFormerSelf } from './move.ts'
import type { NodeState } from './node-table.ts'
import { tellAccused } from './refute.ts'
import { onSuspect } from './suspect.ts'
import { effectivePort, reportRefusal, type Swim } from './swim.ts'
import { areCompatible, type Versioned } from './versions.ts'

const STATE_BY_CODE: readonly NodeState[] = ['alive', 'suspect', 'dead', 'left'] // 0 to 3

/**
 * Builds our side of a push/pull: all known nodes, including this one and those that are gone.
 * @param former the receiver's entry about this node at a former address, if it has one (move.ts)
 */
export function localState(swim: Swim, join: boolean, userState: Uint8Array, former?: PushPullNode): PushPull {
  const nodes = swim.table.order.map((node) => ({
    Name: node.name,
    Addr: node.addr,
    Port: node.port,
    Meta: node.meta,
    Incarnation: node.incarnation,
    State: STATE_BY_CODE.indexOf(node.state),
    Vsn: node.vsn,
  }))
  return {
    type: 'pushPull',
    Join: join,
    nodes: former === undefined ? nodes : [...leaveEntriesFor(swim, former), ...nodes],
    userState,
  }
}

/**
 * Merges a peer's table (PROTOCOL.md#pushpull). Invalid entries are skipped, but incompatible versions refuse the whole merge.
 */
export function onPushPull(swim: Swim, { Join, nodes }: PushPull, now: number): void {
  const usable: PushPullNode[] = []
  for (const node of nodes) {
    const entry = { ...node, Port: effectivePort(swim, node.Port) }
    const why = whyIgnored(entry)
    if (why === undefined) usable.push(entry)
    else reportRefusal(swim, why, entry.Name)
  }
  if (!areCompatible([...usable.map(versionsOfEntry), ...swim.table.order.map(versionsOfRecord)])) {
    swim.effects.push({ do: 'refuse-merge', why: 'VersionsDisagree' })
    return
  }
  if (Join && swim.hooks.vetoMerge(usable.map(viewOfEntry))) {
    swim.effects.push({ do: 'refuse-merge', why: 'MergeVetoed' })
    return
  }
  for (const entry of usable) merge(swim, entry, now)
  swim.effects.push({ do: 'merged' })
}

function viewOfEntry(entry: PushPullNode): NodeView {
  return { ...claimedNode(aliveFrom(entry)), state: stateOf(entry) ?? 'alive' }
}

function whyIgnored(entry: PushPullNode): Refusal | undefined {
  const state = stateOf(entry)
  if (state === undefined) return 'StateUnknown'
  return state === 'alive' ? whyUnusable(aliveFrom(entry)) : undefined
}

/**
 * Applies one entry. "Dead" is only another node's verdict, so it starts a suspicion that the accused can refute. "Left" was
 * announced by the leaving node itself, so it applies at once.
 */
function merge(swim: Swim, entry: PushPullNode, now: number): void {
  const { Name: Node, Incarnation } = entry
  const state = stateOf(entry)
  const us = Node === swim.name && state === 'dead' ? swim.table.get(Node) : undefined
  if (us !== undefined) tellAccused(swim, us)
  if (isFormerSelf(swim, entry)) supersedeFormerSelf(swim, entry)
  else if (state === 'alive') onAlive(swim, aliveFrom(entry), now)
  else if (state === 'left') onDead(swim, { type: 'dead', Incarnation, Node, From: Node }, now)
  else onSuspect(swim, { type: 'suspect', Incarnation, Node, From: swim.name }, now)
}

function aliveFrom({ Name, Addr, Port, Meta, Incarnation, Vsn }: PushPullNode): Alive {
  return { type: 'alive', Incarnation, Node: Name, Addr, Port, Meta, Vsn }
}

function stateOf(entry: PushPullNode): NodeState | undefined {
  return STATE_BY_CODE[entry.State]
}

function versionsOfEntry(entry: PushPullNode): Versioned {
  return { vsn: entry.Vsn, alive: stateOf(entry) === 'alive' }
}

function versionsOfRecord({ vsn, state }: { readonly vsn: Uint8Array; readonly state: NodeState }): Versioned {
  return { vsn, alive: state === 'alive' }
}
