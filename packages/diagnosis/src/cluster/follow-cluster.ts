/** Watches the cluster, or a folder of manifests, for a command that keeps running. It writes nothing. */

import type { Change } from '@clarion/cluster'
import { followFolder } from '@clarion/folder'
import { BGP_KINDS } from '@clarion/kinds'
import { followApi } from '@clarion/kube'
import { CommandRefused, systemClock } from '@clarion/program'
import { reachByForward } from './ask-speakers.ts'
import {
  type ClusterConnection,
  COMMON_KINDS,
  connectClient,
  locateInFolder,
  reachFolderSpeakers,
  readFolder,
  whyUnread,
} from './connection.ts'
import { followLease } from './follow-lease.ts'
import { backsUpServices, locateInstallation } from './installation.ts'
import type { ClusterOptions } from './settings.ts'

/**
 * A connection whose `facts` and `lease` stay up to date. A kind that may not be listed appears in `unread`, and does not fail
 * the command.
 */
export interface LiveConnection extends ClusterConnection {
  /** The context, server or folder: it tells this cluster from the user's others. */
  readonly place: string
  /** The kinds that are listed every 10 s, because they may not be watched. */
  readonly polled: ReadonlySet<string>
  /**
   * Why the API server cannot be used, such as a timeout or refused credentials. Meanwhile `facts` keeps the last known state.
   */
  readonly whyUnreachable: string | undefined
  /** When a poll of the Lease last got a success, a 403 or a 404, in milliseconds since the epoch. */
  readonly answeredAt?: number
}

type OnChange = (change: Change) => void

/** `onChange` is called for each change, also before the promise resolves. */
export function followCluster(options: ClusterOptions, onChange: OnChange): Promise<LiveConnection> {
  const { cluster } = options
  return cluster.at === 'api' ? followApiServer(options, onChange) : followManifests(cluster.path, options, onChange)
}

async function followManifests(path: string, options: ClusterOptions, onChange: OnChange): Promise<LiveConnection> {
  const settings = await locateInFolder(path, options)
  const { namespace, speakerLabels: speakerSelector } = settings
  const watch = await readFolder(path, () => followFolder({ path, namespace, speakerSelector }, onChange))
  return {
    ...watch,
    ...reachFolderSpeakers(options, () => watch.facts.speakers.values()),
    name: `folder ${path}`,
    namespace,
    place: path,
    settings,
    unknownNames: [],
    client: undefined,
    lease: undefined,
    whyUnreachable: undefined,
  }
}

async function followApiServer(options: ClusterOptions, onChange: OnChange): Promise<LiveConnection> {
  const client = await connectClient(options, { follows: true })
  const resources: { close(): void }[] = [client]
  const close = () => {
    for (const resource of resources.toReversed()) resource.close()
  }
  try {
    const { installation, settings } = await locateInstallation(client, options)
    const { namespace, speakerLabels: speakerSelector, healthPort: port } = settings
    const leader = await followLease(client, settings, systemClock, () => onChange({ kind: 'health' }))
    resources.push(leader)
    if (leader.whyUnreachable !== undefined) throw new CommandRefused(leader.whyUnreachable)
    const kinds = [...COMMON_KINDS, ...BGP_KINDS, 'ConfigurationState' as const]
    const watchOptions = { client, kinds, namespace, speakerSelector, backsUpServices: backsUpServices(installation) }
    const watch = await followApi(watchOptions, onChange)
    resources.push(watch)
    // When the API server answers a poll of the Lease after an outage or a long pause, the watches may be half-open, so list
    // again.
    leader.onReturn = watch.relist
    return {
      ...watch,
      ...reachByForward({ client, namespace, port, pods: () => watch.facts.speakers.values() }),
      name: 'the cluster',
      // Without a kubeconfig context, use the server's host. `dialling('')` returns its URL, and does not connect to it.
      place: client.context ?? new URL((await client.dialling('')).url).host,
      namespace,
      settings,
      unknownNames: [],
      client,
      installation,
      get lease() {
        return leader.lease
      },
      get answeredAt() {
        return leader.answeredAt
      },
      get whyUnreachable() {
        // A broken watch of Services shows an outage sooner than the next request for the Lease.
        const services = watch.unread.get('Service')
        return leader.whyUnreachable ?? (services?.why === 'Unavailable' ? whyUnread(services) : undefined)
      },
      close,
    }
  } catch (error) {
    close()
    throw error
  }
}
