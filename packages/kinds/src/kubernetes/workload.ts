import type { Workload } from '@clarion/core'
import * as z from 'zod'

/** The API server omits the counters that are 0. */
const count = z.int().default(0)

/** apps/v1 DaemonSet and StatefulSet: the fields that show a rolling update. */
const workloadSchema = z.object({
  metadata: z.object({ name: z.string(), generation: count }),
  spec: z.object({
    replicas: count,
    podManagementPolicy: z.string().optional(),
    updateStrategy: z
      .object({ type: z.string().optional(), rollingUpdate: z.object({ partition: count }).prefault({}) })
      .prefault({}),
  }),
  status: z
    .object({
      observedGeneration: count,
      currentNumberScheduled: count,
      updatedNumberScheduled: count,
      replicas: count,
      updatedReplicas: count,
    })
    .prefault({}),
})

/** Parses a DaemonSet or StatefulSet for early marking. Returns undefined if it is malformed. */
export function readWorkload(kind: Workload['kind'], object: unknown): Workload | undefined {
  const { data } = workloadSchema.safeParse(object)
  if (data === undefined) return undefined
  const { metadata, spec, status } = data
  // With the default policy OrderedReady, a StatefulSet deletes no pod for an update while any is unready.
  const deletesUnready =
    spec.updateStrategy.type !== 'OnDelete' && (kind === 'DaemonSet' || spec.podManagementPolicy === 'Parallel')
  const mayHavePodsToReplace = countPodsToReplace(kind, data) > 0 || status.observedGeneration < metadata.generation
  return { kind, name: metadata.name, isUpdating: deletesUnready && mayHavePodsToReplace }
}

function countPodsToReplace(kind: Workload['kind'], { spec, status }: z.infer<typeof workloadSchema>): number {
  if (kind === 'DaemonSet') return status.currentNumberScheduled - status.updatedNumberScheduled
  // The pods below the partition stay old. A missing pod may be one of them, so the wanted number counts too.
  const fromPartition = Math.max(spec.replicas, status.replicas) - spec.updateStrategy.rollingUpdate.partition
  return Math.min(fromPartition, status.replicas) - status.updatedReplicas
}
