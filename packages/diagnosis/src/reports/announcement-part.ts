/**
 * Builds the layer 2 part of an explanation: which nodes may announce a Service, and which one does. `reportedPart` uses the
 * speakers' answers, and `computedPart` runs the speakers' rules on the cluster's objects.
 */

import type { ClusterFacts } from '@clarion/cluster'
import {
  type AnnouncingNode,
  announce,
  answers,
  believedHealth,
  expectedOwner,
  explain,
  type MachineState,
  type OwnerState,
  readUnanswered,
  type ServiceKey,
  type ServiceState,
  standingRemedy,
  unanswered,
  unansweredBecause,
} from '@clarion/core'
import type { SpeakerReply } from '../cluster/ask-speakers.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { type Decided, rank, toAnnounceFacts } from '../cluster/decide.ts'
import { isFromOtherSubnet, namesOwner, readServiceState, type SilentSpeaker, silenceNotes } from '../cluster/speaker-answers.ts'
import { isReportedAnnounced, statusesOf } from '../cluster/statuses.ts'
import { trustsStatus } from '../cluster/weigh-testimonies.ts'
import { describeConflict } from './address-faults.ts'
import type { AnnouncementPart, CandidatePart, OwnerPart } from './explanation.ts'

/**
 * Merges the speakers' replies to `/explain`. `reports` are the ServiceL2Status objects, which stand in for an owner that did not
 * reply. If no speaker replied, it returns only the reasons, in `silent`.
 */
export function reportedPart(
  replies: readonly SpeakerReply[],
  reports: readonly AnnouncingNode[],
  at: string,
): AnnouncementPart | { readonly silent: readonly string[] } {
  const states: ServiceState[] = []
  const silent: SilentSpeaker[] = []
  for (const { from, answer } of replies) {
    const read = parseReply(answer)
    if ('failure' in read) silent.push({ from, failure: read.failure })
    else states.push(read.state)
  }
  const inOtherSubnets = findInOtherSubnets(states)
  const lanStates = states.filter(({ node }) => !inOtherSubnets.has(node))
  const lanReports = reports.filter(({ node }) => !inOtherSubnets.has(node))
  // The owner's answer counts; the others show whether they agree.
  const [best, ...otherStates] = lanStates.toSorted((a, b) => Number(ownsAnAddress(b)) - Number(ownsAnAddress(a)))
  const notes = silenceNotes(silent)
  if (best === undefined) return { silent: notes }
  const disagreements = otherStates.filter((state) => !agree(state, best)).map(({ node }) => `${node} and ${best.node} disagree`)
  const refusingStatus = findRefusingStatus(best, states, reports)
  const restarting = new Set(best.addresses.map(({ standsInFor }) => standsInFor))
  return {
    from: 'speakers',
    at,
    no: findRefusal(best, refusingStatus),
    advertisements: best.advertisements,
    candidates: best.candidates.items.map(
      (candidate): CandidatePart => ({
        ...candidate,
        remedy: restarting.has(candidate.node) ? 'wait: its speaker restarts' : standingRemedy(candidate.standing),
      }),
    ),
    owners: best.addresses.flatMap((owned) =>
      refusingStatus === undefined
        ? ownerParts(owned, lanStates, lanReports)
        : [{ ...partOf(owned), node: null, interfaces: [] }],
    ),
    notes: [...conflictNotes(states), ...disagreements, ...notes],
  }
}

/**
 * Finds the ServiceL2Status that says why an owner that did not reply does not announce. Without an owner, any such status
 * counts, because only the first candidate knows the reason.
 */
function findRefusingStatus(
  best: ServiceState,
  states: readonly ServiceState[],
  statuses: readonly AnnouncingNode[],
): AnnouncingNode | undefined {
  const owner = best.addresses[0]?.owner ?? null
  const hasOwnerReplied = states.some(({ node }) => node === owner)
  if (hasOwnerReplied) return undefined
  return statuses.find((status) => !answers(status) && (owner === null || status.node === owner))
}

/** Says why the Service is not announced: in the speaker's own words, or by the name of its reason, or else from the status. */
function findRefusal(state: ServiceState, status: AnnouncingNode | undefined): AnnouncementPart['no'] {
  if (state.unanswered) return state.unanswered
  if (state.refused !== null) return { why: state.refused, ...unansweredBecause(state.refused) }
  return readUnanswered(status?.unanswered ?? '') ?? null
}

