/** The options with which a command finds an installation of Clarion, and the settings that it must share with it. */
import type { ClusterLocation } from '@clarion/program'

/** The options that describe the installation. At an API server their defaults come from its pods. */
export interface Settings {
  /** Clarion's namespace. */
  readonly namespace: string
  /** The namespace of the Services to show. It comes from a -n that does not name Clarion's namespace, unless -A is given. */
  readonly serviceNamespace?: string | undefined
  readonly lbClass: string | undefined
  /** The speakers also announce from nodes with the label node.kubernetes.io/exclude-from-external-load-balancers. */
  readonly ignoreExcludeLB: boolean
  /** The label selector of the speakers' pods. */
  readonly speakerLabels: string
  readonly healthPort: number
}

export interface ClusterOptions extends Settings {
  /** The command only reads the present state, so -n may name the namespace of Services, as for kubectl. */
  readonly acceptsServiceNamespace?: boolean
  readonly allNamespaces?: boolean
  readonly cluster: ClusterLocation
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
  /** A directory with one Unix socket for each node, which leads to the health port of its speaker. */
  readonly speakerSockets?: string
  /** The names of the options that the user has set on the command line. */
  readonly given: ReadonlySet<string>
}

export const USUAL_NAMESPACE = 'metallb-system'
export const DEFAULT_HEALTH_PORT = 17_472
