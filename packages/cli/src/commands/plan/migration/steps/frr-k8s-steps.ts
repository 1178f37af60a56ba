/**
 * Writes the steps that move BGP sessions between frr-k8s and Clarion. frr-k8s runs them outside the speakers' pods, so a rollout
 * of the speakers does not move them.
 *
 *     migration   keep frr-k8s, replace all speakers, hand the sessions over node by node, remove frr-k8s
 *     rollback    restore frr-k8s while OnDelete holds the speakers back, replace them node by node, end OnDelete
 *
 * Each node has its own command, which waits for its sessions. The first failure ends the step, and the step can be repeated.
 *
 * The operator pastes the scripts into a POSIX shell. So each function has its body in ( ): in that subshell, `exit` and
 * variables do not reach the operator's shell. script.ts explains the layout, and test/kubernetes runs the steps.
 */
import { SESSION_PREFIX } from '@clarion/kinds'
import { toCommand } from '../../../../output/shell.ts'
import { someOf } from '../../render.ts'
import type { Step } from '../../report.ts'
import { findWorkload } from '../installed/installed.ts'
import { nameOf } from '../installed/objects.ts'
import { protectObjects, type SourceChange } from '../source/compare-sets.ts'
import { type FrrK8s, isRemoved } from '../source/read-frr-k8s.ts'
import { type Commands, optionalStep, step } from './commands.ts'
import { script } from './script.ts'

/** How long a step waits for a session. A router can refuse a neighbour for some minutes after its session has failed. */
const WAIT_SECONDS = 300
const IF_STUCK = `If a session is not up within ${WAIT_SECONDS / 60} minutes, the commands stop, and the other nodes still serve. Repair it, or take it out of its line, and repeat this step.`
const CONFIGURATIONS = 'frrconfigurations.frrk8s.metallb.io'

/**
 * Returns the steps before the rollout. They let Clarion connect as soon as frr-k8s ends a session, and protect frr-k8s from
 * pruning.
 */
export function keepFrrK8s({ frrK8s, source, live }: SourceChange, { kubectl, call }: Commands): readonly Step[] {
  if (frrK8s === undefined) return []
  const takeOver = step(
    'Let Clarion connect as soon as a session of frr-k8s has ended.',
    kubectl(
      '-n',
      live.namespace,
      'annotate',
      '--overwrite',
      '--field-manager=migration',
      'bgppeers.metallb.io',
      '--all',
      'clarion.dev/take-over=true',
    ),
  )
  const steps = frrK8s.runsSessions ? [takeOver] : []
  if (source === undefined || frrK8s.bundled.length === 0) return steps
  const reason = `Keep frr-k8s, because ${source.tool.name} would delete it with its sessions on all nodes at once.`
  const byHand = `Leave its objects in the source until a step removes them: ${frrK8s.bundled.map(nameOf).join(', ')}.`
  const annotations = protectObjects(frrK8s.bundled, source, frrK8s.namespace).map(call)
  return [...steps, source.tool.keep ? step(reason, ...annotations) : step(`${reason} ${byHand}`)]
}

/** Returns the steps after the rollout: they hand the sessions to Clarion, and remove frr-k8s if nothing else needs it. */
export function leaveFrrK8s({ frrK8s, live, source }: SourceChange, commands: Commands): readonly Step[] {
  if (frrK8s === undefined) return []
  const isStillInSource = isRemoved(frrK8s) && source !== undefined && source.tool.keep === undefined
  return [
    ...(frrK8s.runsSessions ? handOver(frrK8s, live.namespace, commands) : []),
    removeFrrK8s(frrK8s, commands),
    ...(isStillInSource ? [step('Take it out of the source too.')] : []),
  ]
}

