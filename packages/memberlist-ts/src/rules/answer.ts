import type { Ack, IndirectPing, Ping } from '../wire/message.ts'
import type { Endpoint } from './address.ts'
import { sendWithGossip } from './send.ts'
import { reportRefusal, type Swim } from './swim.ts'

/** A ping without a target name is meant for whichever node receives it. */
const isForUs = (swim: Swim, target: string): boolean => target === '' || target === swim.name

/** Acks a UDP ping. A ping for another name is refused, because that node no longer has this address. */
export function onPing(swim: Swim, ping: Ping, from: Endpoint): void {
  if (!isForUs(swim, ping.Node)) {
    reportRefusal(swim, 'PingForAnother', ping.Node)
    return
  }
  const ack = { type: 'ack', SeqNo: ping.SeqNo, Payload: swim.hooks.ackPayload() } as const
  sendWithGossip(swim, replyTo(swim, ping, from), ping.SourceNode, ack)
}

/** Returns the ack for a TCP ping, or undefined if the ping names another node. */
export function answerStreamPing(swim: Swim, { Node, SeqNo }: Ping): Ack | undefined {
  return isForUs(swim, Node) ? { type: 'ack', SeqNo, Payload: null } : undefined
}

/**
 * Returns where to answer a ping: at the source that it names if a member is there, and otherwise at the datagram's sender. A
 * message thus cannot direct our answers at a third host.
 */
export function replyTo(swim: Swim, { SourceAddr, SourcePort }: Ping | IndirectPing, from: Endpoint): Endpoint {
  const named = { addr: SourceAddr, port: SourcePort }
  return SourceAddr.length > 0 && SourcePort !== 0 && swim.table.isKnown(named) ? named : from
}

/** Returns the fields by which our ping tells its receiver where to answer. */
export function sourceOf({ self, name }: Swim): Pick<Ping, 'SourceAddr' | 'SourcePort' | 'SourceNode'> {
  return { SourceAddr: self.addr, SourcePort: self.port, SourceNode: name }
}
