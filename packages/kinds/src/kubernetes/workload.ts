import type { Workload } from '@clarion/core'
import * as z from 'zod'

/** The API server omits the counters that are 0. */
const count = z.int().default(0)

/** apps/v1 DaemonSet and StatefulSet: the fields that show a rolling update. */
const workloadSchema = z.object({
  metadata: z.object({ name: z.string(), generation: count }),
  spec: z.object({ updateStrategy: z.object({ type: z.string().optional() }).prefault({}) }),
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
  const oldPods =
    kind === 'DaemonSet'
      ? status.currentNumberScheduled - status.updatedNumberScheduled
      : status.replicas - status.updatedReplicas
  const mayHaveOldPods = oldPods > 0 || status.observedGeneration < metadata.generation
  return { kind, name: metadata.name, isUpdating: mayHaveOldPods && spec.updateStrategy.type !== 'OnDelete' }
}
