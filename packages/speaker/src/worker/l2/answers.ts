/**
 * Reconciles the ARP and NDP responder with the decisions of decide-answer.ts. No other file calls the responder's `announce` and
 * `withdraw`. An event only says which addresses to reconcile. A periodic pass covers all addresses as well, so a missed event costs only
 * seconds, and is counted as a correction.
 *
 * election.ts decides which node holds an address on each link (interface). This file runs after it, and passes each result on to
 * owners.ts, which reports it to the main thread.
 */
import { familyOf, type Ip, type Mac } from '@clarion/inet'
import type { Responder } from '@clarion/l2'
import type { Link } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { Cause } from './causes.ts'
import { decideAnswer } from './decide-answer.ts'
import type { Election } from './election.ts'
import type { Lifecycle } from './lifecycle.ts'
import type { Links } from './links.ts'
import type { LinkAnswer, Owners } from './owners.ts'
import { BETWEEN_PASSES_MS, BETWEEN_SLICES_MS, SLACK_MS } from './timing.ts'

const ADDRESSES_PER_SLICE = 100

export interface AnswersDeps {
  readonly node: string
  readonly clock: Clock
  readonly responder: Pick<Responder, 'announce' | 'withdraw' | 'linksOf' | 'standInOf' | 'isOpen' | 'answering'>
  readonly links: Pick<Links, 'announcing' | 'permits'>
  readonly lifecycle: Pick<Lifecycle, 'isRejoining'>
  readonly election: Pick<Election, 'table' | 'rules' | 'lan'>
  readonly owners: Pick<Owners, 'review'>
}

export class Answers {
  readonly #deps: AnswersDeps
  /** For each link index, a fingerprint of the state that decisions depend on, as of the last `applyLinks`. */
  #linkStates: ReadonlyMap<number, string> = new Map()
  #corrections = 0
  #cancelPass = (): void => {}
  /** Does nothing until `handedOver` replaces it. There is only one, so a second call of `handedOver` would strand the first. */
  #onWithdrawn = (_address: Ip): void => {}

  constructor(deps: AnswersDeps) {
    this.#deps = deps
    // An empty slice only schedules the first pass.
    this.#reconcileNextSlice([].values())
  }

  /** Makes the responder answer for the address as decided, and reports the owner. Returns true if the responder had to change. */
  reconcile(address: Ip, cause?: Cause): boolean {
    const answers = this.#decide(address)
    const isChanged = this.#updateResponder(address, answers)
    this.#deps.owners.review(address, answers, cause)
    return isChanged
  }

  /**
   * Reconciles the addresses held on each link whose name, sockets or rejoining state have changed. The election handles changes of
   * carriers.
   */
  applyLinks(): void {
    const { links, lifecycle, responder, election } = this.#deps
    const stateOf = ({ index, name }: Link): string =>
      [name, lifecycle.isRejoining(index), responder.isOpen(name, 'ipv4'), responder.isOpen(name, 'ipv6')].join()
    const before = this.#linkStates
    this.#linkStates = new Map(links.announcing.map((link) => [link.index, stateOf(link)]))
    for (const [index, state] of this.#linkStates) {
      if (state !== before.get(index)) for (const address of election.rules.heldOn(index)) this.reconcile(address)
    }
  }

  /** Resolves when this node has stopped answering for all addresses that another node may take. It is used while the speaker leaves. */
  handedOver(): Promise<void> {
    const { node, responder, election } = this.#deps
    const hasOthers = (address: Ip): boolean => election.table.get(address)?.candidates.some((name) => name !== node) === true
    const pending = new Set(responder.answering().keys().filter(hasOthers))
    return new Promise((resolve) => {
      this.#onWithdrawn = (address) => {
        if (pending.delete(address) && pending.size === 0) resolve()
      }
      if (pending.size === 0) resolve()
    })
  }

  /** The number of addresses that the periodic pass has corrected since the last call. */
  readCorrections(): number {
    const count = this.#corrections
    this.#corrections = 0
    return count
  }

  close(): void {
    this.#cancelPass()
  }

  /** Decides for each link that the address's advertisements select whether this node answers there. */
  #decide(address: Ip): readonly LinkAnswer[] {
    const { links, election, lifecycle, responder } = this.#deps
    const interfaces = election.table.get(address)?.interfaces ?? []
    const held = election.rules.holdsOn(address)
    const selected = links.announcing.filter(({ index }) => links.permits(interfaces, index))
    return selected.map((link) => {
      const facts = {
        hasCarrier: link.carrier,
        isHeld: held.includes(link.index),
        absentMac: election.rules.standIns.macOf(link.index, address),
        hasSocket: responder.isOpen(link.name, familyOf(address)),
        isRejoining: lifecycle.isRejoining(link.index),
        withholdings: election.lan.withholdings.of(address, link.index),
      }
      return { link, answer: decideAnswer(facts) }
    })
  }

  /** Updates the responder if it differs from the decisions, and returns whether it did. */
  #updateResponder(address: Ip, answers: readonly LinkAnswer[]): boolean {
    const { responder } = this.#deps
    const wanted: string[] = []
    // The links on which this node answers with the MAC of a node whose speaker is absent.
    const standIns = new Map<string, Mac>()
    for (const { link, answer } of answers) {
      if (answer.why !== 'Answers') continue
      wanted.push(link.name)
      if (answer.absentMac !== undefined) standIns.set(link.name, answer.absentMac)
    }
    const present = responder.linksOf(address)
    const hasSameLinks = present !== 'all' && present.size === wanted.length && wanted.every((name) => present.has(name))
    const isUpToDate = hasSameLinks && wanted.every((name) => responder.standInOf(address, name) === standIns.get(name))
    if (isUpToDate) return false
    if (wanted.length > 0) responder.announce(address, wanted, standIns)
    else {
      responder.withdraw(address)
      this.#onWithdrawn(address)
    }
    return true
  }

  /** Reconciles the next slice of the periodic pass, and schedules the following slice or the next pass. */
  #reconcileNextSlice(addresses: IteratorObject<Ip>): void {
    const { clock, election } = this.#deps
    this.applyLinks()
    const slice = [...addresses.take(ADDRESSES_PER_SLICE)]
    for (const address of slice) {
      const isChanged = this.reconcile(address)
      // A change is no missed event if the LAN rules have yet to report it.
      if (isChanged && !election.lan.withholdings.isPending(address)) this.#corrections++
    }
    const mayHaveMore = slice.length === ADDRESSES_PER_SLICE
    this.#cancelPass = mayHaveMore
      ? clock.after(BETWEEN_SLICES_MS, () => this.#reconcileNextSlice(addresses))
      : clock.after(BETWEEN_PASSES_MS, () => this.#reconcileNextSlice(election.table.keys()), SLACK_MS)
  }
}
