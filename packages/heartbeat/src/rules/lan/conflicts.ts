/**
 * Detects IP conflicts: other machines that answer for an address of this cluster, such as a printer, a host with a static address, or a
 * node that has it on an interface. A new address is probed before it is announced, and most others afterwards. But while this speaker or
 * a gossip member sends no heartbeats, any answer could be a speaker's. Then only the gateway's address is probed first, or gets a new
 * conflict. The pool's annotation clarion.dev/conflict decides what follows. Without it we only warn, except that we yield the address of
 * the node's own gateway, because the whole LAN depends on that.
 *
 *     taken ── first time ──▶ probed, 200 ms ──▶ announced ── 5 s ──▶ probed again by unicast, while another machine answers
 *       └───── had before ──▶ announced ── 5 s ──▶ probed
 *
 * Probes come from the node's own address if it has one in the subnet. The probe that confirms an answer may come from 0.0.0.0, because it
 * is unicast, and goes to a machine that has just shown that its own duplicate check is over. Heartbeats name the addresses that we yield,
 * so that a successor checks them before it announces.
 *
 * To yield is to keep holding (owning) an address without answering for it. That is stored as a "withholding" (withholdings.ts), which expires
 * unless a probe renews it. All probes and withholdings that this file creates have the scope `all`, which means all links. A rival is a
 * speaker that answers beside us (rivals.ts).
 */
import type { Ip, Mac } from '@clarion/inet'
import { WITHHOLDING_SLACK_MS } from '../timing.ts'
import { AnsweredBefore } from './answered-before.ts'
import type { Answerer } from './answerers.ts'
import type { LanDeps } from './deps.ts'
import type { ConflictPolicy, Machine, ProbeAnswers } from './facts.ts'
import type { Probe } from './probes.ts'

/**
 * An address that was announced without a probe is probed this long after the takeover, to find other machines that answer for it. By then
 * the last owner has stopped answering.
 */
const CHECK_TAKEN_AFTER_MS = 5_000
/** An address is checked this long after another machine has claimed it: in a planned move that is the next owner. */
const CHECK_LAN_CLAIM_AFTER_MS = 1_000
/** A conflict is checked this often. It ends with the second probe without an answer. */
const CHECK_CONFLICT_EVERY_MS = 5_000

/**
 * How long each kind of check waits before its probe is sent:
 * - new: the check comes before the first announcement.
 * - taken: the address was announced without a check.
 * - claimed: another machine has used the address, or a result must soon be confirmed.
 * - conflict: a known conflict is checked again.
 */
const WAITS_MS = {
  new: 0,
  taken: CHECK_TAKEN_AFTER_MS,
  claimed: CHECK_LAN_CLAIM_AFTER_MS,
  conflict: CHECK_CONFLICT_EVERY_MS,
} as const
type Check = keyof typeof WAITS_MS
const CHECKS: readonly Check[] = ['new', 'taken', 'claimed', 'conflict']
/** A backlog of probes may take this many times as long as at its own pace, because other probes share the budget. */
const BACKLOG_SLOWDOWN = 4

interface Conflict extends Machine {
  readonly policy: ConflictPolicy
  /** Whether the machine has missed the last probe. A second miss ends the conflict. */
  readonly isMissed: boolean
}

export class ConflictCheck {
  /** Knows which addresses are not new any more. */
  readonly answeredBefore = new AnsweredBefore()
  readonly #deps: LanDeps
  readonly #conflicts = new Map<Ip, Conflict>()
  /**
   * For each probe, the speakers that might have answered when it was sent. One of them may give the address up before the answers are
   * evaluated, and must not count as a conflict then.
   */
  readonly #speakersAtProbe = new WeakMap<Probe, ReadonlyMap<Ip, ReadonlySet<Mac>>>()

  constructor(deps: LanDeps) {
    this.#deps = deps
  }

