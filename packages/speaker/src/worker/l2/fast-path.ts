/**
 * Joins the parts of layer 2. Facts flow one way, and the main thread only gets a report. Node n1 loses power, and this node is next:
 *
 *     frames     heartbeats.ts    the last heartbeat of n1 is 350 ms old, and n3 reports that it hears none either
 *     verdict    election.ts      the rules of @clarion/heartbeat count n1 as lost on eth0
 *     holder     election.ts      no better candidate is heard there, so this node holds 192.0.2.40
 *     evidence   evidence/        no other machine is known to answer for it, so there is no silence
 *     answer     answers.ts       decideAnswer says `Answers`, and the responder sends the gratuitous ARP
 *     report     owners.ts        the main thread logs `took over`
 */
import type { TableDelta } from '@clarion/core'
import type { Ip, Mac } from '@clarion/inet'
import type { Foreign, Responder } from '@clarion/l2'
import type { Clock } from '@clarion/program'
import type { Memberlist } from 'memberlist-ts'
import type { Counters, FromWorker } from '../../protocol.ts'
import { Speakers } from '../gossip/speakers.ts'
import type { Layer2Message } from './announcer.ts'
import { Answers } from './answers.ts'
import { type Cause, Election } from './election.ts'
import { Evidence } from './evidence/evidence.ts'
import type { Heartbeats } from './heartbeats.ts'
import { Lifecycle } from './lifecycle.ts'
import { type HostLinks, Links } from './links.ts'
import { Outages } from './outages.ts'
import { Owners } from './owners.ts'

export interface FastPathOptions {
  readonly node: string
  readonly clock: Clock
  readonly random: () => number
  readonly responder: Responder
  /** undefined: no gossip, every candidate counts as alive. */
  readonly openGossip: ((secretKey: Uint8Array | undefined) => Promise<Memberlist>) | undefined
  /** undefined: no heartbeats; MetalLB's rule decides everything. */
  readonly heartbeats: Heartbeats | undefined
  readonly report: (message: FromWorker) => void
  readonly onIsolated?: ((isIsolated: boolean) => void) | undefined
}

export class FastPath {
  readonly #options: FastPathOptions
  readonly #links = new Links()
  readonly #speakers: Speakers
  readonly #lifecycle: Lifecycle
  readonly #election: Election
  readonly #evidence: Evidence
  readonly #answers: Answers
  readonly #owners: Owners
  readonly #outages: Outages

