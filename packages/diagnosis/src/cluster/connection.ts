/** The cluster for a command: read once, never written. */

import { stat } from 'node:fs/promises'
import type { ClusterFacts, Unread } from '@clarion/cluster'
import { type LeaseView, leaseName, type SpeakerPodView } from '@clarion/core'
import { objectsOf, readManifests, readSources, type Sources } from '@clarion/folder'
import { isBgpKind, isPlainObject, OPTIONAL_KINDS, unknownIn, type WatchedKind } from '@clarion/kinds'
import { type ApiClient, connectApi, leasePort, NoKubeconfig, readApi } from '@clarion/kube'
import { CommandRefused, VERSION } from '@clarion/program'
import { reachByForward, reachBySockets, reachHere, type SpeakerAccess } from './ask-speakers.ts'
import { backsUpServices, type Installation, locateInstallation, mayNameServices, scopeOf, whyAssumed } from './installation.ts'
import { adviseOnMissingCrd } from './missing-crd.ts'
import type { ClusterOptions, Settings } from './settings.ts'

export interface ClusterConnection extends SpeakerAccess {
  /** Its name in sentences. */
  readonly name: string
  /** Clarion's namespace. */
  readonly namespace: string
  readonly facts: ClusterFacts
  /** Kinds that may not be read, or do not exist. */
  readonly unread: ReadonlyMap<string, Unread>
  /** Sentences about kinds and fields of a folder that no program reads. An API server refuses or drops them. */
  readonly unknownNames: readonly string[]
  /** The leader of the controllers. Undefined: a folder has none, or the Lease may not be read. */
  readonly lease: LeaseView | 'absent' | undefined
  readonly client: ApiClient | undefined
  /** A folder has none. */
  readonly installation?: Installation
  /** The flags of the installation, unless the user has given others. */
  readonly settings: Settings
  close(): void
}

/** Without these no address can be explained. */
export const NEEDED: readonly WatchedKind[] = [
  'Service',
  'IPAddressPool',
  'L2Advertisement',
  'AddressClaim',
  'AddressReservation',
  'AddressQuota',
  'Namespace',
]
const FOR_ANNOUNCING: readonly WatchedKind[] = ['EndpointSlice', 'Node', 'Pod', 'ServiceL2Status']
/** Networks that pools had better not contain. */
const OF_CLUSTER: readonly WatchedKind[] = ['ServiceCIDR']
/** Every command reads these. */
export const KINDS_OF_ALL = [...NEEDED, ...FOR_ANNOUNCING, ...OF_CLUSTER]
const LEASE_WITHIN = 30_000 // ms

/** Returns a needed kind that the user may not list. */
export const findForbidden = ({ unread }: ClusterConnection): Unread | undefined =>
  NEEDED.map((kind) => unread.get(kind)).find((failure) => failure?.why === 'Forbidden')

/**
 * Returns the namespace that kubectl takes if none is named. In a pod that is the pod's own, except in Clarion's namespace: a person who
 * runs the command there with `kubectl exec` applies the manifests from somewhere else.
 */
export function findContextNamespace({ client, namespace }: ClusterConnection): string {
  const isInOwnPod = client?.context === undefined && client?.namespace === namespace
  return (isInOwnPod ? undefined : client?.namespace) || 'default'
}

