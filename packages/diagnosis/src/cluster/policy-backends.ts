/** Finds the backends of a Service that a network policy can select. */
import { type Labels, type ListObjects, listEndpointAddresses, listPods, type Named, writeSelector } from './service-objects.ts'

/** Each endpoint of a Service without a selector costs a request, so only this many are looked up. */
const MAX_LOOKED_UP = 5
/** A finished pod, such as that of a Job, keeps its labels and its IP, but gets no traffic. */
const UNFINISHED = 'status.phase!=Succeeded,status.phase!=Failed'

/**
 * The backends as a policy sees them. `pods` is undefined if they could not be listed, and only the labels in `selector` are known
 * then.
 */
export interface Backends {
  readonly selector: Labels
  readonly pods: readonly Labels[] | undefined
}

/**
 * Returns undefined if no backend is on the pod network. The usual CNIs apply no policy of pods to a pod with hostNetwork, and none
 * reaches an endpoint outside the cluster.
 */
export async function findPolicyBackends(
  service: Named,
  selector: Labels,
  nodeIps: readonly string[],
  list: ListObjects,
): Promise<Backends | undefined> {
  // The endpoints show the host's network even to an account that may not list pods.
  const addresses = await listEndpointAddresses(service, list)
  const offNodes = addresses.filter((address) => !nodeIps.includes(address))
  if (addresses.length > 0 && offNodes.length === 0) return undefined

  const labelSelector = writeSelector(selector)
  const hasSelector = labelSelector !== ''
  const queries = hasSelector
    ? [{ labelSelector, fieldSelector: UNFINISHED }]
    : offNodes.slice(0, MAX_LOOKED_UP).map((address) => ({ fieldSelector: `status.podIP=${address},${UNFINISHED}` }))
  const lists = await Promise.all(queries.map((query) => listPods(service.namespace, query, list)))
  if (lists.includes(undefined)) return { selector, pods: undefined }

  const pods = lists.flatMap((some) => some ?? [])
  const onPodNetwork = pods.filter(({ spec }) => spec?.hostNetwork !== true).map(({ metadata }) => metadata.labels)
  // If the selector finds no pod at this moment, its own labels stand for the pods that it will find.
  const awaitsPods = hasSelector && pods.length === 0
  return onPodNetwork.length > 0 || awaitsPods ? { selector, pods: onPodNetwork } : undefined
}
