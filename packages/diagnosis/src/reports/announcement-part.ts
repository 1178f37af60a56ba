/** The nodes that may announce a Service, and the one that does: from the speakers, else computed from the facts by the speakers' own rules. */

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
import { statusesOf } from '../cluster/statuses.ts'
import { trustsStatus } from '../cluster/weigh-testimonies.ts'
import { describeConflict } from './address-faults.ts'
import type { AnnouncementPart, CandidatePart, OwnerPart } from './explanation.ts'

/** The speakers' answers to `/explain`. `reports`: their ServiceL2Status objects, for an owner that did not answer. */
export function reportedPart(
  replies: readonly SpeakerReply[],
  reports: readonly AnnouncingNode[],
  at: string,
): AnnouncementPart | { readonly silent: readonly string[] } {
  const states: ServiceState[] = []
  const silent: SilentSpeaker[] = []
  for (const { from, answer } of replies) {
    const read =
      'failure' in answer
        ? answer
        : answer.status === 404
          ? { failure: 'it does not know this Service yet' }
          : readServiceState(answer.body)
    if ('failure' in read) silent.push({ from, failure: read.failure })
    else states.push(read.state)
  }
  const far = findInOtherSubnets(states)
  const near = states.filter(({ node }) => !far.has(node))
  const nearReports = reports.filter(({ node }) => !far.has(node))
  // The owner's answer counts; the others show whether they agree.
  const [best, ...rest] = near.toSorted((a, b) => Number(holds(b)) - Number(holds(a)))
  const notes = silenceNotes(silent)
  if (best === undefined) return { silent: notes }
  const others = rest.filter((state) => !agree(state, best)).map(({ node }) => `${node} and ${best.node} disagree`)
  const owner = best.addresses[0]?.owner
  // Without an owner, only the first candidate knows why it does not answer.
  const silentOwner = states.some(({ node }) => node === owner)
    ? undefined
    : reports.find(({ node, interfaces }) => node === (owner ?? node) && interfaces === undefined)
  const refusal = readUnanswered(silentOwner?.unanswered ?? '') ?? null
  const restarting = new Set(best.addresses.map(({ standsInFor }) => standsInFor))
  return {
    from: 'speakers',
    at,
    no: best.unanswered ?? (best.refused === null ? refusal : { why: best.refused, ...unansweredBecause(best.refused) }),
    advertisements: best.advertisements,
    candidates: best.candidates.items.map(
      (candidate): CandidatePart => ({
        ...candidate,
        remedy: restarting.has(candidate.node) ? 'wait: its speaker restarts' : standingRemedy(candidate.standing),
      }),
    ),
    owners: best.addresses.flatMap((owned) =>
      silentOwner === undefined ? ownerParts(owned, near, nearReports) : [{ ...partOf(owned), node: null, interfaces: [] }],
    ),
    notes: [...conflictNotes(states), ...others, ...notes],
  }
}

/** The nodes that clients of none of the Service's addresses reach. */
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

