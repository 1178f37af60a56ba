/**
 * Finds settings of the live workloads that are missing from the release's Helm values. They come from the former chart's
 * defaults or templates, and would be lost with that chart.
 */
import { isDeepStrictEqual } from 'node:util'
import { at, textAt } from '@clarion/kinds'
import { findGossipVolume } from '../installed/compare-containers.ts'
import type { Comparison } from '../installed/compare-installed.ts'
import { choosesNodes } from '../installed/compare-pods.ts'
import { type Difference, type HelmValues, showValues } from '../installed/difference.ts'
import { findMainWorkload, pairWorkloads, type Workload } from '../installed/installed.ts'
import { nameOf, omit } from '../installed/objects.ts'
import type { HelmRelease } from './helm-release.ts'
import { findFullName } from './next-objects.ts'
import type { Inventory } from './read-inventory.ts'
import { CRD, isInSource } from './source.ts'

const readValue = ({ values }: HelmRelease, path: string): unknown => at(values, ...path.split('.'))

/** A difference needs no fix if the release has its values already. */
export const isInValues = ({ values }: Difference, helm: HelmRelease): boolean =>
  values !== undefined && Object.entries(values).every(([path, value]) => isDeepStrictEqual(readValue(helm, path), value))

/** The chart lets the speakers tolerate these taints anyway, so they need no value. */
const USUAL_TAINT = /^node-role\.kubernetes\.io\/(master|control-plane)$/

export function compareValues(comparison: Comparison, helm: HelmRelease): readonly Difference[] {
  const workloads = pairWorkloads(comparison.live, comparison.base).flatMap(({ theirs }) => (theirs.isClarion ? [] : theirs))
  const alreadyFixed = comparison.differences.flatMap(({ values = {} }) => Object.keys(values))
  return workloads.flatMap((workload) => {
    const names = workload === findMainWorkload(comparison.live) ? listNames(workload, comparison, helm) : {}
    const missing = Object.entries({ ...names, ...listSettings(workload) }).filter(
      ([path, value]) => !alreadyFixed.includes(path) && isMissing(value, readValue(helm, path)),
    )
    return missing.map(([path, value]) => ({
      why: 'ValueMissing',
      severity: path in names || choosesNodes(path.replace(/^speaker\./, ''), value) ? 'BreaksClients' : 'Warning',
      message: `${nameOf(workload.object)} would lose ${path}, because the release's values do not set it`,
      remedy: `set the Helm value ${showValues({ [path]: value })}`,
      values: { [path]: value },
    }))
  })
}

/**
 * Whether a Helm value lacks a part of the live setting. Only presence is compared, because the API server rewrites quantities
 * and fills in defaults.
 */
function isMissing(live: unknown, helmValue: unknown): boolean {
  if (Array.isArray(live)) return live.length > (Array.isArray(helmValue) ? helmValue.length : 0)
  if (typeof live === 'object' && live !== null) return Object.keys(live).some((key) => at(helmValue, key) === undefined)
  return Boolean(live) && !helmValue
}

function listSettings({ role, pod, main }: Workload): HelmValues {
  return {
    [`${role}.nodeSelector`]: omit(pod.nodeSelector, 'kubernetes.io/os'),
    [`${role}.affinity`]: pod.affinity,
    [`${role}.tolerations`]: pod.tolerations.filter(({ key = '' }) => role === 'controller' || !USUAL_TAINT.test(key)),
    [`${role}.priorityClassName`]: pod.priorityClassName,
    [`${role}.runtimeClassName`]: pod.runtimeClassName,
    [`${role}.resources.requests`]: main.resources.requests,
    [`${role}.resources.limits`]: main.resources.limits,
    imagePullSecrets: pod.imagePullSecrets,
  }
}

/** Returns the values that keep the present object names, where the chart would choose others. */
function listNames(workload: Workload, { live, release = '' }: Comparison, { dependency }: HelmRelease): HelmValues {
  const chart = dependency.at(-1) ?? 'metallb'
  const name = workload.labels['app.kubernetes.io/name'] ?? chart
  const fullName = findFullName(live)
  const unlessDefault = (defaultName: string, actualName: string | undefined) =>
    actualName === defaultName ? undefined : actualName
  return {
    nameOverride: unlessDefault(chart, name),
    fullnameOverride: unlessDefault(release.includes(name) ? release : `${release}-${name}`, fullName),
    'speaker.secretName': unlessDefault(`${fullName}-memberlist`, textAt(findGossipVolume(workload), 'secret', 'secretName')),
  }
}

/** Returns what the upgrade sets on top of the release's values. */
export function listValues({ base, differences }: Comparison, { source, helm, objects }: Inventory): HelmValues {
  // Values that name an image are removed, or Clarion's chart would run MetalLB's image.
  const imagePaths = base.workloads.map(({ role }) => `${role}.image`).filter((path) => helm && readValue(helm, path))
  // Helm refuses to take over CRDs that are not in the release.
  const isCrdOutsideRelease = (name: string) =>
    source?.tool.name === 'Helm' && objects.some((object) => nameOf(object) === `${CRD}/${name}` && !isInSource(object, source))
  const crds = { 'crds.enabled': false, 'crds.clarion': !isCrdOutsideRelease('addressclaims.clarion.dev') }
  return {
    ...Object.fromEntries(imagePaths.map((path) => [path, null])),
    ...(isCrdOutsideRelease('ipaddresspools.metallb.io') ? crds : {}),
    ...Object.fromEntries(differences.flatMap(({ values = {} }) => Object.entries(values))),
  }
}
