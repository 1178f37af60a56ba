/** Finds resource limits under which a speaker misses its heartbeats or is killed. It also finds a LAN with too many speakers. */

import type { ClusterFacts } from '@clarion/cluster'
import type { SpeakerPodView, SpeakerState } from '@clarion/core'
import { nameSome } from '../../cluster/speaker-answers.ts'
import { type Finding, ok, problem } from '../finding.ts'

const MIB = 2 ** 20
/**
 * Below one core, the speaker's main thread can use up the CPU quota. The kernel then also stops the thread that sends
 * heartbeats.
 */
const MIN_CORES = 1
/** The memory that a pod needs in an empty cluster. docs/production.md#size-the-pods adds 16Mi as room for full caches. */
const MIN_MIB = 128
const MIB_PER_SERVICE = 192 / 10_000
const MIB_PER_NODE = 16 / 1_000
/** Memory also grows with Services times nodes, because each Service has its own ranking of all nodes. */
const MIB_PER_SERVICE_AND_NODE = 16 / 100_000
const MAX_SPEAKERS_PER_LAN = 250
const ROUNDED_TO_MIB = 16

type HeartbeatReport = Pick<SpeakerState, 'node' | 'heartbeatsFrom'>

/** Estimates the lowest safe memory limit for this cluster. Below it, the kernel may kill a pod while it starts. */
export function estimateMemoryMib({ services, nodes: { size: nodeCount } }: Pick<ClusterFacts, 'services' | 'nodes'>): number {
  const balancers = [...services.values()].filter(({ isLoadBalancer }) => isLoadBalancer).length
  const furtherMib = balancers * MIB_PER_SERVICE + nodeCount * (MIB_PER_NODE + balancers * MIB_PER_SERVICE_AND_NODE)
  return MIN_MIB + ROUNDED_TO_MIB * Math.round(furtherMib / ROUNDED_TO_MIB)
}

export function limitFindings(
  { speakers, services, nodes }: Pick<ClusterFacts, 'speakers' | 'services' | 'nodes'>,
  states: readonly HeartbeatReport[] = [],
): readonly Finding[] {
  const pods = [...speakers.values()]
  if (pods.length === 0) return []
  const neededMib = estimateMemoryMib({ services, nodes })
  const problems = [
    ...findLimitsBelow(MIN_CORES, pods, (pod) => pod.cpuLimitCores).map(({ limit, nodes }) =>
      problem(
        `the speaker’s CPU limit on ${nodes} is ${Math.round(1_000 * limit)}m: a throttled speaker answers late, and failover takes longer`,
        'remove the CPU limit from speaker.resources, the DaemonSet or the LimitRange, and keep the request',
      ),
    ),
    ...findLimitsBelow(neededMib * MIB, pods, (pod) => pod.memoryLimitBytes).map(({ limit, nodes }) =>
      problem(
        `the speaker’s memory limit on ${nodes} is ${Math.floor(limit / MIB)}Mi: the kernel may kill it while it starts`,
        `raise the memory limit to ${neededMib}Mi or more in speaker.resources, the DaemonSet or the LimitRange`,
      ),
    ),
    ...findCrowdedLan(states),
  ]
  const reminder =
    pods.length > MAX_SPEAKERS_PER_LAN ? `; at most ${MAX_SPEAKERS_PER_LAN} of the ${pods.length} speakers may share a LAN` : ''
  return problems.length > 0 ? problems : [ok(`no speaker has a CPU or memory limit that is too low${reminder}`)]
}

/** Finds a speaker that hears too many others. The number of pods would not show that, because they may be on many LANs. */
function findCrowdedLan(states: readonly HeartbeatReport[]): readonly Finding[] {
  const countHeard = ({ heartbeatsFrom: heard }: HeartbeatReport): number =>
    heard === undefined ? 0 : heard.items.length + heard.more
  const crowded = states.find((state) => countHeard(state) >= MAX_SPEAKERS_PER_LAN)
  if (crowded === undefined) return []
  return [
    problem(
      `${crowded.node} hears ${countHeard(crowded)} other speakers: with more than ${MAX_SPEAKERS_PER_LAN} on a LAN, failover is slow and a crashed speaker’s IPs move`,
      'choose fewer nodes with speaker.nodeSelector',
    ),
  ]
}

/** Returns each limit below `min` once, with the nodes that have it, because the pods of a DaemonSet share their limits. */
function findLimitsBelow(
  min: number,
  pods: readonly SpeakerPodView[],
  limitOf: (pod: SpeakerPodView) => number | undefined,
): readonly { readonly limit: number; readonly nodes: string }[] {
  return [...Map.groupBy(pods, limitOf)].flatMap(([limit, limited]) => {
    if (limit === undefined || limit >= min) return []
    return { limit, nodes: nameSome(limited.map(({ node }) => node)) }
  })
}
