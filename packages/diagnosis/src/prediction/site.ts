/** A `Site` is the model of the cluster from which outages are predicted: its objects, Clarion's flags, and the control plane. */
import {
  type AnnounceFacts,
  believedHealth,
  type Configuration,
  DEFAULT_MOVE_POLICY,
  GOSSIP_MOVE_POLICY,
  type HealthByNode,
  type MovePolicy,
  type PodChoice,
  type ServiceKey,
  stoppedSpeakers,
} from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import { toAnnounceFacts } from '../cluster/decide.ts'
import type { InstalledProgram } from '../cluster/installation.ts'
import type { Backends } from './read-backends.ts'

const CONTROL_PLANE_LABELS = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master']
const ETCD_LABEL = 'node-role.kubernetes.io/etcd'

export interface Site {
  readonly connection: ClusterConnection
  readonly facts: AnnounceFacts
  readonly health: HealthByNode
  readonly backends: Backends
  /** The running speakers by node. Those on NotReady nodes are left out, unless `describeSite` got them as `revived`. */
  readonly speakers: ReadonlyMap<string, InstalledProgram>
  readonly controllers: readonly InstalledProgram[]
  /** The nodes that run an API server, and those that run etcd, as far as their role labels show. */
  readonly controlPlanes: readonly string[]
  readonly etcdMembers: readonly string[]
  /** A cache of the pods that the controller would mark NotReady, by namespace and dead node. marking.ts fills it. */
  readonly markedPods: Map<string, ReadonlyMap<ServiceKey, readonly PodChoice[]>>
}

/** Builds the model. Pods on NotReady nodes are left out, except on the nodes in `revived`. */
export function describeSite(
  connection: ClusterConnection,
  config: Configuration,
  backends: Backends,
  revived?: ReadonlySet<string>,
): Site {
  const { nodes } = connection.facts
  const stopped = stoppedSpeakers(connection.facts.speakers)
  const livingPrograms =
    connection.installation?.programs.filter(({ node }) => nodes.get(node)?.notReady === false || revived?.has(node)) ?? []
  const speakers = livingPrograms.filter(({ role, node }) => role === 'speaker' && !stopped.has(node))
  const listNodesWithLabel = (labels: readonly string[]) =>
    [...nodes.values()].filter((node) => labels.some((label) => node.labels.has(label))).map(({ name }) => name)
  const controlPlanes = listNodesWithLabel(CONTROL_PLANE_LABELS)
  const etcdMembers = listNodesWithLabel([ETCD_LABEL])
  return {
    connection,
    facts: toAnnounceFacts(connection, config),
    health: believedHealth(connection.facts),
    backends,
    speakers: new Map(speakers.map((speaker) => [speaker.node, speaker])),
    controllers: livingPrograms.filter(({ role }) => role === 'controller'),
    controlPlanes,
    etcdMembers: etcdMembers.length > 0 ? etcdMembers : controlPlanes, // kubeadm gives etcd no label of its own
    markedPods: new Map(),
  }
}

/** Whether Kubernetes stops with this node: it has the last API server, or etcd loses its majority. */
export function stopsControlPlane({ facts, controlPlanes, etcdMembers }: Site, dead: string): boolean {
  const countLeft = (nodes: readonly string[]) => nodes.filter((name) => name !== dead && !facts.nodes.get(name)?.notReady).length
  const isLastServer = controlPlanes.includes(dead) && countLeft(controlPlanes) === 0
  return isLastServer || (etcdMembers.includes(dead) && 2 * countLeft(etcdMembers) <= etcdMembers.length)
}

/** Reads a boolean flag, or else the environment variable. Returns undefined if neither is set. */
export function readSwitch(program: InstalledProgram | undefined, flag: string, variable = ''): boolean | undefined {
  const value = program?.flags.get(flag) ?? program?.env.get(variable)
  return value ? /^(1|t|true)$/i.test(value) : undefined
}

export const sendsHeartbeats = (speaker: InstalledProgram | undefined): boolean =>
  speaker?.isClarion === true && readSwitch(speaker, 'fast-failure-detection', 'CLARION_FAST_FAILURE_DETECTION') !== false

/** Reads when the installed speakers move an address from a node that serves it. Without a speaker, it assumes the defaults. */
export function readMovePolicy(programs: readonly InstalledProgram[] = []): MovePolicy {
  const speaker = programs.find(({ role }) => role === 'speaker')
  if (speaker === undefined) return DEFAULT_MOVE_POLICY
  if (!sendsHeartbeats(speaker)) return GOSSIP_MOVE_POLICY
  const movesOnCordon = readSwitch(speaker, 'move-on-cordon', 'CLARION_MOVE_ON_CORDON') === true
  const returnAfter = speaker.flags.get('failover-return-after') ?? speaker.env.get('CLARION_FAILOVER_RETURN_AFTER')
  if (!returnAfter || returnAfter === 'preferred') return { failback: 'Preferred', movesOnCordon }
  return { failback: returnAfter === 'never' ? 'Never' : 'ByHash', movesOnCordon }
}
