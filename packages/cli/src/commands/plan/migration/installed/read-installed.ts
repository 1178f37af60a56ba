/** Reads the objects that Clarion's base would replace, and those that point at them or own them. It reads no Secret. */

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
type Found = { readonly objects: readonly unknown[] } | { readonly failure: string; readonly status: number | undefined }

/** The base adds nothing but labels to these, so the snapshot does not need them. */
export const UNCHANGED_KINDS = ['Namespace', 'ServiceAccount', 'Secret']

export async function readInstalled(client: Client, namespace: string, base: Installed): Promise<Reading> {
  const { objects, unread } = await readQueries(client, listQueries(namespace, base))
  return {
    live: viewInstalled(namespace, objects),
    unread: [...unread].map(([kind, why]) => `MetalLB's ${kind} objects: ${why}`),
  }
}

/** An object or a kind that does not exist is no failure. `unread` has the reason for each other kind that could not be read. */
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
  for (const [{ apiVersion, kind }, found] of answers) {
    if ('objects' in found)
      objects.push(...found.objects.filter(isPlainObject).map((object) => ({ ...object, apiVersion, kind })))
    else if (found.status !== 404) unread.set(kind, found.failure)
  }
  return { objects, unread }
}

function listQueries(namespace: string, base: Installed): readonly Query[] {
  const listed: readonly Query[] = [
    { apiVersion: 'apps/v1', kind: 'Deployment', namespace },
    { apiVersion: 'apps/v1', kind: 'DaemonSet', namespace },
    { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', namespace },
    { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' },
    { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration' },
    // K3s and k0s install charts without marking their objects.
    { apiVersion: 'helm.cattle.io/v1', kind: 'HelmChart' },
    { apiVersion: 'helm.k0sproject.io/v1beta1', kind: 'Chart' },
  ]
  const skipped = new Set([...UNCHANGED_KINDS, ...listed.map(({ kind }) => kind)])
  const named = base.objects
    .filter(({ kind, metadata }) => !skipped.has(kind) && !metadata.name.includes('clarion'))
    .map(({ apiVersion, kind, metadata }) => ({
      apiVersion,
      kind,
      name: metadata.name,
      namespace: metadata.namespace && namespace,
    }))
  return [...named, ...listed]
}

async function readQuery(client: Client, { apiVersion, kind, namespace, name }: Query, isMetadataOnly: boolean): Promise<Found> {
  const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  const path = `${group}${scope}/${kind.toLowerCase().replace(/y$/, 'ie')}s`
  const form = name === undefined ? 'PartialObjectMetadataList' : 'PartialObjectMetadata'
  const accept = isMetadataOnly ? `application/json;as=${form};g=meta.k8s.io;v=v1` : undefined
  const request: Client['request'] = (apiRequest) => client.request({ ...apiRequest, accept })
  if (name !== undefined) {
    const answer = await request({ method: 'GET', path: `${path}/${encodeURIComponent(name)}` })
    return answer.ok ? { objects: [answer.body] } : { failure: answer.message, status: answer.status }
  }
  // A server refuses a list for lack of permission even if the kind does not exist. Anybody may ask whether it does.
  const answer = await client.request({ method: 'GET', path: group })
  if (!answer.ok) return { failure: answer.message, status: answer.status }
  const isServed = [at(answer.body, 'resources')].flat().some((resource) => at(resource, 'kind') === kind)
  return isServed ? { status: undefined, ...(await readObjects({ request }, path)) } : { objects: [] }
}
