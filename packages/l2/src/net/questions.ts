/** Requests to the LAN: which other machines answer for an address? */
import type { Ip, Mac } from '@clarion/inet'
import type { Clock } from '@clarion/link/net'
import type { AddressClaimed } from '../rules/foreign.ts'

/** Addresses in one call: a switch may close a port that sends more requests. */
export const PROBES_AT_ONCE = 100

/** By address, the MACs that have answered, each with its link; an address without an answer is missing. */
export type Answers = ReadonlyMap<Ip, ReadonlyMap<Mac, string>>

interface Question {
  readonly asked: ReadonlySet<Ip>
  /** undefined: on all. */
  readonly link: string | undefined
  readonly counts: QuestionTerms['counts']
  readonly answers: Map<Ip, Map<Mac, string>>
}

export interface QuestionTerms {
  /** undefined: on all. */
  readonly link?: string | undefined
  readonly waitMs: number
  /** `isConfirmed`: the answer comes from the machine itself, and not from the cache of a switch. */
  readonly counts: (answer: AddressClaimed, isConfirmed: boolean) => boolean
}

export interface Questions {
  /** Resolves after the time for answers. `send`: sends the requests, when their answers are expected. */
  ask(addresses: readonly Ip[], terms: QuestionTerms, send: (address: Ip) => void): Promise<Answers>
  /** A machine has answered for the address. Returns whether a question would count that answer only if it were confirmed. */
  claimed(claim: AddressClaimed, link: string, isConfirmed: boolean): boolean
  /** Addresses with an open request. */
  asked(): readonly Ip[]
  isAsked(address: Ip): boolean
}

export function createQuestions(clock: Clock): Questions {
  const open = new Set<Question>()
  return {
    async ask(addresses, { link, waitMs, counts }, send) {
      const asked = new Set(addresses.slice(0, PROBES_AT_ONCE))
      const question: Question = { asked, link, counts, answers: new Map() }
      open.add(question)
      for (const address of question.asked) send(address)
      await new Promise<void>((resolve) => clock.after(waitMs, resolve))
      open.delete(question)
      return question.answers
    },
    claimed(claim, on, isConfirmed) {
      const { senderIp, senderMac } = claim
      let needsConfirmation = false
      for (const { asked, link, counts, answers } of open) {
        if (!asked.has(senderIp) || (link !== undefined && link !== on)) continue
        if (counts(claim, isConfirmed))
          answers.set(senderIp, (answers.get(senderIp) ?? new Map<Mac, string>()).set(senderMac, on))
        else needsConfirmation ||= counts(claim, true)
      }
      return needsConfirmation
    },
    isAsked: (address) => open.values().some(({ asked }) => asked.has(address)),
    asked: () => Array.from(open, ({ asked }) => [...asked]).flat(),
  }
}
