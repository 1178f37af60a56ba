/** A difference carries its own fix, so that the warnings, the steps and the kustomization cannot disagree. */
import { printable } from '@clarion/program/printable'
import type { ReportedDifference } from '../../report.ts'
import type { Workload } from './installed.ts'
import type { AnyObject } from './objects.ts'

export interface Difference extends ReportedDifference {
  /** These are its part of the kustomization. */
  readonly patches?: readonly Patch[]
  /** The kustomization leaves out these objects of the base. */
  readonly omits?: readonly AnyObject[]
  /** These are its fix for a chart. */
  readonly values?: HelmValues
  /** These arguments of kubectl must run before the migration. */
  readonly first?: readonly KubectlCall[]
  /** These run at the end of the way back. */
  readonly undo?: readonly KubectlCall[]
  /** The calls change these objects, so the way back must restore them. */
  readonly changes?: readonly AnyObject[]
}

/** The keys are paths, such as speaker.enabled. Null removes a value. */
export type HelmValues = Readonly<Record<string, unknown>>

export interface KubectlCall {
  readonly args: readonly string[]
  readonly input?: object
}

/** A JSON patch (RFC 6902) for one object of the base. */
export interface Patch {
  readonly target: { readonly kind: string; readonly name: string }
  readonly operations: readonly Operation[]
}

export interface Operation {
  readonly op: 'add' | 'replace' | 'test'
  readonly path: string
  readonly value: unknown
}

export const POD = '/spec/template/spec'
export const MAIN = `${POD}/containers/0`
export const KEPT = 'the kustomization keeps your setting'
const MAX_SHOWN = 300

/** Shows a value from the cluster on one line. */
export const show = (value: unknown): string => printable(JSON.stringify(value), MAX_SHOWN)

/** The reader copies these, so they are not shortened. */
export const showValues = (values: HelmValues): string =>
  Object.entries(values)
    .map(([path, value]) => printable(`${path}=${JSON.stringify(value)}`, Number.POSITIVE_INFINITY))
    .join(', ')

export const patch = ({ kind, metadata }: AnyObject, ...operations: readonly Operation[]): Patch => ({
  target: { kind, name: metadata.name },
  operations,
})

export const set = (path: string, value: unknown): Operation => ({ op: 'add', path, value })

export const setKeys = (path: string, entries: readonly (readonly [string, unknown])[]): readonly Operation[] =>
  entries.map(([key, value]) => set(`${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`, value))

interface Named {
  readonly name?: string | undefined
  readonly [field: string]: unknown
}

/** Replaces the item of this name, or appends it. If a later base has another order, the test makes kustomize fail. */
export function setItem(path: string, items: readonly Named[], item: Named): readonly Operation[] {
  const index = items.findIndex(({ name }) => name === item.name)
  if (index < 0) return [set(`${path}/-`, item)]
  return [
    { op: 'test', path: `${path}/${index}/name`, value: item.name },
    { op: 'replace', path: `${path}/${index}`, value: item },
  ]
}

export const setVariable = (ours: Workload, variable: Named): readonly Operation[] =>
  setItem(`${MAIN}/env`, ours.main.env, variable)

export const setVolume = (ours: Workload, volume: Named): readonly Operation[] =>
  setItem(`${POD}/volumes`, ours.pod.volumes, volume)
