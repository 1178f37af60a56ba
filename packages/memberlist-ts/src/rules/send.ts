import { encodeMessage } from '../wire/codec.ts'
import { COMPOUND_HEADER, MAX_PARTS_SENT, PART_OVERHEAD, USER_BROADCAST_OVERHEAD } from '../wire/limits.ts'
import type { Alive, Dead, NodeName, PacketMessage, Suspect } from '../wire/message.ts'
import type { Endpoint } from './address.ts'
import type { NodeView } from './effects.ts'
import { reportRefusal, type Swim } from './swim.ts'
import { retransmitLimit } from './timing.ts'
import { KNOWS_CRC, maxProtocol } from './versions.ts'

/** Sends a message, and piggybacks as many queued broadcasts as fit. `probe` is the sequence number, for our own probe's ping. */
export function sendWithGossip(swim: Swim, to: Endpoint, node: NodeName, message: PacketMessage, probe?: number): void {
  const first = encodeMessage(message)
  const parts = [first, ...gossipParts(swim, packetRoom(swim) - first.length, MAX_PARTS_SENT - 1)]
  swim.effects.push({ do: 'send', to, node, parts, crc: false, probe })
}

/** Sends encoded messages to a member, with a checksum if its protocol version supports one. */
export function sendToNode(swim: Swim, node: NodeView, parts: readonly Uint8Array[], probe?: number): void {
  const { addr, port, name, vsn } = node
  const crc = maxProtocol(vsn) >= KNOWS_CRC
  swim.effects.push({ do: 'send', to: { addr, port }, node: name, parts, crc, probe })
}

/** Returns the bytes that a packet has for messages, including the length field of each. */
export function packetRoom({ config, packetOverhead }: Swim): number {
  return config.udpBufferSize - COMPOUND_HEADER - packetOverhead
}

/** Takes broadcasts for one packet: those about membership first, and then the application's. Each counts as sent once. */
export function gossipParts(swim: Swim, room: number, maxParts: number): Uint8Array[] {
  const limit = retransmitLimit(swim.config.retransmitMult, swim.table.size)
  const { parts, finished } = swim.queue.fill(room, PART_OVERHEAD, maxParts, limit)
  for (const ticket of finished) swim.effects.push({ do: 'broadcast-done', ticket })
  const left = parts.reduce((free, part) => free - part.length - PART_OVERHEAD, room)
  return [...parts, ...userParts(swim, left, maxParts - parts.length)]
}

function userParts(swim: Swim, room: number, maxParts: number): Uint8Array[] {
  if (room <= USER_BROADCAST_OVERHEAD || maxParts <= 0) return []
  const parts: Uint8Array[] = []
  let left = room
  for (const payload of swim.hooks.broadcasts(USER_BROADCAST_OVERHEAD, room)) {
    left -= payload.length + USER_BROADCAST_OVERHEAD
    if (left < 0 || parts.length === maxParts) {
      reportRefusal(swim, 'BroadcastTooLong')
      break
    }
    parts.push(encodeMessage({ type: 'user', payload }))
  }
  return parts
}

/** Queues a message for all members. One that fits into no packet would stay queued forever, so it is refused. */
export function broadcast(swim: Swim, message: Alive | Suspect | Dead, ticket?: number): void {
  const bytes = encodeMessage(message)
  if (bytes.length + PART_OVERHEAD > packetRoom(swim)) {
    reportRefusal(swim, 'BroadcastTooLong', message.Node)
    if (ticket !== undefined) swim.effects.push({ do: 'broadcast-done', ticket })
    return
  }
  const replaced = swim.queue.add(message.Node, bytes, ticket)
  if (replaced !== undefined) swim.effects.push({ do: 'broadcast-done', ticket: replaced })
}
