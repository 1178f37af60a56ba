/** Prints commands that are safe to paste: their words are quoted, and they go to the cluster that the user has chosen. */
import { type ClusterOptions, USUAL_NAMESPACE } from '@clarion/diagnosis'

const quoteForShell = (word: string): string => (/^[\w./:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)

export const toCommand = (words: readonly string[]): string => words.map(quoteForShell).join(' ')
export const option = (name: string, value: string | undefined): readonly string[] => (value ? [`--${name}=${value}`] : [])

export interface ClusterCommands {
  kubectl(...args: readonly string[]): string
  helm(...args: readonly string[]): string
  clarion(...args: readonly string[]): string
  /**
   * Adds the user's options to the commands that it recognizes in a text: "run kubectl get pods" becomes "run kubectl
   * --context=prod get pods". This happens at output time, because Events and conditions share these texts.
   */
  aim(text: string): string
  /** Returns a copy of JSON data in which `aim` is applied to every string. */
  aimAll<T>(value: T): T
}

/** Matches "kubectl" where it begins a command. The following verb distinguishes that from a sentence about kubectl. */
const KUBECTL_COMMAND =
  /(?<![\w./-])kubectl(?= (-n |apply -|(annotate|(un)?cordon|create|delete|describe|drain|edit|exec|get|label|logs|patch|rollout|scale) ))/g
/**
 * Matches "clarion COMMAND". It skips phrases like "clarion doctor on a node", where another kubeconfig applies, and commands
 * with -n, which have their options already.
 */
const CLARION_COMMAND =
  /(?<![\w./-])clarion (addresses|diagnose|doctor|explain|netbox|owners|peers|plan|pools)\b(?! (on|in|with your) |[^,;`]* -n )/g

/**
 * Returns builders of commands for the cluster of `options`. A clarion command repeats -n and --lb-class if the user has typed
 * them (`options.given`), but not a -n that names a namespace of Services. Without `given`, it names Clarion's namespace, and the
 * class if there is one.
 */
export function commandsAt(options: Partial<ClusterOptions>): ClusterCommands {
  const { cluster, kubeconfig, context, namespace = USUAL_NAMESPACE, lbClass, given } = options
  const kubeconfigFlag = option('kubeconfig', kubeconfig)
  const kubectlFlags = [...kubeconfigFlag, ...option('context', context)]
  const namesNamespace = (given?.has('namespace') ?? true) && options.serviceNamespace === undefined
  const namesClass = given?.has('lbClass') ?? Boolean(lbClass)
  const clarionFlags = [
    ...(namesNamespace ? ['-n', namespace] : []),
    ...(namesClass ? [`--lb-class=${lbClass ?? ''}`] : []),
    ...(cluster?.at === 'folder' ? [`--cluster=folder:${cluster.path}`] : kubectlFlags),
    ...option('speaker-sockets', options.speakerSockets),
  ]
  const kubectl = (...args: readonly string[]): string => toCommand(['kubectl', ...kubectlFlags, ...args])
  const clarion = (...args: readonly string[]): string => toCommand(['clarion', ...args, ...clarionFlags])
  // A line that has the flags already is left alone, because it may quote another command inside a patch.
  const hasFlags = (line: string): boolean => kubectlFlags.length > 0 && line.includes(toCommand(kubectlFlags))
  const aimLine = (line: string): string =>
    hasFlags(line)
      ? line
      : line.replace(CLARION_COMMAND, (_, verb: string) => clarion(verb)).replace(KUBECTL_COMMAND, () => kubectl())
  const aim = (text: string): string => text.split('\n').map(aimLine).join('\n')
  return {
    kubectl,
    clarion,
    helm: (...args) => toCommand(['helm', ...kubeconfigFlag, ...option('kube-context', context), ...args]),
    aim,
    aimAll: (value) => JSON.parse(JSON.stringify(value, (_, field: unknown) => (typeof field === 'string' ? aim(field) : field))),
  }
}
