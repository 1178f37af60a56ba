/**
 * Tells the main thread which node owns each address, and on which interfaces this node answers for it.
 *
 * This file only reports. The election picks a link owner on each interface, and answers.ts decides whether this node answers there. Here
 * those results are reduced to one owner for each address, and changes are sent in batches.
 */
import type { OwnFault, TableEntry } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { isInSubnet, type Link } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { FromWorker, OwnerChange } from '../../protocol.ts'
import type { Speakers } from '../gossip/speakers.ts'
import type { Cause } from './causes.ts'
import type { Answer } from './decide-answer.ts'
import type { Election } from './election.ts'
import type { Links } from './links.ts'
import { REPORT_LINKS_AFTER_MS } from './timing.ts'

export interface LinkAnswer {
  readonly link: Link
  readonly answer: Answer
}

export interface OwnersDeps {
  readonly node: string
  readonly clock: Clock
  readonly links: Links
  readonly speakers: Pick<Speakers, 'nodeOf'>
  readonly election: Pick<Election, 'table' | 'linkOwnerOn' | 'standsInFor' | 'ownerByGossip' | 'rules' | 'lan'>
  readonly report: (message: FromWorker) => void
}

/** What was last reported for an address. Lists are kept as joined strings, because there can be thousands of addresses. */
interface Reported extends Pick<OwnerChange, 'service' | 'owner' | 'silent' | 'standsInFor'> {
  readonly linkOwners: string
  readonly answering: string
}

export class Owners {
  readonly #deps: OwnersDeps
  readonly #reported = new Map<Ip, Reported>()
  /** The last `interface-missing` report for each address, as a string to compare with. */
  readonly #missing = new Map<Ip, string>()
  /** Why this node took or gave up an address, until `review` uses it. */
  readonly #causes = new Map<Ip, Cause>()
  /** The indexes of the links on which this node has answered a request, whether from a client or from another speaker's probe. */
  readonly #withClients = new Set<number>()
  #changes: OwnerChange[] = []
  #answering = new Map<Ip, readonly string[]>()

  constructor(deps: OwnersDeps) {
    this.#deps = deps
  }

  noteCause(address: Ip, cause: Cause): void {
    this.#causes.set(address, cause)
  }

  /** Records that a request was answered on the link, so that later reviews treat it as a LAN. Also forgets links that are gone. */
  noteRequest(link: number): void {
    if (this.#withClients.has(link)) return
    for (const known of this.#withClients) if (this.#deps.links.at(known) === undefined) this.#withClients.delete(known)
    this.#withClients.add(link)
  }

  /**
   * Works out the owner of an address from the decision on each link, and queues a report if anything has changed. `event` is the cause to
   * report if `noteCause` has recorded none.
   */
  review(address: Ip, all: readonly LinkAnswer[], event: Cause | undefined): void {
    const { node, election } = this.#deps
    const answers = this.#onLans(address, all)
    const isAnswered = answers.some(({ answer }) => answer.why === 'Answers')
    if (!isAnswered && answers.some(isUndecided)) return
    const [entry, before] = [election.table.get(address), this.#reported.get(address)]
    const linkOwners = this.#linkOwnersOf(address, answers)
    const owner = this.#ownerAmong(address, [...linkOwners.values()], answers)
    const silent = owner === node && !isAnswered ? whyOwnerIsSilent(answers) : undefined
    const answering = all.flatMap(({ link, answer }) => (isAnswered && answer.why === 'Answers' ? link.name : []))
    const service = entry?.service ?? before?.service ?? ''
    const [standsInFor] = answers.flatMap(
      ({ link }) => (linkOwners.get(link.name) === owner && election.standsInFor(link.index, address)) || [],
    )
    const now = { service, owner, silent, standsInFor, linkOwners: [...linkOwners].join(), answering: answering.join() }
    const cause = this.#causes.get(address) ?? event ?? { because: owner === node ? 'Vacant' : 'AnotherHolds' }
    this.#causes.delete(address)
    this.#reportMissing(address, entry, owner)
    if (isUnchanged(now, before)) return
    if (owner === undefined) this.#reported.delete(address)
    else this.#reported.set(address, now)
    const last = before?.owner ?? (cause.because === 'MemberLost' && owner === node ? cause.member : undefined)
    this.#queueChange({ member: undefined, ...cause, address, service, owner, before: last, silent, standsInFor, linkOwners })
    if (now.answering !== (before?.answering ?? '')) this.#queueAnswering(address, answering)
  }

  flush = (): void => {
    const changes = this.#changes
    this.#changes = []
    if (changes.length > 0) this.#deps.report({ type: 'owners', changes })
  }

  /**
   * Drops the links that do not seem to lead to a LAN, such as an overlay device or the link to the node's BMC. Each node is alone on
   * those and wins the election there, so every node would call itself the owner. Keeps all links if none looks like a LAN, or if
   * MetalLB's gossip election decides this address.
   */
  #onLans(address: Ip, all: readonly LinkAnswer[]): readonly LinkAnswer[] {
    if (all.length < 2) return all
    const { election, links } = this.#deps
    const isLan = ({ link, answer }: LinkAnswer): boolean =>
      election.rules.on(link.index)?.isShared() ||
      this.#withClients.has(link.index) ||
      link === links.nodeLink ||
      answer.why === 'OtherSpeakerAnswers' ||
      isInSubnet(link, address)
    return election.ownerByGossip(address) === undefined && all.some(isLan) ? all.filter(isLan) : all
  }

  #linkOwnersOf(address: Ip, answers: readonly LinkAnswer[]): ReadonlyMap<string, string> {
    const linkOwners = new Map<string, string>()
    for (const linkAnswer of answers) {
      const linkOwner = this.#linkOwnerOf(address, linkAnswer)
      if (linkOwner !== undefined) linkOwners.set(linkAnswer.link.name, linkOwner)
    }
    return linkOwners
  }

  /**
   * Returns the node that answers for the address on one link. If the elected node leaves the address to another speaker, returns that
   * one's node.
   */
  #linkOwnerOf(address: Ip, linkAnswer: LinkAnswer): string | undefined {
    const { election, speakers } = this.#deps
    const { link, answer } = linkAnswer
    if (answer.why === 'OtherSpeakerAnswers') return answer.node === this.#deps.node ? undefined : answer.node
    if (answer.why === 'LinksCut' || isUndecided(linkAnswer)) return undefined
    const leftTo =
      answer.why === 'NotOwner' ? election.lan.left.machineOf(address, link.index, this.#deps.clock.now()) : undefined
    const linkOwner = (leftTo && speakers.nodeOf(leftTo)) ?? election.linkOwnerOn(link.index, address)
    return answer.why === 'NotOwner' && linkOwner === this.#deps.node ? undefined : linkOwner // the other card of this node speaks for itself
  }

  /**
   * Chooses the one owner to report, in this order:
   * 1. This node, if it is the link owner on any link.
   * 2. The winner of MetalLB's gossip election, if that decides the address and this node has a carrier. This node counts here only if it
   * has no working link for the address, so that it is reported as an owner that cannot answer.
   * 3. The link owner on the first link that has one.
   */
  #ownerAmong(address: Ip, linkOwners: readonly string[], answers: readonly LinkAnswer[]): string | undefined {
    const { node, election, links } = this.#deps
    if (linkOwners.includes(node)) return node
    const byGossip = links.hasCarrier ? election.ownerByGossip(address) : undefined
    const lacksLink = answers.every(({ answer }) => answer.why === 'LinksCut')
    return byGossip === node && !lacksLink ? linkOwners[0] : (byGossip ?? linkOwners[0])
  }

