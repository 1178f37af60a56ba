/** Probes the LAN for the other machines that have an address, and hears their claims. */
import { familyOf, type Ip, type Mac } from '@clarion/inet'
import type { Clock } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import type { PortBudget } from '../rules/announcement-schedule.ts'
import { isHost } from '../rules/answer-arp.ts'
import { createForeignWatch, type Foreign, type LanClaim } from '../rules/foreign.ts'
import { questionOf, questionToHost, quietQuestionOf, quietQuestionTo, requestFrom } from '../rules/question.ts'
import { PROBE_MS } from '../rules/router-requests.ts'
import { Confirmations } from './confirmations.ts'
import { isReady, type LinkSocket, type ResponderView } from './link-socket.ts'

/** Addresses in one call: a switch may close a port that sends more requests. */
export const PROBES_AT_ONCE = 100
/** How long the responder waits for answers to its probes, before it announces a new address. */
export const CONFLICT_MS = 200

/** By address, the MACs that have answered, each with its link; an address without an answer is missing. */
export type Answers = ReadonlyMap<Ip, ReadonlyMap<Mac, string>>

export interface QuestionOptions {
  readonly clock: Clock
  readonly port?: PortBudget
  /** At most once a second per address and link. */
  readonly onForeign: (foreign: Foreign) => void
}

interface Terms {
  /** Without a link, the probes go out on all. */
  readonly link: string | undefined
  readonly waitMs: number
  readonly frameOf: (link: Link, address: Ip) => Uint8Array
  /** `isConfirmed`: the answer comes from the machine itself, and not from the cache of a switch. */
  readonly counts: (answer: LanClaim, isConfirmed: boolean) => boolean
}

interface Question extends Terms {
  readonly asked: ReadonlySet<Ip>
  readonly answers: Map<Ip, Map<Mac, string>>
}

export class Questions {
  readonly foreign = createForeignWatch()
  readonly #options: QuestionOptions
  readonly #view: ResponderView
  readonly #open = new Set<Question>()
  readonly #confirmations: Confirmations

  constructor(options: QuestionOptions, view: ResponderView) {
    this.#options = options
    this.#view = view
    this.#confirmations = new Confirmations(options.clock, ({ link, address, mac }) => {
      const socket = view.sockets.get(link)?.[familyOf(address)]
      const isSent = socket?.send(quietQuestionTo(mac, socket.link, address))
      if (isSent && familyOf(address) === 'ipv4') options.port?.count(link, options.clock.now())
    })
  }

  /**
   * Sends probes whose answers no client receives. Proxies of neighbour discovery do not count, because clients prefer the answer of this
   * node. Neither does the cache of a switch, but another link of this node does. The addresses `ofHosts` are asked for as a client does.
   */
  findConflicts(
    addresses: readonly Ip[],
    link?: string,
    signature?: Mac,
    ofHosts?: ReadonlyMap<Ip, Mac | 'all'>,
  ): Promise<Answers> {
    const frameOf: Terms['frameOf'] = (from, address) => {
      const to = ofHosts?.get(address)
      return to === undefined ? quietQuestionOf(from, address, signature) : questionToHost(to, from, address, signature)
    }
    const counts: Terms['counts'] = ({ isProxy }, isConfirmed) => isConfirmed && !isProxy
    return this.probe(addresses, { link, waitMs: CONFLICT_MS, frameOf, counts })
  }

  /** Asks on one link as a client does, by default from an address of that link. */
  whoHas(addresses: readonly Ip[], link: string, sender?: Ip): Promise<Answers> {
    const counts: Terms['counts'] = ({ senderMac }) => !this.#view.ownMacs.has(senderMac)
    const frameOf: Terms['frameOf'] = sender === undefined ? questionOf : ({ mac }, address) => requestFrom(sender, mac, address)
    return this.probe(addresses, { link, waitMs: PROBE_MS, frameOf, counts })
  }

  /** Probes the first PROBES_AT_ONCE addresses, and resolves after the time for answers. */
  async probe(addresses: readonly Ip[], terms: Terms): Promise<Answers> {
    const question: Question = { ...terms, asked: new Set(addresses.slice(0, PROBES_AT_ONCE)), answers: new Map() }
    const widened = new Set<LinkSocket>()
    this.#open.add(question)
    for (const address of question.asked) {
      for (const [name, own] of this.#view.sockets) {
        const socket = own[familyOf(address)]
        if (!isReady(socket) || (terms.link ?? name) !== name) continue
        if (!this.#view.answersOn(name, address)) widened.add(socket) // Claims of our own addresses pass the filter anyway.
        if (widened.has(socket)) socket.widen()
        this.#confirmations.noteProbeToAll(name, address)
        socket.send(terms.frameOf(socket.link, address))
      }
    }
    await new Promise<void>((resolve) => this.#options.clock.after(terms.waitMs, resolve))
    this.#open.delete(question)
    for (const socket of widened) socket.narrow()
    return question.answers
  }

  isAsked = (address: Ip): boolean => this.#open.values().some(({ asked }) => asked.has(address))
  listAsked = (): readonly Ip[] => Array.from(this.#open, ({ asked }) => [...asked]).flat()

  /** Returns the claim if it is to be reported now. An answer that may come from a switch's cache is reported when it is confirmed. */
  hearLanClaim(lanClaim: LanClaim, link: string, isFromOther: boolean): Foreign | undefined {
    const { senderIp: address, senderMac: mac } = lanClaim
    const mayBeCached = lanClaim.isAnswer === true && isFromOther && isHost(mac)
    if (!mayBeCached) return this.#believeLanClaim(lanClaim, link)
    if (!this.#countAnswer(lanClaim, link, false) && !this.#view.answersOn(link, address)) return undefined
    this.#confirmations.hear({ link, address, mac }, () => {
      const confirmed = this.#believeLanClaim(lanClaim, link)
      if (confirmed !== undefined) this.#options.onForeign(confirmed)
    })
    return undefined
  }

  #believeLanClaim(lanClaim: LanClaim, link: string): Foreign | undefined {
    if (lanClaim.isAnswer) this.#countAnswer(lanClaim, link, true)
    return this.foreign.see(lanClaim, link, this.#view.table, this.#view.ownMacs, this.#options.clock.now())
  }

  /** Adds the answer to the open questions. Returns whether one of them would count it only if it were confirmed. */
  #countAnswer(lanClaim: LanClaim, on: string, isConfirmed: boolean): boolean {
    const { senderIp, senderMac } = lanClaim
    let needsConfirmation = false
    for (const { asked, link = on, counts, answers } of this.#open) {
      if (!asked.has(senderIp) || link !== on) continue
      if (counts(lanClaim, isConfirmed))
        answers.set(senderIp, (answers.get(senderIp) ?? new Map<Mac, string>()).set(senderMac, on))
      else needsConfirmation ||= counts(lanClaim, true)
    }
    return needsConfirmation
  }
}
