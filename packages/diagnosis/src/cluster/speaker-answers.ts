/**
 * Parses the speakers' reports about themselves. core's announce/speaker-state.ts explains the fields. A speaker may
 * have another version, so unknown fields are ignored, and a missing one becomes an error message.
 */
import {
  HEALTH_EFFECTS,
  HEALTH_REASONS,
  type OwnersLine,
  type ServiceState,
  type Some,
  type SpeakerState,
  STATE_VERSION,
} from '@clarion/core'
import * as z from 'zod'
import type { SpeakerReply } from './ask-speakers.ts'

const truncatedList = <T>(item: z.ZodType<T>): z.ZodType<Some<T>> =>
  z.object({ items: z.array(item).readonly(), more: z.int().nonnegative() }).readonly()

const header = { apiVersion: z.literal(STATE_VERSION), node: z.string(), version: z.string(), at: z.iso.datetime() }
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
  subnets: z.array(z.string()).optional(),
  misses: z.array(z.string()).optional(),
  reachesClients: z.boolean().optional(),
})
const addressState = z.object({
  ...owner,
  service: z.string(),
  interfaces: z.array(z.string()),
  subnetInterfaces: z.array(z.string()).optional(),
})
const lost = z.array(z.object({ node: z.string(), since: z.iso.datetime() }))

const losses = z.array(z.object({ node: z.string(), count: z.number() })).optional()
/** A health verdict with values of a later release is dropped, so that the rest of the answer stays readable. */
const health = z
  .object({ reason: z.enum(HEALTH_REASONS), effect: z.enum(HEALTH_EFFECTS) })
  .optional()
  .catch(undefined)

const speakerState: z.ZodType<SpeakerState> = z.object({
  ...header,
  kind: z.literal('SpeakerState'),
  started: z.iso.datetime(),
  missing: z.array(z.string()),
  members: truncatedList(z.string()).nullable(),
  heartbeatsFrom: truncatedList(z.string()).optional(),
  unheard: truncatedList(z.object({ node: z.string(), interface: z.string() })).optional(),
  lost: lost.optional(),
  losses,
  health,
  slowInterfaces: z.array(z.object({ interface: z.string(), intervalMs: z.number(), why: z.string() })).optional(),
  routerNotAnswering: truncatedList(z.object({ address: z.string(), interface: z.string(), router: z.string() })).optional(),
  onFormerKey: z.array(z.string()).optional(),
  links: truncatedList(link),
  addresses: truncatedList(addressState),
})

const serviceState: z.ZodType<ServiceState> = z.object({
  ...header,
  kind: z.literal('ServiceState'),
  service: z.string(),
  refused: z.string().nullable(),
  unanswered: z.object({ why: z.string(), message: z.string(), remedy: z.string() }).nullish(),
  pool: z.string().nullable(),
  advertisements: z.array(z.string()),
  candidates: truncatedList(z.object({ node: z.string(), rank: z.int().nullable(), standing: z.string() })),
  addresses: z.array(z.object(owner)),
  interfaces: z.array(z.string()),
})

const summary = z.object({
  node: z.string(),
  version: z.string(),
  missing: z.array(z.string()),
  links: z.array(link),
  members: z.array(z.string()).nullable(),
  lost,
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
  doubt: z.enum(['Unconfirmed', 'Withdrawn']).optional().catch(undefined),
})
const ownersLine: z.ZodType<OwnersLine> = z.object({
  apiVersion: header.apiVersion,
  at: header.at,
  speaker: summary.optional(),
  addresses: z.array(addressState).optional(),
  dropped: z.array(z.string()).optional(),
  moves: z.array(move).optional(),
  more: z.boolean().optional(),
})

export type Read<T> = { readonly state: T } | { readonly failure: string }

export const readSpeakerState = (body: unknown): Read<SpeakerState> => parseAnswer(speakerState, body)
export const readServiceState = (body: unknown): Read<ServiceState> => parseAnswer(serviceState, body)
export const readOwnersLine = (line: unknown): Read<OwnersLine> => parseAnswer(ownersLine, line)

function parseAnswer<T>(schema: z.ZodType<T>, body: unknown): Read<T> {
  if (body === undefined) return { failure: 'it is not Clarion’s speaker' }
  const result = schema.safeParse(body)
  if (result.success) return { state: result.data }
  const [issue] = result.error.issues
  const field = issue?.path.join('.') || 'the answer'
  return { failure: `its answer does not fit this version of clarion: ${field}: ${issue?.message ?? 'cannot be read'}` }
}

export interface SpeakerStates {
  readonly states: readonly SpeakerState[]
  readonly silent: readonly SilentSpeaker[]
}

/** Parses the replies to `/state`. A speaker whose reply is missing or unreadable counts as silent. */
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

/** Joins the first few names, as in "a, b, c, d, e and 2 more". */
export function nameSome(names: readonly string[]): string {
  const more = names.length - MAX_NAMED
  return `${names.slice(0, MAX_NAMED).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}

export interface SilentSpeaker {
  readonly from: string
  readonly failure: string
}

/** Names the speakers that did not answer, in one message for each reason: if one cannot be reached, usually none can. */
export function silenceNotes(silent: readonly SilentSpeaker[]): readonly string[] {
  const failureWithoutPodName = ({ failure }: SilentSpeaker) => failure.replace(/^pods "[^"]*" is forbidden/, 'forbidden')
  return [...Map.groupBy(silent, failureWithoutPodName)].map(([failure, speakers]) => {
    return `${nameSome(speakers.map(({ from }) => from))} did not answer: ${failure}`
  })
}
