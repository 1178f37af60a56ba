/**
 * Decides which nodes clients do not reach. The speakers contradict each other about that. If the uplink of n1 fails, n2 and n3 miss
 * n1, while n1 misses both of them, and may still be asked through a management network. Two rules settle it:
 *
 * 1. A link is cut off if it and another node's link on that LAN miss each other, and only the other one knows that clients reach it.
 * 2. A node is missed if most of the other speakers miss it. Those that are unplugged, or with a link that is cut off, have no vote.
 *
 * If neither side knows that clients reach it, or both believe it, both count as present and are shown as owners. The views then say that
 * they are unsure. A cut that was just decided stays so for some seconds (../feed/recent-cuts.ts).
 */
import type { ClusterFacts } from '@clarion/cluster'
import type { LinkState, SpeakerSummary } from '@clarion/core'
import { isHeardAfter, type Testimony } from './testimony.ts'

/** Maps each missed node to the time of its loss, or to null if no speaker saw it go. */
export type MissedNodes = ReadonlyMap<string, string | null>

export interface Absences {
  readonly missed: MissedNodes
  /** The missed nodes, without those whose own speaker answers us and has a working link. Only their gossip may be blocked. */
  readonly gone: ReadonlySet<string>
  /** The links that have a carrier but are cut off, by node. */
  readonly cutOff: ReadonlyMap<string, readonly string[]>
  /** A link is in `cutOff` only because it was so before. */
  readonly hasUnprovenCut: boolean
  /** The nodes that miss each other on a LAN, if nothing shows on which side the clients are. */
  readonly undecided: readonly string[]
  /** The testimonies by node. A node without power is left out, although its stream stays open and silent. */
  readonly heard: ReadonlyMap<string, Testimony>
}

/** `wasCutOff` is `cutOff` of the previous result, which only a command that keeps running has. */
export function findAbsences(
  nodes: Iterable<string>,
  testimonies: readonly Testimony[],
  wasCutOff: Absences['cutOff'] = new Map(),
): Absences {
  const witnesses = testimonies.map(({ speaker }) => toWitness(speaker))
  const cutOff = new Map(
    witnesses
      .map((witness) => [witness.node, findCutOffLinks(witness, witnesses, wasCutOff)] as const)
      .filter(([, links]) => links.length > 0),
  )
  const voters = witnesses.filter(({ node, links }) => !isUnplugged(links) && !cutOff.has(node))
  const missed = findMissed(nodes, voters)
  const heard = new Map(
    testimonies
      .filter((testimony) => !isSilentSinceLoss(testimony, missed))
      .map((testimony) => [testimony.speaker.node, testimony]),
  )
  const isConnected = (node: string): boolean => {
    const links = heard.get(node)?.speaker.links
    if (links === undefined || isUnplugged(links) || links.some(({ isNeeded }) => isNeeded)) return false
    const cutLinks = cutOff.get(node)
    return cutLinks === undefined || links.some((link) => !cutLinks.includes(link.name) && mayLeadToLan(link))
  }
  const gone = new Set(missed.keys().filter((node) => !isConnected(node)))
  const present = witnesses.filter(({ node }) => heard.has(node) && !gone.has(node))
  const hasUnprovenCut = witnesses.some(
    (witness) => (cutOff.get(witness.node)?.length ?? 0) > findCutOffLinks(witness, witnesses, new Map()).length,
  )
  return { missed, gone, cutOff, hasUnprovenCut, undecided: findUndecided(present, { cutOff, heard }), heard }
}

interface Witness extends Pick<SpeakerSummary, 'node' | 'links'> {
  readonly lostAt: ReadonlyMap<string, string>
  /** Whether the speaker hears the node neither by heartbeats nor by gossip, or has declared it lost. */
  misses(node: string): boolean
}

function toWitness({ node, links, members, lost }: SpeakerSummary): Witness {
  const known = members && new Set(members)
  const lostAt = new Map(lost.map((loss) => [loss.node, loss.since]))
  return { node, links, lostAt, misses: (other) => lostAt.has(other) || known?.has(other) === false }
}

const missesOn = (witness: Witness, link: LinkState, { node }: Witness): boolean =>
  witness.misses(node) || link.misses?.includes(node) === true

