/**
 * The ConfigurationStates `controller` and `speaker-NODE` have a condition with MetalLB's type and field manager. Of the BGP objects
 * only a Community makes the controller `Invalid`. `errorSummary` has MetalLB's whole sentence for a missing profile, Secret or
 * community, an unusable Secret, and a peer that exists twice.
 */
import { DONE } from '@clarion/cluster'
import type { Outcome, WriteConfigurationState } from '@clarion/core'
import {
  at,
  conditionManager,
  conditionOf,
  conditionsOf,
  configurationStateObject,
  isPlainObject,
  type PlainObject,
  pathOf,
  SESSION_PREFIX,
  textAt,
  withQuery,
} from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'
import { outcomeOf } from '../client/failure.ts'
import type { Owner } from './owner.ts'
import type { Restorer } from './restorer.ts'

export interface ConfigurationStatesOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly namespace: string
  readonly owner: Owner
  readonly restorer: Pick<Restorer, 'keep'>
  readonly hash: (text: string) => string
  readonly wallNow: () => number
}

/**
 * Writes our conditions into a ConfigurationState and leaves those of other writers alone (server-side apply separates them); the result
 * combines all of them, as MetalLB makes it (metallb-compatibility.md#status-objects).
 */
export async function writeConfigurationState(
  effect: WriteConfigurationState,
  options: ConfigurationStatesOptions,
  writeAgain: () => void,
): Promise<Outcome> {
  const { client, namespace, owner, restorer, hash, wallNow } = options
  const objects = pathOf('ConfigurationState', namespace)
  const path = `${objects}/${effect.name}`
  let there = await client.request({ method: 'GET', path })
  const wanted = configurationStateObject(effect, {
    namespace,
    since: wallNow(),
    hash,
    before: there.ok ? there.body : undefined,
  })
  if (!there.ok && there.status === 404) {
    const { status: _, metadata, ...object } = wanted
    const ownerReferences = await owner.references()
    const body = { ...object, metadata: { ...(isPlainObject(metadata) ? metadata : {}), ownerReferences } }
    there = await client.request({ method: 'POST', path: objects, body })
  }
  if (!there.ok) return outcomeOf(there)
  await adoptObject(path, there.body, options)
  const { apiVersion, kind } = { apiVersion: 'metallb.io/v1beta1', kind: 'ConfigurationState' }
  const applied = await client.request({
    method: 'PATCH',
    path: withQuery(`${path}/status`, { fieldManager: conditionManager(effect.name), force: 'true' }),
    patch: 'apply',
    priority: 'high', // When a node is lost, the statuses of all its addresses wait to be written too.
    body: { apiVersion, kind, metadata: { name: effect.name, namespace }, status: { conditions: conditionsOf(wanted) } },
  })
  if (!applied.ok) return outcomeOf(applied)
  restorer.keep(effect.name, applied.body, writeAgain, (object) => hasVerdict(object, effect.name))
  if (showsSum(applied.body)) return DONE
  const sum = sumOf(conditionsOf(applied.body))
  const written = await client.request({ method: 'PATCH', path: `${path}/status`, patch: 'merge', body: { status: sum } })
  return written.ok ? DONE : outcomeOf(written)
}

/** Two programs may share the object, such as an old and a new pod. So any verdict of that name will do, if the result follows from it. */
function hasVerdict(object: unknown, name: string): boolean {
  const conditions = conditionsOf(object)
  return conditions.some(({ type }) => type === conditionOf(name)) && showsSum(object)
}

function showsSum(object: unknown): boolean {
  const { result, errorSummary } = sumOf(conditionsOf(object))
  return textAt(object, 'status', 'result') === result && (textAt(object, 'status', 'errorSummary') ?? '') === errorSummary
}

/** Makes our pod the owner of a former pod's object. If that fails, the garbage collector deletes the object, and it is restored. */
async function adoptObject(path: string, object: unknown, { client, owner }: ConfigurationStatesOptions): Promise<void> {
  const ownerReferences = await owner.references()
  const [ours] = ownerReferences
  const owners = at(object, 'metadata', 'ownerReferences')
  if (ours === undefined || (Array.isArray(owners) && owners.some((owner) => textAt(owner, 'uid') === ours.uid))) return
  await client.request({ method: 'PATCH', path, patch: 'merge', body: { metadata: { ownerReferences } } })
}

/** Invalid if any condition has a configuration error. A BGP session that is down is no error of the configuration. */
export function sumOf(conditions: readonly PlainObject[]): { readonly result: string; readonly errorSummary: string } {
  const failing = conditions.filter(({ type, status }) => status === 'False' && !String(type).startsWith(SESSION_PREFIX))
  const invalid = failing.some(({ reason }) => reason === 'ConfigurationError')
  const result = conditions.length === 0 ? 'Unknown' : invalid ? 'Invalid' : 'Valid'
  return { result, errorSummary: failing.map(({ message }) => (typeof message === 'string' ? message : '')).join('\n') }
}
