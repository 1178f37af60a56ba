/** Opens the speaker's view of the cluster: a watch cache on the API server, or a folder of manifests for running without Kubernetes. */
import type { Cluster } from '@clarion/cluster'
import { openFolder } from '@clarion/folder'
import { BGP_KINDS, SPEAKER_KINDS } from '@clarion/kinds'
import { type ApiClient, type ApiLog, connectApi, type MetricsReview, metricsReview, openApiCluster } from '@clarion/kube'
import { type Clock, type Log, systemClock, VERSION } from '@clarion/program'
import type { SpeakerFlags } from '../flags.ts'

export interface ClusterConnection {
  readonly cluster: Cluster
  /** Checks whether a bearer token may read the metrics. It is undefined in folder mode, which has no API server to ask. */
  readonly review: ((token: string) => Promise<MetricsReview>) | undefined
}

/** What a speaker needs to watch an API server. The simulation passes its own client, clock and random numbers. */
export interface ServerHost {
  readonly client: ApiClient
  readonly namespace: string
  readonly log: Log
  readonly clock: Clock
  readonly wallNow: () => number
  readonly random: () => number
}

/** Connects to the source of objects that the flags name: the API server, or a folder of manifests. */
export async function connectCluster(flags: SpeakerFlags, namespace: string, log: Log): Promise<ClusterConnection> {
  const location = flags.cluster
  if (location.at === 'folder')
    return { cluster: await openFolder({ ...commonOptions(flags, namespace, log), path: location.path }), review: undefined }
  const client = await connectApi({
    kubeconfig: flags.kubeconfig || undefined,
    env: process.env,
    userAgent: `clarion-speaker/${VERSION}`,
  })
  return connectServer(flags, { client, namespace, log, clock: systemClock, wallNow: Date.now, random: Math.random })
}

export function connectServer(flags: SpeakerFlags, host: ServerHost): ClusterConnection {
  const { client, namespace, log } = host
  return {
    cluster: openApiCluster({
      ...host,
      ...commonOptions(flags, namespace, log),
      kinds: flags.bgp ? [...SPEAKER_KINDS, ...BGP_KINDS] : SPEAKER_KINDS,
      podName: flags['pod-name'] || undefined,
      gossipSecret: flags['ml-secret-name'] || undefined,
    }),
    // `sibling` is a client on the same connection with its own limits, so that a scrape does not wait behind status writes.
    review: metricsReview(client.sibling(), (error) => log.warn('token review failed', { op: 'metrics', error })),
  }
}

const commonOptions = (flags: SpeakerFlags, namespace: string, log: Log) => ({
  writer: `speaker-${flags['node-name']}`,
  namespace,
  speakerSelector: flags['ml-labels'],
  onLog: ({ level, msg, ...fields }: ApiLog) => log[level](msg, fields),
})
