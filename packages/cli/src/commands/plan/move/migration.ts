/** The way from MetalLB depends on its version, and on the tool that has installed it. */
import type { ConfigObjects } from '@clarion/core'
import type { InstalledProgram } from '@clarion/diagnosis'
import type { Fits, MisfitsOf, V1DaemonSet } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import type { Manager, Migration } from '../report.ts'
import type { Caveats } from './bgp-modes.ts'

const OTHER_INSTALLATIONS = 'docs/from-metallb.md#migrate-other-installations'
const SECTIONS: Readonly<Record<Manager, string>> = {
  manifest: 'docs/from-metallb.md#migrate-a-manifest-installation',
  Helm: 'docs/from-metallb.md#migrate-a-helm-release',
  Flux: 'docs/from-metallb.md#migrate-with-flux-or-argo-cd',
  'Argo CD': 'docs/from-metallb.md#migrate-with-flux-or-argo-cd',
  operator: OTHER_INSTALLATIONS,
}
/** The newest release of MetalLB that the tests migrate from. */
export const TESTED_METALLB = '0.16.2'

export const isNewerThanTested = (version: string): boolean => version.localeCompare(TESTED_METALLB, 'en', { numeric: true }) > 0

const texts = z.record(z.string(), z.string()).default({})
const workload = z.object({
  metadata: z.object({
    labels: texts,
    annotations: texts,
    ownerReferences: z.array(z.object({ kind: z.string() })).default([]),
    managedFields: z.array(z.object({ manager: z.string().default('') })).default([]),
  }),
  spec: z.object({ selector: z.object({ matchLabels: texts }) }),
})
type Workload = z.output<typeof workload>

export async function findMigration(
  program: InstalledProgram,
  client: ApiClient,
): Promise<Caveats & { readonly migration: Migration }> {
  const plural = program.role === 'speaker' ? 'daemonsets' : 'deployments'
  const answer = await client.request({ method: 'GET', path: `/apis/apps/v1/namespaces/${program.namespace}/${plural}` })
  const workloads = answer.ok ? z.object({ items: z.array(workload) }).parse(answer.body).items : []
  const own = workloads.find((one) => selectsPod(one, program))
  const manager = own === undefined ? null : findManager(own)
  const version = readVersion(program.image, own)
  return {
    migration: { version, manager, manual: chooseSection(version, manager, program.image) },
    warnings: version !== null && isNewerThanTested(version) ? [warnOfVersion(version)] : [],
    unchecked: [
      ...(manager === null ? [`how MetalLB was installed: ${answer.ok ? 'its pod has no workload' : answer.message}`] : []),
      ...(version === null
        ? [`MetalLB's version, because its image names none; the newest tested one is ${TESTED_METALLB}`]
        : []),
    ],
  }
}

const warnOfVersion = (version: string): string =>
  `MetalLB ${version} is newer than ${TESTED_METALLB}, the newest version that this release of Clarion is tested with: use a newer Clarion, or try the migration on a spare cluster first`

/** Beside MetalLB's speakers, Clarion's ignore preferences (metallb-compatibility.md#election). A MetalLB that knows the field follows it. */
export function warnOfPreferredNodes({ l2Advertisements }: ConfigObjects): readonly string[] {
  return l2Advertisements
    .filter(({ spec }) => spec.preferredNodeSelectors?.length)
    .map(
      ({ name }) =>
        `L2Advertisement/${name}: remove spec.preferredNodeSelectors until the rollout has ended, or the speakers of MetalLB and Clarion elect different owners`,
    )
}

function selectsPod({ spec }: Workload, { labels }: InstalledProgram): boolean {
  const wanted = Object.entries(spec.selector.matchLabels)
  return wanted.length > 0 && wanted.every(([name, value]) => labels[name] === value)
}

/** The operator, Flux and Argo CD use the chart too, so they come before Helm. */
function findManager({ metadata: { labels, annotations, ownerReferences, managedFields } }: Workload): Manager {
  const marks = [...Object.keys({ ...labels, ...annotations }), ...managedFields.map(({ manager }) => manager)]
  const hasMark = (pattern: RegExp) => marks.some((mark) => pattern.test(mark))
  if (ownerReferences.some(({ kind }) => kind === 'MetalLB')) return 'operator'
  if (hasMark(/^(helm|kustomize)\.toolkit\.fluxcd\.io\/name$/)) return 'Flux'
  if (hasMark(/^argocd(\.argoproj\.io\/(tracking-id|instance)|(-application)?-controller)$/)) return 'Argo CD'
  return hasMark(/^(meta\.helm\.sh\/release-name|helm\.sh\/chart)$/) ? 'Helm' : 'manifest'
}

/** Values can pin an older image than the chart's. During a move, the workload has Clarion's version already. */
function readVersion(image: string, own: Workload | undefined): string | null {
  const labels = own?.metadata.labels ?? {}
  const ofChart = labels['app.kubernetes.io/part-of'] === 'clarion' ? undefined : labels['app.kubernetes.io/version']
  return /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1] ?? /^v?(\d+\.\d+\.\d+)/.exec(ofChart ?? '')?.[1] ?? null
}

function chooseSection(version: string | null, manager: Manager | null, image: string): string {
  const isConfiguredByConfigMap = /^0\.(\d|1[0-2])\./.test(version ?? '')
  if (isConfiguredByConfigMap) return 'docs/from-metallb.md#migrate-from-another-load-balancer'
  if (image.includes('bitnami')) return OTHER_INSTALLATIONS
  return manager === null ? 'docs/from-metallb.md' : SECTIONS[manager]
}

export type Misfits = [Fits<MisfitsOf<typeof workload, V1DaemonSet>>]
