/** Reads and creates the objects of a backup, for `clarion backup` and `clarion restore`. */
import type { ClaimView, ReservationView } from '@clarion/core'
import {
  at,
  BACKUP,
  choiceBackup,
  claimName,
  cooldownStatus,
  isPlainObject,
  KINDS,
  type Kind,
  MOVE,
  mergePatch,
  moveText,
  NETBOX_REPORT,
  netBoxReportText,
  type PlainObject,
  pathOf,
  RESTORE,
  textAt,
  withQuery,
} from '@clarion/kinds'
import type { ApiAnswer, ApiClient } from './client/client.ts'
import { type Listed, readObjects } from './facts/read-objects.ts'

/**
 * The kinds of a backup, in the order of a restore. Pools come after claims and reservations, because otherwise a pending Service
 * could get an IP that the backup gives to another.
 */
export const SAVED_KINDS = [
  'AddressClaim',
  'AddressReservation',
  'AddressQuota',
  'IPAddressPool',
  'L2Advertisement',
  'Secret',
  'BFDProfile',
  'Community',
  'BGPPeer',
  'BGPAdvertisement',
] as const satisfies readonly Kind[]

export type SavedKind = (typeof SAVED_KINDS)[number]

/**
 * An object as a backup stores it: without uid, namespace and status. The parts of the status that must survive are in an
 * annotation.
 */
export interface Saved {
  readonly kind: SavedKind
  readonly name: string
  readonly object: PlainObject
  readonly claim?: ClaimView
  readonly reservation?: ReservationView
}

export type SavedClaim = Saved & { readonly claim: ClaimView }

export const isSavedClaim = (saved: Saved): saved is SavedClaim => saved.claim !== undefined

export { MOVE }

type Client = Pick<ApiClient, 'request'>

const isClusterWide = (kind: SavedKind): boolean => KINDS[kind].apiVersion.startsWith('clarion.dev/')
const collectionOf = (kind: SavedKind, namespace: string): string => pathOf(kind, isClusterWide(kind) ? undefined : namespace)

export function savedKindOf(object: unknown): SavedKind | undefined {
  return SAVED_KINDS.find((kind) => kind === at(object, 'kind') && KINDS[kind].apiVersion === at(object, 'apiVersion'))
}

type SavedOrInvalid = Saved | { readonly invalid: string }

/** Converts an object to the form that a backup stores. Returns undefined for a claim that is being released. */
export function asSaved(kind: SavedKind, original: PlainObject): SavedOrInvalid | undefined {
  const source = withoutRestoreNotes(original)
  const name = textAt(source, 'metadata', 'name')
  if (name === undefined) return { invalid: `a ${kind} has no name` }
  const { metadata, status: _, ...content } = source
  const { labels, annotations } = isPlainObject(metadata) ? metadata : {}
  const savedMetadata = { name, ...(labels && { labels }), ...(annotations && { annotations }) }
  const object = { apiVersion: KINDS[kind].apiVersion, kind, metadata: savedMetadata, ...content }
  const saved = { kind, name, object }
  if (kind === 'AddressReservation') return withReservationState(saved, source)
  if (kind === 'AddressClaim') return withClaimState(saved, source)
  return saved
}

function withReservationState(saved: Saved, source: PlainObject): SavedOrInvalid {
  const parsed = KINDS.AddressReservation.read(source)
  if ('invalid' in parsed) return { invalid: `${saved.kind} ${saved.name}: ${parsed.invalid}` }
  const reservation = parsed.view
  if (reservation.netbox !== undefined) {
    // The record of the last NetBox sync is dropped, because the old cluster may have used its spare IPs since then.
    const { pool, closed, kept, foreign, blocked } = reservation.netbox
    const netbox = { pool, closed, kept, foreign, blocked, conflictCount: 0, conflicts: [] }
    return { ...withAnnotation(saved, NETBOX_REPORT, netBoxReportText(netbox)), reservation: { ...reservation, netbox } }
  }
  if (reservation.chosen.length === 0) return { ...saved, reservation }
  return { ...withAnnotation(saved, BACKUP, choiceBackup(reservation, reservation.chosen)), reservation }
}

function withClaimState(saved: Saved, source: PlainObject): SavedOrInvalid | undefined {
  const parsed = KINDS.AddressClaim.read(source)
  if ('invalid' in parsed) return { invalid: `${saved.kind} ${saved.name}: ${parsed.invalid}` }
  const claim = parsed.view
  if (claim.phase === 'Releasing') return undefined
  if (claim.cooldown === undefined) return { ...saved, claim }
  return { ...withAnnotation(saved, BACKUP, JSON.stringify(cooldownStatus(claim.cooldown))), claim }
}

