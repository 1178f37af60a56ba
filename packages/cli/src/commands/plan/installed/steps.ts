/** The commands of a migration and of the way back. Each word from the cluster is quoted for the shell. */
import type { CommonOptions } from '../../../options.ts'
import type { Migration, Step } from '../report.ts'
import type { Comparison } from './compare-installed.ts'
import { type KubectlCall, toCommand } from './difference.ts'
import { imageOf } from './files.ts'
import { findNamesake, findWorkload, ROLES, type Role } from './installed.ts'
import { nameOf } from './objects.ts'
import { NEVER_UNINSTALL } from './owner.ts'

export interface StepOptions extends Partial<Pick<CommonOptions, 'kubeconfig' | 'context' | 'lbClass'>> {
  readonly image?: string
  readonly hasBgpPeers: boolean
}

type Steps = Pick<Migration, 'steps' | 'stepsBack'>

const SNAPSHOT = 'metallb-snapshot.yaml'
const RENDERED = 'clarion-rendered.yaml'

export function listSteps(comparison: Comparison, options: StepOptions): Steps {
  const { owner, release, differences } = comparison
  const commands = commandsFor(comparison, options)
  const isAppliedByKubectl = owner?.manager === 'manifest' || owner?.manager === 'operator'
  const listManifestSteps = isAppliedByKubectl ? listKubectlSteps : listOwnerSteps
  const { steps, stepsBack } = (release === undefined ? listManifestSteps : listChartSteps)(comparison, commands)
  const pages = ['docs/from-metallb.md#prepare', ...(options.hasBgpPeers ? ['docs/bgp.md#move-from-metallb'] : [])]
  const undo = differences.flatMap((one) => one.undo ?? []).map(commands.call)
  return {
    steps: [step(`Prepare what this plan cannot see: ${pages.join(' and ')}`), ...steps, commands.awaitRollout],
    stepsBack: [...stepsBack, ...optionalStep('Undo the other changes.', undo)],
  }
}

const step = (text: string, ...commands: readonly string[]): Step => ({ text, commands })
const optionalStep = (text: string, commands: readonly string[]): readonly Step[] =>
  commands.length > 0 ? [{ text, commands }] : []
const option = (name: string, value: string | undefined): readonly string[] => (value ? [`--${name}=${value}`] : [])

/** The file can hold passwords from the pods' environment. It never replaces another one, such as the first snapshot. */
const save = (command: string, file: string): string => `(umask 077; set -o noclobber; ${command} > ${file})`

interface Commands {
  kubectl(...args: readonly string[]): string
  clarion(...args: readonly string[]): string
  call(call: KubectlCall): string
  readonly stopController: string
  readonly writeKustomization: Step
  readonly clearWay: readonly Step[]
  readonly awaitRollout: Step
}

/** Every command goes to the cluster that the plan has read. */
function commandsFor({ live, base, differences }: Comparison, { kubeconfig, context, lbClass, image }: StepOptions): Commands {
  const cluster = [...option('kubeconfig', kubeconfig), ...option('context', context)]
  const kubectl = (...args: readonly string[]) => toCommand(['kubectl', ...cluster, ...args])
  const clarion = (...args: readonly string[]) =>
    toCommand(['clarion', ...args, '-n', live.namespace, ...option('lb-class', lbClass), ...cluster])
  const call = ({ args, input }: KubectlCall) =>
    [...(input ? [toCommand(['printf', '%s', JSON.stringify(input)])] : []), kubectl(...args)].join(' | ')
  const workloadOf = (role: Role) => [live, base].flatMap((one) => findWorkload(one, role)?.object ?? []).map(nameOf)[0] ?? role
  const imageHint = image === undefined ? ` Add --image NAME, unless your nodes have the image ${imageOf(base)}.` : ''
  return {
    kubectl,
    clarion,
    call,
    stopController: kubectl('-n', live.namespace, 'scale', workloadOf('controller'), '--replicas=0'),
    writeKustomization: step(
      `In Clarion's checkout, write the kustomization, and read it.${imageHint}`,
      save(clarion('plan', '--kustomization', ...option('image', image)), 'kustomization.yaml'),
    ),
    clearWay: optionalStep('Change what would be in the way.', differences.flatMap((one) => one.first ?? []).map(call)),
    awaitRollout: step(
      'Wait for the rollout.',
      ...ROLES.map((role) => kubectl('-n', live.namespace, 'rollout', 'status', workloadOf(role))),
    ),
  }
}

function listKubectlSteps({ live, base }: Comparison, { kubectl, clarion, ...commands }: Commands): Steps {
  // If the snapshot does not overwrite Clarion's webhooks, they would refuse every change of a pool under MetalLB.
  const addedWebhooks = base.webhooks.filter((one) => findNamesake(live.webhooks, one) === undefined)
  return {
    steps: [
      commands.writeKustomization,
      step(
        "Save MetalLB's objects for the way back, and let kubectl remove their parts that Clarion does not have.",
        save(clarion('plan', '--snapshot'), SNAPSHOT),
        kubectl('apply', 'set-last-applied', '--create-annotation', '-f', SNAPSHOT),
      ),
      ...commands.clearWay,
      step('Apply the kustomization. Keep it for later upgrades.', kubectl('apply', '-k', '.')),
    ],
    stepsBack: [
      step(
        "Stop Clarion's controller, remove what it has written, and restore MetalLB.",
        commands.stopController,
        clarion('leave', '--yes'),
        ...addedWebhooks.map((one) => kubectl('delete', nameOf(one))),
        kubectl('apply', '-f', SNAPSHOT),
      ),
      commands.awaitRollout,
    ],
  }
}

function listOwnerSteps({ owner }: Comparison, commands: Commands): Steps {
  return {
    steps: [
      commands.writeKustomization,
      step('Render it.', save('kubectl kustomize .', RENDERED)),
      ...commands.clearWay,
      step(
        `In ${owner?.name}, replace the content of MetalLB's manifest with that of ${RENDERED}. Keep the file's name, and your own pools, advertisements and Secrets in it; ${NEVER_UNINSTALL}.`,
      ),
    ],
    stepsBack: revertSource(commands),
  }
}

function listChartSteps({ owner, release }: Comparison, commands: Commands): Steps {
  return {
    steps: [
      ...commands.clearWay,
      step(
        `In ${owner?.name ?? 'Helm'}, upgrade the release ${release} to Clarion's chart named metallb (docs/from-metallb.md#migrate-a-helm-release). Set speaker.moveOnCordon to false, so that IPs stay on a cordoned node as they do today; ${NEVER_UNINSTALL}.`,
      ),
    ],
    stepsBack: owner?.manager === 'Helm' ? [step('Follow docs/from-metallb.md#go-back-with-helm')] : revertSource(commands),
  }
}

const revertSource = ({ awaitRollout, clarion }: Commands): readonly Step[] => [
  step('Revert the change of the source.'),
  awaitRollout,
  step('Remove what Clarion has written.', clarion('leave', '--yes')),
]