/** One for each answering node: on other links it may be another one. Nodes without an answer come from their ServiceL2Status. */
function ownerParts(
  owned: OwnerState,
  states: readonly ServiceState[],
  reports: readonly AnnouncingNode[],
): readonly OwnerPart[] {
  const { address, owner, since, holders = [] } = owned
  const asked = new Set(states.map(({ node }) => node))
  const answering = states.flatMap(({ node, addresses, interfaces }) => {
    const held = addresses.find((addressState) => addressState.address === address && addressState.owner === node)
    return held === undefined || held.answered === false ? [] : { ...held, interfaces }
  })
  const said = answering.map((held): OwnerPart => ({ ...partOf(held), interfaces: held.interfaces }))
  // Unlike `/state`, this answer also has the owner that a speaker sees on another node.
  const witnesses = owner === null ? answering : [...answering, owned]
  const missed = new Set(
    states.flatMap(({ candidates }) =>
      candidates.items.flatMap((candidate) => (candidate.standing === 'NoSpeaker' ? candidate.node : [])),
    ),
  )
  const reported = reports
    .filter((report) => answers(report) && trustsStatus(report.node, witnesses, asked, missed))
    .map(({ node, interfaces = [], lastMove }): OwnerPart => {
      const [because = null, member = null] = lastMove?.split(' ') ?? []
      return { address, node, interfaces, since: node === owner ? since : null, because, member }
    })
  const known = new Set([...said, ...reported].map(({ node }) => node))
  const unknown = Map.groupBy(
    holders.filter(({ node }) => !known.has(node) && !asked.has(node)),
    ({ node }) => node,
  )
  const seen = Array.from(unknown, ([node, links]): OwnerPart => {
    const interfaces = links.map((link) => link.interface)
    return { address, node, interfaces, since: null, because: null, member: null }
  })
  const all = [...said, ...reported, ...seen]
  if (all.length > 0) return all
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

const holds = ({ node, addresses }: ServiceState): boolean => addresses.some(({ owner }) => owner === node)

/** Whether two speakers name the same owners. On other links another node may answer: one of them knows both then. */
const agree = (a: ServiceState, b: ServiceState): boolean =>
  a.refused === b.refused &&
  a.addresses.length === b.addresses.length &&
  a.addresses.every((addressState) => {
    const other = b.addresses.find(({ address }) => address === addressState.address)
    return other !== undefined && (namesOwner(addressState, other.owner) || namesOwner(other, addressState.owner))
  })

/** From the facts, if no speaker could be reached. A folder without their pods shows manifests, not speakers that are gone. */
export function computedPart(
  key: ServiceKey,
  connection: ClusterConnection,
  { config }: Pick<Decided, 'config'>,
  at: string,
): AnnouncementPart {
  const { name, facts, unread, client } = connection
  const condition = facts.services.get(key)?.announcedCondition
  const reported = (condition?.status === 'False' ? readUnanswered(condition.message) : undefined) ?? null
  const part = { from: 'computed', at, no: reported, advertisements: [], candidates: [], owners: [], notes: [] } as const
  const blind = ['Node', 'EndpointSlice', 'Pod'].filter((kind) => unread.has(kind))
  if (blind.length > 0) {
    const owners = writtenOwners(key, facts)
    const notes = [`the nodes that may announce it cannot be computed: ${blind.join(', ')} may not be listed`]
    return { ...part, from: owners.length === 0 ? 'unknown' : 'statuses', owners, notes }
  }
  if (config === undefined) return { ...part, from: 'unknown', notes: ['it cannot be computed: the configuration has faults'] }
  const decided = announce(toAnnounceFacts(connection, config), key, rank)
  const running = [...facts.speakers.values()].map(({ node }) => node)
  const isAssumed = running.length === 0 && client === undefined
  const alive = new Set(isAssumed ? facts.nodes.keys() : running)
  const refusal = unanswered(decided, alive) ?? reported
  if ('why' in decided) return { ...part, no: refusal }
  const rankOf = new Map(decided.candidates.map((node, i) => [node, i + 1]))
  // The election says who should answer. The statuses say who does, as for `clarion owners`.
  const written = writtenOwners(key, facts)
  const candidates = explain(decided, alive, written[0]?.node ?? expectedOwner(decided, alive, believedHealth(facts))).map(
    ({ node, standing }): CandidatePart => ({ node, standing, rank: rankOf.get(node) ?? null, remedy: standingRemedy(standing) }),
  )
  const owner = candidates.find(({ standing }) => standing === 'Owner')?.node ?? null
  const unknown = { interfaces: [], since: null, because: null, member: null }
  const expected = decided.ips.map((address) => ({ address, node: reported === null ? owner : null, ...unknown }))
  return {
    ...part,
    no: refusal,
    advertisements: decided.advertisements.map(({ name }) => name),
    candidates,
    ...(written.length > 0 ? { from: 'statuses', owners: written } : { owners: expected }),
    notes: [
      ...(isAssumed ? [`no pod of a speaker is in ${name}: this is computed as if each node had one`] : []),
      ...(alive.size === 0 ? ['no pod of a speaker was found: check --speaker-labels'] : []),
    ],
  }
}

/** From the speakers' ServiceL2Status objects. */
function writtenOwners(key: ServiceKey, facts: ClusterFacts): readonly OwnerPart[] {
  return (facts.services.get(key)?.ips ?? []).flatMap((address) =>
    statusesOf(key, facts).flatMap(({ node, interfaces }): readonly OwnerPart[] =>
      interfaces === undefined ? [] : [{ address, node, interfaces, since: null, because: null, member: null }],
    ),
  )
}
