/** Reads a snapshot of the cluster for a command, from an API server or from a folder of manifests. It writes nothing. */

import { stat } from 'node:fs/promises'
import type { ClusterFacts, Unread } from '@clarion/cluster'
import { type LeaseView, leaseName, type SpeakerPodView } from '@clarion/core'
import { objectsOf, readManifests, readSources, type Sources } from '@clarion/folder'
import { isBgpKind, isPlainObject, manifestWarnings, OPTIONAL_KINDS, type WatchedKind } from '@clarion/kinds'
import { type ApiClient, connectApi, leasePort, NoKubeconfig, readApi } from '@clarion/kube'
import { CommandRefused, VERSION } from '@clarion/program'
import { reachByForward, reachBySockets, reachLocalSpeaker, type SpeakerAccess } from './ask-speakers.ts'
import { backsUpServices, type Installation, locateInstallation, mayNameServices, scopeOf, whyAssumed } from './installation.ts'
import { adviseOnMissingCrd } from './missing-crd.ts'
import type { ClusterOptions, Settings } from './settings.ts'

export interface ClusterConnection extends SpeakerAccess {
  /** How messages refer to the source: "the cluster" or "folder PATH". */
  readonly name: string
  /** Clarion's namespace. */
  readonly namespace: string
  readonly facts: ClusterFacts
  /** The kinds that could not be read, each with the reason. An optional kind that is absent may count as empty instead. */
  readonly unread: ReadonlyMap<string, Unread>
  /** Warnings about a folder's manifests, such as unknown kinds and fields. Only `connectCluster` looks for them. */
  readonly unknownNames: readonly string[]
  /** The Lease of the controllers' leader election. It is undefined for a folder, and if the Lease cannot be read. */
  readonly lease: LeaseView | 'absent' | undefined
  /** The client is undefined for a folder. */
  readonly client: ApiClient | undefined
  /** The pods of the controller and the speakers. It is undefined for a folder. */
  readonly installation?: Installation
  /** The flags of the installation, unless the user has given others. */
  readonly settings: Settings
  close(): void
}

/** The kinds from which the controller decides. If one cannot be listed, no Service's IP can be explained. */
export const REQUIRED_KINDS: readonly WatchedKind[] = [
  'Service',
  'IPAddressPool',
  'L2Advertisement',
  'AddressClaim',
  'AddressReservation',
  'AddressQuota',
  'Namespace',
]
const ANNOUNCEMENT_KINDS: readonly WatchedKind[] = ['EndpointSlice', 'Node', 'Pod', 'ServiceL2Status']
/** The kinds that describe the cluster's own networks, which a pool should not overlap. */
const CLUSTER_NETWORK_KINDS: readonly WatchedKind[] = ['ServiceCIDR']
/** The kinds that `connectCluster` lists at an API server, besides those that a command adds. */
export const COMMON_KINDS = [...REQUIRED_KINDS, ...ANNOUNCEMENT_KINDS, ...CLUSTER_NETWORK_KINDS]
const LEASE_TIMEOUT_MS = 30_000

/** Returns a needed kind that the user may not list. */
export const findForbidden = ({ unread }: ClusterConnection): Unread | undefined =>
  REQUIRED_KINDS.map((kind) => unread.get(kind)).find((failure) => failure?.why === 'Forbidden')

/**
 * Returns the namespace that kubectl takes if none is named. In a pod that is the pod's own, except in Clarion's namespace: a person who
 * runs the command there with `kubectl exec` applies the manifests from somewhere else.
 */
export function findContextNamespace({ client, namespace }: ClusterConnection): string {
  const isInOwnPod = client?.context === undefined && client?.namespace === namespace
  return (isInOwnPod ? undefined : client?.namespace) || 'default'
}

