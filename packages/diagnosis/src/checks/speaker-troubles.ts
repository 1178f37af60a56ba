/** Finds the troubles of single speakers. Pods and Nodes show most of them, so they are also found if no speaker can be asked. */
import { type SpeakerPodView, standingRemedy } from '@clarion/core'
import { type Evidence, hasOtherAnnouncer } from '../evidence/evidence.ts'
import type { NodeReport } from '../feed/report.ts'
import { findOutsiders } from './gossip-troubles.ts'
import { describeStop, describeUnready } from './pod-words.ts'
import { findCause, type Trouble } from './trouble.ts'

/** A new pod is ready well within this time, so an update is no trouble. */
const STARTS_WITHIN_MS = 30_000
const OTHER_KEY = 'OtherGossipKey: '

type Words = Omit<Trouble, 'name' | 'is'>

/** Each node has one trouble at most: the one that explains its others. */
export function findSpeakerTroubles(evidence: Evidence, found: readonly Trouble[]): readonly Trouble[] {
  const pods = Map.groupBy(evidence.connection.facts.speakers.values(), ({ node }) => node)
  const ofNodes = evidence.speakers.nodes.flatMap((node): readonly Trouble[] => {
    const pod = pods.get(node.name)?.find(({ state }) => state !== 'terminating')
    const words = judgeMachine(node, pod, evidence) ?? judgeSpeaker(node, pod, evidence, found)
    return words === undefined ? [] : [{ ...words, name: node.name, is: 'node' }]
  })
  return [...findOtherKeys(evidence), ...findMissingPods(evidence), ...ofNodes]
}

function judgeMachine(
  { name, lost, links, version }: NodeReport,
  pod: SpeakerPodView | undefined,
  { connection }: Evidence,
): Words | undefined {
  const dark = links.filter(({ carrier }) => carrier === false).map((link) => link.name)
  const gone = { kind: 'lost', state: 'lost', since: lost?.since ?? null } as const
  if (lost !== null && dark.length > 0 && !links.some(({ carrier }) => carrier))
    return { ...gone, message: 'none of its interfaces has a carrier', remedy: standingRemedy('LinksCut') }
  if (version === null && connection.facts.nodes.get(name)?.notReady)
    return {
      ...gone,
      message: 'Kubernetes reports the node as not ready',
      remedy: 'check the node: its power, network and kubelet',
    }
  if (version === null && pod?.stoppedBy !== undefined)
    return { kind: 'speaker', state: 'speaker down', ...describeStop('speaker', pod.stoppedBy, connection.settings) }
  if (lost !== null) return { ...gone, message: 'the other nodes do not hear its speaker', remedy: standingRemedy('NoSpeaker') }
  if (dark.length === 0) return undefined
  const remedy = `${standingRemedy('LinksCut')}, or exclude an unused interface in the ConfigMap metallb-excludel2`
  return { kind: 'link', state: 'link down', message: `there is no carrier on ${dark.join(', ')}`, remedy }
}

function judgeSpeaker(
  { name, missing: all, version }: NodeReport,
  pod: SpeakerPodView | undefined,
  { connection }: Evidence,
  found: readonly Trouble[],
): Words | undefined {
  const state = 'speaker not ready'
  const missing = all.filter((word) => !word.startsWith(OTHER_KEY))
  const isStarting = version === null ? pod?.state === 'starting' : missing.includes('NotSynced')
  if (isStarting && connection.facts.nodesWithoutGossipSecret?.has(name)) {
    const message = 'it waits for the Secret with the gossip key, which the controller creates'
    const remedy = findCause(found, 'no-leader') ? 'repair the controller' : 'wait a minute, then read the log of the controller'
    return { kind: 'gossip-key', state, message, remedy }
  }
  if (missing.length > 0) return { kind: 'speaker', state, ...describeUnready(missing) }
  const isOverdue = pod?.state === 'starting' && Date.now() - (pod.unreadySince ?? 0) > STARTS_WITHIN_MS
  if (!isOverdue || all.length > 0) return undefined
  const readLog = `read its log: kubectl logs -n ${connection.namespace} -l app.kubernetes.io/component=speaker`
  if (version === null) return { kind: 'speaker', state, message: 'its pod is not ready', remedy: readLog }
  const { remedy } = describeStop('speaker', 'Completed', connection.settings)
  return { kind: 'speaker', state, message: 'the speaker works, but its pod is not ready', remedy }
}

/** Speakers read the key when they start. If the others restart before one with a former key, it is left alone. */
function findOtherKeys({ speakers, states = [], connection }: Evidence): readonly Trouble[] {
  const nodes = new Map(Array.from(connection.facts.speakers.values(), ({ ip, node }): [string, string] => [ip, node]))
  const nodeAt = (address: string) => nodes.get(address) ?? address
  const apart = speakers.nodes.flatMap(({ name, missing }) =>
    missing.filter((word) => word.startsWith(OTHER_KEY)).map((word) => [name, nodeAt(word.slice(OTHER_KEY.length))] as const),
  )
  const other = {
    state: 'other gossip key',
    why: 'OtherGossipKey',
    message: 'other speakers cannot read its gossip',
    remedy: 'restart its speaker, and check that it mounts the same Secret as the others',
  }
  const former = {
    state: 'former gossip key',
    message: 'its speaker knows no newer key',
    remedy: 'restart it before any other speaker',
  }
  const onFormerKey = new Set(states.flatMap(({ onFormerKey = [] }) => onFormerKey.map(nodeAt)))
  return [
    ...findOutsiders(apart).map((name): Trouble => ({ kind: 'gossip-key', name, ...other })),
    ...Array.from(onFormerKey, (name): Trouble => ({ kind: 'gossip-key', name, ...former })),
  ]
}

/** An operator keeps speakers off a node on purpose. This does harm only if no second speaker is left for a failover. */
function findMissingPods({ connection, wantedNodes }: Evidence): readonly Trouble[] {
  const { facts, namespace } = connection
  const events = `kubectl -n ${namespace} describe daemonsets`
  const remedy =
    facts.speakers.size === 0
      ? `see the DaemonSet’s events for causes such as PodSecurity: ${events}. If another program announces, delete the advertisements`
      : `add the node’s taints to speaker.tolerations, check speaker.nodeSelector, or read the events: ${events}`
  return listNodesWithoutSpeaker(connection)
    .filter((name) => facts.speakers.size < 2 || wantedNodes?.has(name))
    .map((name) => ({
      kind: 'speaker',
      name,
      is: 'node',
      state: 'no speaker',
      message: 'the DaemonSet has no running pod there',
      remedy,
    }))
}

export function listNodesWithoutSpeaker(connection: Evidence['connection']): readonly string[] {
  const { facts, unread, client } = connection
  const isFolderWithoutPods = client === undefined && facts.speakers.size === 0
  if (unread.has('Pod') || isFolderWithoutPods || hasOtherAnnouncer(connection)) return []
  const served = new Set(Array.from(facts.speakers.values(), ({ node }) => node))
  return [...facts.nodes.keys()].filter((name) => !served.has(name)).sort()
}
