/** Prints commands that are safe to paste: their words are quoted, and they go to the cluster that the user has chosen. */
import { type ClusterOptions, USUAL_NAMESPACE } from '@clarion/diagnosis'

const quoteForShell = (word: string): string => (/^[\w./:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)

export const toCommand = (words: readonly string[]): string => words.map(quoteForShell).join(' ')
export const option = (name: string, value: string | undefined): readonly string[] => (value ? [`--${name}=${value}`] : [])

export interface ClusterCommands {
  kubectl(...args: readonly string[]): string
  helm(...args: readonly string[]): string
  clarion(...args: readonly string[]): string
  /** Adds the options to the commands in sentences. Their authors cannot, because events and conditions have the same texts. */
  aim(text: string): string
  /** Does the same to every text in plain data. */
  aimAll<T>(value: T): T
}

/** The verbs tell a command from a sentence about kubectl. */
const KUBECTL =
  /(?<![\w./-])kubectl(?= (-n |apply -|(annotate|(un)?cordon|create|delete|describe|drain|edit|exec|get|label|logs|patch|rollout|scale) ))/g
/** "Run clarion doctor on a node" means another kubeconfig, and a command with -n has its options already. */
const CLARION =
  /(?<![\w./-])clarion (addresses|diagnose|doctor|explain|netbox|owners|peers|plan|pools)\b(?! (on|in|with your) |[^,;`]* -n )/g

/** Without `given`, the commands always name the namespace and the class. */
export function commandsAt(options: Partial<ClusterOptions>): ClusterCommands {
  const { cluster, kubeconfig, context, namespace = USUAL_NAMESPACE, lbClass, given } = options
  const file = option('kubeconfig', kubeconfig)
  const ofKubectl = [...file, ...option('context', context)]
  const namesNamespace = (given?.has('namespace') ?? true) && options.serviceNamespace === undefined
  const namesClass = given?.has('lbClass') ?? Boolean(lbClass)
  const ofClarion = [
    ...(namesNamespace ? ['-n', namespace] : []),
    ...(namesClass ? [`--lb-class=${lbClass ?? ''}`] : []),
    ...(cluster?.at === 'folder' ? [`--cluster=folder:${cluster.path}`] : ofKubectl),
    ...option('speaker-sockets', options.speakerSockets),
  ]
  const kubectl = (...args: readonly string[]): string => toCommand(['kubectl', ...ofKubectl, ...args])
  const clarion = (...args: readonly string[]): string => toCommand(['clarion', ...args, ...ofClarion])
  // A finished command may quote another one in a patch, which must stay as it is.
  const isAimed = (line: string): boolean => ofKubectl.length > 0 && line.includes(toCommand(ofKubectl))
  const aimLine = (line: string): string =>
    isAimed(line) ? line : line.replace(CLARION, (_, verb: string) => clarion(verb)).replace(KUBECTL, () => kubectl())
  const aim = (text: string): string => text.split('\n').map(aimLine).join('\n')
  return {
    kubectl,
    clarion,
    helm: (...args) => toCommand(['helm', ...file, ...option('kube-context', context), ...args]),
    aim,
    aimAll: (value) => JSON.parse(JSON.stringify(value, (_, field: unknown) => (typeof field === 'string' ? aim(field) : field))),
  }
}