export interface KindsToRead {
  /** Kinds to list in addition to COMMON_KINDS. */
  readonly also?: readonly WatchedKind[]
  /** Those of COMMON_KINDS that the command does not use. */
  readonly without?: readonly WatchedKind[]
  /** Those of REQUIRED_KINDS whose CRD may be missing. Otherwise a missing one refuses the command. */
  readonly mayMiss?: readonly WatchedKind[]
  /** The command itself decides what to do if it may not list a needed kind. */
  readonly mayBeForbidden?: boolean
}

export async function connectCluster(options: ClusterOptions, reading: KindsToRead = {}): Promise<ClusterConnection> {
  if (options.cluster.at === 'api') return connectApiServer(options, reading)
  const { path } = options.cluster
  const settings = await locateInFolder(path, options)
  return { ...(await connectFolder(path, { ...options, ...settings })), settings, unknownNames: await unknownNamesIn(path) }
}

/**
 * Finds Clarion's namespace in a folder. If the namespace of -n has no pool and another one has, that other one is Clarion's, and
 * -n selects Services.
 */
export async function locateInFolder(path: string, options: ClusterOptions): Promise<Settings> {
  if (!mayNameServices(options)) return options
  const { facts } = await connectFolder(path, options)
  // Objects outside the assumed namespace are refused, and their faults name the namespace that they are in.
  const [other] = facts.config.pools.length > 0 ? [] : facts.faults.flatMap(({ foundIn }) => foundIn ?? [])
  return other === undefined ? options : { ...options, namespace: other, serviceNamespace: scopeOf(options) }
}

/** Lists the unknown kinds and fields in a folder. Services are left out, because each ServiceView reports its own. */
async function unknownNamesIn(path: string): Promise<readonly string[]> {
  const { objects } = objectsOf(await readFiles([path]))
  return objects.filter((object) => !(isPlainObject(object) && object.kind === 'Service')).flatMap(manifestWarnings)
}

/** Reads manifests from files and folders. The path `-` means standard input. */
export async function readFiles(paths: readonly string[], maxBytes?: number): Promise<Sources> {
  return readSources(paths, maxBytes).catch((error: NodeJS.ErrnoException) => {
    throw new CommandRefused(`${error.path ?? paths.join(', ')} cannot be read: ${error.message}.`)
  })
}

/** With a folder of manifests, speakers are reached by Unix sockets if the user names them, or else only on this machine. */
export const reachFolderSpeakers = (
  { speakerSockets, healthPort }: ClusterOptions,
  pods: () => Iterable<SpeakerPodView>,
): SpeakerAccess => (speakerSockets === undefined ? reachLocalSpeaker(healthPort) : reachBySockets(speakerSockets, pods))

/** Calls `read` if the path is a folder, and turns each failure into a CommandRefused. */
export async function readFolder<T>(path: string, read: () => Promise<T>): Promise<T> {
  const refusal = (why: string) => new CommandRefused(`The folder ${path} cannot be read: ${why}.`)
  const stats = await stat(path).catch(() => undefined)
  if (stats === undefined) throw refusal('it is not there')
  if (!stats.isDirectory()) throw refusal('it is a file')
  return read().catch((error: unknown) => {
    throw refusal(error instanceof Error ? error.message : String(error))
  })
}

export async function connectFolder(path: string, options: ClusterOptions): Promise<ClusterConnection> {
  const { namespace, speakerLabels: speakerSelector } = options
  const facts = await readFolder(path, () => readManifests(path, { namespace, speakerSelector }))
  return {
    name: `folder ${path}`,
    settings: options,
    namespace,
    facts,
    unread: new Map(),
    unknownNames: [],
    ...reachFolderSpeakers(options, () => facts.speakers.values()),
    lease: undefined,
    client: undefined,
    close() {},
  }
}

/** Creates the API client. With `follows`, for a command that watches, it gives up on a dead server sooner. */
export function connectClient({ kubeconfig, context }: ClusterOptions, { follows = false } = {}): Promise<ApiClient> {
  const userAgent = `clarion-cli/${VERSION}`
  return connectApi({ kubeconfig, context, env: process.env, interactive: true, isPatient: !follows, userAgent }).catch(
    refuseCluster,
  )
}