/** Lists the links of `other` that are on the LAN of `link`, if the two nodes miss each other there. */
function listSplitLinks(witness: Witness, link: LinkState, other: Witness): readonly LinkState[] {
  if (other === witness || !missesOn(witness, link, other)) return []
  return other.links.filter((theirs) => theirs.carrier === true && mayShareLan(link, theirs) && missesOn(other, theirs, witness))
}

function findCutOffLinks(suspect: Witness, witnesses: readonly Witness[], wasCutOff: Absences['cutOff']): readonly string[] {
  const wasCut = ({ node }: Witness, { name }: LinkState): boolean => wasCutOff.get(node)?.includes(name) === true
  const accuses = (other: Witness, link: LinkState): boolean =>
    listSplitLinks(suspect, link, other).some(
      (theirs) => theirs.reachesClients === true || (wasCut(suspect, link) && !wasCut(other, theirs)),
    )
  return suspect.links
    .filter(({ carrier, reachesClients }) => carrier === true && reachesClients === false)
    .filter((link) => witnesses.some((other) => accuses(other, link)))
    .map(({ name }) => name)
}

/** A split counts only on a link on which a node answers for an IP of that LAN. Elsewhere it does not matter where the clients are. */
function findUndecided(present: readonly Witness[], { cutOff, heard }: Pick<Absences, 'cutOff' | 'heard'>): readonly string[] {
  const mayServe = ({ node }: Witness, { name, carrier }: LinkState): boolean =>
    carrier === true && !cutOff.get(node)?.includes(name)
  const answersOn = ({ node }: Witness, { name }: LinkState): boolean =>
    (heard.get(node)?.addresses.values() ?? Iterator.from([])).some(
      ({ owner, interfaces, subnetInterfaces }) =>
        owner === node && interfaces.includes(name) && (subnetInterfaces?.includes(name) ?? true),
    )
  const pairs = present.flatMap((witness) =>
    witness.links.flatMap((link) => {
      if (!mayServe(witness, link)) return []
      const others = present.filter((other) => listSplitLinks(witness, link, other).some((theirs) => mayServe(other, theirs)))
      return others.length > 0 && answersOn(witness, link) ? [witness, ...others] : []
    }),
  )
  return [...new Set(pairs.map(({ node }) => node))].sort()
}

const mayShareLan = ({ subnets: ours }: LinkState, { subnets: theirs }: LinkState): boolean =>
  ours === undefined || theirs === undefined || ours.some((subnet) => theirs.includes(subnet))

function findMissed(nodes: Iterable<string>, voters: readonly Witness[]): MissedNodes {
  const missed = new Map<string, string | null>()
  for (const name of nodes) {
    const others = voters.filter(({ node }) => node !== name)
    const missing = others.filter((voter) => voter.misses(name))
    // The earliest time of loss counts. Times in RFC 3339 sort as text.
    if (2 * missing.length > others.length)
      missed.set(name, missing.flatMap(({ lostAt }) => lostAt.get(name) ?? []).sort()[0] ?? null)
  }
  return missed
}

/** Whether the testimony is stale: the other speakers have lost its node, and we have not heard that node since either. */
function isSilentSinceLoss(testimony: Testimony, missed: MissedNodes): boolean {
  const since = missed.get(testimony.speaker.node) ?? null
  return since !== null && !isHeardAfter(testimony, since)
}

/** A device of the pod network has a carrier too, but it has never heard another node. */
const mayLeadToLan = ({ carrier, reachesClients, misses }: LinkState): boolean =>
  carrier === true && (reachesClients === true || misses !== undefined)

/** Whether the node has a carrier at most on links that lead to no LAN. */
function isUnplugged(links: readonly LinkState[]): boolean {
  const withCarrier = links.filter(({ carrier }) => carrier)
  if (withCarrier.length === 0) return true
  const leadsNowhere = (link: LinkState): boolean => link.reachesClients === false && !mayLeadToLan(link)
  return links.some(({ carrier }) => carrier === false) && withCarrier.every(leadsNowhere)
}

/** Whether a missed speaker is only being replaced: its node is ready, and its pod terminates, or starts after an orderly leave. */
export function isReplaced(name: string, lostSince: string | null, { nodes, speakers }: ClusterFacts): boolean {
  if (nodes.get(name)?.notReady === true) return false
  const pods = [...speakers.values()].filter(({ node }) => node === name)
  return pods.length > 0 && pods.every(({ state }) => state === 'terminating' || (state === 'starting' && lostSince === null))
}
