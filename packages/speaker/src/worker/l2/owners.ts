/**
 * Tells the main thread which node owns each address, and on which interfaces this node answers for it.
 *
 * This file only reports. The election picks a link owner on each interface, and answers.ts decides whether this node answers there. Here
 * those results are reduced to one owner for each address, and changes are sent in batches.
 *
 * A link is an interface, and its link owner is the node that is elected for the address on that LAN. An owner that cannot answer reports
 * its `ownFault`. A stand-in answers with the MAC of a node whose speaker is absent.
 */
import type { OwnFault, TableEntry } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { isInSubnet, type Link } from '@clarion/link/rules'
import type { Clock } from '@clarion/program'
import type { ClientLink, FromWorker, OwnerChange } from '../../protocol.ts'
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
interface Reported extends Pick<OwnerChange, 'service' | 'owner' | 'ownFault' | 'standsInFor'> {
  readonly linkOwners: string
  readonly answering: string
}

export class Owners {
  readonly #deps: OwnersDeps
  readonly #lastReported = new Map<Ip, Reported>()
  /** The last `interface-missing` report for each address, as a string to compare with. */
  readonly #lastMissingInterfaces = new Map<Ip, string>()
  /** Why this node took or gave up an address, until `review` uses it. */
  readonly #pendingCauses = new Map<Ip, Cause>()
  /** The indexes of the links on which this node has answered a request, whether from a client or from another speaker's probe. */
  readonly #answeredLinks = new Set<number>()
  #pendingChanges: OwnerChange[] = []
  #pendingAnswering = new Map<Ip, readonly string[]>()

  constructor(deps: OwnersDeps) {
    this.#deps = deps
  }

  noteCause(address: Ip, cause: Cause): void {
    this.#pendingCauses.set(address, cause)
  }

