/**
 * Reads the metadata of the objects that a migration could add or delete, and finds the tool that manages them. The only Secrets
 * that it requests in full are Helm's records of the release.
 */
import { FRR_K8S_API } from '@clarion/diagnosis'
import { at, withQuery } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import type { Comparison } from '../installed/compare-installed.ts'
import { findMainWorkload } from '../installed/installed.ts'
import { type AnyObject, anyObject } from '../installed/objects.ts'
import { type Query, readQueries } from '../installed/read-installed.ts'
import { type HelmRelease, viewHelmRelease } from './helm-release.ts'
import { listNextObjects } from './next-objects.ts'
import { CRD, findSource, type Source } from './source.ts'

export interface Inventory {
  /** The Helm release or GitOps source that contains MetalLB. It is undefined if no tool prunes MetalLB's objects. */
  readonly source: Source | undefined
  readonly helm: HelmRelease | undefined
  readonly objects: readonly AnyObject[]
  /** The kinds that could not be read, with the reason. */
  readonly unread: ReadonlyMap<string, string>
}

type Client = Pick<ApiClient, 'request'>

export const CONFIGURATION_KINDS = ['IPAddressPool', 'L2Advertisement', 'BGPAdvertisement', 'BGPPeer', 'BFDProfile', 'Community']

export async function readInventory(client: Client, comparison: Comparison): Promise<Inventory> {
  const { live, owner } = comparison
  const workload = findMainWorkload(live)?.object
  if (workload === undefined || owner === undefined) return { source: undefined, helm: undefined, objects: [], unread: new Map() }
  const markedSource = findSource(workload, owner.manager)
  const source = markedSource && (await mayPrune(client, markedSource)) ? markedSource : undefined
  const vitalQueries = source === undefined ? [] : queryVitalKinds(live.namespace)
  const nextQueries = listNextObjects(comparison)
    .filter(({ kind }) => !vitalQueries.some((object) => object.kind === kind))
    .map(({ apiVersion, kind, metadata: { name, namespace } }) => ({ apiVersion, kind, name, namespace }))
  const { objects, unread } = await readQueries(client, [...vitalQueries, ...nextQueries], { isMetadataOnly: true })
  const helm = source?.tool.name === 'Helm' ? await readHelmRelease(client, source, workload) : undefined
  return { source, helm, objects: objects.map((object) => anyObject.parse(object)), unread }
}

/** Returns queries for the objects whose deletion by a pruning tool could lose data. */
const queryVitalKinds = (namespace: string): readonly Query[] => [
  { apiVersion: 'v1', kind: 'Namespace', name: namespace },
  ...[...CONFIGURATION_KINDS, 'AddressPool'].map((kind) => ({
    apiVersion: kind === 'BGPPeer' ? 'metallb.io/v1beta2' : 'metallb.io/v1beta1',
    kind,
    namespace,
  })),
  { apiVersion: FRR_K8S_API, kind: 'FRRConfiguration', namespace },
  { apiVersion: 'v1', kind: 'Secret', namespace },
  { apiVersion: 'apiextensions.k8s.io/v1', kind: CRD },
]

/** Only a Flux Kustomization with `prune: false` rules pruning out. With Argo CD, any manual sync can prune. */
async function mayPrune(client: Client, { tool, name, namespace }: Source): Promise<boolean> {
  if (tool.name !== 'Flux' || namespace === undefined) return true
  const query = { apiVersion: 'kustomize.toolkit.fluxcd.io/v1', kind: 'Kustomization', name, namespace }
  const { objects } = await readQueries(client, [query])
  return at(objects[0], 'spec', 'prune') !== false
}

/**
 * Looks for Helm's release Secret in the release's namespace, and then in that of the HelmRelease, where Flux stores it by
 * default.
 */
async function readHelmRelease(client: Client, source: Source, workload: AnyObject): Promise<HelmRelease | undefined> {
  const query = { labelSelector: `owner=helm,status!=superseded,name=${source.name}` }
  const namespaces = [source.namespace, workload.metadata.labels['helm.toolkit.fluxcd.io/namespace']]
  for (const namespace of namespaces.filter((name) => name !== undefined)) {
    const path = withQuery(`/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`, query)
    const answer = await client.request({ method: 'GET', path })
    const secrets = answer.ok ? at(answer.body, 'items') : undefined
    if (Array.isArray(secrets) && secrets.length > 0) return viewHelmRelease(findRunningRevision(secrets), workload)
  }
  return undefined
}

/**
 * Returns the Secret of the newest revision if that is deployed. A failed upgrade may have been rolled out all the same, so after
 * one it is unknown which values are in effect.
 */
function findRunningRevision(secrets: readonly unknown[]): unknown {
  const readLabel = (secret: unknown, key: string) => at(secret, 'metadata', 'labels', key)
  const [newest] = secrets.toSorted((a, b) => Number(readLabel(b, 'version')) - Number(readLabel(a, 'version')))
  return readLabel(newest, 'status') === 'deployed' ? newest : undefined
}
