/** This node as the helper in another node's probe: it pings the target, and relays the ack or sends a nack. */
import type { IndirectPing } from '../wire/message.ts'
import type { Endpoint } from './address.ts'
import { replyTo, sourceOf } from './answer.ts'
import { sendWithGossip } from './send.ts'
import { effectivePort, nextSeqNo, type Relay, reportRefusal, type Swim } from './swim.ts'

const MAX_RELAYS = 1024 // each lives for one ProbeTimeout

/** Probes the target for another node. An address that is no member's is not probed. */
export function onIndirectPing(swim: Swim, request: IndirectPing, from: Endpoint, now: number): void {
  const target = { addr: request.Target, port: effectivePort(swim, request.Port) }
  const endAt = now + swim.config.probeTimeout
  const relay = { to: replyTo(swim, request, from), node: request.SourceNode, seqNo: request.SeqNo, nack: request.Nack, endAt }
  if (!swim.table.isKnown(target)) {
    reportRefusal(swim, 'ProbeTargetUnknown', request.Node)
    sendNack(swim, relay)
    return
  }
  if (swim.relays.size >= MAX_RELAYS) {
    reportRefusal(swim, 'RelaysFull', request.Node)
    return
  }
  const seqNo = nextSeqNo(swim)
  swim.relays.set(seqNo, relay)
  sendWithGossip(swim, target, request.Node, { type: 'ping', SeqNo: seqNo, Node: request.Node, ...sourceOf(swim) })
}

/** Forwards an ack to the node that requested the ping. Returns false if the ack belongs to no relay. */
export function relayAck(swim: Swim, seqNo: number): boolean {
  const relay = swim.relays.get(seqNo)
  if (relay === undefined) return false
  swim.relays.delete(seqNo)
  sendWithGossip(swim, relay.to, relay.node, { type: 'ack', SeqNo: relay.seqNo, Payload: null })
  return true
}

/** Ends the relays that have timed out. All have the same timeout, so the map's order is also the order of expiry. */
export function endRelays(swim: Swim, now: number): void {
  for (const [seqNo, relay] of swim.relays) {
    if (relay.endAt > now) return
    swim.relays.delete(seqNo)
    sendNack(swim, relay)
  }
}

export function nextRelayEnd(swim: Swim): number {
  for (const { endAt } of swim.relays.values()) return endAt
  return Number.POSITIVE_INFINITY
}

function sendNack(swim: Swim, { nack, to, node, seqNo }: Relay): void {
  if (nack) sendWithGossip(swim, to, node, { type: 'nack', SeqNo: seqNo })
}