  /** Records that a request was answered on the link, so that later reviews treat it as a LAN. Also forgets links that are gone. */
  noteRequest(link: number): void {
    if (this.#answeredLinks.has(link)) return
    for (const known of this.#answeredLinks) if (this.#deps.links.at(known) === undefined) this.#answeredLinks.delete(known)
    this.#answeredLinks.add(link)
  }

  /**
   * Works out the owner of an address from the decision on each link, and queues a report if anything has changed. `event` is the cause to
   * report if `noteCause` has recorded none.
   */
  review(address: Ip, allAnswers: readonly LinkAnswer[], event: Cause | undefined): void {
    const { node, election } = this.#deps
    const answers = this.#preferLanLinks(address, allAnswers)
    const isAnswered = answers.some(({ answer }) => answer.why === 'Answers')
    if (!isAnswered && answers.some(isUndecided)) return

    const entry = election.table.get(address)
    const previous = this.#lastReported.get(address)
    const service = entry?.service ?? previous?.service ?? ''
    const linkOwners = this.#linkOwnersOf(address, answers)
    const owner = this.#chooseOwner(address, [...linkOwners.values()], answers)
    const isOwner = owner === node
    const ownFault = isOwner && !isAnswered ? findOwnFault(answers) : undefined
    const answering = allAnswers.flatMap(({ link, answer }) => (isAnswered && answer.why === 'Answers' ? link.name : []))
    const ownedLinks = answers.flatMap(({ link }) => (linkOwners.get(link.name) === owner ? link : []))
    const standsInFor = this.#findAbsentOwner(address, ownedLinks)
    const clientLinks = this.#findClientLinks(address, allAnswers, linkOwners)
    const current = { service, owner, ownFault, standsInFor, linkOwners: [...linkOwners].join(), answering: answering.join() }

    // A recorded cause is used up even if nothing has changed.
    const cause = this.#pendingCauses.get(address) ?? event ?? { because: isOwner ? 'Vacant' : 'AnotherHolds' }
    this.#pendingCauses.delete(address)

    this.#reportMissingInterfaces(address, entry, owner)
    if (isUnchanged(current, previous)) return
    if (owner === undefined) this.#lastReported.delete(address)
    else this.#lastReported.set(address, current)

    // If no owner was reported before, a takeover from a lost node still tells who had the address.
    const lostNode = isOwner && cause.because === 'MemberLost' ? cause.member : undefined
    const before = previous?.owner ?? lostNode
    const details = { ownFault, standsInFor, linkOwners, clientLinks }
    this.#queueChange({ member: undefined, ...cause, address, service, owner, before, ...details })
    if (current.answering !== (previous?.answering ?? '')) this.#queueAnswering(address, answering)
  }

  /** Sends the queued changes of owners now. */
  flush = (): void => {
    const changes = this.#pendingChanges
    this.#pendingChanges = []
    if (changes.length > 0) this.#deps.report({ type: 'owners', changes })
  }

  /**
   * Drops the links that do not seem to lead to a LAN, such as an overlay device or the link to the node's BMC. Each node is alone on
   * those and wins the election there, so every node would call itself the owner. Keeps all links if none looks like a LAN, or if
   * MetalLB's gossip election decides this address.
   */
  #preferLanLinks(address: Ip, all: readonly LinkAnswer[]): readonly LinkAnswer[] {
    if (all.length < 2) return all
    const { election, links } = this.#deps
    const isLan = ({ link, answer }: LinkAnswer): boolean =>
      election.rules.on(link.index)?.isShared() ||
      this.#answeredLinks.has(link.index) ||
      link === links.nodeLink ||
      answer.why === 'OtherSpeakerAnswers' ||
      isInSubnet(link, address)
    return election.ownerByGossip(address) === undefined && all.some(isLan) ? all.filter(isLan) : all
  }

  /** Returns the node that the owner stands in for. A stand-in on a management network does not decide where clients' traffic goes. */
  #findAbsentOwner(address: Ip, ownedLinks: readonly Link[]): string | undefined {
    const inSubnet = ownedLinks.length > 1 ? ownedLinks.filter((link) => isInSubnet(link, address)) : []
    const links = inSubnet.length > 0 ? inSubnet : ownedLinks
    return links.flatMap((link) => this.#deps.election.standsInFor(link.index, address) || [])[0]
  }

  /** Speakers elect an owner on each LAN, but clients ask only in the address's subnet. Returns undefined if that tells no link apart. */
  #findClientLinks(
    address: Ip,
    answers: readonly LinkAnswer[],
    linkOwners: ReadonlyMap<string, string>,
  ): readonly ClientLink[] | undefined {
    if (answers.length < 2) return undefined
    const { election } = this.#deps
    const inSubnet = answers.filter(({ link }) => isInSubnet(link, address))
    if (inSubnet.length === 0 || inSubnet.length === answers.length) return undefined
    return inSubnet.map(({ link: { name, index } }) => ({
      name,
      owner: linkOwners.get(name) ?? election.ownerByGossip(address),
      standsInFor: election.standsInFor(index, address),
    }))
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
   * Returns the node that answers for the address on one link. If the elected node withholds its answers because another speaker answers, returns
   * the node of that other speaker.
   */
  #linkOwnerOf(address: Ip, linkAnswer: LinkAnswer): string | undefined {
    const { node, election, speakers, clock } = this.#deps
    const { link, answer } = linkAnswer
    if (answer.why === 'OtherSpeakerAnswers') return answer.node === node ? undefined : answer.node
    if (answer.why === 'LinksCut' || isUndecided(linkAnswer)) return undefined
    if (answer.why !== 'NotOwner') return election.linkOwnerOn(link.index, address)

    // The elected node's heartbeats may say that it leaves the address to the machine with this MAC.
    const leftToMac = election.lan.left.machineOf(address, link.index, clock.now())
    const leftToNode = leftToMac && speakers.nodeOf(leftToMac)
    const linkOwner = leftToNode ?? election.linkOwnerOn(link.index, address)
    // If this node holds the address through another NIC on the same LAN, that NIC's link reports it.
    return linkOwner === node ? undefined : linkOwner
  }

