/** Names under Clarion's and MetalLB's groups that no program reads, each with the nearest valid name. */
import { BGP_ANNOTATIONS, POOL_ANNOTATIONS } from '@clarion/core'
import { printable } from '@clarion/program/printable'
import { BACKUP } from './clarion/backup.ts'
import { MOVE_ON_TERMINATION } from './kubernetes/service-hints.ts'

/** Mistyped groups count too: metalb.io, metallb.universe.io. */
const OURS = /^(metal+b(\.universe)?\.(io|tf|org)|clarion\.dev)\//i

const METALLB = ['loadBalancerIPs', 'address-pool', 'allow-shared-ip', 'ip-allocated-from-pool']

const ANNOTATIONS: readonly string[] = [
  ...METALLB.map((name) => `metallb.io/${name}`),
  ...METALLB.map((name) => `metallb.universe.tf/${name}`),
  ...POOL_ANNOTATIONS,
  'clarion.dev/reservation',
  MOVE_ON_TERMINATION,
  'clarion.dev/released-at',
  'clarion.dev/confirm-release',
  'clarion.dev/last-move',
  ...BGP_ANNOTATIONS,
]

export const isKnownAnnotation = (name: string): boolean => name === BACKUP || ANNOTATIONS.includes(name)

/** The API server admits thousands of annotations on one object. Each named one costs a search and an event. */
export const MAX_NAMED = 5
const LONGEST_NAME = 100

interface Written {
  readonly annotations: Readonly<Record<string, string>>
  readonly labels: Readonly<Record<string, string>>
}

/** A sentence for each of the first unknown annotations, and for each label that is meant as an annotation. */
export function unknownAnnotations({ annotations, labels }: Written): readonly string[] {
  const unknown = Object.keys(annotations).filter((name) => OURS.test(name) && !ANNOTATIONS.includes(name))
  const named = unknown.slice(0, MAX_NAMED).map((name) => printable(name, LONGEST_NAME))
  const more = unknown.length - named.length
  const misplaced = Object.keys(labels).filter((name) => ANNOTATIONS.includes(name) && annotations[name] === undefined)
  return [
    ...named.map((name) => `annotation ${name} is unknown and has no effect${didYouMean(name, ANNOTATIONS)}`),
    ...(more > 0 ? [`further unknown annotations: ${more}`] : []),
    ...misplaced.map((name) => `label ${name} has no effect: write it as an annotation`),
  ]
}

export function didYouMean(name: string, known: readonly string[]): string {
  const likely = likelyName(name, known)
  return likely === undefined ? '' : `: did you mean ${likely}?`
}

export const isMistyped = (name: string, meant: string): boolean => distance(plain(name), plain(meant)) <= 2

/** Undefined if none is similar. */
function likelyName(name: string, known: readonly string[]): string | undefined {
  const [nearest] = known
    .map((candidate) => ({ one: candidate, far: distance(plain(name), plain(candidate)) }))
    .sort((a, b) => a.far - b.far)
  if (nearest !== undefined && nearest.far <= 2) return nearest.one
  return (
    known.find((candidate) => plain(candidate).startsWith(plain(name)) || plain(name).startsWith(plain(candidate))) ??
    known.find(
      (candidate) => groupOf(candidate) === groupOf(name) && wordsOf(candidate).some((word) => wordsOf(name).includes(word)),
    )
  )
}

const groupOf = (name: string): string => name.slice(0, Math.max(0, name.indexOf('/')))
const wordsOf = (name: string): readonly string[] =>
  name
    .slice(name.indexOf('/') + 1)
    .split(/[-_.]/)
    .filter(({ length }) => length > 3) // not ip

const plain = (name: string): string => name.toLowerCase().replaceAll(/[-_]/g, '')

/** Levenshtein distance: letters to insert, remove or replace. */
function distance(a: string, b: string): number {
  if (Math.abs(a.length - b.length) > 2) return Number.POSITIVE_INFINITY // No caller asks how far the distant ones are.
  let row = Array.from({ length: b.length + 1 }, (_, i) => i)
  for (const [i, letter] of [...a].entries()) {
    const next = [i + 1]
    for (const [j, other] of [...b].entries()) {
      next.push(Math.min((next[j] ?? 0) + 1, (row[j + 1] ?? 0) + 1, (row[j] ?? 0) + Number(letter !== other)))
    }
    row = next
  }
  return row[b.length] ?? 0
}