async function connectApiServer(options: ClusterOptions, reading: KindsToRead): Promise<ClusterConnection> {
  const { also = [], without = [], mayMiss = [], mayBeForbidden = false } = reading
  const client = await connectClient(options)
  try {
    const { installation, settings } = await locateInstallation(client, options)
    const { namespace, speakerLabels, healthPort, lbClass } = settings
    const kinds = [...COMMON_KINDS, ...also].filter((kind) => !without.includes(kind))
    const optional = [...OPTIONAL_KINDS, ...mayMiss]
    const [{ facts, unread }, lease] = await Promise.all([
      readApi({ client, kinds, namespace, speakerSelector: speakerLabels, backsUpServices: backsUpServices(installation) }),
      readLease(client, namespace, lbClass),
    ])
    const isTolerated = ({ unread: kind, why }: Unread): boolean =>
      (why === 'Missing' && optional.includes(kind)) || (why === 'Forbidden' && mayBeForbidden)
    const missing = unread.find((failure) => REQUIRED_KINDS.includes(failure.unread) && !isTolerated(failure))
    if (missing !== undefined) throw new CommandRefused(whyUnread(missing, installation))
    return {
      name: 'the cluster',
      namespace,
      facts,
      unread: new Map(unread.map((failure) => [failure.unread, failure])),
      unknownNames: [],
      ...reachByForward({ client, namespace, port: healthPort, pods: () => facts.speakers.values() }),
      lease,
      client,
      installation,
      settings,
      close: () => client.close(),
    }
  } catch (error) {
    client.close()
    throw error
  }
}

function refuseCluster(error: unknown): never {
  const why = error instanceof Error ? error.message : String(error)
  const remedy =
    error instanceof NoKubeconfig ? ' Name one with --kubeconfig, or a folder of manifests with --cluster folder:PATH.' : ''
  throw new CommandRefused(`No cluster can be found: ${why}.${remedy}`)
}

/** Tells the user why a kind could not be listed, and the fix if there is one. */
export function whyUnread({ unread: kind, why, message }: Unread, installation?: Installation): string {
  switch (why) {
    case 'Forbidden':
      return `${mayNotList(kind, message)}: the role clarion-view (docs/command-line.md#rights) allows it (${message}).`
    case 'Unauthorized':
      return `The API server does not know you: ${message}.`
    case 'Missing':
      return `The API server knows no ${kind}: ${adviseOnMissingCrd(kind, installation?.programs)}.`
    case 'Unavailable':
    case 'NotRead':
      return `The API server cannot be reached: ${message}.`
  }
}

/**
 * Returns a message for each thing that could not be read. BGP kinds are left to `whyUnchecked`. A missing ServiceCIDR is normal
 * on old API servers.
 */
export function listUnread({ unread, installation }: ClusterConnection): readonly string[] {
  const isWorthReporting = ({ unread: kind, why }: Unread): boolean =>
    !isBgpKind(kind) && !(why === 'Missing' && kind === 'ServiceCIDR')
  const kindMessages = [...unread.values()].filter(isWorthReporting).map((failure) => whyUnread(failure, installation))
  return [whyAssumed(installation) ?? [], kindMessages].flat()
}

/** Names the ServiceAccount if one was refused, as in a pod. The user's own kubeconfig then probably has more permissions. */
function mayNotList(kind: string, message: string): string {
  const account = /"system:serviceaccount:([^"]+)"/.exec(message)?.[1]
  if (account === undefined) return `You may not list ${kind} objects`
  return `The account ${account} may not list ${kind} objects; run clarion with your own kubeconfig, or bind a role to it`
}

async function readLease(client: ApiClient, namespace: string, lbClass: string | undefined): Promise<ClusterConnection['lease']> {
  const name = leaseName(lbClass ?? '')
  const requestLease = leasePort({ client, namespace, name, wallNow: Date.now, onTrouble() {} })
  const answer = await requestLease({ do: 'read' }, LEASE_TIMEOUT_MS)
  return 'lease' in answer ? answer.lease : undefined
}
