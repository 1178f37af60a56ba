/**
 * Writes the ConfigurationStates `controller` and `speaker-NODE`, in which each program reports whether its configuration is
 * valid. The condition's type and field manager are MetalLB's. Among the BGP objects, only a Community makes the controller
 * `Invalid`. `errorSummary` has MetalLB's exact message for a missing profile, Secret or community, an unusable Secret, and a
 * duplicate peer.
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
 * Creates the ConfigurationState if needed, and writes our conditions by server-side apply, which keeps those of other writers.
 * Then it derives `status.result` from all conditions, as MetalLB does (metallb-compatibility.md#status-objects).
 */
export async function writeConfigurationState(
  effect: WriteConfigurationState,
  options: ConfigurationStatesOptions,
  writeAgain: () => void,
): Promise<Outcome> {
  const { client, namespace, owner, restorer, hash, wallNow } = options
  const collectionPath = pathOf('ConfigurationState', namespace)
  const path = `${collectionPath}/${effect.name}`
  let existing = await client.request({ method: 'GET', path })
  const wanted = configurationStateObject(effect, {
    namespace,
    since: wallNow(),
    hash,
    before: existing.ok ? existing.body : undefined,
  })
  if (!existing.ok && existing.status === 404) {
    const { status: _, metadata, ...object } = wanted
    const ownerReferences = await owner.references()
    const body = { ...object, metadata: { ...(isPlainObject(metadata) ? metadata : {}), ownerReferences } }
    existing = await client.request({ method: 'POST', path: collectionPath, body })
  }
  if (!existing.ok) return outcomeOf(existing)
  await adoptObject(path, existing.body, options)
  const { apiVersion, kind } = { apiVersion: 'metallb.io/v1beta1', kind: 'ConfigurationState' }
  const applied = await client.request({
    method: 'PATCH',
    path: withQuery(`${path}/status`, { fieldManager: conditionManager(effect.name), force: 'true' }),
    patch: 'apply',
    priority: 'high', // When a node is lost, the statuses of all its addresses wait to be written too.
    body: { apiVersion, kind, metadata: { name: effect.name, namespace }, status: { conditions: conditionsOf(wanted) } },
  })
  if (!applied.ok) return outcomeOf(applied)
  restorer.keep(effect.name, applied.body, writeAgain, (object) => isIntact(object, effect.name))
  if (isSummaryCurrent(applied.body)) return DONE
  const summary = summarizeConditions(conditionsOf(applied.body))
  const patched = await client.request({ method: 'PATCH', path: `${path}/status`, patch: 'merge', body: { status: summary } })
  return patched.ok ? DONE : outcomeOf(patched)
}

/**
 * Whether the object needs no repair: it has a condition of our type, and a summary that fits. The condition's content does not
 * matter, because an old and a new pod may share the object, and would otherwise overwrite each other.
 */
function isIntact(object: unknown, name: string): boolean {
  const conditions = conditionsOf(object)
  return conditions.some(({ type }) => type === conditionOf(name)) && isSummaryCurrent(object)
}

function isSummaryCurrent(object: unknown): boolean {
  const { result, errorSummary } = summarizeConditions(conditionsOf(object))
  return textAt(object, 'status', 'result') === result && (textAt(object, 'status', 'errorSummary') ?? '') === errorSummary
}

/**
 * Makes our pod the object's owner. A failure is ignored: if the object is garbage-collected with the old pod, the restorer
 * recreates it.
 */
async function adoptObject(path: string, object: unknown, { client, owner }: ConfigurationStatesOptions): Promise<void> {
  const ownerReferences = await owner.references()
  const [ourPod] = ownerReferences
  const owners = at(object, 'metadata', 'ownerReferences')
  if (ourPod === undefined || (Array.isArray(owners) && owners.some((owner) => textAt(owner, 'uid') === ourPod.uid))) return
  await client.request({ method: 'PATCH', path, patch: 'merge', body: { metadata: { ownerReferences } } })
}

/** Derives `result` and `errorSummary` from the conditions. A BGP session that is down is no error of the configuration. */
export function summarizeConditions(conditions: readonly PlainObject[]): {
  readonly result: string
  readonly errorSummary: string
} {
  if (conditions.length === 0) return { result: 'Unknown', errorSummary: '' }
  const failing = conditions.filter(({ type, status }) => status === 'False' && !String(type).startsWith(SESSION_PREFIX))
  const isInvalid = failing.some(({ reason }) => reason === 'ConfigurationError')
  const errorSummary = failing.map(({ message }) => (typeof message === 'string' ? message : '')).join('\n')
  return { result: isInvalid ? 'Invalid' : 'Valid', errorSummary }
}
