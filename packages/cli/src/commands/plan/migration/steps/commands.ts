/** The parts from which the steps are made. Each word from the cluster is quoted for the shell. */
import { leaseName } from '@clarion/core'
import type { CommonOptions } from '../../../../options.ts'
import type { Migration, Step } from '../../report.ts'
import { type KubectlCall, toCommand } from '../installed/difference.ts'
import { pairWorkloads } from '../installed/installed.ts'
import { nameForKubectl, nameOf } from '../installed/objects.ts'
import type { SourceChange } from '../source/compare-sets.ts'

export interface StepOptions extends Partial<Pick<CommonOptions, 'kubeconfig' | 'context' | 'lbClass'>> {
  readonly image?: string
  readonly hasBgpPeers: boolean
}

export type Steps = Pick<Migration, 'steps' | 'stepsBack'>

export const step = (text: string, ...commands: readonly string[]): Step => ({ text, commands })
export const optionalStep = (text: string, commands: readonly string[]): readonly Step[] =>
  commands.length > 0 ? [{ text, commands }] : []
export const option = (name: string, value: string | undefined): readonly string[] => (value ? [`--${name}=${value}`] : [])

/** The file can hold passwords. It never replaces another one, such as the first snapshot. */
export const save = (command: string, file: string): string => `(umask 077; set -o noclobber; ${command} > ${file})`

export interface Commands {
  kubectl(...args: readonly string[]): string
  helm(...args: readonly string[]): string
  clarion(...args: readonly string[]): string
  call(call: KubectlCall): string
  readonly clearWay: readonly Step[]
  readonly awaitRollout: Step
  readonly leave: Step
  readonly removeAdded: Step
}

/** Every command goes to the cluster that the plan has read. */
export function commandsFor(change: SourceChange, { kubeconfig, context, lbClass = '' }: StepOptions): Commands {
  const { live, base, differences, source, added } = change
  const file = option('kubeconfig', kubeconfig)
  const cluster = [...file, ...option('context', context)]
  const kubectl = (...args: readonly string[]) => toCommand(['kubectl', ...cluster, ...args])
  const clarion = (...args: readonly string[]) =>
    toCommand(['clarion', ...args, '-n', live.namespace, ...option('lb-class', lbClass), ...cluster])
  const call = ({ args, input }: KubectlCall) =>
    [...(input ? [toCommand(['printf', '%s', JSON.stringify(input)])] : []), kubectl(...args)].join(' | ')
  const leave = clarion('leave', '--yes')
  const leftovers = [...added.map(nameForKubectl), `Lease/${leaseName(lbClass)}`]
  return {
    kubectl,
    helm: (...args) =>
      toCommand(['helm', ...file, ...option('kube-context', context), '-n', source?.namespace ?? live.namespace, ...args]),
    clarion,
    call,
    clearWay: optionalStep('Apply the fixes that must come first.', differences.flatMap((one) => one.first ?? []).map(call)),
    awaitRollout: step(
      'Wait for the rollout.',
      ...pairWorkloads(live, base).map(({ theirs }) => kubectl('-n', live.namespace, 'rollout', 'status', nameOf(theirs.object))),
    ),
    leave: step('Remove what Clarion has written.', leave),
    // `leave` fails while Clarion's controller leads, so the line deletes nothing if an earlier step has failed.
    removeAdded: step(
      "Delete the objects that the migration has added, if any are left. Reservations and quotas go with Clarion's CRDs.",
      `${leave} && ${kubectl('-n', live.namespace, 'delete', '--ignore-not-found', ...leftovers)}`,
    ),
  }
}

export const revertSource = ({ awaitRollout, leave }: Commands): readonly Step[] => [
  step('Revert the change of the source, and wait until it is applied.'),
  awaitRollout,
  leave,
]

/** Returns a sentence to append to the step that changes the source. */
export const tellObsolete = ({ obsolete }: SourceChange): string =>
  obsolete.length === 0 ? '' : ` This deletes what only MetalLB needs, including ${obsolete.map(nameOf).join(', ')}.`
