/**
 * SWIM's failure detector (PROTOCOL.md#probing). A probe begins with a UDP ping. Without an ack in time, other members (helpers)
 * are asked to ping the target, and a TCP ping is tried. If nothing answers by the probe's end, the target is suspect.
 */
import { encodeMessage } from '../wire/codec.ts'
import type { Ack, Ping, Suspect } from '../wire/message.ts'
import { sourceOf } from './answer.ts'
import { changeScore } from './awareness.ts'
import type { NodeRecord } from './node-table.ts'
import { pick } from './random.ts'
import { sendToNode, sendWithGossip } from './send.ts'
import { onSuspect } from './suspect.ts'
import { nextSeqNo, notice, type Probe, type Swim, viewOf } from './swim.ts'
import { probeDuration } from './timing.ts'
import { ANSWERS_TCP_PINGS, maxProtocol, SENDS_NACKS } from './versions.ts'

/** Sends the direct ping. A suspect gets its accusation in the same packet, so that it can refute at once. */
export function startProbe(swim: Swim, node: NodeRecord, now: number): void {
  const seqNo = nextSeqNo(swim)
  const target = viewOf(node)
  swim.probe = {
    seqNo,
    target,
    sentAt: now,
    helpAt: now + swim.config.probeTimeout,
    endAt: now + probeDuration(swim.config, swim.awareness.score),
    asked: false,
    expectedNacks: 0,
    nacks: 0,
    streamAnswered: false,
  }
  const ping: Ping = { type: 'ping', SeqNo: seqNo, Node: node.name, ...sourceOf(swim) }
  if (node.state === 'alive') {
    sendWithGossip(swim, target, node.name, ping, seqNo)
    return
  }
  sendToNode(swim, target, [encodeMessage(ping), encodeMessage(accusation(swim, target))], seqNo)
}

/** Handles the open probe's two deadlines: it asks helpers at `helpAt`, and gives up at `endAt`. */
export function advanceProbe(swim: Swim, now: number): void {
  const { probe } = swim
  if (probe === undefined) return
  if (!probe.asked && now >= probe.helpAt) {
    // If this node was paused, an ack may wait unread in its socket. So the probe is extended by the pause.
    probe.endAt += now - probe.helpAt
    askOthers(swim, probe)
  }
  if (now >= probe.endAt) endProbe(swim, probe, now)
}

/** Asks the helpers at once if our own ping could not be sent, because they may have a route. */
export function onSendFailed(swim: Swim, seqNo: number): void {
  if (swim.probe?.seqNo === seqNo && !swim.probe.asked) askOthers(swim, swim.probe)
}

/** Ends the open probe with success if the ack has its sequence number. A helper may have relayed the ack. */
export function onAck(swim: Swim, { SeqNo, Payload }: Ack, now: number): void {
  const { probe } = swim
  if (probe?.seqNo !== SeqNo) return
  swim.probe = undefined
  changeScore(swim.awareness, -1)
  if (probe.asked) return // the ack may be relayed, so its delay is no round-trip time
  swim.effects.push({ do: 'ping-complete', node: probe.target, roundTrip: now - probe.sentAt, payload: Payload })
}

export function onNack(swim: Swim, seqNo: number): void {
  if (swim.probe?.seqNo === seqNo) swim.probe.nacks++
}

export function onStreamPingAnswered(swim: Swim, seqNo: number): void {
  if (swim.probe?.seqNo === seqNo) swim.probe.streamAnswered = true
}

/** Asks a few random members to ping the target, and pings it by TCP. */
function askOthers(swim: Swim, probe: Probe): void {
  const { seqNo, target, endAt } = probe
  const { config, name } = swim
  probe.asked = true
  const isHelper = (node: NodeRecord) => node.state === 'alive' && node.name !== name && node.name !== target.name
  for (const helper of pick(swim.table.order, config.indirectChecks, isHelper, swim.random)) {
    const Nack = maxProtocol(helper.vsn) >= SENDS_NACKS
    if (Nack) probe.expectedNacks++
    const { addr: Target, port: Port, name: Node } = target
    sendWithGossip(swim, viewOf(helper), helper.name, {
      type: 'indirectPing',
      SeqNo: seqNo,
      Target,
      Port,
      Node,
      Nack,
      ...sourceOf(swim),
    })
  }
  if (config.disableTcpPings || maxProtocol(target.vsn) < ANSWERS_TCP_PINGS) return
  swim.effects.push({ do: 'stream-ping', to: target, node: target.name, seqNo, deadline: endAt })
}

/** Ends a probe that got no ack by UDP. A helper's missing nack suggests a problem on our side, and worsens our health score. */
function endProbe(swim: Swim, probe: Probe, now: number): void {
  const { target, expectedNacks, nacks, streamAnswered } = probe
  swim.probe = undefined
  if (streamAnswered) {
    changeScore(swim.awareness, -1)
    notice(swim, 'UdpBroken', target.name)
    return
  }
  notice(swim, 'ProbeFailed', target.name)
  changeScore(swim.awareness, expectedNacks > 0 ? Math.max(0, expectedNacks - nacks) : 1)
  onSuspect(swim, accusation(swim, target), now)
}

function accusation(swim: Swim, { name, incarnation }: Probe['target']): Suspect {
  return { type: 'suspect', Incarnation: incarnation, Node: name, From: swim.name }
}
