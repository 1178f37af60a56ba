/**
 * Joins the parts of layer 2. Facts flow one way, and the main thread only gets a report. Node n1 loses power, and this node is next:
 *
 *     frames     heartbeats.ts    the last heartbeat of n1 is 350 ms old, and n3 reports that it hears none either
 *     verdict    election.ts      the kernel of n1 answers no probe, so the rules of @clarion/heartbeat count n1 as lost on eth0
 *     holder     election.ts      no better candidate is heard there, so this node holds 192.0.2.40
 *     silence    election.ts      no other machine is known to answer for it, so the rules about the LAN ask for none
 *     answer     answers.ts       decideAnswer says `Answers`, and the responder sends the gratuitous ARP
 *     report     owners.ts        the main thread logs `took over`
 */
import type { TableDelta } from '@clarion/core'
import type { Ip, Mac } from '@clarion/inet'
import { type Foreign, type PortBudget, type Responder, shareRouterEntries } from '@clarion/l2'
import type { Clock } from '@clarion/program'
import type { Counters, FromWorker, Layer2Message } from '../../protocol.ts'
import { Speakers } from '../gossip/speakers.ts'
import { Answers } from './answers.ts'
import { Election } from './election.ts'
import type { Heartbeats } from './heartbeats.ts'
import { Lifecycle, type LifecycleOptions } from './lifecycle.ts'
import { type HostLinks, Links } from './links.ts'
import { Outages } from './outages.ts'
import { Owners } from './owners.ts'
import { Signatures } from './signatures.ts'
import { Unheard } from './unheard.ts'

export interface FastPathOptions {
  readonly node: string
  readonly clock: Clock
  readonly random: () => number
  readonly responder: Responder
  /** undefined: no gossip, every candidate counts as alive. */
  readonly gossip: LifecycleOptions['gossip']
  /** undefined: no heartbeats; MetalLB's rule decides everything. */
  readonly heartbeats: Heartbeats | undefined
  readonly report: (message: FromWorker) => void
  /** Advertisements name further interfaces. The argument has all names so far. */
  readonly onNamed?: ((names: ReadonlySet<string>) => void) | undefined
}

export class FastPath {
  readonly #options: FastPathOptions
  readonly #links = new Links()
  readonly #speakers: Speakers
  readonly #lifecycle: Lifecycle
  readonly #election: Election
  readonly #answers: Answers
  readonly #owners: Owners
  readonly #outages: Outages
  readonly #signatures: Signatures
  readonly #unheard: Unheard

