/**
 * Writes the steps that move BGP sessions between frr-k8s and Clarion. frr-k8s runs them outside the speakers' pods, so a rollout
 * of the speakers does not move them.
 *
 *     migration   keep frr-k8s, replace all speakers, hand the sessions over node by node, remove frr-k8s
 *     rollback    restore frr-k8s while OnDelete holds the speakers back, replace them node by node, end OnDelete
 *
 * Each node has its own command, which waits for its sessions. The first failure ends the step, and the step can be repeated.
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

/** How long a step waits for a session. A router can refuse a neighbour for some minutes after its session has failed. */
const WAIT_SECONDS = 300
const TIMEOUT = `--timeout=${WAIT_SECONDS}s`
/**
 * Filters vtysh's output for a session that has been up for 20 s. Routes can come seconds after the session, and FRR may reset it
 * once if BFD came up first.
 */
const HAS_LASTED = "grep 'BGP state = Established' | grep -v 'up for 00:00:[01]'"
const IF_STUCK = `If a session is not up within ${WAIT_SECONDS / 60} minutes, the commands stop, and the other nodes still serve. Repair it, or take it out of its line, and repeat this step.`
const CONFIGURATIONS = 'frrconfigurations.frrk8s.metallb.io'

/** Defines a shell function. Its body runs in a subshell, so neither its variables nor `exit` reach the operator's shell. */
const shellFunction = (name: string, ...commands: readonly string[]): string => `${name}() (${commands.join(' && ')})`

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

/** For each node, deletes MetalLB's FRRConfiguration, and waits until Clarion's speaker reports its sessions as up. */
function handOver({ namespace, nodes, generated }: FrrK8s, speakerNamespace: string, { kubectl }: Commands): readonly Step[] {
  const remove = (...names: readonly string[]) =>
    kubectl('-n', namespace, 'delete', '--ignore-not-found', CONFIGURATIONS, ...names)
  const awaitPeer = `${kubectl('-n', speakerNamespace, 'wait', TIMEOUT)} "--for=condition=${SESSION_PREFIX}$peer" "configurationstates.metallb.io/speaker-$node"`
  const unusedConfigurations = generated.filter(({ node }) => !nodes.some(({ name }) => name === node))
  const definition = shellFunction(
    'hand_over',
    'node=$1',
    'shift',
    `${remove()} "metallb-$node"`,
    `for peer; do ${awaitPeer} || exit; done`,
  )
  return optionalStep(
    `Hand the sessions over without delay, because the routes of frr-k8s are frozen now. Each line names a node and its BGPPeers. ${IF_STUCK}`,
    [
      ...(nodes.length > 0 ? [definition] : []),
      ...nodes.map(({ name, peers }) => toCommand(['hand_over', name, ...peers])),
      ...(unusedConfigurations.length > 0 ? [remove(...unusedConfigurations.map(({ name }) => name))] : []),
    ],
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
  const list = kubectl('get', CONFIGURATIONS, '--all-namespaces', '-o', 'name')
  return step(
    'Remove frr-k8s, which frees the BFD ports. Nothing is deleted while an FRRConfiguration is left.',
    `(left=$(${list}) && [ -z "$left" ] || { echo "frr-k8s may still be in use: $left"; false; }) && ${kubectl('-n', namespace, 'delete', '--ignore-not-found', ...bundled.map(nameOf))}`,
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
  const speakers = { namespace: live.namespace, podLabels: speaker.object.spec.selector.matchLabels }
  return [
    step(
      `${restoreWithOnDelete.text} With OnDelete, Clarion's speakers keep their sessions while frr-k8s starts.`,
      ...restoreWithOnDelete.commands,
    ),
    // OnDelete ends in the same step, so a failure on one node also stops the remaining speakers from being rolled.
    step(
      `Replace the speakers node by node. Each line names a node and its routers, so correct the lines if these have changed. ${IF_STUCK} ${endOnDelete.text}`,
      ...webhooks.map((webhook) => commands.kubectl('-n', frrK8s.namespace, 'rollout', 'status', nameOf(webhook), TIMEOUT)),
      ...defineHandBack(frrK8s, speakers, commands),
      ...frrK8s.nodes.map(({ name, routers }) => toCommand(['hand_back', name, ...routers])),
      ...endOnDelete.commands,
    ),
    commands.awaitRollout,
  ]
}

type Pods = Pick<FrrK8s, 'namespace' | 'podLabels'>

/**
 * Defines `hand_back NODE ROUTER...`, which replaces one speaker and waits for its sessions. It queries FRR directly, because a
 * BGPSessionState can be two minutes old, and older releases of frr-k8s write none.
 */
function defineHandBack(frrK8s: FrrK8s, speakers: Pods, { kubectl }: Commands): readonly string[] {
  const onNode = ({ namespace, podLabels }: Pods) => {
    const selector = Object.entries(podLabels).map(([key, value]) => `${key}=${value}`)
    return `${kubectl('-n', namespace)} "$@" ${toCommand(['pods', '-l', selector.join()])} "--field-selector=spec.nodeName=$node"`
  }
  const showNeighbor = `${kubectl('-n', frrK8s.namespace, 'exec')} "$(on_frr get -o name)" -c frr -- timeout 10 vtysh -c "show bgp vrf all neighbors $1"`
  const giveUp = '{ echo "$node has no session with $1: $answer"; exit 1; }'
  const replace = [
    `on_frr wait --for=condition=Initialized ${TIMEOUT}`, // An initialized pod shows that the node has pulled the images.
    `on_speaker delete ${TIMEOUT}`,
    // FRR needs a restart, because its BFD daemon has aborted if Clarion held the BFD port.
    ...(isRemoved(frrK8s) ? [`on_frr delete ${TIMEOUT}`] : []),
  ]
  return [
    shellFunction('on_speaker', onNode(speakers)),
    shellFunction('on_frr', onNode(frrK8s)),
    shellFunction(
      'replace_speaker',
      `case $(on_speaker get -o 'jsonpath={..env}') in *CLARION_*) ${replace.join(' && ')};; esac`,
    ),
    shellFunction(
      'await_session',
      `end=$(($(date +%s) + ${WAIT_SECONDS}))`,
      `until answer=$(${showNeighbor} 2>&1) && echo "$answer" | ${HAS_LASTED}; do [ "$(date +%s)" -lt "$end" ] || ${giveUp}; sleep 2; done`,
    ),
    shellFunction('hand_back', 'node=$1', 'shift', 'replace_speaker', 'for router; do await_session "$router" || exit; done'),
  ]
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
