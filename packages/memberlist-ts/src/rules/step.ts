import type { PacketMessage, PushPull } from '../wire/message.ts'
import type { Endpoint } from './address.ts'
import { onAlive } from './alive.ts'
import { onPing } from './answer.ts'
import { onDead } from './dead.ts'
import type { Effect } from './effects.ts'
import { sortPacket } from './handoff.ts'
import { bootstrap, leaveGossip, updateMeta } from './leave.ts'
import { move } from './move.ts'
import { onAck, onNack, onSendFailed, onStreamPingAnswered } from './probe.ts'
import { onPushPull } from './push-pull.ts'
import { onIndirectPing, relayAck } from './relay.ts'
import { nextDue, runDue, startSchedules } from './schedule.ts'
import { endSuspicions, onSuspect } from './suspect.ts'
import { prolong } from './suspicion.ts'
import { reportRefusal, type Swim } from './swim.ts'

/** The events of a node. `now` is in ms on one monotonic clock and never goes back. */
export type SwimEvent = { readonly now: number } & (
  | { readonly type: 'start' }
  | { readonly type: 'tick' } // at `nextDue`, or later
  | { readonly type: 'packet'; readonly from: Endpoint; readonly messages: readonly PacketMessage[] }
  | { readonly type: 'send-failed'; readonly seqNo: number }
  | { readonly type: 'stream-ping-answered'; readonly seqNo: number }
  | { readonly type: 'merge'; readonly state: PushPull } // answered with `merged` or `refuse-merge`
  | { readonly type: 'move'; readonly to: Endpoint }
  | { readonly type: 'leave'; readonly ticket: number } // both answered with `broadcast-done`
  | { readonly type: 'update-meta'; readonly meta: Uint8Array; readonly ticket: number }
)

/** Takes one event and returns its effects, in order. */
export function step(swim: Swim, event: SwimEvent): readonly Effect[] {
  swim.effects = []
  // An overdue timer means that this process was paused or busy. That time must not count against the suspects. Starting from
  // `steppedAt` keeps several events from adding the same delay again.
  if (swim.suspicions.size > 0) {
    const lateMs = event.now - Math.max(nextDue(swim), swim.steppedAt)
    if (lateMs > 0) for (const suspicion of swim.suspicions.values()) prolong(suspicion, lateMs)
  }
  swim.steppedAt = event.now
  handleEvent(swim, event)
  endSuspicions(swim, event.now) // a confirmation may have been the last needed one
  return swim.effects
}

function handleEvent(swim: Swim, event: SwimEvent): void {
  const { now } = event
  switch (event.type) {
    case 'start':
      bootstrap(swim, now)
      startSchedules(swim, now)
      return
    case 'tick':
      runDue(swim, now)
      return
    case 'packet':
      onPacket(swim, event.from, event.messages, now)
      return
    case 'send-failed':
      onSendFailed(swim, event.seqNo)
      return
    case 'stream-ping-answered':
      onStreamPingAnswered(swim, event.seqNo)
      return
    case 'merge':
      onPushPull(swim, event.state, now)
      return
    case 'move':
      move(swim, event.to)
      return
    case 'leave':
      leaveGossip(swim, now, event.ticket)
      return
    case 'update-meta':
      updateMeta(swim, event.meta, now, event.ticket)
      return
  }
}

function onPacket(swim: Swim, from: Endpoint, messages: readonly PacketMessage[], now: number): void {
  const { probes, alive, rest } = sortPacket(swim, messages)
  for (const message of probes) {
    if (message.type === 'ping') onPing(swim, message, from)
    else if (message.type === 'indirectPing') onIndirectPing(swim, message, from, now)
    else if (message.type === 'nack') onNack(swim, message.SeqNo)
    else if (!relayAck(swim, message.SeqNo)) onAck(swim, message, now)
  }
  for (const message of alive) {
    // Both the packet's sender and the announced address must be in `allowedNetworks`.
    if (swim.isAllowed(from.addr) && swim.isAllowed(message.Addr)) onAlive(swim, message, now)
    else reportRefusal(swim, 'AddressNotAllowed', message.Node)
  }
  for (const message of rest) {
    if (message.type === 'suspect') onSuspect(swim, message, now)
    else if (message.type === 'dead') onDead(swim, message, now)
    else swim.effects.push({ do: 'user-message', payload: message.payload })
  }
}
