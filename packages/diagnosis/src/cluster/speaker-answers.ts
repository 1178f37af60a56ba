/**
 * Reads a speaker's report about itself (core, announce/speaker-state.ts). The speaker may have another version: unknown fields are
 * ignored, and a missing one gives a sentence.
 */
import {
  type AddressState,
  HEALTH_EFFECTS,
  HEALTH_REASONS,
  type OwnerState,
  type OwnersLine,
  type ServiceState,
  type Some,
  type SpeakerState,
  type SpeakerSummary,
  STATE_VERSION,
} from '@clarion/core'
import * as z from 'zod'
import type { SpeakerReply } from './ask-speakers.ts'

const some = <T>(item: z.ZodType<T>): z.ZodType<Some<T>> =>
  z.object({ items: z.array(item).readonly(), more: z.int().nonnegative() }).readonly()

const said = { apiVersion: z.literal(STATE_VERSION), node: z.string(), version: z.string(), at: z.iso.datetime() }
const owner = {
  address: z.string(),
  owner: z.string().nullable(),
  since: z.iso.datetime(),
  because: z.string(),
  member: z.string().nullable(),
  standsInFor: z.string().optional(),
  answered: z.boolean().optional(),
  inSubnet: z.boolean().optional(),
  holders: z.array(z.object({ interface: z.string(), node: z.string() })).optional(),
  conflict: z.object({ mac: z.string(), interface: z.string(), node: z.string().optional() }).optional(),
}
const link = z.object({
  name: z.string(),
  carrier: z.boolean().nullable(),
  refused: z.string().nullable(),
  mac: z.string().optional(),
  isNeeded: z.boolean().optional(),
})
const addressState = z.object({ ...owner, service: z.string(), interfaces: z.array(z.string()) })

const losses = z.array(z.object({ node: z.string(), count: z.number() })).optional()
/** A verdict of a later release is left out, so that the rest of the answer stays readable. */
const health = z
  .object({ reason: z.enum(HEALTH_REASONS), effect: z.enum(HEALTH_EFFECTS) })
  .optional()
  .catch(undefined)

const speakerState: z.ZodType<SpeakerState> = z.object({
  ...said,
  kind: z.literal('SpeakerState'),
  started: z.iso.datetime(),
  missing: z.array(z.string()),
  members: some(z.string()).nullable(),
  heartbeatsFrom: some(z.string()).optional(),
  unheard: some(z.object({ node: z.string(), interface: z.string() })).optional(),
  losses,
  health,
  slowInterfaces: z.array(z.object({ interface: z.string(), intervalMs: z.number(), why: z.string() })).optional(),
  routerNotAnswering: some(z.object({ address: z.string(), interface: z.string(), router: z.string() })).optional(),
  onFormerKey: z.array(z.string()).optional(),
  links: some(link),
  addresses: some(addressState),
})

const serviceState: z.ZodType<ServiceState> = z.object({
  ...said,
  kind: z.literal('ServiceState'),
  service: z.string(),
  refused: z.string().nullable(),
  unanswered: z.object({ why: z.string(), message: z.string(), remedy: z.string() }).nullish(),
  pool: z.string().nullable(),
  advertisements: z.array(z.string()),
  candidates: some(z.object({ node: z.string(), rank: z.int().nullable(), standing: z.string() })),
  addresses: z.array(z.object(owner)),
  interfaces: z.array(z.string()),
})

const summary = z.object({
  node: z.string(),
  version: z.string(),
  missing: z.array(z.string()),
  links: z.array(link),
  members: z.array(z.string()).nullable(),
  lost: z.array(z.object({ node: z.string(), since: z.iso.datetime() })),
  losses,
  health,
  movesSince: z.iso.datetime().nullable(),
})
const move = z.object({
  address: z.string(),
  service: z.string(),
  from: z.string(),
  to: z.string(),
  at: z.iso.datetime(),
  because: z.string(),
  outageMs: z.number().nullable(),
})
const ownersLine: z.ZodType<OwnersLine> = z.object({
  apiVersion: said.apiVersion,
  at: said.at,
  speaker: summary.optional(),
  addresses: z.array(addressState).optional(),
  dropped: z.array(z.string()).optional(),
  moves: z.array(move).optional(),
  more: z.boolean().optional(),
})

export type Read<T> = { readonly state: T } | { readonly failure: string }

