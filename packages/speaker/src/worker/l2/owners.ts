/** Reports to the main thread which node answers for each address, and on which links this one does. It reads the decisions of answers.ts. */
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

/** The last report about an address. Lists are joined, because there are thousands. */
interface Reported extends Pick<OwnerChange, 'service' | 'owner' | 'silent' | 'standsInFor'> {
  readonly linkOwners: string
  readonly answering: string
}

export class Owners {
  readonly #deps: OwnersDeps
  readonly #reported = new Map<Ip, Reported>()
  /** The last report about the missing interfaces of an address. */
  readonly #missing = new Map<Ip, string>()
  /** Why this node took an address or stopped, until that is reported. */
  readonly #causes = new Map<Ip, Cause>()
  /** Clients have got answers on these links. */
  readonly #withClients = new Set<number>()
  #changes: OwnerChange[] = []
  #answering = new Map<Ip, readonly string[]>()

  constructor(deps: OwnersDeps) {
    this.#deps = deps
  }

  noteCause(address: Ip, cause: Cause): void {
    this.#causes.set(address, cause)
  }

  /** The next pass over the addresses reports the link. */
  noteRequest(link: number): void {
    if (this.#withClients.has(link)) return
    for (const known of this.#withClients) if (this.#deps.links.at(known) === undefined) this.#withClients.delete(known)
    this.#withClients.add(link)
  }

  /** `event` explains changes that are no step of this node. */
  review(address: Ip, all: readonly LinkAnswer[], event: Cause | undefined): void {
    const { node, election } = this.#deps
    const answers = this.#onLans(address, all)
    const isAnswered = answers.some(({ answer }) => answer.why === 'Answers')
    if (!isAnswered && answers.some(isUndecided)) return
    const [entry, before] = [election.table.get(address), this.#reported.get(address)]
    const linkOwners = this.#linkOwnersOf(address, answers)
    const owner = this.#ownerAmong(address, [...linkOwners.values()], answers)
    const silent = owner === node && !isAnswered ? faultOf(answers) : undefined
    const answering = all.flatMap(({ link, answer }) => (isAnswered && answer.why === 'Answers' ? link.name : []))
    const service = entry?.service ?? before?.service ?? ''
    const [standsInFor] = answers.flatMap(
      ({ link }) => (linkOwners.get(link.name) === owner && election.standsInFor(link.index, address)) || [],
    )
    const now = { service, owner, silent, standsInFor, linkOwners: [...linkOwners].join(), answering: answering.join() }
    const cause = this.#causes.get(address) ?? event ?? { because: owner === node ? 'Vacant' : 'AnotherHolds' }
    this.#causes.delete(address)
    this.#reportMissing(address, entry, owner)
    if (isSame(now, before)) return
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

  /** Every node answers on its own overlay device, or the one to its management controller. Such links count only if there are no others. */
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
    for (const one of answers) {
      const linkOwner = this.#linkOwnerOf(address, one)
      if (linkOwner !== undefined) linkOwners.set(one.link.name, linkOwner)
    }
    return linkOwners
  }

  /** A holder that leaves the address to another speaker does not count: that speaker does. */
  #linkOwnerOf(address: Ip, one: LinkAnswer): string | undefined {
    const { election, speakers } = this.#deps
    const { link, answer } = one
    if (answer.why === 'OtherSpeakerAnswers') return answer.node === this.#deps.node ? undefined : answer.node
    if (answer.why === 'LinksCut' || isUndecided(one)) return undefined
    const leftTo =
      answer.why === 'NotOwner' ? election.lan.left.machineOf(address, link.index, this.#deps.clock.now()) : undefined
    const linkOwner = (leftTo && speakers.nodeOf(leftTo)) ?? election.linkOwnerOn(link.index, address)
    return answer.why === 'NotOwner' && linkOwner === this.#deps.node ? undefined : linkOwner // the other card of this node speaks for itself
  }

  /**
   * This node, if it is the holder on any link; else the owner by MetalLB's rule, or the holder on the first link. MetalLB's
   * rule also names this node when it has no link for the address.
   */
  #ownerAmong(address: Ip, linkOwners: readonly string[], answers: readonly LinkAnswer[]): string | undefined {
    const { node, election, links } = this.#deps
    if (linkOwners.includes(node)) return node
    const byGossip = links.hasCarrier ? election.ownerByGossip(address) : undefined
    const lacksLink = answers.every(({ answer }) => answer.why === 'LinksCut')
    return byGossip === node && !lacksLink ? linkOwners[0] : (byGossip ?? linkOwners[0])
  }

  /** The owner reports each change, or the first candidate if there is no owner. */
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

  /** The frames of this turn go out before the report. */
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

/** These reasons end within seconds, and only their outcome is reported. */
const isUndecided = ({ answer }: LinkAnswer): boolean => answer.why === 'BeingChecked' || answer.why === 'Rejoining'

const OWN_FAULTS = ['AddressConflict', 'SocketClosed', 'LinksCut'] as const

const faultOf = (answers: readonly LinkAnswer[]): OwnFault =>
  OWN_FAULTS.find((fault) => answers.some(({ answer }) => answer.why === fault)) ?? 'InterfaceMissing'

function isSame(now: Reported, before: Reported | undefined): boolean {
  if (before === undefined) return now.owner === undefined
  return (
    now.owner === before.owner &&
    now.silent === before.silent &&
    now.standsInFor === before.standsInFor &&
    now.linkOwners === before.linkOwners &&
    now.answering === before.answering
  )
}