  constructor(options: FastPathOptions) {
    this.#options = options
    this.#outages = new Outages(options.clock, options.report)
    this.#speakers = new Speakers(options.node, options.openGossip !== undefined, options.clock)
    const facts = { ...options, links: this.#links, speakers: this.#speakers }
    this.#lifecycle = new Lifecycle({
      ...facts,
      sendsHeartbeats: options.heartbeats !== undefined,
      onMembers: (cause) => this.#applyMembers(cause),
      onRejoined: (link) => this.#resumeOn(link),
      onMissed: () => this.#answers.announceAllAgain(),
    })
    this.#election = new Election({
      ...facts,
      addParts: (link, heartbeat) => this.#evidence.addParts(link, heartbeat),
      onTake: (address, link, cause) => {
        this.#owners.noteCause(address, cause)
        this.#outages.noteCause(address, cause)
        this.#evidence.checkTaken(address, link, cause.because)
      },
      onStop: (address, link, cause) => {
        this.#owners.noteCause(address, cause)
        this.#outages.noteCause(address, cause)
        this.#evidence.forgetStopped(address, link)
      },
      onHolders: (address, cause) => {
        this.#answers.reconcile(address, cause)
        this.#evidence.noteHolders(address)
      },
      onMisled: (address, link, rounds) => this.#evidence.correctClients(address, link, rounds),
    })
    const decided = { ...facts, lifecycle: this.#lifecycle, election: this.#election }
    this.#evidence = new Evidence({ ...decided, onSilence: (address) => this.#answers.reconcile(address) })
    this.#owners = new Owners({ ...decided, left: this.#evidence.left })
    this.#answers = new Answers({ ...decided, silences: this.#evidence.silences, owners: this.#owners })
  }

  handle(message: Layer2Message): void {
    if ('secretKey' in message) this.#evidence.signatures.secretKey = message.secretKey
    if ('cluster' in message) this.#evidence.signatures.cluster = message.cluster
    if (message.type === 'table') this.#applyTable(message.deltas, message.revision)
    else if (message.type === 'serve') this.#serve(message)
    else if (message.type === 'key') this.#lifecycle.rejoin.soon()
    else if (message.type === 'peers') this.#speakers.listed = message
    else if (message.type === 'proxy') this.#election.setProxy(message)
    else if (message.type === 'pods') {
      this.#speakers.setPods(message.nodes)
      this.#election.setSpeaker({ leaving: this.#speakers.pods.isReplaced() }) // others may take over before this speaker gets SIGTERM
      if (this.#speakers.hasGossip) this.#evidence.applyMembers()
      else this.#applyMembers({ because: 'PodsChanged' })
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
    if (!hasGossip && pods.heard(this.#election.betterCandidates(address))) this.#applyMembers({ because: 'PodsChanged' })
    else this.#evidence.checkClaim(link, claim)
  }

  /** False: the request comes from a node of this cluster, not from a client. */
  hearStandInRequest(address: Ip, name: string, from: Mac): boolean {
    const link = this.#links.named(name)?.index
    if (link === undefined || this.#speakers.nodeOf(from) !== undefined || this.#links.isOurs(from)) return false
    this.#election.hearStandInRequest(link, address, from)
    return true
  }

  hearSignature = (address: Ip, from: Mac, signature: Mac): void => this.#evidence.hearSignature(address, from, signature)

  noteAnnounced = (address: Ip, link: string): void => this.#outages.noteAnnounced(address, link)

  /** Whether frames arrive on the link, as far as heartbeats show it. */
  arrives = (name: string): boolean => this.#election.arrives(this.#links.named(name)?.index)

  readCounters(): Pick<Counters, 'heardNodes' | 'unheard' | 'corrections'> {
    const corrections = this.#answers.readCorrections()
    if (this.#options.heartbeats === undefined) return { corrections }
    return { corrections, heardNodes: this.#election.heardNodes(), unheard: this.#evidence.unheard.read() }
  }

  /** Answers for each address until its successor is heard, and takes no new ones. */
  async leave(): Promise<void> {
    this.#evidence.stop()
    this.#options.responder.quiet()
    this.#election.setSpeaker({ leaving: true })
    await this.#lifecycle.becomeLeaving(this.#answers.handedOver())
    this.close()
    await this.#lifecycle.shutDownGossip()
  }

  close(): void {
    this.#lifecycle.becomeClosed()
    this.#evidence.stop()
    this.#election.close()
    this.#answers.close()
    this.#owners.flush()
    this.#options.heartbeats?.close()
    this.#options.responder.close()
  }

  #serve({ secretKey, cluster }: Extract<Layer2Message, { type: 'serve' }>): void {
    if (this.#lifecycle.phase !== 'waiting') return
    this.#options.heartbeats?.start(cluster, secretKey, {
      onHeartbeat: (link, heartbeat, from, at) => {
        this.#election.hearHeartbeat(link, heartbeat, from, at)
        this.#evidence.hearParts(link, heartbeat)
      },
      onRead: () => this.#election.scheduleTick(),
      onArrival: (link, at, isGateway) => this.#election.hearFrame(link, at, isGateway),
      onNode: this.#election.hearProbeAnswer,
    })
    void this.#lifecycle.becomeJoining(secretKey, () => this.applyLinks())
    this.applyLinks()
  }

  #applyTable(deltas: readonly TableDelta[], revision: bigint | undefined): void {
    if (revision !== undefined) this.#election.setSpeaker({ revision })
    if (this.#links.select(deltas)) this.applyLinks()
    this.#evidence.applyTable(deltas)
    this.#election.applyTable(deltas)
  }

  #applyMembers(cause: Cause): void {
    this.#election.applyMembers(this.#lifecycle.isServing, cause)
    this.#evidence.applyMembers()
  }

  /** The members were met after the link's carrier came back, or none was found. */
  #resumeOn(link: number): void {
    for (const address of this.#election.heldOn(link)) this.#evidence.checkTaken(address, link, 'LinksBack')
    this.#answers.applyLinks()
  }
}
