/**
 * Plans the migration from MetalLB, which depends on its version and on the tool that has installed it. installed/ compares the
 * workloads, source/ finds what that tool would delete, and steps/ writes the commands.
 */
import type { ConfigObjects } from '@clarion/core'
import { type ClusterConnection, estimateMemoryMib } from '@clarion/diagnosis'
import { CommandRefused } from '@clarion/program'
import type { Manager, Migration } from '../report.ts'
import type { Caveats } from './bgp-modes.ts'
import { compareInstalled } from './installed/compare-installed.ts'
import { findWorkload, viewBase } from './installed/installed.ts'
import { nameOf } from './installed/objects.ts'
import { readInstalled } from './installed/read-installed.ts'
import { compareSets, type SourceChange } from './source/compare-sets.ts'
import { readFrrK8s } from './source/read-frr-k8s.ts'
import { type Inventory, readInventory } from './source/read-inventory.ts'
import type { StepOptions } from './steps/commands.ts'
import { listSteps } from './steps/steps.ts'

const OTHER_INSTALLATIONS = 'docs/from-metallb.md#migrate-other-installations'
const MANUAL_SECTIONS: Readonly<Record<Manager, string>> = {
  manifest: 'docs/from-metallb.md#migrate-a-manifest-installation',
  Helm: 'docs/from-metallb.md#migrate-a-helm-release',
  Flux: 'docs/from-metallb.md#migrate-with-flux-or-argo-cd',
  'Argo CD': 'docs/from-metallb.md#migrate-with-flux-or-argo-cd',
  operator: OTHER_INSTALLATIONS,
  'K3s or RKE2': OTHER_INSTALLATIONS,
  k0s: OTHER_INSTALLATIONS,
  other: OTHER_INSTALLATIONS,
}
/** The newest release of MetalLB that the tests migrate from. */
export const TESTED_METALLB = '0.16.2'

export const isNewerThanTested = (version: string): boolean => version.localeCompare(TESTED_METALLB, 'en', { numeric: true }) > 0

interface FoundMetalLB {
  readonly comparison: SourceChange
  readonly inventory: Inventory
  readonly image: string
  readonly version: string | null
  /** One message for each kind of object that could not be read. */
  readonly unread: readonly string[]
}

async function findMetalLB(connection: ClusterConnection): Promise<FoundMetalLB | undefined> {
  const { client, installation, facts } = connection
  const pods = installation?.programs.filter(({ isClarion }) => !isClarion) ?? []
  const pod = pods.find(({ role }) => role === 'speaker') ?? pods[0]
  if (client === undefined || pod === undefined) return undefined
  const base = viewBase()
  const { live, unread } = await readInstalled(client, pod.namespace, base)
  const workload = findWorkload(live, pod.role)
  // During the rollout, the workload's label already has Clarion's version.
  const versionLabel = workload?.isClarion ? undefined : workload?.object.metadata.labels['app.kubernetes.io/version']
  const comparison = compareInstalled(live, base, pods, estimateMemoryMib(facts))
  const inventory = await readInventory(client, comparison)
  const { frrK8s, unread: unreadOfFrrK8s } = await readFrrK8s(client, comparison, inventory, connection)
  const runningRoles = pods.map(({ role }) => role)
  return {
    comparison: compareSets(comparison, inventory, runningRoles, frrK8s),
    inventory,
    image: pod.image,
    version: readVersion(pod.image, versionLabel),
    unread: [...unread, ...unreadOfFrrK8s],
  }
}

/** Returns the migration's part of the plan, or undefined if no pod of MetalLB is found. */
export async function findMigration(
  connection: ClusterConnection,
  options: StepOptions,
): Promise<(Caveats & { readonly migration: Migration }) | undefined> {
  const metalLB = await findMetalLB(connection)
  if (metalLB === undefined) return undefined
  const { comparison, image, version, unread } = metalLB
  const manager = comparison.owner?.manager ?? null
  const differences = comparison.differences.map(({ why, severity, message, remedy }) => ({ why, severity, message, remedy }))
  const whyNoSteps = findObstacle(metalLB)
  const steps = whyNoSteps === null ? listSteps(comparison, options) : { steps: [], stepsBack: [] }
  const warnings = differences.map(({ message }) => message)
  if (version !== null && isNewerThanTested(version)) warnings.unshift(warnOfVersion(version))
  const unchecked = [...unread, ...listUnchecked(metalLB.inventory)]
  if (manager === null && unread.length === 0) unchecked.push('how MetalLB was installed: its pod has no workload')
  if (version === null)
    unchecked.push(`MetalLB's version, because its image names none; the newest tested one is ${TESTED_METALLB}`)
  const manual = chooseSection(version, manager, image)
  return { migration: { version, manager, manual, differences, ...steps, whyNoSteps }, warnings, unchecked }
}

