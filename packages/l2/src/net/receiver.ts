/**
 * Handles the ARP and NDP frames that the responder receives. A request is normally answered synchronously, in the socket's callback.
 *
 * Each frame is looked at in three ways: as a router's acknowledgement of our announcement, as a sign that another machine uses an address
 * (a `LanClaim`), and as a request to answer. A stand-in answers with the MAC of a node whose speaker is absent, so that clients stay
 * there.
 */

import { drop, type Ip, isDrop, type Mac } from '@clarion/inet'
import type { FrameDrop } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { type AnswerDrop, answerArp } from '../rules/answer-arp.ts'
import { answerNdp, type NdpAnswerDrop } from '../rules/answer-ndp.ts'
import type { Foreign, LanClaim } from '../rules/foreign.ts'
import { ownAddress, signatureOf } from '../rules/question.ts'
import { ARP_REPLY } from '../wire/arp.ts'
import { type ArpFrame, type ArpFrameDrop, decodeArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { type Advertisement, decodeNdpFrame, encodeNdpFrame, type NdpFrameDrop } from '../wire/ndp.ts'
import type { Announcements } from './announcements.ts'
import type { LinkSocket, ResponderView } from './link-socket.ts'
import { CONFLICT_MS, type QuestionOptions, type Questions } from './questions.ts'

/** Why a received frame got no answer. */
export type ResponderDrop =
  | FrameDrop
  | ArpFrameDrop
  | AnswerDrop
  | NdpFrameDrop
  | NdpAnswerDrop
  | 'arp-link-without-carrier' // The frame came before the carrier event, or the link counts as down while gossip has no address.
  | 'ndp-link-without-carrier'
  | 'arp-answer-not-sent' // the kernel refused the answer
  | 'ndp-answer-not-sent'

/** At most this many answers are delayed at a time. Further requests are answered at once. */
const MAX_DELAYED = 1_000

export interface ReceiverOptions extends QuestionOptions {
  /**
   * Called before each answer, to read waiting heartbeats. They may show that another node has taken the address, which a late answer must
   * not contradict.
   */
  readonly beforeAnswer?: () => void
  /** Returns how long the answer for the address must wait. */
  readonly delayAnswer?: (address: Ip, link: string) => number
  readonly onDrop: (why: ResponderDrop, count: number) => void
  readonly onAnswered: (address: Ip, link: string, asker: Mac) => void
  /** Called for a request that may carry another speaker's signature (rules/question.ts). The bytes may also be something else. */
  readonly onSigned?: (address: Ip, from: Mac, signature: Mac) => void
  /**
   * Called for a request that we answer as a stand-in. Returns false if it comes from a speaker. That speaker is checking who answers for
   * the address, so it gets our own MAC.
   */
  readonly onStandInRequest?: (address: Ip, link: string, from: Mac) => boolean
}

interface ReceiverDeps extends ResponderView {
  readonly questions: Questions
  readonly announcements: Announcements
}

export interface Receiver {
  readonly receiveArp: (socket: LinkSocket, bytes: Uint8Array, ageMs: number) => void
  readonly receiveNdp: (socket: LinkSocket, bytes: Uint8Array) => void
}

export function createReceiver(options: ReceiverOptions, state: ReceiverDeps): Receiver {
  const { onDrop, onAnswered, onForeign } = options
  // The other fields are read from `state` each time, because the responder replaces them.
  const { table, standInOf, questions, announcements } = state
  let delayed = 0

  /** Records that a machine says it has an address. Returns the result to report, if it is a foreign machine with one of our addresses. */
  const hearLanClaim = (lanClaim: LanClaim, link: string): Foreign | undefined => {
    const isFromOther = !state.ownMacs.has(lanClaim.senderMac) && lanClaim.isProxy !== true
    if (isFromOther && state.answersOn(link, lanClaim.senderIp)) announcements.schedule.noteLanClaim(link, lanClaim.senderIp)
    return questions.hearLanClaim(lanClaim, link, isFromOther)
  }

  /** Calls `reply` at once, or after the delay that the caller asks for. `reply` must decide only then, because the address may be gone. */
  const replyWhenDue = (socket: LinkSocket, address: Ip, reply: (on: LinkSocket) => void): void => {
    const isOurs = table.has(address)
    if (isOurs) options.beforeAnswer?.()
    const ms = isOurs && delayed < MAX_DELAYED ? (options.delayAnswer?.(address, socket.link.name) ?? 0) : 0
    if (ms === 0) {
      reply(socket)
      return
    }
    delayed++
    options.clock.after(ms, () => {
      delayed--
      options.beforeAnswer?.()
      // `socket.answer` works only for the frame that the socket is delivering, so a delayed answer is an ordinary send.
      reply({ ...socket, answer: (encode) => socket.send(encode()) })
    })
  }

  /**
   * Sends an ARP reply. A stand-in names the absent node's MAC in it, but keeps its own Ethernet source so that switches learn nothing
   * wrong.
   */
  const sendArp = (socket: LinkSocket, answer: ArpFrame): boolean => {
    const { name, mac } = socket.link
    const absent = standInOf(answer.arp.senderIp, name)
    if (absent === undefined) return socket.answer(() => encodeArpFrame(answer))
    const isClient = options.onStandInRequest?.(answer.arp.senderIp, name, answer.destination) !== false
    return socket.send(encodeArpFrame({ ...answer, arp: { ...answer.arp, senderMac: isClient ? absent : mac } }, mac))
  }

  /**
   * Sends an NDP answer. A stand-in always names the absent node's MAC in the answer to a duplicate check, because all clients receive it.
   */
  const sendNdp = (socket: LinkSocket, answer: Advertisement): boolean => {
    const { name, mac } = socket.link
    const absent = standInOf(answer.target, name)
    if (absent === undefined) return socket.answer(() => encodeNdpFrame(answer))
    const isClient = !answer.solicited || options.onStandInRequest?.(answer.target, name, answer.destinationMac) !== false
    return socket.send(encodeNdpFrame({ ...answer, linkMac: isClient ? absent : mac }))
  }

  const receiveArp = (socket: LinkSocket, bytes: Uint8Array, ageMs: number): void => {
    const query = decodeArpFrame(bytes)
    if (isDrop(query)) {
      onDrop(query.drop, 1)
      return
    }
    const { link } = socket
    const { op, senderIp, senderMac, targetIp, targetMac } = query.arp
    const isReplyToUs = op === ARP_REPLY && (targetMac === link.mac || state.portMacs.has(targetMac))
    if (isReplyToUs && announcements.acknowledge(link.name, senderIp, targetIp)) return
    const lanClaim = hearLanClaim({ senderIp, senderMac, isAnswer: op === ARP_REPLY && senderIp !== targetIp }, link.name)
    const signature = signatureOf(query)
    // The speaker that signed an old probe no longer waits for the answer, and dozens of such probes queue up during a pause.
    const isOverdueProbe = signature !== undefined && ageMs >= CONFLICT_MS
    replyWhenDue(socket, targetIp, (on) => {
      const answer = on.link.carrier ? answerArp(query, on.link, table, state.portMacs) : drop('arp-link-without-carrier')
      if (isDrop(answer)) onDrop(answer.drop, 1)
      else if (isOverdueProbe) onDrop('frame-too-old', 1)
      else if (sendArp(on, answer)) onAnswered(targetIp, link.name, senderMac)
      else onDrop('arp-answer-not-sent', 1)
    })
    if (signature !== undefined) options.onSigned?.(targetIp, senderMac, signature)
    if (lanClaim !== undefined) onForeign(lanClaim)
  }

  const receiveNdp = (socket: LinkSocket, bytes: Uint8Array): void => {
    const query = decodeNdpFrame(bytes)
    if (isDrop(query)) {
      onDrop(query.drop, 1)
      return
    }
    const { link } = socket
    const { target } = query
    if (query.kind === 'advertisement' && query.solicited && announcements.acknowledge(link.name, target, query.destination))
      return
    const lanClaim = query.kind === 'advertisement' ? hearLanClaim(lanClaimOf(query, link), link.name) : undefined
    replyWhenDue(socket, target, (on) => {
      const answer = on.link.carrier ? answerNdp(query, on.link, table, !state.isQuiet) : drop('ndp-link-without-carrier')
      if (isDrop(answer)) onDrop(answer.drop, 1)
      else if (sendNdp(on, answer)) onAnswered(target, link.name, query.sourceMac)
      else onDrop('ndp-answer-not-sent', 1)
    })
    if (query.kind === 'solicitation' && query.nonce !== undefined) options.onSigned?.(target, query.sourceMac, query.nonce)
    if (lanClaim !== undefined) onForeign(lanClaim)
  }

  /**
   * Converts an advertisement. A link without an IPv6 address can only probe from `::`, and the answers to that look like announcements, so
   * they count as answers while such a probe is open.
   */
  const lanClaimOf = ({ target, sourceMac, linkMac = sourceMac, override, solicited }: Advertisement, link: Link): LanClaim => {
    const isProbed = questions.isAsked(target) && ownAddress(link.addresses, target) === undefined
    return { senderIp: target, senderMac: linkMac, isProxy: !override, isAnswer: solicited || isProbed }
  }

  return { receiveArp, receiveNdp }
}
