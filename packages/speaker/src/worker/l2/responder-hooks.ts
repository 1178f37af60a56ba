/**
 * Connects the responder, which sends and receives ARP and NDP, to the election. The responder asks here before it answers or repeats an
 * announcement, and tells of each frame that says something about clients or other machines.
 *
 * The responder knows links by their names, and the rules by their indexes.
 */
import type { Ip, Mac } from '@clarion/inet'
import { type Foreign, type ResponderOptions, shareRouterEntries } from '@clarion/l2'
import type { Clock } from '@clarion/program'
import type { FromWorker } from '../../protocol.ts'
import type { Speakers } from '../gossip/speakers.ts'
import type { Election } from './election.ts'
import type { Heartbeats } from './heartbeats.ts'
import type { Lifecycle } from './lifecycle.ts'
import type { Links } from './links.ts'
import type { Outages } from './outages.ts'
import type { Owners } from './owners.ts'
import type { Signatures } from './signatures.ts'
import type { createTally } from './tally.ts'

/** The parts of layer 2 (layer2.ts). Some of them need the responder, so they exist only after it. */
export interface Parts {
  readonly clock: Clock
  readonly report: (message: FromWorker) => void
  readonly tally: ReturnType<typeof createTally>
  readonly links: Links
  readonly heartbeats: Heartbeats | undefined
  readonly speakers: Speakers
  readonly signatures: Signatures
  readonly outages: Outages
  readonly lifecycle: Lifecycle
  readonly election: Election
  readonly owners: Owners
  /** The number of addresses that the table has, or will have when all its pieces have arrived. */
  readonly countAddresses: () => number
}

type Hooks = Omit<ResponderOptions, 'open' | 'clock' | 'refreshMs' | 'onDrop' | 'onFault'>

export function responderHooks(parts: () => Parts): Hooks {
  const now = () => parts().clock.now()
  const indexOf = (link: string) => parts().links.indexOf(link)
  const rules = () => parts().election.rules
  return {
    beforeAnswer: () => parts().heartbeats?.drain(),
    delayAnswer: (address, link) => rules().on(indexOf(link))?.delayAnswer(address, now()) ?? 0,
    mayRepeat: (link) => parts().heartbeats === undefined || rules().mayRepeat(indexOf(link), now()),
    // `Plain` is a switch that is known not to answer ARP from a cache of its own.
    isPlain: (link) => rules().on(indexOf(link))?.switchCache.kindAt(now()) === 'Plain',
    answersDummy: (link, router) => parts().heartbeats?.answersDummy(indexOf(link), router) === true,
    maxRouterEntries(link, address) {
      const cluster = { addresses: parts().countAddresses(), speakers: parts().speakers.count }
      return shareRouterEntries(cluster, rules().on(indexOf(link))?.requested.has(address) === true)
    },
    // Gratuitous announcements and probes share one rate limit for each switch port.
    port: {
      roomAt: (link, frame) => rules().probes.budget.roomAt(frame, indexOf(link)),
      count: (link, at) => rules().probes.budget.count('announcement', indexOf(link), at),
    },
    onAnnounced(address, link) {
      parts().tally.announced(address)
      parts().outages.noteAnnounced(address, link)
    },
    onAnswered: (address, link, asker) => noteAnswered(parts(), address, link, asker),
    onSigned: (address, from, signature) => learnSigner(parts(), address, from, signature),
    onStandInRequest: (address, link, from) => hearStandInRequest(parts(), address, link, from),
    onForeign: (lanClaim) => hearLanClaim(parts(), lanClaim),
  }
}

function noteAnswered(parts: Parts, address: Ip, linkName: string, asker: Mac): void {
  const { tally, links, election, speakers, heartbeats, owners, clock } = parts
  tally.answered(address)
  const link = links.named(linkName)?.index
  if (link === undefined) return
  const isClient = speakers.nodeOf(asker) === undefined // Other speakers probe every address after a takeover.
  if (isClient) {
    const rules = election.rules.on(link)
    heartbeats?.answered(address, link)
    rules?.requested.add(address)
    rules?.noteAnswered(address, clock.now())
  }
  owners.noteRequest(link)
}

/** Learns which node a MAC belongs to, from the signature in its probe (signatures.ts). */
function learnSigner({ speakers, signatures, election }: Parts, address: Ip, from: Mac, signature: Mac): void {
  if (speakers.nodeOf(from) !== undefined) return
  const node = signatures.findSigner(signature, from, election.table.get(address)?.candidates ?? [])
  if (node !== undefined) speakers.learnMac(from, node)
}

/** Handles a request that we answer with the MAC of a node whose speaker is absent. Returns true if it comes from a client. */
function hearStandInRequest({ links, speakers, election }: Parts, address: Ip, linkName: string, from: Mac): boolean {
  const link = links.named(linkName)?.index
  if (link === undefined || speakers.nodeOf(from) !== undefined || links.isOurs(from)) return false
  election.hearStandInRequest(link, address, from)
  return true
}

/** Handles a frame in which another machine claims an address that this node answers for. */
function hearLanClaim({ links, speakers, heartbeats, election, lifecycle, report }: Parts, lanClaim: Foreign): void {
  const { address, mac } = lanClaim
  const { pods, hasGossip } = speakers
  const link = links.named(lanClaim.link)?.index
  if (link === undefined) return
  heartbeats?.drain() // A heartbeat in the queue may show that the claim comes from the next link owner.
  if (!lanClaim.isAnswer) election.hearAnnouncement(link, address, mac)
  // A speaker whose pod terminates expects others to claim its addresses.
  const isOursToDefend = lifecycle.isServing && !pods.isReplaced() && election.rules.holdsOn(address).includes(link)
  if (!isOursToDefend) return

  // Without gossip, such a claim can be the first sign of a better candidate's new speaker.
  if (!hasGossip && pods.markClaimantAlive(election.betterCandidates(address))) {
    election.applyMembers({ because: 'PodsChanged' })
    return
  }
  election.checkLanClaim(link, lanClaim)
  report({ type: 'foreign', address, mac, link: lanClaim.link })
}
