/** Assembles the numbered steps of a migration from MetalLB, and those of the rollback (`stepsBack`). */

import { option } from '../../../../output/shell.ts'
import type { Step } from '../../report.ts'
import { hasOldMetrics } from '../installed/compare-flags.ts'
import { findWorkload } from '../installed/installed.ts'
import { nameOf } from '../installed/objects.ts'
import { NEVER_UNINSTALL } from '../installed/owner.ts'
import { UNCHANGED_KINDS } from '../installed/read-installed.ts'
import type { SourceChange } from '../source/compare-sets.ts'
import { listChartSteps } from './chart-steps.ts'
import {
  type Commands,
  commandsFor,
  describeObsolete,
  fetchIfMissing,
  optionalStep,
  type StepOptions,
  type Steps,
  save,
  step,
} from './commands.ts'
import { keepFrrK8s, leaveFrrK8s, restoreMetalLB, revertSource } from './frr-k8s-steps.ts'

const SNAPSHOT_FILE = 'metallb-snapshot.yaml'
const NAME_LABEL = 'app.kubernetes.io/name'
const RENDERED_FILE = 'clarion-rendered.yaml'

export function listSteps(change: SourceChange, options: StepOptions): Steps {
  const commands = commandsFor(change, options)
  const isChart = change.release !== undefined
  const { steps, stepsBack } = isChart ? listChartSteps(change, commands, options) : listManifestSteps(change, commands, options)
  const undo = change.differences.flatMap((difference) => difference.undo ?? []).map(commands.call)
  return {
    steps: [
      ...listPreparations(change, options),
      ...keepFrrK8s(change, commands),
      ...steps,
      ...remindOfInstaller(change),
      commands.awaitClarion,
      ...leaveFrrK8s(change, commands),
      step(`Check the result: ${commands.clarion('doctor', '--wait', '5m')}`),
    ],
    stepsBack: [...stepsBack, commands.removeAdded, ...optionalStep('Undo the other changes.', undo)],
  }
}

function listPreparations({ live, release }: SourceChange, { hasBgpPeers }: StepOptions): readonly Step[] {
  const pages = ['docs/from-metallb.md#prepare', ...(hasBgpPeers ? ['docs/bgp.md#move-from-metallb'] : [])]
  const metrics = step(
    `Let Prometheus scrape by HTTPS, on port 9120${release === undefined ? '' : ' unless your values set prometheus.metricsPort'}.`,
  )
  return [
    step(`Prepare what this plan cannot see: ${pages.join(' and ')}`),
    ...(live.workloads.some(hasOldMetrics) ? [metrics] : []),
  ]
}

/**
 * Adds a reminder of tools such as Terraform. They run Helm or kubectl and mostly leave no mark, so the plan cannot detect them.
 */
function remindOfInstaller({ owner }: SourceChange): readonly Step[] {
  const text =
    'If Terraform, Ansible, helmfile, a script or your own kustomization installs MetalLB, make the same change there, or its next run puts MetalLB back. Revert it there if you go back.'
  return owner?.manager === 'Helm' || owner?.manager === 'manifest' ? [step(text)] : []
}

function listManifestSteps(change: SourceChange, commands: Commands, { image, files }: StepOptions): Steps {
  const isAppliedByKubectl = change.owner?.manager === 'manifest' || change.owner?.manager === 'operator'
  const { steps, stepsBack } = (isAppliedByKubectl ? listKubectlSteps : listOwnerSteps)(change, commands)
  const writeKustomization = step(
    `Write the kustomization, and read it. ${describeImage(image ?? files.defaultImage ?? files.imageInManifest)}`,
    save(commands.clarion('plan', '--kustomization', ...option('image', image)), 'kustomization.yaml'),
  )
  return { steps: [...fetchIfMissing(files.manifest, files), writeKustomization, ...steps], stepsBack }
}

function describeImage(image: string | undefined): string {
  if (image === undefined) return "It installs the manifest's image, unless you add --image NAME."
  if (image.startsWith('localhost/')) return `Add --image NAME, unless your nodes have the image ${image}.`
  return `It installs the image ${image}.`
}

function listKubectlSteps(change: SourceChange, commands: Commands): Steps {
  const { live, added, reused } = change
  const { kubectl, clarion } = commands
  // The rollback deletes webhook configurations that the snapshot does not overwrite, or they would refuse every change of a
  // pool.
  const addedWebhooks = added.filter(({ kind }) => kind === 'ValidatingWebhookConfiguration')
  // These objects are not in the snapshot, so the rollback resets or removes the name label that Clarion has set on them.
  const byLabel = Map.groupBy(
    reused.filter(({ kind }) => UNCHANGED_KINDS.includes(kind)),
    ({ metadata: { labels } }) => (NAME_LABEL in labels ? `${NAME_LABEL}=${labels[NAME_LABEL]}` : `${NAME_LABEL}-`),
  )
  const controller = findWorkload(live, 'controller')
  const speaker = findWorkload(live, 'speaker')?.object
  const restore = step(
    'Restore MetalLB.',
    ...addedWebhooks.map((webhook) => kubectl('delete', '--ignore-not-found', nameOf(webhook))),
    kubectl('apply', '-f', SNAPSHOT_FILE),
    ...Array.from(byLabel, ([label, objects]) =>
      kubectl('-n', live.namespace, 'label', '--overwrite', ...objects.map(nameOf), label),
    ),
  )
  const strategy = JSON.stringify({ spec: { updateStrategy: speaker?.spec.updateStrategy } })
  const endOnDelete = step(
    'The last command ends OnDelete.',
    ...(speaker ? [kubectl('-n', live.namespace, 'patch', nameOf(speaker), '-p', strategy)] : []),
  )
  return {
    steps: [
      step(
        "Save MetalLB's objects for the way back, and let kubectl remove their parts that Clarion does not have. Keep the file out of Git.",
        save(clarion('plan', '--snapshot'), SNAPSHOT_FILE),
        kubectl('apply', 'set-last-applied', '--create-annotation', '-f', SNAPSHOT_FILE),
      ),
      ...commands.preliminaryFixes,
      step('Apply the kustomization. Keep it for later upgrades.', kubectl('apply', '-k', '.')),
    ],
    stepsBack: [
      step(
        "Stop Clarion's controller, and remove what it has written.",
        ...(controller ? [kubectl('-n', live.namespace, 'scale', nameOf(controller.object), '--replicas=0')] : []),
        clarion('leave', '--yes'),
      ),
      // `restoreWithOnDelete` needs no command of its own, because the snapshot already has OnDelete where that is needed.
      ...restoreMetalLB(change, commands, { restore, restoreWithOnDelete: restore, endOnDelete }),
    ],
  }
}

/** Returns the steps for a manifest that a tool such as Flux or K3s applies. */
function listOwnerSteps(change: SourceChange, commands: Commands): Steps {
  return {
    steps: [
      step('Render it.', save('kubectl kustomize .', RENDERED_FILE)),
      ...commands.preliminaryFixes,
      step(
        `In ${change.owner?.name}, put ${RENDERED_FILE} in place of MetalLB's manifest. If that is a file, replace its content and keep its name. If it is a remote base, replace its entry in resources. Remove your patches of it, and keep your own pools, advertisements and Secrets; ${NEVER_UNINSTALL}.${describeObsolete(change)}`,
      ),
    ],
    stepsBack: restoreMetalLB(change, commands, revertSource("spec.updateStrategy.type=OnDelete for the speakers' DaemonSet")),
  }
}