function withAnnotation(saved: Saved, name: string, value: string): Saved {
  return { ...saved, object: mergePatch(saved.object, annotationPatch({ [name]: value })) }
}

function withoutRestoreNotes(object: PlainObject): PlainObject {
  const hasNotes = [RESTORE, MOVE].some((name) => at(object, 'metadata', 'annotations', name) !== undefined)
  return hasNotes ? mergePatch(object, annotationPatch({ [RESTORE]: null, [MOVE]: null })) : object
}

const annotationPatch = (annotations: PlainObject): PlainObject => ({ metadata: { annotations } })

/** Annotates a saved claim with the names of the reservations that must not block its restore. */
export function withOverrides(saved: SavedClaim, overrides: readonly string[]): SavedClaim {
  const object = mergePatch(saved.object, annotationPatch({ [RESTORE]: JSON.stringify({ overrides }) }))
  return { ...saved, object, claim: { ...saved.claim, overrides } }
}

/**
 * Sets or removes the annotation that asks the controller to move an IP, on its AddressClaim, whoever holds it. If the IP has no
 * claim, this creates one without holders, which puts the IP in cooldown.
 */
export async function writeMove(client: Client, { address, pool, move }: ClaimView): Promise<ApiAnswer> {
  const kind = 'AddressClaim'
  const name = claimName(address)
  const note = annotationPatch({ [MOVE]: move === undefined ? null : moveText(move) })
  const patch = () => client.request({ method: 'PATCH', path: `${pathOf(kind)}/${name}`, patch: 'merge', body: note })
  const patched = await patch()
  if (patched.ok || patched.status !== 404 || move === undefined) return patched
  const claim = { apiVersion: KINDS[kind].apiVersion, kind, metadata: { name }, spec: { address, pool, holders: [] } }
  const created = await client.request({ method: 'POST', path: pathOf(kind), body: mergePatch(claim, note) })
  // Somebody may have created the claim since the first patch.
  return created.ok || created.reason !== 'AlreadyExists' ? created : patch()
}

/** Returns the saved object with this namespace set, unless its kind is cluster-scoped. */
export function inNamespace({ kind, object }: Saved, namespace: string): PlainObject {
  return isClusterWide(kind) ? object : mergePatch(object, { metadata: { namespace } })
}

/** Lists the objects of a kind in their saved form. `name` restricts the list to one object. */
export async function listSaved(
  client: Client,
  kind: SavedKind,
  namespace: string,
  name?: string,
): Promise<readonly Saved[] | Extract<Listed, { failure: string }>> {
  const listed = await readObjects(client, collectionOf(kind, namespace), name && `metadata.name=${name}`)
  if ('failure' in listed) return listed
  const savedObjects: Saved[] = []
  for (const saved of listed.objects.flatMap((item) => asSaved(kind, item) ?? [])) {
    if ('invalid' in saved) return { failure: saved.invalid }
    savedObjects.push(saved)
  }
  return savedObjects
}

/** With `isDryRun` the server and its webhooks check the object, and store nothing. */
export async function createSaved(
  client: Client,
  saved: Saved,
  namespace: string,
  isDryRun: boolean,
): Promise<ApiAnswer & { readonly warnings: readonly string[] }> {
  const path = withQuery(collectionOf(saved.kind, namespace), isDryRun ? { dryRun: 'All' } : {})
  const warnings: string[] = []
  const warned = (header: string) => void warnings.push(...readWarnings(header))
  return { ...(await client.request({ method: 'POST', path, body: inNamespace(saved, namespace), warned })), warnings }
}

/** Deletes a claim, unless it has changed since it was read. */
export function deleteUnchangedClaim(client: Client, { address, uid, resourceVersion }: ClaimView): Promise<ApiAnswer> {
  const path = `${pathOf('AddressClaim')}/${claimName(address)}`
  return client.request({
    method: 'DELETE',
    path,
    body: { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid, resourceVersion } },
  })
}

/** Extracts the texts from Warning headers, `299 - "text"` (RFC 7234 §5.5). Kubernetes sends UTF-8, which Node decodes as Latin-1. */
function readWarnings(header: string): readonly string[] {
  const quoted = Buffer.from(header, 'latin1')
    .toString()
    .matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)
  return Array.from(quoted, ([, text = '']) => text.replaceAll(/\\(.)/g, '$1'))
}

/** The names of the Secrets that these BGPPeers need. */
export function passwordSecretsOf(savedObjects: readonly Saved[]): readonly string[] {
  const names = savedObjects.flatMap(
    ({ kind, object }) => (kind === 'BGPPeer' && textAt(object, 'spec', 'passwordSecret', 'name')) || [],
  )
  return [...new Set(names)].sort()
}
