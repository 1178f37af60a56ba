/** One thing that is wrong. `doctor`, `explain` and the page only choose and arrange these. */

import { nameSome } from '../cluster/speaker-answers.ts'
import type { KnownFaults } from '../connect/trial.ts'

/** The kinds of trouble, in the order in which one causes the next. */
export const CHAIN = [
  'lost-pods',
  'no-leader',
  'controller',
  'other-allocator',
  'gossip-key',
  'speaker',
  'link',
  'lost',
  'gossip',
  'heartbeats',
  'unsteady',
  'held-release',
  'configuration',
  'no-pools',
  'warning',
  'session',
  'waiting',
  'other-class',
  'unanswered',
  'idle',
  'idle-unjudged',
  'scaled-to-zero',
  'doubled',
  'conflict',
  'external-ip',
  'refused',
  'marking',
] as const

export type TroubleKind = (typeof CHAIN)[number]

export interface Trouble {
  readonly kind: TroubleKind
  /** The subject. Without `is` it has no details on the page. */
  readonly name: string
  readonly is?: 'service' | 'node' | 'peer' | 'address'
  /** A few words, such as "not announced". */
  readonly state: string
  readonly since?: string | null
  /** The name of the reason in docs/reference/reasons.md, if it has one. */
  readonly why?: string
  readonly message: string
  readonly remedy: string
  /** It is a consequence of the troubles of this kind, and ends with them. */
  readonly follows?: TroubleKind | undefined
}

const DOWN: readonly TroubleKind[] = ['waiting', 'other-class', 'unanswered', 'idle']

/** Whether the subject is a Service that should serve clients, and does not. */
export const isDown = ({ kind }: Trouble): boolean => DOWN.includes(kind)

/** Returns the first of these kinds that is among the troubles. */
export const findCause = (found: readonly Trouble[], ...kinds: readonly TroubleKind[]): TroubleKind | undefined =>
  kinds.find((kind) => found.some((trouble) => trouble.kind === kind))

/** The troubles that explain why connections to an announced Service fail. */
export function indexKnownFaults(troubles: readonly Trouble[]): KnownFaults {
  const known = troubles.filter(({ kind }) => kind === 'lost-pods' || kind === 'conflict').toReversed()
  return new Map(
    known.map(({ kind, name, message, remedy }) => [name, { place: kind === 'conflict' ? 'Way' : 'Node', message, remedy }]),
  )
}

export interface TroubleLine {
  readonly kind: TroubleKind
  readonly message: string
  readonly remedy: string
}

/** Troubles with the same words become one line, which names their subjects. */
export function joinTroubles(troubles: readonly Trouble[]): readonly TroubleLine[] {
  const groups = Map.groupBy(troubles, ({ kind, state, message, remedy }) => `${kind} ${state} ${message} ${remedy}`)
  return [...groups.values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ kind, state, why, message, remedy }) => {
      if (kind === 'no-leader' || kind === 'no-pools') return { kind, message, remedy } // These have no subject to name.
      const names = nameSome(alike.map(({ name }) => name))
      return { kind, message: `${names}: ${state}${why === undefined ? '' : ` (${why})`}: ${message}`, remedy }
    }),
  )
}