function listUnchecked({ source, helm, unread }: Inventory): readonly string[] {
  const lacksRecord = source?.tool.name === 'Helm' && helm === undefined
  return [
    ...[...unread].map(([kind, why]) => `which ${kind} objects the migration deletes or adds: ${why}`),
    ...(lacksRecord
      ? [
          "the release's values and dependencies: Helm's record of it is unreadable, names no templates, or its last upgrade has not succeeded (see helm history)",
        ]
      : []),
  ]
}

/** Returns the comparison from which the kustomization and the snapshot are made, or refuses if they would be wrong. */
export async function compareForFiles(connection: ClusterConnection): Promise<SourceChange> {
  const metalLB = await findMetalLB(connection)
  if (metalLB === undefined) throw new CommandRefused('No pod of MetalLB was found, so there is nothing to migrate.')
  const obstacle = findObstacle(metalLB)
  if (obstacle !== null)
    throw new CommandRefused([`This file cannot be made, because ${obstacle}.`, ...metalLB.unread].join('\n  '))
  if (metalLB.comparison.release === undefined) return metalLB.comparison
  throw new CommandRefused(
    `MetalLB comes from a chart, and would keep running beside a kustomization: follow ${MANUAL_SECTIONS.Helm}`,
  )
}

/** Returns why no steps or files can be generated, or null if they can. */
function findObstacle({ comparison: { live, owner }, version, unread }: FoundMetalLB): string | null {
  const migrated = live.workloads.find(({ isClarion }) => isClarion)
  if (migrated !== undefined) return `${nameOf(migrated.object)} already runs Clarion`
  if (isConfiguredByConfigMap(version)) return `MetalLB ${version} is too old for a rolling update`
  if (unread.length > 0) return "some of MetalLB's objects could not be read (docs/reference/migration.md#permissions)"
  return owner === undefined ? "MetalLB's pods have no Deployment or DaemonSet" : null
}

const warnOfVersion = (version: string): string =>
  `MetalLB ${version} is newer than ${TESTED_METALLB}, the newest version that this release of Clarion is tested with: use a newer Clarion, or try the migration on a spare cluster first`

/**
 * While MetalLB's speakers still run, Clarion's ignore preferredNodeSelectors (metallb-compatibility.md#election). A MetalLB that
 * knows the field follows it, so the two would elect different owners.
 */
export function warnOfPreferredNodes({ l2Advertisements }: ConfigObjects): readonly string[] {
  return l2Advertisements
    .filter(({ spec }) => spec.preferredNodeSelectors?.length)
    .map(
      ({ name }) =>
        `L2Advertisement/${name}: remove spec.preferredNodeSelectors until the rollout has ended, or the speakers of MetalLB and Clarion elect different owners`,
    )
}

/**
 * Returns MetalLB's version. The image's tag wins over the chart's label, because Helm values can pin an older image. But the
 * label wins over a tag that does not begin with 0, which may be the version of a distribution.
 */
export function readVersion(image: string, versionLabel = ''): string | null {
  const tagVersion = /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1]
  const chartVersion = /^v?(\d+\.\d+\.\d+)/.exec(versionLabel)?.[1]
  return tagVersion?.startsWith('0.') ? tagVersion : (chartVersion ?? tagVersion ?? null)
}

/** MetalLB is configured by a ConfigMap up to 0.12. */
const isConfiguredByConfigMap = (version: string | null): boolean => /^0\.(\d|1[0-2])\./.test(version ?? '')

function chooseSection(version: string | null, manager: Manager | null, image: string): string {
  if (isConfiguredByConfigMap(version)) return 'docs/reference/other-load-balancers.md#migrate-from-another-load-balancer'
  if (image.includes('bitnami')) return OTHER_INSTALLATIONS
  return manager === null ? 'docs/from-metallb.md' : MANUAL_SECTIONS[manager]
}