export const readSpeakerState = (body: unknown): Read<SpeakerState> => read(speakerState, body)
export const readServiceState = (body: unknown): Read<ServiceState> => read(serviceState, body)
export const readOwnersLine = (line: unknown): Read<OwnersLine> => read(ownersLine, line)

function read<T>(schema: z.ZodType<T>, body: unknown): Read<T> {
  if (body === undefined) return { failure: 'it is not Clarion’s speaker' }
  const result = schema.safeParse(body)
  if (result.success) return { state: result.data }
  const [issue] = result.error.issues
  const field = issue?.path.join('.') || 'the answer'
  return { failure: `its answer does not fit this version of clarion: ${field}: ${issue?.message ?? 'cannot be read'}` }
}

/** Whether the reporting speaker knows that the node answers: it may answer on links that the speaker does not have. */
export const namesOwner = ({ owner, holders = [] }: OwnerState, node: string | null): boolean =>
  owner === node || holders.some((linkOwner) => linkOwner.node === node)

/**
 * Nodes in two routed subnets elect one link owner on each LAN, and clients ask only on the LAN of the address's subnet. So a report from
 * outside does not count while one of the `answering` nodes is inside.
 */
export const isFromOtherSubnet = ({ address, inSubnet }: OwnerState, answering: readonly OwnerState[]): boolean =>
  inSubnet === false && answering.some((other) => other.address === address && other.inSubnet === true)

/** The speakers that answer for each address where its clients ask. */
export function indexAnswering(states: readonly SpeakerState[]): ReadonlyMap<string, readonly AddressState[]> {
  const answering = states.flatMap(({ node, addresses }) =>
    addresses.items.filter((addressState) => addressState.owner === node && addressState.interfaces.length > 0),
  )
  const byAddress = Map.groupBy(answering, ({ address }) => address)
  return new Map(
    Array.from(byAddress, ([address, all]) => [address, all.filter((addressState) => !isFromOtherSubnet(addressState, all))]),
  )
}

/** Nodes that answer for one address and do not know of each other. On different links two nodes may answer. */
export function findRivals(held: readonly AddressState[]): readonly string[] {
  const isRival = (a: AddressState, b: AddressState) => a !== b && !namesOwner(a, b.owner) && !namesOwner(b, a.owner)
  return held.filter((addressState) => held.some((other) => isRival(addressState, other))).flatMap(({ owner }) => owner ?? [])
}

/** Gossip needs seconds to miss a node, so one whose heartbeats were lost and are not back is no member any more. */
export function summarizeState({
  node,
  version,
  missing,
  links,
  members,
  heartbeatsFrom,
  losses,
  health,
}: SpeakerState): SpeakerSummary {
  const isLost = (name: string) => heartbeatsFrom?.more === 0 && losses?.some((loss) => loss.node === name)
  const isComplete = members?.more === 0 && members.items.length > 0
  const known = isComplete ? [...members.items.filter((name) => !isLost(name)), ...(heartbeatsFrom?.items ?? [])] : null
  return { node, version, missing, health, links: links.items, members: known, lost: [], movesSince: null }
}

export interface SpeakerStates {
  readonly states: readonly SpeakerState[]
  readonly silent: readonly SilentSpeaker[]
}

/** The states from the answers to `/state`. */
export function readStates(replies: readonly SpeakerReply[]): SpeakerStates {
  const states: SpeakerState[] = []
  const silent: SilentSpeaker[] = []
  for (const { from, answer } of replies) {
    const read = 'failure' in answer ? answer : readSpeakerState(answer.body)
    if ('failure' in read) silent.push({ from, failure: read.failure })
    else states.push(read.state)
  }
  return { states, silent }
}

const MAX_NAMED = 5

export function nameSome(names: readonly string[]): string {
  const more = names.length - MAX_NAMED
  return `${names.slice(0, MAX_NAMED).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}

export interface SilentSpeaker {
  readonly from: string
  readonly failure: string
}

/** Speakers that did not answer, in one sentence per reason: if one cannot be reached, mostly none can. */
export function silenceNotes(silent: readonly SilentSpeaker[]): readonly string[] {
  const withoutPod = ({ failure }: SilentSpeaker) => failure.replace(/^pods "[^"]*" is forbidden/, 'forbidden')
  return [...Map.groupBy(silent, withoutPod)].map(([failure, some]) => {
    return `${nameSome(some.map(({ from }) => from))} did not answer: ${failure}`
  })
}
