/** Reads the objects that Clarion's base would replace, and those that point at them or own them. It reads no Secret. */

import { readObjects } from '@clarion/diagnosis'
import { isPlainObject } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import { type Installed, viewInstalled } from './installed.ts'

export interface Reading {
  readonly live: Installed
  /** One line for each kind that could not be read. */
  readonly unread: readonly string[]
}

interface Source {
  readonly apiVersion: string
  readonly kind: string
  readonly namespace?: string | undefined
  /** Without a name, the kind is listed. */
  readonly name?: string
}

type Client = Pick<ApiClient, 'request'>
type Found = { readonly objects: readonly unknown[] } | { readonly failure: string; readonly status: number | undefined }

/** The base adds nothing but labels to these, so the way back does not need them. */
const UNCHANGED_KINDS = ['Namespace', 'ServiceAccount', 'Secret']

export async function readInstalled(client: Client, namespace: string, base: Installed): Promise<Reading> {
  const sources = listSources(namespace, base)
  const answers = await Promise.all(sources.map(async (source) => [source, await readSource(client, source)] as const))
  const objects: unknown[] = []
  const unread = new Map<string, string>()
  for (const [{ apiVersion, kind }, found] of answers) {
    if ('objects' in found) objects.push(...found.objects.filter(isPlainObject).map((one) => ({ ...one, apiVersion, kind })))
    else if (found.status !== 404) unread.set(kind, `MetalLB's ${kind} objects: ${found.failure}`)
  }
  return { live: viewInstalled(namespace, objects), unread: [...unread.values()] }
}

function listSources(namespace: string, base: Installed): readonly Source[] {
  const listed: readonly Source[] = [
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

async function readSource(client: Client, { apiVersion, kind, namespace, name }: Source): Promise<Found> {
  const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  const path = `${group}${scope}/${kind.toLowerCase().replace(/y$/, 'ie')}s`
  // A server refuses a list for lack of permission even if the kind does not exist. Anybody may ask whether its group does.
  const answer = await client.request({ method: 'GET', path: name === undefined ? group : `${path}/${name}` })
  if (!answer.ok) return { failure: answer.message, status: answer.status }
  return name === undefined ? { status: undefined, ...(await readObjects(client, path)) } : { objects: [answer.body] }
}