function parseReply(answer: SpeakerReply['answer']) {
  if ('failure' in answer) return answer
  if (answer.status === 404) return { failure: 'it does not know this Service yet' }
  return readServiceState(answer.body)
}

/**
 * Finds the nodes outside the subnets of all the Service's IPs, if a node inside one answers. They elect an owner on their own
 * LAN, where no client asks.
 */
function findInOtherSubnets(states: readonly ServiceState[]): ReadonlySet<string> {
  const answering = states.flatMap(({ node, addresses }) =>
    addresses.filter((addressState) => addressState.owner === node && addressState.answered !== false),
  )
  const isFar = ({ addresses }: ServiceState) =>
    addresses.some((addressState) => isFromOtherSubnet(addressState, answering)) && !addresses.some(({ inSubnet }) => inSubnet)
  return new Set(states.filter(isFar).map(({ node }) => node))
}

/** Addresses for which both the owner and another machine answer. An address that is left to the other machine has a reason of its own. */
const conflictNotes = (states: readonly ServiceState[]): readonly string[] =>
  states.flatMap(({ node, addresses }) =>
    addresses.flatMap(({ address, conflict, answered }) =>
      conflict === undefined || answered === false ? [] : conflictNote(address, node, conflict),
    ),
  )

function conflictNote(address: string, owner: string, machine: MachineState): string {
  const { who, remedy } = describeConflict(address, machine)
  return `${who} answers for ${address} too, on ${machine.interface} of ${owner}: ${remedy}`
}

/**
 * Lists the nodes that answer for one IP. Each link can have another one. The sources are, in this order: a node's own reply, its
 * ServiceL2Status, and what another speaker sees on its links.
 */
function ownerParts(
  owned: OwnerState,
  states: readonly ServiceState[],
  reports: readonly AnnouncingNode[],
): readonly OwnerPart[] {
  const { address, owner, since, holders = [] } = owned
  const asked = new Set(states.map(({ node }) => node))
  const answering = states.flatMap(({ node, addresses, interfaces }) => {
    const ownership = addresses.find((addressState) => addressState.address === address && addressState.owner === node)
    return ownership === undefined || ownership.answered === false ? [] : { ...ownership, interfaces }
  })
  const fromSpeakers = answering.map((ownership): OwnerPart => ({ ...partOf(ownership), interfaces: ownership.interfaces }))
  // Unlike `/state`, a reply to `/explain` also names an owner on another node, so `owned` can confirm a status too.
  const witnesses = owner === null ? answering : [...answering, owned]
  const missed = new Set(
    states.flatMap(({ candidates }) =>
      candidates.items.flatMap((candidate) => (candidate.standing === 'NoSpeaker' ? candidate.node : [])),
    ),
  )
  const fromStatuses = reports
    .filter((report) => answers(report) && trustsStatus(report.node, witnesses, asked, missed))
    .map(({ node, interfaces = [], lastMove }): OwnerPart => {
      const [because = null, member = null] = lastMove?.split(' ') ?? []
      return { address, node, interfaces, since: node === owner ? since : null, because, member }
    })
  const listedNodes = new Set([...fromSpeakers, ...fromStatuses].map(({ node }) => node))
  const unlistedOwners = Map.groupBy(
    holders.filter(({ node }) => !listedNodes.has(node) && !asked.has(node)),
    ({ node }) => node,
  )
  const fromNeighbours = Array.from(unlistedOwners, ([node, links]): OwnerPart => {
    const interfaces = links.map((link) => link.interface)
    return { address, node, interfaces, since: null, because: null, member: null }
  })
  const all = [...fromSpeakers, ...fromStatuses, ...fromNeighbours]
  if (all.length > 0) return all
  // No node is known to answer. The elected owner is still shown, unless its own reply says that it does not answer.
  return [{ ...partOf(owned), node: owner !== null && asked.has(owner) ? null : owner, interfaces: [] }]
}

const partOf = ({ address, owner, since, because, member, standsInFor }: OwnerState): Omit<OwnerPart, 'interfaces'> => ({
  address,
  node: owner,
  since,
  because,
  member,
  standsInFor,
})

const ownsAnAddress = ({ node, addresses }: ServiceState): boolean => addresses.some(({ owner }) => owner === node)

