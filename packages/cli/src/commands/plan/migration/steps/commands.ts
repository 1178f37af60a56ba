/** The shell commands and steps that all kinds of migration share. Each word from the cluster is quoted for the shell. */

import { basename } from 'node:path'
import { leaseName } from '@clarion/core'
import { VERSION } from '@clarion/program'
import type { CommonOptions } from '../../../../options.ts'
import { type ClusterCommands, commandsAt, toCommand } from '../../../../output/shell.ts'
import type { Migration, Step } from '../../report.ts'
import type { KubectlCall } from '../installed/difference.ts'
import { pairWorkloads } from '../installed/installed.ts'
import { type AnyObject, nameForKubectl, nameOf } from '../installed/objects.ts'
import type { ReleaseFile, ReleaseFiles } from '../release-files.ts'
import type { SourceChange } from '../source/compare-sets.ts'
import { CRD } from '../source/source.ts'
import { script } from './script.ts'

export interface StepOptions extends Partial<Pick<CommonOptions, 'kubeconfig' | 'context' | 'lbClass'>> {
  readonly image?: string
  readonly files: ReleaseFiles
  readonly hasBgpPeers: boolean
}

export type Steps = Pick<Migration, 'steps' | 'stepsBack'>

export const step = (text: string, ...commands: readonly string[]): Step => ({ text, commands })
export const optionalStep = (text: string, commands: readonly string[]): readonly Step[] =>
  commands.length > 0 ? [{ text, commands }] : []

/**
 * Redirects a command's output to a file that only its owner can read, because it can contain passwords. An existing file is not
 * overwritten, so a repeated step cannot destroy the first snapshot.
 */
export const save = (command: string, file: string): string => `(umask 077; set -o noclobber; ${command} > ${file})`

export interface Commands extends Pick<ClusterCommands, 'kubectl' | 'helm' | 'clarion'> {
  call(call: KubectlCall): string
  /** Runs the kubectl calls that the differences need before the migration. It is empty if there are none. */
  readonly preliminaryFixes: readonly Step[]
  readonly awaitRollout: Step
  readonly awaitClarion: Step
  /** Deletes Clarion's data and objects at the end of a rollback. */
  readonly removeAdded: Step
}

/** Builds commands with the plan's --kubeconfig and --context, so that they go to the cluster that it has read. */
export function commandsFor(change: SourceChange, { kubeconfig, context, lbClass = '' }: StepOptions): Commands {
  const { live, base, differences, source } = change
  const { kubectl, helm, clarion } = commandsAt({ kubeconfig, context, lbClass, namespace: live.namespace })
  const call = ({ args, input }: KubectlCall) =>
    [...(input ? [toCommand(['printf', '%s', JSON.stringify(input)])] : []), kubectl(...args)].join(' | ')
  const leave = clarion('leave', '--yes')
  const leftovers = [...listLeftovers(change).map(nameForKubectl), `Lease/${leaseName(lbClass)}`]
  const workloads = pairWorkloads(live, base).map(({ theirs }) => nameOf(theirs.object))
  const rollouts = workloads.map((name) => kubectl('-n', live.namespace, 'rollout', 'status', name))
  // `rollout status` alone would also succeed if an earlier step had failed and the workloads still ran MetalLB.
  const checks = workloads.flatMap(
    (name) => script`
      (
        ${kubectl('-n', live.namespace, 'get', name)} -o 'jsonpath={..env}' | grep -q CLARION_ ||
        { echo ${toCommand([`${name} does not run Clarion`])}; false; }
      )`,
  )
  return {
    kubectl,
    helm: (...args) => helm('-n', source?.namespace ?? live.namespace, ...args),
    clarion,
    call,
    preliminaryFixes: optionalStep(
      'Apply the fixes that must come first.',
      differences.flatMap((difference) => difference.first ?? []).map(call),
    ),
    awaitRollout: step('Wait for the rollout.', ...rollouts),
    awaitClarion: step('Check that the change has arrived, and wait for the rollout.', ...checks, ...rollouts),
    // `leave` fails while Clarion's controller leads, so the line deletes nothing if an earlier step has failed.
    removeAdded: step(
      "Remove what Clarion has written, and delete its remaining objects. Reservations and quotas go with Clarion's CRDs.",
      `${leave} && ${kubectl('-n', live.namespace, 'delete', '--ignore-not-found', ...leftovers)}`,
    ),
  }
}

/**
 * Lists the objects that the migration adds, and that a rollback must delete itself. MetalLB's CRDs, Secrets, Services and
 * ConfigMaps stay, because the rollback may install a newer MetalLB that uses the same names.
 */
function listLeftovers({ added, source }: SourceChange): readonly AnyObject[] {
  const isPruned = source !== undefined && source.tool.name !== 'Argo CD' // Argo CD prunes only on request.
  return added.filter(({ kind, metadata }) =>
    kind === CRD ? metadata.name.endsWith('.clarion.dev') : !isPruned && !['Secret', 'Service', 'ConfigMap'].includes(kind),
  )
}

export function fetchIfMissing({ path, isMissing }: ReleaseFile, { url }: ReleaseFiles): readonly Step[] {
  if (!isMissing) return []
  const name = basename(path)
  if (url !== undefined) return [step(`Download ${name} of Clarion ${VERSION}.`, toCommand(['curl', '-fsSLO', `${url}/${name}`]))]
  return [step(`Put ${name} from the release of Clarion ${VERSION} at ${path}. In a checkout, npm run release builds it.`)]
}

/** Returns a sentence to append to the step that changes the source. */
export const describeObsolete = ({ obsolete }: SourceChange): string =>
  obsolete.length === 0 ? '' : ` This deletes what only MetalLB needs, including ${obsolete.map(nameOf).join(', ')}.`
