/** Creates the objects of a backup that the cluster lacks. It changes no existing object, so it can be repeated. */
import { isDeepStrictEqual } from 'node:util'
import { type ClaimView, exclusionNameOf, type ServiceView } from '@clarion/core'
import { type ApiClient, type ClusterFacts, isPlainObject, objectsOf, textAt } from '@clarion/kube'
import { asSaved, createSaved, passwordSecretsOf, SAVED_KINDS, type Saved, savedKindOf } from '@clarion/kube/backup'
import { printable } from '@clarion/program/printable'
import { type ClusterConnection, readFiles } from '../../cluster/connection.ts'
import { nameSome } from '../../cluster/speaker-answers.ts'
import type { CommonOptions } from '../../options.ts'
import { CommandRefused } from '../../output/answer.ts'
import { table } from '../../output/table.ts'
import { readSaved } from './backup.ts'
import { findProspects, type Prospect, type Surroundings } from './prospects.ts'
import { factsAfter, findHarmful, withSaved } from './restored-facts.ts'

export interface RestoreOptions extends CommonOptions {
  readonly dryRun: boolean
}

export interface RestoredObject {
  readonly kind: string
  readonly name: string
  /**
   * Differs: it exists with another spec, and stays so. Skipped: nothing needs it, or it is a pool behind a refusal. LeftOut: it would make
   * the configuration invalid.
   */
  readonly result: 'Created' | 'Exists' | 'Differs' | 'Skipped' | 'LeftOut' | 'Refused'
  readonly message: string | null
  /** Those of the API server and its webhooks. */
  readonly warnings: readonly string[]
}

export interface RestoreReport {
  readonly dryRun: boolean
  readonly objects: readonly RestoredObject[]
  readonly addresses: readonly Prospect[]
  /** BGPPeers name these Secrets, and the backup does not have them. */
  readonly secretsLeftOut: readonly string[]
  /** Objects of other kinds in the file. */
  readonly ignored: readonly string[]
}

export interface RestoreTarget extends Surroundings {
  readonly client: Pick<ApiClient, 'request'>
  /** They do not change during the restore. */
  readonly facts: ClusterFacts
  readonly dryRun: boolean
}

const LONGEST_WARNING = 1_000
const AT_ONCE = 16
/** Without one of these objects, the pools could give a saved address to another Service. */
const GUARDS: readonly string[] = ['AddressClaim', 'AddressReservation']

export async function restore(
  path: string,
  connection: ClusterConnection,
  { dryRun, lbClass }: RestoreOptions,
): Promise<RestoreReport> {
  const { client, facts, namespace } = connection
  if (client === undefined) throw new CommandRefused('A folder of manifests is its own backup: copy it back with its .clarion.')
  const { saved, ignored } = await readBackupFile(path)
  return { ...(await restoreSaved(saved, { client, facts, namespace, lbClass, dryRun, now: client.serverNow() })), ignored }
}

export async function restoreSaved(saved: readonly Saved[], target: RestoreTarget): Promise<Omit<RestoreReport, 'ignored'>> {
  const { facts, dryRun, now } = target
  const outcomes = await createMissing(saved, target)
  const created = saved.filter((one) => outcomes.get(one)?.result === 'Created')
  const claims = saved.flatMap(({ claim }) => claim ?? [])
  return {
    dryRun,
    objects: Array.from(outcomes, ([{ kind, name }, its]) => ({ kind, name, ...its })),
    addresses: findProspects(claims, factsAfter(facts, created, now), target),
    secretsLeftOut: passwordSecretsOf(saved).filter((name) => !saved.some((one) => idOf(one) === `Secret/${name}`)),
  }
}

type Outcome = Omit<RestoredObject, 'kind' | 'name'>

const outcome = (result: Outcome['result'], message: string | null = null): Outcome => ({ result, message, warnings: [] })
const idOf = ({ kind, name }: Pick<RestoredObject, 'kind' | 'name'>): string => `${kind}/${name}`

async function createMissing(saved: readonly Saved[], target: RestoreTarget): Promise<ReadonlyMap<Saved, Outcome>> {
  const { client, facts, namespace } = target
  const present = new Map((await readSaved(client, namespace)).saved.map((one) => [idOf(one), one]))
  const outcomes = new Map<Saved, Outcome>()
  const thoseWith = (result: Outcome['result']) => saved.filter((one) => outcomes.get(one)?.result === result)
  const findHarmfulOf = (kind: Saved['kind']) => {
    const missing = saved.filter((one) => one.kind === kind && !present.has(idOf(one)))
    return findHarmful(missing, withSaved(facts.config, [...present.values(), ...thoseWith('Created')]), facts)
  }
  const withoutPool = Array.from(findHarmfulOf('IPAddressPool').keys(), ({ name }) => exclusionNameOf(name))
  const shownBy = new Map(facts.services.values().flatMap((view) => view.ips.map((ip) => [ip, view] as const)))
  const restoreOne = async (one: Saved, harm: string | undefined): Promise<Outcome> => {
    const { kind, name, claim, reservation, object } = one
    const there = present.get(idOf(one))
    if (there !== undefined)
      return outcome(claim !== undefined || isDeepStrictEqual(there.object.spec, object.spec) ? 'Exists' : 'Differs')
    if (harm !== undefined) return outcome('LeftOut', `it would make the configuration invalid: ${harm}`)
    if (claim !== undefined && !isNeeded(claim, shownBy.get(claim.address), target)) return outcome('Skipped')
    if (reservation?.netbox !== undefined && withoutPool.includes(name)) return outcome('Skipped', 'its pool is left out')
    if (kind === 'IPAddressPool' && thoseWith('Refused').some((refused) => GUARDS.includes(refused.kind)))
      return outcome('Skipped', 'pools are created only after all claims and reservations')
    return create(one, target)
  }
  for (const kind of SAVED_KINDS) {
    const those = saved.filter((one) => one.kind === kind)
    const harmful = findHarmfulOf(kind)
    for (let i = 0; i < those.length; i += AT_ONCE) {
      const some = those.slice(i, i + AT_ONCE).map(async (one) => [one, await restoreOne(one, harmful.get(one))] as const)
      for (const [one, its] of await Promise.all(some)) outcomes.set(one, its)
    }
  }
  return outcomes
}

