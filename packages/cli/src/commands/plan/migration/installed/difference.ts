/**
 * A difference between the installed MetalLB and Clarion's manifest (the "base"), and helpers to build one. Each difference
 * carries its own fix, so that the warnings, the steps and the kustomization cannot disagree.
 */
import { printable } from '@clarion/program/printable'
import type { ReportedDifference } from '../../report.ts'
import type { Workload } from './installed.ts'
import type { AnyObject } from './objects.ts'

export interface Difference extends ReportedDifference {
  /** The patches that fix the difference in the kustomization. */
  readonly patches?: readonly Patch[]
  /** The objects of Clarion's manifest that the kustomization leaves out. */
  readonly omits?: readonly AnyObject[]
  /** The Helm values that fix the difference if MetalLB comes from a chart. */
  readonly values?: HelmValues
  /** The kubectl calls that must run before the migration. */
  readonly first?: readonly KubectlCall[]
  /** The kubectl calls that run at the end of a rollback to MetalLB. */
  readonly undo?: readonly KubectlCall[]
  /** The live objects that `first` changes or deletes. The snapshot saves them for a rollback. */
  readonly changes?: readonly AnyObject[]
}

/** Helm values by their dotted path, such as speaker.enabled. Null removes a value. */
export type HelmValues = Readonly<Record<string, unknown>>

export interface KubectlCall {
  readonly args: readonly string[]
  /** An object that is piped to kubectl as JSON. */
  readonly input?: object
}

/** A JSON patch (RFC 6902) for one object of Clarion's manifest. */
export interface Patch {
  readonly target: { readonly kind: string; readonly name: string }
  readonly operations: readonly Operation[]
}

export interface Operation {
  readonly op: 'add' | 'replace' | 'test'
  readonly path: string
  readonly value: unknown
}

export const POD_PATH = '/spec/template/spec'
export const CONTAINER_PATH = `${POD_PATH}/containers/0`
export const KEPT_BY_KUSTOMIZATION = 'the kustomization keeps your setting'
const MAX_SHOWN_CHARS = 300

/** Shows a value from the cluster on one line. */
export const show = (value: unknown): string => printable(JSON.stringify(value), MAX_SHOWN_CHARS)

/** Formats Helm values as `path=value`. They are not shortened, because the operator copies them. */
export const showValues = (values: HelmValues): string =>
  Object.entries(values)
    .map(([path, value]) => printable(`${path}=${JSON.stringify(value)}`, Number.POSITIVE_INFINITY))
    .join(', ')

export const patch = ({ kind, metadata }: AnyObject, ...operations: readonly Operation[]): Patch => ({
  target: { kind, name: metadata.name },
  operations,
})

export const set = (path: string, value: unknown): Operation => ({ op: 'add', path, value })

/** Sets entries of the map at `path`. The keys are escaped for a JSON pointer (RFC 6901). */
export const setKeys = (path: string, entries: readonly (readonly [string, unknown])[]): readonly Operation[] =>
  entries.map(([key, value]) => set(`${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`, value))

interface Named {
  readonly name?: string | undefined
  readonly [field: string]: unknown
}

/**
 * Replaces the list item of this name, or appends it. The `test` operation makes kustomize fail if a later manifest reorders the
 * list, instead of replacing the wrong item.
 */
export function setItem(path: string, items: readonly Named[], item: Named): readonly Operation[] {
  const index = items.findIndex(({ name }) => name === item.name)
  if (index < 0) return [set(`${path}/-`, item)]
  return [
    { op: 'test', path: `${path}/${index}/name`, value: item.name },
    { op: 'replace', path: `${path}/${index}`, value: item },
  ]
}

export const setVariable = (ours: Workload, variable: Named): readonly Operation[] =>
  setItem(`${CONTAINER_PATH}/env`, ours.main.env, variable)

export const setVolume = (ours: Workload, volume: Named): readonly Operation[] =>
  setItem(`${POD_PATH}/volumes`, ours.pod.volumes, volume)
