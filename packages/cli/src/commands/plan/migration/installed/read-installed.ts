/** Reads the live objects that Clarion's manifest would replace, and those that refer to them or own them, except Secrets. */

import { readObjects } from '@clarion/diagnosis'
import { at, isPlainObject } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import { type Installed, viewInstalled } from './installed.ts'

export interface Reading {
  readonly live: Installed
  /** One line for each kind that could not be read. */
  readonly unread: readonly string[]
}

export interface Query {
  readonly apiVersion: string
  readonly kind: string
  readonly namespace?: string | undefined
  /** Without a name, the kind is listed. */
  readonly name?: string
}

type Client = Pick<ApiClient, 'request'>
type QueryResult = { readonly objects: readonly unknown[] } | { readonly failure: string; readonly status: number | undefined }

/** Clarion's manifest adds only labels to objects of these kinds, so the snapshot for a rollback does not need them. */
export const UNCHANGED_KINDS = ['Namespace', 'ServiceAccount', 'Secret']

export async function readInstalled(client: Client, namespace: string, base: Installed): Promise<Reading> {
  const { objects, unread } = await readQueries(client, listQueries(namespace, base))
  return {
    live: viewInstalled(namespace, objects),
    unread: [...unread].map(([kind, why]) => `MetalLB's ${kind} objects: ${why}`),
  }
}

/**
 * Runs the queries in parallel. Missing objects and kinds are skipped. `unread` maps each kind that failed otherwise to the
 * reason.
 */
export async function readQueries(
  client: Client,
  queries: readonly Query[],
  { isMetadataOnly = false } = {},
): Promise<{ readonly objects: readonly unknown[]; readonly unread: ReadonlyMap<string, string> }> {
  const answers = await Promise.all(
    queries.map(async (query) => [query, await readQuery(client, query, isMetadataOnly)] as const),
  )
  const objects: unknown[] = []
  const unread = new Map<string, string>()
  for (const [{ apiVersion, kind }, result] of answers) {
    if ('objects' in result)
      objects.push(...result.objects.filter(isPlainObject).map((object) => ({ ...object, apiVersion, kind })))
    else if (result.status !== 404) unread.set(kind, result.failure)
  }
  return { objects, unread }
}

function listQueries(namespace: string, base: Installed): readonly Query[] {
  const byKind: readonly Query[] = [
    { apiVersion: 'apps/v1', kind: 'Deployment', namespace },
    { apiVersion: 'apps/v1', kind: 'DaemonSet', namespace },
    { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', namespace },
    { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' },
    { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration' },
    // K3s and k0s leave no label on a chart's objects, so only these resources show that they manage it.
    { apiVersion: 'helm.cattle.io/v1', kind: 'HelmChart' },
    { apiVersion: 'helm.k0sproject.io/v1beta1', kind: 'Chart' },
  ]
  const skippedKinds = new Set([...UNCHANGED_KINDS, ...byKind.map(({ kind }) => kind)])
  const byName = base.objects
    .filter(({ kind, metadata }) => !skippedKinds.has(kind) && !metadata.name.includes('clarion'))
    .map(({ apiVersion, kind, metadata }) => ({
      apiVersion,
      kind,
      name: metadata.name,
      namespace: metadata.namespace && namespace,
    }))
  return [...byName, ...byKind]
}

async function readQuery(
  client: Client,
  { apiVersion, kind, namespace, name }: Query,
  isMetadataOnly: boolean,
): Promise<QueryResult> {
  const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  // The path needs the kind's plural: NetworkPolicy becomes networkpolicies.
  const path = `${group}${scope}/${kind.toLowerCase().replace(/y$/, 'ie')}s`
  const metadataKind = name === undefined ? 'PartialObjectMetadataList' : 'PartialObjectMetadata'
  const accept = isMetadataOnly ? `application/json;as=${metadataKind};g=meta.k8s.io;v=v1` : undefined
  const request: Client['request'] = (apiRequest) => client.request({ ...apiRequest, accept })
  if (name !== undefined) {
    const answer = await request({ method: 'GET', path: `${path}/${encodeURIComponent(name)}` })
    return answer.ok ? { objects: [answer.body] } : { failure: answer.message, status: answer.status }
  }
  // Discovery, which needs no permission, comes first. A list would be refused with 403 even if the kind does not exist.
  const answer = await client.request({ method: 'GET', path: group })
  if (!answer.ok) return { failure: answer.message, status: answer.status }
  const isServed = [at(answer.body, 'resources')].flat().some((resource) => at(resource, 'kind') === kind)
  return isServed ? { status: undefined, ...(await readObjects({ request }, path)) } : { objects: [] }
}
