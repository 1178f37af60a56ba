/**
 * Divides a release hold into parts, and gives each part the token that confirms it. A part has the losses that one cause takes from one
 * pool, so the confirmation of one team's edit leaves the Services that another team's mistake has hit alone.
 *
 * A token has eight digits, and hashes two things:
 *
 *     the ranges of all pools           so it is valid only when the whole edit has arrived
 *     assignments that the part ends    so it is spent afterwards, even if it stays on the Namespace, as it does in Git
 *
 * Several tokens in a row confirm several parts. evaluate-losses.ts decides which parts are held.
 */
import type { ServiceKey } from '../facts.ts'
import type { Loss } from './losses.ts'
import { planOrder } from './plan.ts'

export interface HoldPart {
  readonly token: string
  /** Names the Services of the part for a message, such as "the held Services of pool lan". */
  readonly scope: string
  readonly losses: readonly Loss[]
  /** Whether the part has a loss that needs a confirmation. Otherwise it is held only for as long as another part is. */
  readonly needsConfirmation: boolean
  /** The Service whose assignment the token hashes, if it hashes only one. It must lose its addresses last. */
  readonly last: ServiceKey | undefined
}

export interface PartContext {
  /** No IPAddressPool exists. */
  readonly noPools: boolean
  /** Returns a hash in hexadecimal. */
  readonly hash: (text: string) => string
}

const TOKEN_DIGITS = 8
const TOKENS = /[0-9a-f]{8}/g
/** More tokens in a row would not fit into an event. */
const MAX_TOKENS_IN_A_ROW = 64

/** Returns the parts in the order of their tokens. `ranges` are those of all pools. */
export function divideLosses(losses: readonly Loss[], ranges: readonly string[], context: PartContext): readonly HoldPart[] {
  const edit = context.hash(ranges.toSorted().join('\n'))
  const groups = Map.groupBy(losses, ({ part }) => (context.noPools ? '' : part.id))
  const parts = Array.from(groups, ([id, group]) => createPart(group, `${edit}\n${id}`, context))
  return parts.sort((a, b) => (a.token < b.token ? -1 : 1))
}

/**
 * If ranges cause the losses, they also decide which Services are in the part, so one assignment identifies it. The token has that of the
 * newest established Service, so it outlasts young Services, and is void once a Service that its operator may not know is established.
 * That Service is released last, so that the token also outlasts a restart in the middle of the release.
 *
 * But a mistyped label can add a Service to a part at any time, and without pools every new IP does. Such a token hashes all assignments.
 */
function createPart(losses: readonly Loss[], edit: string, { noPools, hash }: PartContext): HoldPart {
  const sign = (assignments: readonly Loss[]) =>
    hash([edit, ...assignments.map(fingerprintOf).sort()].join('\n')).slice(0, TOKEN_DIGITS)
  const established = losses.filter(({ isEstablished }) => isEstablished || noPools)
  const signers = established.length > 0 ? established : losses
  const { scope = '', isByLabels = false } = losses[0]?.part ?? {}
  const common = { scope: noPools ? 'all Services' : scope, losses, needsConfirmation: established.length > 0 }
  if (noPools || isByLabels) return { ...common, token: sign(signers), last: undefined }
  const order = planOrder(new Map(signers.map(({ service }) => [service.key, service])))
  const compareAge = ({ service: a }: Loss, { service: b }: Loss) => a.created - b.created || order(a.key, b.key)
  const newest = signers.reduce((a, b) => (compareAge(a, b) < 0 ? b : a))
  return { ...common, token: sign([newest]), last: newest.service.key }
}

/** Identifies one assignment: the Service with its uid, its addresses, and their AddressClaims. */
function fingerprintOf({ service, ips, claims }: Loss): string {
  return [service.key, service.uid, ...ips, ...claims].join(' ')
}

/** Returns the tokens of the parts as one word, or undefined if they are too many for a message. */
export function joinTokens(parts: readonly HoldPart[], max = MAX_TOKENS_IN_A_ROW): string | undefined {
  return parts.length > max ? undefined : parts.map(({ token }) => token).join('')
}

/** Returns the word that confirms a whole hold. For very many parts that is one token, which is spent as soon as one of them is released. */
export function tokenOfAll(parts: readonly HoldPart[], context: PartContext): string {
  return joinTokens(parts) ?? summarize(parts, context)
}

function summarize(parts: readonly HoldPart[], { hash }: PartContext): string {
  const tokens = parts.flatMap(({ token, needsConfirmation }) => (needsConfirmation ? token : []))
  return hash(`all ${tokens}`).slice(0, TOKEN_DIGITS)
}

/** Returns the parts that the operator's annotation confirms. */
export function findConfirmed(
  parts: readonly HoldPart[],
  annotation: string | undefined,
  context: PartContext,
): ReadonlySet<HoldPart> {
  const tokens = new Set(annotation?.match(TOKENS))
  if (tokens.size === 0) return new Set()
  if (tokens.has(summarize(parts, context))) return new Set(parts)
  return new Set(parts.filter((part) => tokens.has(part.token)))
}