/** Returns the step that moves the sessions from frr-k8s to Clarion, node by node. */
function handOver({ namespace, nodes, generated }: FrrK8s, speakerNamespace: string, { kubectl }: Commands): readonly Step[] {
  const defineHandOver = script`
    # hand_over NODE BGPPEER...
    hand_over() (
      node=$1 && shift &&
      # frr-k8s ends the node's sessions when MetalLB's FRRConfiguration is gone.
      ${kubectl('-n', namespace)} delete --ignore-not-found ${CONFIGURATIONS} "metallb-$node" &&
      # Clarion's speaker then connects, and reports each session as a condition.
      for peer; do
        ${kubectl('-n', speakerNamespace)} wait --timeout=${WAIT_SECONDS}s
          "--for=condition=${SESSION_PREFIX}$peer" "configurationstates.metallb.io/speaker-$node" || exit;
      done
    )`
  const handOverNodes = nodes.map(({ name, peers }) => toCommand(['hand_over', name, ...peers]))
  // MetalLB may have left FRRConfigurations for other nodes, such as deleted ones. They would block the removal of frr-k8s.
  const unused = generated.filter(({ node }) => !nodes.some(({ name }) => name === node)).map(({ name }) => name)
  const deleteUnused = kubectl('-n', namespace, 'delete', '--ignore-not-found', CONFIGURATIONS, ...unused)
  return optionalStep(
    `Hand the sessions over without delay, because the routes of frr-k8s are frozen now. Each line names a node and its BGPPeers. ${IF_STUCK}`,
    [...(nodes.length > 0 ? defineHandOver : []), ...handOverNodes, ...(unused.length > 0 ? [deleteUnused] : [])],
  )
}

/**
 * Returns the step that deletes frr-k8s, or says why it stays. The command refuses while any FRRConfiguration exists: then the
 * hand-over is incomplete, or somebody has written a new one since the plan.
 */
function removeFrrK8s(frrK8s: FrrK8s, { kubectl }: Commands): Step {
  const { namespace, bundled, handwritten } = frrK8s
  if (!isRemoved(frrK8s)) {
    const names = someOf(handwritten.map(({ name }) => `FRRConfiguration/${name}`))
    const reason = handwritten.length > 0 ? `for ${names}` : 'because it has its own installation'
    return step(`frr-k8s stays ${reason}. It holds the BFD ports, so Clarion's sessions have no BFD until you remove it.`)
  }
  const deleteIfUnused = script`
    (
      left=$(${kubectl()} get ${CONFIGURATIONS} --all-namespaces -o name) &&
      [ -z "$left" ] || { echo "frr-k8s may still be in use: $left"; false; }
    ) &&
    ${kubectl('-n', namespace)} delete --ignore-not-found ${toCommand(bundled.map(nameOf))}`
  return step(
    'Remove frr-k8s, which frees the BFD ports. Nothing is deleted while an FRRConfiguration is left.',
    ...deleteIfUnused,
  )
}

/** How one tool restores MetalLB. */
export interface Rollback {
  /** Restores everything at once. */
  readonly restore: Step
  /** Restores MetalLB with the update strategy OnDelete, so that Clarion's speaker pods keep running. */
  readonly restoreWithOnDelete: Step
  /** Gives the speakers their usual update strategy back. */
  readonly endOnDelete: Step
}

/**
 * Returns the steps of the rollback. If frr-k8s runs the sessions, they replace the speakers node by node. MetalLB's speakers are
 * Ready without a session, so a rolling update would withdraw all routes before frr-k8s has started.
 */
export function restoreMetalLB(
  { frrK8s, live }: SourceChange,
  commands: Commands,
  { restore, restoreWithOnDelete, endOnDelete }: Rollback,
): readonly Step[] {
  const speaker = findWorkload(live, 'speaker')
  if (!frrK8s?.runsSessions || speaker === undefined) return [restore, commands.awaitRollout]
  const webhooks = frrK8s.bundled.filter(({ kind }) => kind === 'Deployment')
  const awaitWebhooks = webhooks.map((webhook) =>
    commands.kubectl('-n', frrK8s.namespace, 'rollout', 'status', nameOf(webhook), `--timeout=${WAIT_SECONDS}s`),
  )
  const speakers = { namespace: live.namespace, podLabels: speaker.object.spec.selector.matchLabels }
  return [
    step(
      `${restoreWithOnDelete.text} With OnDelete, Clarion's speakers keep their sessions while frr-k8s starts.`,
      ...restoreWithOnDelete.commands,
    ),
    // OnDelete ends in the same step, so a failure on one node also stops the remaining speakers from being rolled.
    step(
      `Replace the speakers node by node. Each line names a node and its routers, so correct the lines if these have changed. ${IF_STUCK} ${endOnDelete.text}`,
      ...awaitWebhooks,
      ...defineHandBack(frrK8s, speakers, commands),
      ...frrK8s.nodes.map(({ name, routers }) => toCommand(['hand_back', name, ...routers])),
      ...endOnDelete.commands,
    ),
    commands.awaitRollout,
  ]
}