  constructor(options: FastPathOptions) {
    this.#options = options
    this.#outages = new Outages(options.clock, options.report)
    this.#speakers = new Speakers(options.node, options.gossip !== undefined, options.clock)
    this.#signatures = new Signatures(options.clock)
    const facts = { ...options, links: this.#links, speakers: this.#speakers }
    this.#lifecycle = new Lifecycle({
      ...facts,
      sendsHeartbeats: options.heartbeats !== undefined,
      onMembers: (cause) => this.#election.applyMembers(cause),
      onRejoined: (link) => this.#resumeOn(link),
      onMissed: () => this.#election.correctAllClients(),
    })
    this.#election = new Election({
      ...facts,
      lifecycle: this.#lifecycle,
      signatures: this.#signatures,
      onStep: (address, cause) => {
        this.#owners.noteCause(address, cause)
        this.#outages.noteCause(address, cause)
      },
      onChange: (address, cause) => this.#answers.reconcile(address, cause),
    })
    const decided = { ...facts, lifecycle: this.#lifecycle, election: this.#election }
    this.#unheard = new Unheard(decided)
    this.#owners = new Owners(decided)
    this.#answers = new Answers({ ...decided, owners: this.#owners })
  }

  handle(message: Layer2Message): void {
    if ('secretKey' in message) this.#signatures.secretKey = message.secretKey
    if ('cluster' in message) this.#signatures.cluster = message.cluster
    if (message.type === 'table') this.#applyTable(message.deltas, message.revision)
    else if (message.type === 'serve') this.#serve(message)
    else if (message.type === 'key') this.#lifecycle.rejoin.soon()
    else if (message.type === 'peers') this.#speakers.listed = message
    else if (message.type === 'kube-proxy') this.#election.setProxy(message)
    else if (message.type === 'checks') this.#election.setCheckResults(message.results)
    else if (message.type === 'pods') {
      this.#speakers.setPods(message.nodes)
      this.#election.setSpeaker({ leaving: this.#speakers.pods.isReplaced() }) // others may take over before this speaker gets SIGTERM
      if (this.#speakers.hasGossip) this.#election.reviewRivals()
      else this.#election.applyMembers({ because: 'PodsChanged' })
    }
  }

  setLinks(host: HostLinks): void {
    this.#links.host = host
    this.applyLinks()
  }

  /** Whether gossip has an address at which the others reach this node. */
  setReachable(isReachable: boolean): void {
    this.#links.isReachable = isReachable
    this.applyLinks()
  }

  selectLinkToRouter(local: Ip): void {
    if (this.#links.selectToRouter(local)) this.applyLinks()
  }

  /** Passes the present links to all parts. Links without sockets get them. */
  applyLinks(): void {
    if (this.#lifecycle.phase === 'closed') return
    const { responder, heartbeats } = this.#options
    const links = this.#links
    const change = links.update(this.#lifecycle.gossipAddress, this.#lifecycle.isHeartbeatsOnly)
    this.#lifecycle.rejoinOn(change)
    heartbeats?.setLinks(links.withHeartbeats)
    responder.setLinks(links.announcing, links.host.ports)
    if (this.#lifecycle.phase !== 'waiting') this.#election.applyLinks(change)
    this.#answers.applyLinks()
  }

  /** Another machine claims an address that this node answers for. */
  hearClaim(claim: Foreign): void {
    const { address, mac } = claim
    const { pods, hasGossip } = this.#speakers
    const link = this.#links.named(claim.link)?.index
    if (link === undefined) return
    this.#options.heartbeats?.drain() // they may name the next holder
    if (!claim.isAnswer) this.#election.hearAnnouncement(link, address, mac)
    if (!this.#lifecycle.isServing || pods.isReplaced() || !this.#election.holds(link, address)) return
    if (!hasGossip && pods.heard(this.#election.betterCandidates(address)))
      this.#election.applyMembers({ because: 'PodsChanged' })
    else {
      this.#election.checkClaim(link, claim)
      this.#options.report({ type: 'foreign', address, mac, link: claim.link })
    }
  }

  /** False: the request comes from a node of this cluster, not from a client. */
  hearStandInRequest(address: Ip, name: string, from: Mac): boolean {
    const link = this.#links.named(name)?.index
    if (link === undefined || this.#speakers.nodeOf(from) !== undefined || this.#links.isOurs(from)) return false
    this.#election.hearStandInRequest(link, address, from)
    return true
  }

  hearSignature(address: Ip, from: Mac, signature: Mac): void {
    if (this.#speakers.nodeOf(from) !== undefined) return
    const node = this.#signatures.findSigner(signature, from, this.#election.table.get(address)?.candidates ?? [])
    if (node !== undefined) this.#speakers.learnMac(from, node)
  }

  noteAnswered(address: Ip, name: string, asker: Mac): void {
    const link = this.#links.named(name)?.index
    if (link === undefined) return
    const isClient = this.#speakers.nodeOf(asker) === undefined // Other speakers probe every address after a takeover.
    if (isClient) {
      this.#options.heartbeats?.answered(address, link)
      this.#election.requestedOn(link)?.add(address)
    }
    this.#election.hearRequest(link, address)
    this.#owners.noteRequest(link)
  }

  noteAnnounced = (address: Ip, link: string): void => this.#outages.noteAnnounced(address, link)

  mayRepeat = (name: string): boolean => this.#election.mayRepeat(this.#links.named(name)?.index)

  isPlain = (name: string): boolean => this.#election.isPlain(this.#links.named(name)?.index ?? 0)

  delayAnswer = (address: Ip, name: string): number => this.#election.delayAnswer(this.#links.named(name)?.index ?? 0, address)

  mostRouterEntries(name: string, address: Ip): number {
    const cluster = { addresses: this.#election.table.size, speakers: this.#speakers.count }
    return shareRouterEntries(cluster, this.#election.requestedOn(this.#links.named(name)?.index ?? 0)?.has(address) === true)
  }

  /** Announcements share the budget of the probes. */
  readonly port: PortBudget = {
    roomAt: (name, frame) => this.#election.probes.roomAt(frame, this.#links.named(name)?.index ?? 0),
    count: (name, now) => this.#election.probes.countAnnouncement(this.#links.named(name)?.index ?? 0, now),
  }

  readCounters(): Pick<Counters, 'heardNodes' | 'sureInterfaces' | 'unheard' | 'slowInterfaces' | 'corrections'> {
    const corrections = this.#answers.readCorrections()
    if (this.#options.heartbeats === undefined) return { corrections }
    const [heardNodes, slowInterfaces] = [this.#election.heardNodes(), this.#election.slowInterfaces()]
    return {
      corrections,
      heardNodes,
      slowInterfaces,
      sureInterfaces: this.#election.sureInterfaces(),
      unheard: this.#unheard.read(),
    }
  }

  /** Answers for each address until its successor is heard, and takes no new ones. */
  async leave(): Promise<void> {
    this.#options.responder.quiet()
    this.#election.leave()
    await this.#lifecycle.becomeLeaving(this.#answers.handedOver())
    this.close()
    await this.#lifecycle.shutDownGossip()
  }

  close(): void {
    this.#lifecycle.becomeClosed()
    this.#election.close()
    this.#answers.close()
    this.#owners.flush()
    this.#options.heartbeats?.close()
    this.#options.responder.close()
  }

  #serve({ secretKey, cluster }: Extract<Layer2Message, { type: 'serve' }>): void {
    if (this.#lifecycle.phase !== 'waiting') return
    this.#options.heartbeats?.start(cluster, secretKey, this.#election.listener)
    void this.#lifecycle.becomeJoining(secretKey, () => this.applyLinks())
    this.applyLinks()
  }

  #applyTable(deltas: readonly TableDelta[], revision: bigint | undefined): void {
    if (revision !== undefined) this.#election.setSpeaker({ revision })
    if (this.#links.select(deltas)) {
      this.#options.onNamed?.(this.#links.selectedNames)
      this.applyLinks()
    }
    this.#election.applyTable(deltas)
  }

  /** The members were met after the link's carrier came back, or none was found. */
  #resumeOn(link: number): void {
    this.#election.checkHeldOn(link)
    this.#answers.applyLinks()
  }
}
