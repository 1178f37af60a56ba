/** Finds resource limits under which a speaker misses its heartbeats or is killed. Limits that were chosen for MetalLB often are. */
import type { SpeakerPodView } from '@clarion/core'
import type { ClusterFacts } from '@clarion/kube'
import { type Finding, ok, problem } from './finding.ts'

const MIB = 2 ** 20
/** Below one core, the main thread alone can use up the quota, and the kernel then stops the fast worker too. */
const LEAST_CORES = 1
/** A speaker needs the most while it starts (docs/performance.md#limits). */
const LEAST_MIB = 128
const MIB_PER_SERVICE = 192 / 10_000
const ROUNDED_TO_MIB = 16
const MOST_NAMED = 3

export function limitFindings({ speakers, services }: Pick<ClusterFacts, 'speakers' | 'services'>): readonly Finding[] {
  const pods = [...speakers.values()]
  if (pods.length === 0) return []
  const balancers = [...services.values()].filter(({ isLoadBalancer }) => isLoadBalancer).length
  const neededMib = LEAST_MIB + ROUNDED_TO_MIB * Math.round((balancers * MIB_PER_SERVICE) / ROUNDED_TO_MIB)
  const problems = [
    ...findLimitsBelow(LEAST_CORES, pods, (pod) => pod.cpuLimitCores).map(({ limit, nodes }) =>
      problem(
        'limits',
        `the speaker’s CPU limit on ${nodes} is ${Math.round(1_000 * limit)}m: a throttled speaker answers late, and failover takes longer`,
        'remove the CPU limit from speaker.resources, the DaemonSet or the LimitRange, and keep the request',
      ),
    ),
    ...findLimitsBelow(neededMib * MIB, pods, (pod) => pod.memoryLimitBytes).map(({ limit, nodes }) =>
      problem(
        'limits',
        `the speaker’s memory limit on ${nodes} is ${Math.floor(limit / MIB)}Mi: the kernel may kill it while it starts`,
        `raise the memory limit to ${neededMib}Mi or more in speaker.resources, the DaemonSet or the LimitRange`,
      ),
    ),
  ]
  return problems.length > 0 ? problems : [ok('limits', 'no speaker has a CPU or memory limit that is too low')]
}

/** Names each limit once, because the pods of a DaemonSet share theirs. */
function findLimitsBelow(
  least: number,
  pods: readonly SpeakerPodView[],
  limitOf: (pod: SpeakerPodView) => number | undefined,
): readonly { readonly limit: number; readonly nodes: string }[] {
  return [...Map.groupBy(pods, limitOf)].flatMap(([limit, limited]) => {
    if (limit === undefined || limit >= least) return []
    const named = limited.slice(0, MOST_NAMED).map(({ node }) => node)
    const more = limited.length - named.length
    return { limit, nodes: `${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}` }
  })
}