type Pods = Pick<FrrK8s, 'namespace' | 'podLabels'>

function selectorOf({ podLabels }: Pods): string {
  const labels = Object.entries(podLabels).map(([key, value]) => `${key}=${value}`)
  return toCommand([labels.join(',')])
}

/** Returns the shell functions that give one node's sessions back to frr-k8s. The last one calls the others, and sets their $node. */
function defineHandBack(frrK8s: FrrK8s, speakers: Pods, { kubectl }: Commands): readonly string[] {
  return script`
    # on_speaker VERB [FLAG...] runs kubectl on the node's speaker pod.
    on_speaker() (
      ${kubectl('-n', speakers.namespace)} "$@" pods -l ${selectorOf(speakers)} "--field-selector=spec.nodeName=$node"
    )

    # on_frr VERB [FLAG...] runs kubectl on the node's frr-k8s pod.
    on_frr() (
      ${kubectl('-n', frrK8s.namespace)} "$@" pods -l ${selectorOf(frrK8s)} "--field-selector=spec.nodeName=$node"
    )

    # replace_speaker deletes the speaker pod, which comes back as MetalLB's. Only Clarion's pod has CLARION_ variables, so a
    # repeated step leaves the finished nodes alone.
    replace_speaker() (
      # The assignment fails if kubectl does. Inside the case, a failure would look like a finished node.
      variables=$(on_speaker get -o 'jsonpath={..env}') &&
      case $variables in *CLARION_*)
        # An initialized pod shows that the node has pulled the images.
        on_frr wait --for=condition=Initialized --timeout=${WAIT_SECONDS}s
        && on_speaker delete --timeout=${WAIT_SECONDS}s
        # If the migration has removed frr-k8s, Clarion got the BFD ports. The restored FRR then needs a restart, because its
        # BFD daemon has aborted.
        ${isRemoved(frrK8s) ? `&& on_frr delete --timeout=${WAIT_SECONDS}s` : ''}
      ;; esac
    )

    # await_session ROUTER queries FRR directly, because a BGPSessionState can be two minutes old, and older releases of
    # frr-k8s write none.
    await_session() (
      end=$(($(date +%s) + ${WAIT_SECONDS})) &&
      until
        answer=$(
          ${kubectl('-n', frrK8s.namespace)} exec "$(on_frr get -o name)" -c frr --
            timeout 10 vtysh -c "show bgp vrf all neighbors $1" 2>&1
        ) &&
        # The session must have been up for 20 s, so 00:00:00 to 00:00:19 do not count. Routes can come seconds after the
        # session, and FRR may reset it once if BFD came up first.
        echo "$answer" | grep 'BGP state = Established' | grep -v 'up for 00:00:[01]';
      do
        [ "$(date +%s)" -lt "$end" ] || { echo "$node has no session with $1: $answer"; exit 1; };
        sleep 2;
      done
    )

    # hand_back NODE ROUTER...
    hand_back() (
      node=$1 && shift &&
      replace_speaker &&
      for router; do await_session "$router" || exit; done
    )`
}

/**
 * The rollback for a tool such as Flux, where the operator reverts the change. `onDeleteSetting` says how to set OnDelete there.
 */
export const revertSource = (onDeleteSetting: string): Rollback => ({
  restore: step('Revert the change of the source, and wait until it is applied.'),
  restoreWithOnDelete: step(
    `Revert the change of the source, and set ${onDeleteSetting} in the same change. Wait until it is applied, but not until it is healthy, and let no tool roll it back.`,
  ),
  endOnDelete: step('Only when all commands have succeeded, take OnDelete out of the source, and wait until that is applied.'),
})