  /**
   * Checks a conflict or a held gateway address again after its table entry has changed, because its pool may now have another conflict
   * policy.
   */
  applyEntry(address: Ip, now: number): void {
    const isHeldGateway = this.#yieldsToGateway(address) && this.#deps.election.holdsOn(address).length > 0
    if (this.#conflicts.has(address) || isHeldGateway) this.#probe('claimed', address, now)
  }

  /**
   * Schedules the check of an address that this speaker has taken. If the check must come first, we withhold our answers until then.
   * `isLeft` says that the previous owner had yielded the address to another machine.
   */
  checkTaken(address: Ip, { mayBeNew, isLeft }: { readonly mayBeNew: boolean; readonly isLeft: boolean }, now: number): void {
    const { withholdings, knowsSpeakers } = this.#deps
    if (withholdings.in('all').has(address)) return
    const isNew = mayBeNew && !this.answeredBefore.has(address, now)
    const wouldYieldAgain = (): boolean => isLeft && this.#policyOf(address) === 'yield'
    const mustCheckFirst = this.#yieldsToGateway(address) || (knowsSpeakers() && (isNew || wouldYieldAgain()))
    const until = this.#probe(mustCheckFirst ? 'new' : 'taken', address, now)
    if (mustCheckFirst) withholdings.renew(address, 'all', { why: 'BeingChecked', until })
  }

  /** Ends the checks and any conflict of an address that this speaker no longer holds. */
  forget(address: Ip, now: number): void {
    this.#deps.probes.cancel(CHECKS, 'all', address)
    this.#end(address, now)
  }

  /** Returns the policy in force if a machine outside the cluster has the address, and otherwise undefined. */
  policyAgainstHost(address: Ip): ConflictPolicy | undefined {
    const conflict = this.#conflicts.get(address)
    return conflict?.node === undefined ? conflict?.policy : undefined
  }

  /**
   * Returns `Probe.ofHosts`: the addresses of the probe that another machine may have, each with the destination for its request. That
   * includes every address that is being checked for rivals, because nobody may have announced it yet. While this node answers for an
   * address, a search for rivals is always a broadcast, so that it reaches them too.
   */
  chooseDestinations({ scope, addresses }: Probe, now: number): NonNullable<Probe['ofHosts']> {
    const { withholdings, links } = this.#deps
    const ofHosts = new Map<Ip, Mac | 'all'>()
    for (const address of addresses) {
      const isForHost = scope === 'all' || withholdings.in('all').has(address)
      const isUnannounced = withholdings.in(scope).get(address)?.why === 'BeingChecked'
      if (isForHost) ofHosts.set(address, this.#findHost(address, now) ?? 'all')
      else if (isUnannounced || this.#conflicts.has(address) || links.isGateway(address)) ofHosts.set(address, 'all')
    }
    return ofHosts
  }

  /** Returns the MAC of the machine that has answered our last probe, or else of the one that the previous owner has reported. */
  #findHost(address: Ip, now: number): Mac | undefined {
    const { election, left, speakers } = this.#deps
    const conflict = this.#conflicts.get(address)
    if (conflict !== undefined) return conflict.isMissed ? undefined : conflict.mac
    const reported = election.holdsOn(address).flatMap((link) => left.machineOf(address, link, now) ?? [])
    return reported.find((mac) => speakers.nodeOf(mac) === undefined)
  }

  /**
   * Reacts to another machine that uses one of our addresses: applies the policy `defend` in a known conflict, and otherwise may queue a
   * probe.
   */
  checkLanClaim(address: Ip, lanClaimant: Answerer, isAnswer: boolean, now: number): void {
    const { answerers, knowsSpeakers } = this.#deps
    if (!canConflict(lanClaimant)) return
    if (!isAnswer) answerers.proxies.noteAnnouncement(lanClaimant.mac, now)
    if (this.#conflicts.has(address)) this.#defend(address, now)
    else if (knowsSpeakers() && !answerers.proxies.has(lanClaimant.mac, now)) this.#probe('claimed', address, now)
  }

  /** Must be called with the same `Probe` object that `hearAnswers` gets later. */
  noteSent(probe: Probe): void {
    this.#speakersAtProbe.set(probe, new Map(probe.addresses.map((address) => [address, this.#deps.election.mayAnswer(address)])))
  }

  /** Starts, renews or ends the conflict of each probed address that we still hold. */
  hearAnswers(probe: Probe, answers: ProbeAnswers, now: number): void {
    const { election, answerers } = this.#deps
    for (const address of probe.addresses) {
      const links = election.holdsOn(address)
      if (links.length === 0) continue
      const wasCounted = ({ mac }: Answerer): boolean => this.#speakersAtProbe.get(probe)?.get(address)?.has(mac) === true
      const others = answerers
        .identifyAll(address, answers, now)
        .filter((answerer) => links.includes(answerer.link) && !wasCounted(answerer))
      const machine = this.#chooseMachine(others, address, now)
      if (machine === undefined) this.#noteFree(address, now)
      else this.#noteConflict(address, machine, now)
    }
  }

  #policyOf = (address: Ip): ConflictPolicy =>
    this.#deps.table.get(address)?.conflict ?? (this.#deps.links.isGateway(address) ? 'yield' : 'warn')

  /**
   * Whether the address is that of our gateway, and we yield it. Such an address is checked before each takeover and for as long as it is
   * held, even beside MetalLB or a router with proxy ARP.
   */
  #yieldsToGateway = (address: Ip): boolean => this.#deps.links.isGateway(address) && this.#policyOf(address) === 'yield'

  /** Queues a probe, and returns the time by which its answers should have arrived, with a wide margin. */
  #probe(check: Check, address: Ip, now: number): number {
    const { probes } = this.#deps
    const at = now + WAITS_MS[check]
    probes.want(check, 'all', address, at)
    return at + BACKLOG_SLOWDOWN * probes.backlogMs(check, 'all') + WITHHOLDING_SLACK_MS
  }

  /**
   * Picks the answering machine that counts as the conflict. A node of this cluster counts only if no other machine answers. Several may
   * answer each probe in any order, so the one that we already know is preferred.
   */
  #chooseMachine(others: readonly Answerer[], address: Ip, now: number): Answerer | undefined {
    const known = this.#conflicts.get(address)?.mac
    const rankOf = ({ mac, node }: Answerer): number => (node === undefined ? 0 : 2) + (mac === known ? 0 : 1)
    const ordered = others.toSorted((a, b) => rankOf(a) - rankOf(b))
    if (this.#yieldsToGateway(address)) return ordered.find(({ node, kind }) => node === undefined || kind === 'Node')
    if (!this.#deps.knowsSpeakers()) return undefined // Any answer could be that of a speaker without heartbeats.
    return ordered.filter(canConflict).find((machine) => machine.kind === 'Node' || !this.#provesProxy(machine, address, now))
  }

  /** Counts the machine's answer, and returns whether it is an ARP proxy. If this answer has proven that, its earlier conflicts end. */
  #provesProxy({ mac, link }: Answerer, address: Ip, now: number): boolean {
    const { table, answerers, emit } = this.#deps
    const addresses = answerers.proxies.noteAnswer(mac, table.get(address)?.service ?? '', address, now)
    if (addresses !== undefined) {
      emit({ do: 'report-proxy', mac, link, addresses })
      for (const [known, conflict] of this.#conflicts)
        if (conflict.mac === mac && !this.#yieldsToGateway(known)) this.#end(known, now)
    }
    return answerers.proxies.has(mac, now)
  }

  /**
   * Handles a probe that no other machine has answered. A known conflict ends only after a second such probe, because a frame may be lost.
   */
  #noteFree(address: Ip, now: number): void {
    const conflict = this.#conflicts.get(address)
    if (conflict === undefined || conflict.isMissed) this.#end(address, now)
    else this.#keepConflict(address, { ...conflict, isMissed: true }, now)
    if (this.#yieldsToGateway(address)) this.#probe('conflict', address, now) // The router may be rebooting.
  }

  #noteConflict(address: Ip, { mac, link, node }: Answerer, now: number): void {
    const { withholdings, answerers, emit } = this.#deps
    const poolPolicy = this.#policyOf(address)
    const policy = poolPolicy === 'yield' && node !== undefined ? 'warn' : poolPolicy // We never yield to a node, because nodes serve the Service.
    const wasWithheld = withholdings.in('all').has(address)
    const before = this.#conflicts.get(address)
    if (before !== undefined && before.mac !== mac) answerers.proxies.noteGone(before.mac, address, now)
    this.#keepConflict(address, { mac, link, node, policy, isMissed: false }, now)
    if (!wasWithheld) this.#defend(address, now)
    const isNew = before?.mac !== mac || before.policy !== policy
    if (isNew) emit({ do: 'report-conflict', address, machine: { mac, link, node }, policy })
  }

  /** Stores the conflict and queues its next probe. With the policy `yield`, we withhold our answers until that probe has its answers. */
  #keepConflict(address: Ip, conflict: Conflict, now: number): void {
    const { withholdings } = this.#deps
    this.#conflicts.set(address, conflict)
    const until = this.#probe(conflict.isMissed ? 'claimed' : 'conflict', address, now)
    if (conflict.policy === 'yield') withholdings.renew(address, 'all', { why: 'AddressConflict', mac: conflict.mac, until })
    else withholdings.end(address, 'all')
  }

  #defend(address: Ip, now: number): void {
    if (this.#policyOf(address) === 'defend') this.#deps.repeats.defend(address, now)
  }

  #end(address: Ip, now: number): void {
    const { withholdings, answerers, emit } = this.#deps
    withholdings.end(address, 'all')
    const conflict = this.#conflicts.get(address)
    if (conflict === undefined) return
    this.#conflicts.delete(address)
    answerers.proxies.noteGone(conflict.mac, address, now)
    emit({ do: 'report-conflict', address, machine: undefined, policy: this.#policyOf(address) })
  }
}

/** Whether the answerer can be a conflict. Speakers cannot, because the election or rivals.ts arbitrates between them. */
const canConflict = ({ kind }: Answerer): boolean => kind === 'Node' || kind === 'Proxy' || kind === 'Host'