/** A claim counts before a status, so it would take the address from `user`, whose status shows it. */
function isNeeded({ address, holders, rest }: ClaimView, user: ServiceView | undefined, { facts, now }: RestoreTarget): boolean {
  if (user !== undefined && !holders.some(({ service }) => service === user.key)) return false
  const mayWantIt = (view: ServiceView | undefined) =>
    view === undefined || (view.ips.length === 0 && (view.request.ips.length === 0 || view.request.ips.includes(address)))
  return (rest?.until ?? 0) > now || holders.some(({ service }) => mayWantIt(facts.services.get(service)))
}

async function create(saved: Saved, { client, namespace, dryRun }: RestoreTarget): Promise<Outcome> {
  const answer = await createSaved(client, saved, namespace, dryRun)
  if (answer.ok) return { ...outcome('Created'), warnings: answer.warnings.map((text) => printable(text, LONGEST_WARNING)) }
  return answer.reason === 'AlreadyExists' ? outcome('Exists') : outcome('Refused', answer.message)
}

/** Also reads what `kubectl get -o yaml` prints, and a folder of such files. */
async function readBackupFile(path: string): Promise<{ readonly saved: readonly Saved[]; readonly ignored: readonly string[] }> {
  const refuse = (why: string) => new CommandRefused(`${path} is no complete backup, so nothing was restored: ${why}.`)
  const { objects, unread } = objectsOf(await readFiles([path]))
  if (unread[0] !== undefined) throw refuse(`${unread[0].where}: ${unread[0].message}`)
  const saved: Saved[] = []
  const ignored: string[] = []
  for (const object of objects) {
    const isCutOff = !isPlainObject(object) || typeof object.kind !== 'string' || ('items' in object && !('metadata' in object))
    if (isCutOff) throw refuse('it is cut off, or has something that is no Kubernetes object')
    const kind = savedKindOf(object)
    const one = kind && asSaved(kind, object)
    if (kind === undefined) ignored.push(`${object.kind}/${textAt(object, 'metadata', 'name')}`)
    else if (one !== undefined && 'invalid' in one) throw refuse(one.invalid)
    else if (one !== undefined) saved.push(one)
  }
  if (saved.length === 0) throw refuse('it has no object of Clarion')
  return { saved, ignored }
}

export const isRestored = ({ objects, addresses }: Pick<RestoreReport, 'objects' | 'addresses'>): boolean =>
  objects.every(({ result }) => result !== 'Refused' && result !== 'LeftOut') && addresses.every(({ remedy }) => remedy === null)

function describeObject(object: RestoredObject, dryRun: boolean): readonly string[] {
  const { kind, result, message, warnings } = object
  const id = idOf(object)
  if (result === 'Differs') return [`${id} differs from the backup, and stays as it is.`]
  if (message !== null) return [`${id}: ${result}: ${message}`]
  if (result !== 'Created' || (kind === 'AddressClaim' && warnings.length === 0)) return []
  return [`${id} ${dryRun ? 'would be' : 'was'} created.`, ...warnings.map((text) => `  Warning: ${text}`)]
}

export function renderRestore({ dryRun, objects, addresses, secretsLeftOut, ignored }: RestoreReport): string {
  const count = (wanted: RestoredObject['result']) => objects.filter(({ result }) => result === wanted).length
  const rows = addresses.map(({ service, address, result, message }) => [service, address, result, message])
  const created = dryRun
    ? `Nothing was changed: ${count('Created')} objects would be created`
    : `${count('Created')} objects were created`
  return [
    ...(rows.length > 0 ? [table(['SERVICE', 'ADDRESS', 'RESULT', 'MEANING'], rows)] : []),
    ...addresses.flatMap(({ service, address, remedy }) => (remedy === null ? [] : `To give ${service} ${address}, ${remedy}.`)),
    ...objects.flatMap((one) => describeObject(one, dryRun)),
    ...(secretsLeftOut.length > 0
      ? [`BGPPeers need the Secrets ${secretsLeftOut.join(', ')}, which are not in the backup.`]
      : []),
    ...(ignored.length > 0 ? [`Ignored, because they are not Clarion’s: ${nameSome(ignored)}.`] : []),
    `${created}, and ${count('Exists') + count('Differs')} exist already.`,
    ...(count('LeftOut') > 0 ? ['If you need an object that is left out, remove the cause, and repeat the command.'] : []),
    ...(count('Refused') > 0
      ? [`The cluster refused ${count('Refused')} objects. Remove the cause, and repeat the command.`]
      : []),
  ].join('\n')
}
