/**
 * Finds out whether the switch of one link answers ARP from a cache, as an EVPN leaf does. Only such a link needs two kinds of frames that
 * do harm elsewhere. One is a probe from 0.0.0.0, which a node that is just checking its own address takes for a conflict (RFC 5227
 * §2.1.1). The other is a router solicitation, which some routers answer to all hosts. There are three tests:
 *
 *     test        the frame                                                    shows
 *     greeting    a request for the gateway, sent to the speakers' group       to its receivers, that no leaf keeps requests back
 *     decoy       a request for a living node, sent to a MAC that nobody has   if it is answered, a cache that would answer for a dead node
 *     anonymous   behind such a cache, a request to that node from 0.0.0.0     if it is answered, that no filter drops this form
 *
 * A leaf is the switch of an EVPN fabric to which a node is attached. A member is another interface that sends heartbeats on this link.
 * Each round of tests sends a greeting, and then a decoy or an anonymous request if one is needed. switch-tests.ts in @clarion/l2 handles
 * the frames, and the results come back through `hear`.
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

/**
 * Unless a cache is proven, the kind stays `Unknown` if the link has no IPv4 gateway or no other speaker, if a speaker is older than 0.10,
 * or if a leaf only suppresses broadcasts.
 */
export type SwitchKind = 'Plain' | 'Caching' | 'Unknown'

/** This many answered decoys prove a cache. A single answer may be the node's own, to a request that our kernel sent at the same moment. */
const DECOYS_FOR_PROOF = 3
/**
 * How many requests each test sends after a new member appears. They are few, because a switch floods each decoy (a request to a MAC that
 * nobody has), and a filter may log each anonymous one (from 0.0.0.0). Only decoys go on beyond this number, while a missing greeting or an
 * answered decoy suggests that the switch has an ARP cache.
 */
