import type { Ack, Alive, Dead, IndirectPing, Nack, PacketMessage, Ping, Suspect, User } from '../wire/message.ts'
import { reportRefusal, type Swim } from './swim.ts'

const MAX_PROBES = 16 // a real packet has one at most, and each ping makes this node send a packet

/** A packet's messages by priority. The name comes from the Go library's handoff queues, but nothing is queued here. */
export interface Handoff {
  readonly probes: readonly (Ping | IndirectPing | Ack | Nack)[]
  readonly alive: readonly Alive[]
  readonly rest: readonly (Suspect | Dead | User)[]
}

/**
 * Groups a packet's messages in their order of handling: probes, alive messages, and the rest. A compressed packet can contain
 * thousands, so each group is cut at a limit.
 */
export function sortPacket(swim: Swim, messages: readonly PacketMessage[]): Handoff {
  const probes: (Ping | IndirectPing | Ack | Nack)[] = []
  const alive: Alive[] = []
  const rest: (Suspect | Dead | User)[] = []
  for (const message of messages) {
    if (message.type === 'alive') alive.push(message)
    else if (message.type === 'suspect' || message.type === 'dead' || message.type === 'user') rest.push(message)
    else probes.push(message)
  }
  const depth = swim.config.handoffQueueDepth
  const over = Math.max(0, alive.length - depth) + Math.max(0, rest.length - depth)
  if (over > 0) reportRefusal(swim, 'HandoffFull', '', over)
  if (probes.length > MAX_PROBES) reportRefusal(swim, 'TooManyProbesInPacket', '', probes.length - MAX_PROBES)
  return { probes: probes.slice(0, MAX_PROBES), alive: alive.slice(0, depth), rest: rest.slice(0, depth) }
}
