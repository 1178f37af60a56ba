/** The steps of a migration and of the way back. */

import type { Step } from '../../report.ts'
import { OLD_METRICS_PORT } from '../installed/compare-flags.ts'
import { imageOf } from '../installed/files.ts'
import { findWorkload } from '../installed/installed.ts'
import { nameOf } from '../installed/objects.ts'
import { NEVER_UNINSTALL } from '../installed/owner.ts'
import type { SourceChange } from '../source/compare-sets.ts'
import { listChartSteps } from './chart-steps.ts'
import {
  type Commands,
  commandsFor,
  option,
  optionalStep,
  revertSource,
  type StepOptions,
  type Steps,
  save,
  step,
  tellObsolete,
} from './commands.ts'

const SNAPSHOT = 'metallb-snapshot.yaml'
const RENDERED = 'clarion-rendered.yaml'

export function listSteps(change: SourceChange, options: StepOptions): Steps {
  const commands = commandsFor(change, options)
  const { steps, stepsBack } = (change.release === undefined ? listManifestSteps : listChartSteps)(change, commands, options)
  const undo = change.differences.flatMap((one) => one.undo ?? []).map(commands.call)
  return {
    steps: [...listPreparations(change, options), ...steps, commands.awaitRollout],
    stepsBack: [...stepsBack, commands.removeAdded, ...optionalStep('Undo the other changes.', undo)],
  }
}

function listPreparations({ live, release }: SourceChange, { hasBgpPeers }: StepOptions): readonly Step[] {
  const pages = ['docs/from-metallb.md#prepare', ...(hasBgpPeers ? ['docs/bgp.md#move-from-metallb'] : [])]
  const isOldChart = release !== undefined && live.workloads.some(({ flags }) => `port=${flags.get('port')}` === OLD_METRICS_PORT)
  const metrics = step('Let Prometheus scrape by HTTPS, on port 9120 unless your values set prometheus.metricsPort.')
  return [step(`Prepare what this plan cannot see: ${pages.join(' and ')}`), ...(isOldChart ? [metrics] : [])]
}

function listManifestSteps(change: SourceChange, commands: Commands, { image }: StepOptions): Steps {
  const isAppliedByKubectl = change.owner?.manager === 'manifest' || change.owner?.manager === 'operator'
  const { steps, stepsBack } = (isAppliedByKubectl ? listKubectlSteps : listOwnerSteps)(change, commands)
  const imageHint = image === undefined ? ` Add --image NAME, unless your nodes have the image ${imageOf(change.base)}.` : ''
  const writeKustomization = step(
    `In Clarion's checkout, write the kustomization, and read it.${imageHint}`,
    save(commands.clarion('plan', '--kustomization', ...option('image', image)), 'kustomization.yaml'),
  )
  return { steps: [writeKustomization, ...steps], stepsBack }
}

function listKubectlSteps({ live, added }: SourceChange, { kubectl, clarion, ...commands }: Commands): Steps {
  // If the snapshot does not overwrite Clarion's webhooks, they would refuse every change of a pool under MetalLB.
  const addedWebhooks = added.filter(({ kind }) => kind === 'ValidatingWebhookConfiguration')
  const controller = findWorkload(live, 'controller')
  return {
    steps: [
      step(
        "Save MetalLB's objects for the way back, and let kubectl remove their parts that Clarion does not have. Keep the file out of Git.",
        save(clarion('plan', '--snapshot'), SNAPSHOT),
        kubectl('apply', 'set-last-applied', '--create-annotation', '-f', SNAPSHOT),
      ),
      ...commands.clearWay,
      step('Apply the kustomization. Keep it for later upgrades.', kubectl('apply', '-k', '.')),
    ],
    stepsBack: [
      step(
        "Stop Clarion's controller, remove what it has written, and restore MetalLB.",
        ...(controller ? [kubectl('-n', live.namespace, 'scale', nameOf(controller.object), '--replicas=0')] : []),
        clarion('leave', '--yes'),
        ...addedWebhooks.map((one) => kubectl('delete', nameOf(one))),
        kubectl('apply', '-f', SNAPSHOT),
      ),
      commands.awaitRollout,
    ],
  }
}

function listOwnerSteps(change: SourceChange, commands: Commands): Steps {
  return {
    steps: [
      step('Render it.', save('kubectl kustomize .', RENDERED)),
      ...commands.clearWay,
      step(
        `In ${change.owner?.name}, put ${RENDERED} in place of MetalLB's manifest. If that is a file, replace its content and keep its name. If it is a remote base, replace its entry in resources. Remove your patches of it, and keep your own pools, advertisements and Secrets; ${NEVER_UNINSTALL}.${tellObsolete(change)}`,
      ),
    ],
    stepsBack: revertSource(commands),
  }
}