  /**
   * Chooses the one owner to report, in this order:
   * 1. This node, if it is the link owner on any link.
   * 2. The winner of MetalLB's gossip election, if that decides the address and this node has a carrier. This node counts here only if it
   * has no working link for the address, so that it is reported as an owner that cannot answer.
   * 3. The link owner on the first link that has one.
   */
  #chooseOwner(address: Ip, linkOwners: readonly string[], answers: readonly LinkAnswer[]): string | undefined {
    const { node, election, links } = this.#deps
    if (linkOwners.includes(node)) return node
    const byGossip = links.hasCarrier ? election.ownerByGossip(address) : undefined
    if (byGossip !== node) return byGossip ?? linkOwners[0]
    const hasNoWorkingLink = answers.every(({ answer }) => answer.why === 'LinksCut')
    return hasNoWorkingLink ? node : linkOwners[0]
  }

  /**
   * Reports the interfaces that an address's advertisements name but this node lacks, whenever that list changes. This node reports only
   * if it is the owner or, without an owner, the first candidate.
   */
  #reportMissingInterfaces(address: Ip, entry: TableEntry | undefined, owner: string | undefined): void {
    const { node, links, report } = this.#deps
    const isReporter = (owner ?? entry?.candidates[0]) === node && links.announcing.length > 0
    const required = isReporter && entry !== undefined && entry.interfaces !== 'all' ? entry.interfaces : []
    const missing = required.filter((name) => links.named(name) === undefined)
    if (missing.length === 0) {
      this.#lastMissingInterfaces.delete(address)
      return
    }
    const nowhere = missing.length === required.length
    const fingerprint = [nowhere, ...missing].join()
    if (fingerprint === this.#lastMissingInterfaces.get(address)) return
    this.#lastMissingInterfaces.set(address, fingerprint)
    report({ type: 'interface-missing', address, interfaces: missing, nowhere })
  }

  /** Queues a change for a later turn of the event loop, so that the ARP and NDP frames of this turn go out first. */
  #queueChange(change: OwnerChange): void {
    if (this.#pendingChanges.push(change) === 1) this.#deps.clock.after(0, this.flush)
  }

  #queueAnswering(address: Ip, links: readonly string[]): void {
    if (this.#pendingAnswering.size === 0) this.#deps.clock.after(REPORT_LINKS_AFTER_MS, this.#flushAnswering)
    this.#pendingAnswering.set(address, links)
  }

  #flushAnswering = (): void => {
    const addresses = this.#pendingAnswering
    this.#pendingAnswering = new Map()
    // The main thread must know the owners before their interfaces.
    this.flush()
    this.#deps.report({ type: 'answering', addresses })
  }
}

/** Whether the link withholds its answers for a reason that ends within seconds. Only the outcome of such a state is reported. */
const isUndecided = ({ answer }: LinkAnswer): boolean => answer.why === 'BeingChecked' || answer.why === 'Rejoining'

const FAULTS_BY_PRIORITY = ['AddressConflict', 'SocketClosed', 'LinksCut'] as const

/** `InterfaceMissing` is the fallback, for the case that the advertisements select no link that this node has. */
const findOwnFault = (answers: readonly LinkAnswer[]): OwnFault =>
  FAULTS_BY_PRIORITY.find((fault) => answers.some(({ answer }) => answer.why === fault)) ?? 'InterfaceMissing'

function isUnchanged(current: Reported, previous: Reported | undefined): boolean {
  if (previous === undefined) return current.owner === undefined
  return (
    current.owner === previous.owner &&
    current.ownFault === previous.ownFault &&
    current.standsInFor === previous.standsInFor &&
    current.linkOwners === previous.linkOwners &&
    current.answering === previous.answering
  )
}