const MAX_TESTS = { decoy: 3, anonymous: 5 } as const
/** A greeting expires once two further ones are missing, because a virtual machine may move to another leaf. */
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
  /** How many requests of each test were sent since the last new member. */
  #sent = { decoy: 0, anonymous: 0 }
  /** Counts the chosen targets, so that the members take turns. */
  #turn = 0
  #answeredDecoys = 0
  /** Whether a request from 0.0.0.0 was answered behind a proven cache. No decoy or anonymous request follows then. */
  #passesAnonymous = false
  /** The member for which the cache has just answered. The next test asks for this member again. */
  #cached: LinkMember | undefined
  /** Whether the switch was `Plain` when the current round began. */
  #wasPlain = false
  /** When the current round began, and the pause until the next one. */
  #round = { at: LONG_AGO, pauseMs: FIRST_SWITCH_TEST_PAUSE_MS }
  /** When the next decoy or anonymous test is due. */
  #requestAt = Number.POSITIVE_INFINITY

  constructor(common: Common, link: TestedLink) {
    this.#common = common
    this.#link = link
  }

  /** Returns what is known about the switch. When all other speakers are gone, the last result is kept. */
  kindAt(now: number): SwitchKind {
    if (this.#isCaching) return 'Caching'
    const others = this.#listOthers()
    const isPlain = others.length === 0 ? this.#wasPlain : others.every((member) => this.#hasGreeted(member, now))
    return isPlain ? 'Plain' : 'Unknown'
  }

  /** Whether kernels must be probed from 0.0.0.0: a cache would answer any other probe, and this form is known to get through. */
  get needsAnonymousProbes(): boolean {
    return this.#passesAnonymous
  }

  /**
   * Restarts the switch tests for a speaker that has just started. It needs our greeting, and it may be the first one behind another leaf.
   */
  noteNewMember(): void {
    this.#sent = { decoy: 0, anonymous: 0 }
    this.#round.pauseMs = FIRST_SWITCH_TEST_PAUSE_MS
  }

  /** Records a test result for the member with this MAC: its greeting has arrived, or a test request for its address was answered. */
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

  /** Sends the next greeting or test if it is due. The caller skips this while a node is silent, whose probes need the ARP budget. */
  tick(now: number): void {
    const { index: link, members, facts } = this.#link
    const pauseMs = Math.max(this.#round.pauseMs, members.size * SWITCH_TEST_MS_PER_MEMBER)
    if (now < Math.min(this.#round.at + pauseMs, this.#requestAt) || members.size === 0) return
    const hasIpv4 = facts.address !== undefined && familyOf(facts.address) === 'ipv4'
    if (!hasIpv4 || !this.#common.probes.take('test', link, now)) return
    if (now >= this.#requestAt) {
      this.#sendRequest(now)
      return
    }
    // A new round begins with our greeting, and its test request follows.
    this.#wasPlain = this.kindAt(now) === 'Plain'
    this.#round = { at: now, pauseMs: Math.min(BACKOFF * this.#round.pauseMs, SWITCH_TESTS_EVERY_MS) }
    this.#requestAt = now + BETWEEN_SWITCH_TESTS_MS
    this.#common.emit({ do: 'greet', link })
  }

  get #isCaching(): boolean {
    return this.#answeredDecoys >= DECOYS_FOR_PROOF
  }

  /**
   * Sends a decoy or an anonymous test. It prefers members whose greetings are missing, because a leaf answers only for nodes behind other
   * leaves, and those are the ones whose greetings it suppresses.
   */
  #sendRequest(now: number): void {
    const test = this.#isCaching ? 'anonymous' : 'decoy'
    const cached = this.#cached
    this.#requestAt = Number.POSITIVE_INFINITY
    this.#cached = undefined
    if (test === 'decoy' && cached === undefined) this.#answeredDecoys = 0 // Only consecutive answers prove a cache.
    const living = this.#listOthers().filter((member) => !isOverdue(member, now))
    const suspects = living.filter((member) => (cached === undefined ? !this.#hasGreeted(member, now) : member === cached))
    const suspectsCache = suspects.length > 0 && (cached !== undefined || this.#link.facts.hasGateway === true)
    const needsTest = this.#sent[test] < MAX_TESTS[test] || (test === 'decoy' && suspectsCache)
    if (this.#passesAnonymous || !needsTest) return
    this.#sent[test]++
    const target = this.#chooseTarget(suspects.length > 0 ? suspects : living, living)
    if (target?.kernel.address === undefined) return
    this.#common.emit({ do: 'test-switch', test, link: this.#link.index, ip: target.kernel.address, mac: target.mac })
  }

  /** Picks the targets in turn. Each speaker begins with another member, so that no port has to answer many tests. */
  #chooseTarget(targets: readonly LinkMember[], living: readonly LinkMember[]): LinkMember | undefined {
    const sorted = targets.toSorted((a, b) => (a.node < b.node ? -1 : 1))
    const ownPosition = living.filter(({ node }) => node < this.#common.self.node).length
    return sorted[(ownPosition + this.#turn++) % sorted.length]
  }

  /**
   * Returns the members of other nodes. A spare NIC without an IPv4 address cannot greet, so it counts only if its node has no NIC here
   * that can.
   */
  #listOthers(): readonly LinkMember[] {
    const hasIpv4 = ({ kernel: { address } }: LinkMember): boolean => address !== undefined && familyOf(address) === 'ipv4'
    return [...this.#link.members.byOtherNode()].flatMap((nics) => (nics.some(hasIpv4) ? nics.filter(hasIpv4) : nics))
  }

  #hasGreeted(member: LinkMember, now: number): boolean {
    const pauseMs = Math.max(SWITCH_TESTS_EVERY_MS, this.#link.members.size * SWITCH_TEST_MS_PER_MEMBER)
    return now - (this.#greetedAt.get(member) ?? LONG_AGO) < GREETING_LASTS_PAUSES * pauseMs
  }
}