  /**
   * Reports the interfaces that an address's advertisements name but this node lacks, whenever that list changes. Only one node reports:
   * the owner, or the first candidate if there is no owner.
   */
  #reportMissing(address: Ip, entry: TableEntry | undefined, owner: string | undefined): void {
    const { node, links, report } = this.#deps
    const isOurs = (owner ?? entry?.candidates[0]) === node && links.announcing.length > 0
    const named = entry === undefined || entry.interfaces === 'all' || !isOurs ? [] : entry.interfaces
    const interfaces = named.filter((name) => links.named(name) === undefined)
    const nowhere = interfaces.length === named.length
    const text = [nowhere, ...interfaces].join()
    if (interfaces.length === 0) this.#missing.delete(address)
    else if (text !== this.#missing.get(address)) {
      this.#missing.set(address, text)
      report({ type: 'interface-missing', address, interfaces, nowhere })
    }
  }

  /** Queues a change for a later turn of the event loop, so that the ARP and NDP frames of this turn go out first. */
  #queueChange(change: OwnerChange): void {
    if (this.#changes.push(change) === 1) this.#deps.clock.after(0, this.flush)
  }

  #queueAnswering(address: Ip, links: readonly string[]): void {
    if (this.#answering.size === 0) this.#deps.clock.after(REPORT_LINKS_AFTER_MS, this.#flushAnswering)
    this.#answering.set(address, links)
  }

  #flushAnswering = (): void => {
    const addresses = this.#answering
    this.#answering = new Map()
    this.flush()
    this.#deps.report({ type: 'answering', addresses })
  }
}

/** Whether the link is silent for a reason that ends within seconds. Only the outcome of such a state is reported. */
const isUndecided = ({ answer }: LinkAnswer): boolean => answer.why === 'BeingChecked' || answer.why === 'Rejoining'

const FAULTS_BY_PRIORITY = ['AddressConflict', 'SocketClosed', 'LinksCut'] as const

const whyOwnerIsSilent = (answers: readonly LinkAnswer[]): OwnFault =>
  FAULTS_BY_PRIORITY.find((fault) => answers.some(({ answer }) => answer.why === fault)) ?? 'InterfaceMissing'

function isUnchanged(now: Reported, before: Reported | undefined): boolean {
  if (before === undefined) return now.owner === undefined
  return (
    now.owner === before.owner &&
    now.silent === before.silent &&
    now.standsInFor === before.standsInFor &&
    now.linkOwners === before.linkOwners &&
    now.answering === before.answering
  )
}
