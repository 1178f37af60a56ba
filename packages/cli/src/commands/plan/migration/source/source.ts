/**
 * A source is a set of objects that a tool applies together, and from which it deletes what the next version lacks: a Helm release, a
 * Kustomization of Flux, an Application of Argo CD. Each tool marks its objects. `kubectl apply` deletes nothing, so it has no source.
 */

import type { Manager } from '../../report.ts'
import { RELEASE_LABEL } from '../installed/installed.ts'
import type { AnyObject } from '../installed/objects.ts'

export interface Tool {
  readonly name: Manager
  /** Returns the name of the object's source, and its namespace if it has one. */
  readonly readMarks: (metadata: AnyObject['metadata']) => readonly (string | undefined)[]
  /**
   * The annotation that stops the tool from deleting an object. With `isList`, its value is a comma-separated list of options.
   */
  readonly keep?: { readonly key: string; readonly value: string; readonly isList?: boolean }
  /**
   * Whether the tool takes over an existing object that appears in its source, and so may delete it later. The default is yes.
   */
  readonly adopts?: (object: AnyObject) => boolean
}

export const CRD = 'CustomResourceDefinition'

const HELM: Tool = {
  name: 'Helm',
  readMarks: ({ annotations }) => [annotations['meta.helm.sh/release-name'], annotations['meta.helm.sh/release-namespace']],
  keep: { key: 'helm.sh/resource-policy', value: 'keep' },
  adopts: () => false,
}

const OTHER_TOOLS: readonly Tool[] = [
  {
    name: 'Flux',
    readMarks: ({ labels }) => [labels['kustomize.toolkit.fluxcd.io/name'], labels['kustomize.toolkit.fluxcd.io/namespace']],
    keep: { key: 'kustomize.toolkit.fluxcd.io/prune', value: 'disabled' },
  },
  {
    name: 'Argo CD',
    readMarks: ({ labels, annotations }) => [
      annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ??
        labels['argocd.argoproj.io/instance'] ??
        labels[RELEASE_LABEL],
    ],
    keep: { key: 'argocd.argoproj.io/sync-options', value: 'Prune=false', isList: true },
    adopts: ({ kind }) => kind !== CRD,
  },
  { name: 'K3s or RKE2', readMarks: ({ labels }) => [labels['objectset.rio.cattle.io/hash']] },
  { name: 'k0s', readMarks: ({ labels }) => [labels['k0s.k0sproject.io/stack']] },
]

export interface Source {
  readonly tool: Tool
  readonly name: string
  readonly namespace: string | undefined
}

/**
 * Finds the workload's source. Helm's annotations are the fallback, because Flux, K3s and k0s install charts as Helm releases.
 */
export function findSource(workload: AnyObject, manager: Manager): Source | undefined {
  for (const tool of [...OTHER_TOOLS.filter(({ name }) => name === manager), HELM]) {
    const [name, namespace] = tool.readMarks(workload.metadata)
    if (name !== undefined) return { tool, name, namespace }
  }
  return undefined
}

export function isInSource({ metadata }: AnyObject, source: Source): boolean {
  const [name, namespace] = source.tool.readMarks(metadata)
  return name === source.name && namespace === source.namespace
}

export function isKept({ metadata }: AnyObject, { keep }: Tool): boolean {
  if (keep === undefined) return false
  const options = metadata.annotations[keep.key]?.split(',') ?? []
  return options.some((option) => option.trim() === keep.value)
}

/**
 * Returns the `key=value` for `kubectl annotate` that protects the object from pruning. Other options in that annotation stay.
 */
export function keepAnnotationOf({ metadata }: AnyObject, { key, value, isList }: NonNullable<Tool['keep']>): string {
  const others = isList ? metadata.annotations[key] : undefined
  return `${key}=${others ? `${others},` : ''}${value}`
}