/** Further kinds that one command needs. */
export interface KindsToRead {
  /** Kinds that are read too. */
  readonly also?: readonly WatchedKind[]
  /** Kinds that the server may not have. */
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

/** If the namespace of -n has no pool and another one has, -n names the namespace of Services. */
export async function locateInFolder(path: string, options: ClusterOptions): Promise<Settings> {
  if (!mayNameServices(options)) return options
  const { facts } = await connectFolder(path, options)
  const [other] = facts.config.pools.length > 0 ? [] : facts.faults.flatMap(({ foundIn }) => foundIn ?? [])
  return other === undefined ? options : { ...options, namespace: other, serviceNamespace: scopeOf(options) }
}

/** Those of Services are in their views. */
async function unknownNamesIn(path: string): Promise<readonly string[]> {
  const { objects } = objectsOf(await readFiles([path]))
  return objects.filter((object) => !(isPlainObject(object) && object.kind === 'Service')).flatMap(unknownIn)
}

/** Files, folders, and `-` for standard input. */
export async function readFiles(paths: readonly string[]): Promise<Sources> {
  return readSources(paths).catch((error: NodeJS.ErrnoException) => {
    throw new CommandRefused(`${error.path ?? paths.join(', ')} cannot be read: ${error.message}.`)
  })
}

/** Without sockets, a folder has only the speaker of this machine. */
export const reachFolderSpeakers = (
  { speakerSockets, healthPort }: ClusterOptions,
  pods: () => Iterable<SpeakerPodView>,
): SpeakerAccess => (speakerSockets === undefined ? reachHere(healthPort) : reachBySockets(speakerSockets, pods))

/** Calls `read` if the path is a folder, and turns each failure into a sentence. */
export async function readFolder<T>(path: string, read: () => Promise<T>): Promise<T> {
  const cannot = (why: string) => new CommandRefused(`The folder ${path} cannot be read: ${why}.`)
  const there = await stat(path).catch(() => undefined)
  if (there === undefined) throw cannot('it is not there')
  if (!there.isDirectory()) throw cannot('it is a file')
  return read().catch((error: unknown) => {
    throw cannot(error instanceof Error ? error.message : String(error))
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

/** A command that follows the cluster must notice a dead server soon. All others are patient. */
export function connectClient({ kubeconfig, context }: ClusterOptions, { follows = false } = {}): Promise<ApiClient> {
  const userAgent = `clarion-cli/${VERSION}`
  return connectApi({ kubeconfig, context, env: process.env, interactive: true, isPatient: !follows, userAgent }).catch(
    refuseCluster,
  )
}

async function connectApiServer(options: ClusterOptions, reading: KindsToRead): Promise<ClusterConnection> {
  const { also = [], mayMiss = [], mayBeForbidden = false } = reading
  const client = await connectClient(options)
  try {
    const { installation, settings } = await locateInstallation(client, options)
    const { namespace, speakerLabels, healthPort, lbClass } = settings
    const kinds = [...KINDS_OF_ALL, ...also]
    const optional = [...OPTIONAL_KINDS, ...mayMiss]
    const [{ facts, unread }, lease] = await Promise.all([
      readApi({ client, kinds, namespace, speakerSelector: speakerLabels, backsUpServices: backsUpServices(installation) }),
      readLease(client, namespace, lbClass),
    ])
    const isTolerated = ({ unread: kind, why }: Unread): boolean =>
      (why === 'Missing' && optional.includes(kind)) || (why === 'Forbidden' && mayBeForbidden)
    const missing = unread.find((failure) => NEEDED.includes(failure.unread) && !isTolerated(failure))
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

/** One sentence, with the remedy. */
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

/** Says what a diagnosis lacks. BGP objects have a sentence of their own, and old API servers have no ServiceCIDR. */
export function listUnread({ unread, installation }: ClusterConnection): readonly string[] {
  const isNamed = ({ unread: kind, why }: Unread): boolean => !isBgpKind(kind) && !(why === 'Missing' && kind === 'ServiceCIDR')
  const ofKinds = [...unread.values()].filter(isNamed).map((failure) => whyUnread(failure, installation))
  return [whyAssumed(installation) ?? [], ofKinds].flat()
}

/** In a pod the command has the pod's account; outside, people mostly have rights of their own. */
function mayNotList(kind: string, message: string): string {
  const account = /"system:serviceaccount:([^"]+)"/.exec(message)?.[1]
  if (account === undefined) return `You may not list ${kind} objects`
  return `The account ${account} may not list ${kind} objects; run clarion with your own kubeconfig, or bind a role to it`
}

async function readLease(client: ApiClient, namespace: string, lbClass: string | undefined): Promise<ClusterConnection['lease']> {
  const name = leaseName(lbClass ?? '')
  const requestLease = leasePort({ client, namespace, name, wallNow: Date.now, onTrouble() {} })
  const answer = await requestLease({ do: 'read' }, LEASE_WITHIN)
  return 'lease' in answer ? answer.lease : undefined
}
