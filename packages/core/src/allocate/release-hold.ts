/**
 * Describes a release hold for the operator: as a whole, part by part, or as far as one edit has caused it. Events, the webhook and the
 * commands put these descriptions into words. evaluate-losses.ts decides which parts are held.
 */

import type { HoldCause } from '../addresses/decision.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import { type HoldPart, joinTokens, type PartContext, tokenOfAll } from './hold-parts.ts'
import type { Loss } from './losses.ts'

/** A blocked release. Its Services keep their addresses until the edit is undone or an operator confirms their part. */
export interface ReleaseHold {
  /** Confirms all `parts`. */
  readonly token: string
  readonly parts: readonly HoldPart[]
  readonly why: HoldCause
  /** The causes of the losses, worded to follow "because" in a message. */
  readonly because: string
  /** The Services that would lose an address. */
  readonly lost: ReadonlyMap<ServiceKey, ServiceView>
  /** How many Services have an address. */
  readonly assigned: number
  /** The operator's annotation is set, and has confirmed nothing. */
  readonly hasUnmatchedToken: boolean
}

export function describeHold(
  parts: readonly HoldPart[],
  context: PartContext,
): Omit<ReleaseHold, 'assigned' | 'hasUnmatchedToken'> {
  return { token: tokenOfAll(parts, context), why: holdCauseOf(parts, context.noPools), ...describeParts(parts) }
}

function describeParts(parts: readonly HoldPart[]): Pick<ReleaseHold, 'parts' | 'because' | 'lost'> {
  const losses = parts.flatMap((part) => part.losses)
  return {
    parts,
    because: [...new Set(losses.map((loss) => loss.because))].sort().join(', or '),
    lost: new Map(losses.map(({ service }) => [service.key, service])),
  }
}

function holdCauseOf(parts: readonly HoldPart[], noPools: boolean): HoldCause {
  if (!noPools) return 'OutsidePools'
  return parts.some(({ losses }) => losses.some(({ claims }) => claims.length > 0)) ? 'NoPools' : 'NoPoolYet'
}

/** Returns each part as a hold of its own, for messages that concern only some Services. */
export function splitHold(hold: ReleaseHold): readonly ReleaseHold[] {
  return hold.parts.map((part) => ({ ...hold, token: part.token, ...describeParts([part]) }))
}

/**
 * Returns what an edit has done to a hold: the parts that have new Services or new ranges, with the token for just them. If no other part
 * needs a confirmation, that is the whole hold, because it ends with them. The result is undefined if the edit has touched no part.
 * `token` is undefined if the parts are more than `maxParts`.
 */
export function findEditedHold(
  after: ReleaseHold,
  before: ReleaseHold | undefined,
  maxParts?: number,
): { readonly hold: ReleaseHold; readonly token: string | undefined } | undefined {
  const identify = ({ service, part }: Loss) => `${service.key} ${part.id}`
  const known = new Set(before?.parts.flatMap(({ losses }) => losses.map(identify)))
  const isEdited = ({ losses }: HoldPart) => before?.why !== after.why || losses.some((loss) => !known.has(identify(loss)))
  const { edited, others = [] } = Object.groupBy(after.parts, (part) => (isEdited(part) ? 'edited' : 'others'))
  if (edited === undefined) return undefined
  if (!others.some(({ needsConfirmation }) => needsConfirmation))
    return { hold: after, token: maxParts === undefined ? after.token : joinTokens(after.parts, maxParts) }
  const token = joinTokens(edited, maxParts)
  return { hold: { ...after, token: token ?? '', ...describeParts(edited) }, token }
}
