/** Creates the objects of a backup that the cluster lacks. It changes no existing object, so it can be repeated. */
import { isDeepStrictEqual } from 'node:util'
import { type ApiClient, type ClusterFacts, isPlainObject, objectsOf, readConfigItem, textAt } from '@clarion/kube'
import { asSaved, createSaved, passwordSecretsOf, SAVED_KINDS, type Saved, savedKindOf } from '@clarion/kube/backup'
import { type ClusterConnection, readFiles } from '../../cluster/connection.ts'
import { nameSome } from '../../cluster/speaker-answers.ts'
import type { CommonOptions } from '../../options.ts'
import { CommandRefused } from '../../output/answer.ts'
import { table } from '../../output/table.ts'
import { readSaved } from './backup.ts'
import { findProspects, isGood, PROSPECTS, type Prospect } from './prospects.ts'

export interface RestoreOptions extends CommonOptions {
  readonly dryRun: boolean
}

export interface RestoredObject {
  readonly kind: string
  readonly name: string
  /** Differs: it exists with another spec, and stays so. Skipped: a claim that no Service needs, or a pool behind a refusal. */
  readonly result: 'Created' | 'Exists' | 'Differs' | 'Skipped' | 'Refused'
  readonly message: string | null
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

const AT_ONCE = 16
/** Without one of these objects, the pools could give a saved address to another Service. */
const GUARDS: readonly string[] = ['AddressClaim', 'AddressReservation']

export async function restore(path: string, connection: ClusterConnection, { dryRun }: RestoreOptions): Promise<RestoreReport> {
  const { client, facts, namespace } = connection
  if (client === undefined) throw new CommandRefused('A folder of manifests is its own backup: copy it back with its .clarion.')
  const { saved, ignored } = await readBackupFile(path)
  const present = new Map((await readSaved(client, namespace)).saved.map((one) => [idOf(one), one]))
  const claims = saved.flatMap(({ claim }) => claim ?? [])
  const addresses = findProspects(claims, facts, poolsAfter(saved, facts))
  const awaited = new Set(
    addresses.filter(({ result }) => result === 'Gets' || result === 'Awaited').map(({ address }) => address),
  )
  const objects: RestoredObject[] = []
  const restoreOne = async (one: Saved): Promise<Outcome> => {
    const { kind, claim, object } = one
    const there = present.get(idOf(one))
    if (there !== undefined)
      return outcome(claim !== undefined || isDeepStrictEqual(there.object.spec, object.spec) ? 'Exists' : 'Differs')
    const isNeeded = claim === undefined || awaited.has(claim.address) || (claim.rest?.until ?? 0) > Date.now()
    if (!isNeeded) return outcome('Skipped')
    if (kind === 'IPAddressPool' && objects.some((done) => done.result === 'Refused' && GUARDS.includes(done.kind)))
      return outcome('Skipped', 'pools are created only after all claims and reservations')
    return create(client, one, namespace, dryRun)
  }
  for (const kind of SAVED_KINDS) {
    const those = saved.filter((one) => one.kind === kind)
    for (let i = 0; i < those.length; i += AT_ONCE) {
      const some = those.slice(i, i + AT_ONCE).map(async (one) => ({ kind, name: one.name, ...(await restoreOne(one)) }))
      objects.push(...(await Promise.all(some)))
    }
  }
  const secretsLeftOut = passwordSecretsOf(saved).filter((name) => !saved.some((one) => idOf(one) === `Secret/${name}`))
  return { dryRun, objects, addresses, secretsLeftOut, ignored }
}

type Outcome = Pick<RestoredObject, 'result' | 'message'>

const outcome = (result: Outcome['result'], message: string | null = null): Outcome => ({ result, message })
const idOf = ({ kind, name }: Pick<RestoredObject, 'kind' | 'name'>): string => `${kind}/${name}`

async function create(client: ApiClient, saved: Saved, namespace: string, isDryRun: boolean): Promise<Outcome> {
  const answer = await createSaved(client, saved, namespace, isDryRun)
  if (answer.ok) return outcome('Created')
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

/** A pool that exists stays as it is. */
function poolsAfter(saved: readonly Saved[], { config: { pools } }: ClusterFacts): ClusterFacts['config']['pools'] {
  const added = saved.flatMap(({ kind, name, object }) => {
    if (kind !== 'IPAddressPool' || pools.some((pool) => pool.name === name)) return []
    const read = readConfigItem(kind, object)
    return 'invalid' in read ? [] : read.object
  })
  return [...pools, ...added]
}

export const isRestored = ({ objects, addresses }: RestoreReport): boolean =>
  objects.every(({ result }) => result !== 'Refused') && addresses.every(isGood)

export function renderRestore({ dryRun, objects, addresses, secretsLeftOut, ignored }: RestoreReport): string {
  const count = (wanted: RestoredObject['result']) => objects.filter(({ result }) => result === wanted).length
  const rows = addresses.map(({ service, address, result, by }) => [
    service,
    address,
    result,
    by === null ? PROSPECTS[result] : `${by} has the address`,
  ])
  const created = dryRun
    ? `Nothing was changed: ${count('Created')} objects would be created`
    : `${count('Created')} objects were created`
  return [
    ...(rows.length > 0 ? [table(['SERVICE', 'ADDRESS', 'RESULT', 'MEANING'], rows)] : []),
    ...objects
      .filter(({ result }) => result === 'Differs')
      .map((one) => `${idOf(one)} differs from the backup, and stays as it is.`),
    ...objects.filter(({ message }) => message !== null).map((one) => `${idOf(one)}: ${one.result}: ${one.message}`),
    ...(secretsLeftOut.length > 0
      ? [`BGPPeers need the Secrets ${secretsLeftOut.join(', ')}, which are not in the backup.`]
      : []),
    ...(ignored.length > 0 ? [`Ignored, because they are not Clarion’s: ${nameSome(ignored)}.`] : []),
    `${created}, and ${count('Exists') + count('Differs')} exist already.`,
    ...(count('Refused') > 0
      ? [`The cluster refused ${count('Refused')} objects. Remove the cause, and repeat the command.`]
      : []),
  ].join('\n')
}
