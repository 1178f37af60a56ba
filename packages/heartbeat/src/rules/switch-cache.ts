/**
 * Finds out whether the switch of one link answers from a cache, as an EVPN leaf does. Only such a link needs two frames that harm others: a
 * node that is just checking its own address takes a probe from 0.0.0.0 for a conflict (RFC 5227 §2.1.1), and some routers answer each router
 * solicitation to all hosts.
 *
 *     test        the frame                                                    shows
 *     greeting    a request for the gateway, sent to the speakers' group       to its receivers, that no leaf keeps requests back
 *     decoy       a request for a living node, sent to a MAC that nobody has   if it is answered, a cache that would answer for a dead node
 *     anonymous   behind such a cache, a request to that node from 0.0.0.0     if it is answered, that no filter drops this form
 */
import { familyOf, type Mac } from '@clarion/inet'
import type { Common, FailoverLink } from './common.ts'
import { isOverdue, type LinkMember } from './member.ts'
import type { Members } from './members.ts'
import {
  BETWEEN_SWITCH_TESTS_MS,
  FIRST_SWITCH_TEST_PAUSE_MS,
  LONG_AGO,
  SWITCH_TEST_MS_PER_MEMBER,
  SWITCH_TESTS_EVERY_MS,
} from './timing.ts'

export type SwitchTest = 'greeting' | 'decoy' | 'anonymous'

/** Unknown: the link has no IPv4 gateway or no other speaker, a speaker is older than 0.10, or a leaf keeps only broadcasts back. */
export type SwitchKind = 'Plain' | 'Caching' | 'Unknown'

/** A single answer may be that of the node itself, to a request that our kernel has sent at the same moment. */
const DECOYS_FOR_PROOF = 3
/** A filter may log each request from 0.0.0.0, and a switch floods each decoy, so the tests end where nothing suggests a cache. */
const MAX_TESTS = { decoy: 3, anonymous: 5 } as const
/** A virtual machine may move to another leaf, so a greeting counts only until two further ones are missing. */
const GREETING_LASTS_PAUSES = 2.5

/** The pause between the rounds of tests grows by this factor. */
const BACKOFF = 4

interface TestedLink {
  readonly index: number
  readonly facts: FailoverLink
  readonly members: Members
}

export class SwitchCache {
  readonly #common: Common
  readonly #link: TestedLink
  readonly #greetedAt = new WeakMap<LinkMember, number>()
  #sent = { decoy: 0, anonymous: 0 }
  #turn = 0
  #answeredDecoys = 0
  #passesAnonymous = false
  /** The next tests go to this member, because the cache has answered for it. */
  #cached: LinkMember | undefined
  #wasPlain = false
  #round = { at: LONG_AGO, pauseMs: FIRST_SWITCH_TEST_PAUSE_MS }
  #requestAt = Number.POSITIVE_INFINITY

  constructor(common: Common, link: TestedLink) {
    this.#common = common
    this.#link = link
  }

  /** The last survivor keeps what it knew. */
  kindAt(now: number): SwitchKind {
    if (this.#isCaching) return 'Caching'
    const others = this.#listOthers()
    const isPlain = others.length === 0 ? this.#wasPlain : others.every((member) => this.#hasGreeted(member, now))
    return isPlain ? 'Plain' : 'Unknown'
  }

  /** Only a probe from 0.0.0.0 shows whether a kernel lives, and that form is known to pass. */
  get needsAnonymousProbes(): boolean {
    return this.#passesAnonymous
  }

  /** A speaker has started, and knows nothing of the switch. It may also be the first one behind another leaf. */
  noteNewMember(): void {
    this.#sent = { decoy: 0, anonymous: 0 }
    this.#round.pauseMs = FIRST_SWITCH_TEST_PAUSE_MS
  }

  /** The greeting of this MAC has arrived, or a request for its node was answered. */
  hear(test: SwitchTest, mac: Mac, now: number): void {
    const member = this.#link.members.withMac(mac)
    if (member === undefined) return
    if (test === 'greeting') this.#greetedAt.set(member, now)
    else if (test === 'anonymous') this.#passesAnonymous = this.#isCaching
    else {
      this.#answeredDecoys++
      this.#cached = member
      this.#requestAt = now + BETWEEN_SWITCH_TESTS_MS
    }
  }

  /** The caller ticks only while the link is calm, because the probes of a silent node need the port's budget. */
  tick(now: number): void {
    const { index: link, members, facts } = this.#link
    const pauseMs = Math.max(this.#round.pauseMs, members.size * SWITCH_TEST_MS_PER_MEMBER)
    if (now < Math.min(this.#round.at + pauseMs, this.#requestAt) || members.size === 0) return
    if (facts.address === undefined || familyOf(facts.address) !== 'ipv4' || !this.#common.probes.take('test', link, now)) return
    if (now >= this.#requestAt) return void this.#sendRequest(now)
    this.#wasPlain = this.kindAt(now) === 'Plain'
    this.#round = { at: now, pauseMs: Math.min(BACKOFF * this.#round.pauseMs, SWITCH_TESTS_EVERY_MS) }
    this.#requestAt = now + BETWEEN_SWITCH_TESTS_MS
    this.#common.emit({ do: 'greet', link })
  }

  get #isCaching(): boolean {
    return this.#answeredDecoys >= DECOYS_FOR_PROOF
  }

  /** A leaf answers only for nodes behind other leaves, and those are the ones whose greetings are missing. */
  #sendRequest(now: number): void {
    const test = this.#isCaching ? 'anonymous' : 'decoy'
    const cached = this.#cached
    this.#requestAt = Number.POSITIVE_INFINITY
    this.#cached = undefined
    if (test === 'decoy' && cached === undefined) this.#answeredDecoys = 0
    const living = this.#listOthers().filter((member) => !isOverdue(member, now))
    const suspects = living.filter((member) => (cached === undefined ? !this.#hasGreeted(member, now) : member === cached))
    const isSuspicious = suspects.length > 0 && (cached !== undefined || this.#link.facts.hasGateway === true)
    const hasReason = this.#sent[test] < MAX_TESTS[test] || (test === 'decoy' && isSuspicious)
    if (this.#passesAnonymous || !hasReason) return
    // Each speaker begins with another member, so that no port has to answer many.
    const targets = (suspects.length > 0 ? suspects : living).toSorted((a, b) => (a.node < b.node ? -1 : 1))
    const turn = living.filter(({ node }) => node < this.#common.self.node).length + this.#turn++
    this.#sent[test]++
    const { kernel, mac } = targets[turn % targets.length] ?? {}
    if (kernel?.address !== undefined && mac !== undefined)
      this.#common.emit({ do: 'test-switch', test, link: this.#link.index, ip: kernel.address, mac })
  }

  /** A spare card without an address cannot greet, so it counts only if its node has no other card here. */
  #listOthers(): readonly LinkMember[] {
    const hasIpv4 = ({ kernel: { address } }: LinkMember): boolean => address !== undefined && familyOf(address) === 'ipv4'
    return [...this.#link.members.byOtherNode()].flatMap((nics) => (nics.some(hasIpv4) ? nics.filter(hasIpv4) : nics))
  }

  #hasGreeted(member: LinkMember, now: number): boolean {
    const pauseMs = Math.max(SWITCH_TESTS_EVERY_MS, this.#link.members.size * SWITCH_TEST_MS_PER_MEMBER)
    return now - (this.#greetedAt.get(member) ?? LONG_AGO) < GREETING_LASTS_PAUSES * pauseMs
  }
}