/** Whether two speakers name the same owners. Owners on different links are no disagreement if one speaker knows both. */
const agree = (a: ServiceState, b: ServiceState): boolean =>
  a.refused === b.refused &&
  a.addresses.length === b.addresses.length &&
  a.addresses.every((addressState) => {
    const other = b.addresses.find(({ address }) => address === addressState.address)
    return other !== undefined && (namesOwner(addressState, other.owner) || namesOwner(other, addressState.owner))
  })

/**
 * Computes the layer 2 part from the cluster's objects, without asking a speaker. A folder without speakers' pods has only
 * manifests, so each node is assumed to run one.
 */
export function computedPart(
  key: ServiceKey,
  connection: ClusterConnection,
  { config }: Pick<Decided, 'config'>,
  at: string,
): AnnouncementPart {
  const { name, facts, unread, client } = connection
  const condition = facts.services.get(key)?.announcedCondition
  const conditionRefusal = (condition?.status === 'False' ? readUnanswered(condition.message) : undefined) ?? null
  const part = { from: 'computed', at, no: conditionRefusal, advertisements: [], candidates: [], owners: [], notes: [] } as const
  const unreadKinds = ['Node', 'EndpointSlice', 'Pod'].filter((kind) => unread.has(kind))
  if (unreadKinds.length > 0) {
    const owners = listStatusOwners(key, facts)
    const notes = [`the nodes that may announce it cannot be computed: ${unreadKinds.join(', ')} may not be listed`]
    return { ...part, from: owners.length === 0 ? 'unknown' : 'statuses', owners, notes }
  }
  if (config === undefined) return { ...part, from: 'unknown', notes: ['it cannot be computed: the configuration has faults'] }
  const announcement = announce(toAnnounceFacts(connection, config), key, rank)
  const running = [...facts.speakers.values()].map(({ node }) => node)
  const isAssumed = running.length === 0 && client === undefined
  const alive = new Set(isAssumed ? facts.nodes.keys() : running)
  const refusal = unanswered(announcement, alive) ?? conditionRefusal
  if ('why' in announcement) return { ...part, no: refusal }
  const rankOf = new Map(announcement.candidates.map((node, i) => [node, i + 1]))
  // The election says who should answer. The statuses say who does, as for `clarion owners`.
  const statusOwners = listStatusOwners(key, facts)
  // Without a status, the owner is elected here. Nodes that report a failed health check (`believedHealth`) may then rank last.
  const candidates = explain(
    announcement,
    alive,
    statusOwners[0]?.node ?? expectedOwner(announcement, alive, believedHealth(facts)),
  ).map(
    ({ node, standing }): CandidatePart => ({ node, standing, rank: rankOf.get(node) ?? null, remedy: standingRemedy(standing) }),
  )
  const owner = candidates.find(({ standing }) => standing === 'Owner')?.node ?? null
  const unknown = { interfaces: [], since: null, because: null, member: null }
  const expected = announcement.ips.map((address) => ({ address, node: conditionRefusal === null ? owner : null, ...unknown }))
  return {
    ...part,
    no: refusal,
    advertisements: announcement.advertisements.map(({ name }) => name),
    candidates,
    ...(statusOwners.length > 0 ? { from: 'statuses', owners: statusOwners } : { owners: expected }),
    notes: [
      ...(isAssumed ? [`no pod of a speaker is in ${name}: this is computed as if each node had one`] : []),
      ...(alive.size === 0 ? ['no pod of a speaker was found: check --speaker-labels'] : []),
    ],
  }
}

/** Lets the statuses overrule a computed part. Only the lack of ready pods stands, because such a Service serves nobody either way. */
export function believeStatuses(computed: AnnouncementPart, key: ServiceKey, facts: ClusterFacts): AnnouncementPart {
  if (computed.no?.why === 'NoEndpoints' || !isReportedAnnounced(key, facts)) return computed
  return { ...computed, from: 'statuses', no: null, owners: listStatusOwners(key, facts) }
}

/** Lists the owners that the ServiceL2Status objects name. */
function listStatusOwners(key: ServiceKey, facts: ClusterFacts): readonly OwnerPart[] {
  return (facts.services.get(key)?.ips ?? []).flatMap((address) =>
    statusesOf(key, facts).flatMap(({ node, interfaces }): readonly OwnerPart[] =>
      interfaces === undefined ? [] : [{ address, node, interfaces, since: null, because: null, member: null }],
    ),
  )
}
