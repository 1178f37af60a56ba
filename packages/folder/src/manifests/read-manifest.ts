/** Turns the objects of one manifest file into views, and its invalid objects into faults. */
import type { ObjectFault } from '@clarion/cluster'
import type {
  BFDProfileSpec,
  BGPAdvertisementSpec,
  BGPPeerSpec,
  CommunitySpec,
  ConfigObject,
  EndpointView,
  IPAddressPoolSpec,
  L2AdvertisementSpec,
  NodeView,
  QuotaView,
  ReservationView,
  ServiceView,
  SpeakerPodView,
} from '@clarion/core'
import type { NamespaceView, PasswordRead, ServiceCidrView } from '@clarion/kinds'
import {
  GOSSIP_SECRET_NAME,
  isBgpKind,
  isPlainObject,
  KINDS,
  type Kind,
  type ParsedObject,
  type ParsedYaml,
  type Plain,
  parseYaml,
  readPassword,
  textAt,
} from '@clarion/kinds'
import { admitService, type Hash, inStoredForm, withUid } from './admit.ts'

/** The settings that decide which objects of a manifest are used. */
export interface ManifestFilter {
  readonly namespace: string
  readonly isSpeaker: (labels: ReadonlyMap<string, string>) => boolean
  readonly hash: Hash
  /** An additional check of objects that fit their schemas. It returns why the object is refused. */
  readonly whyRefused?: ((value: Plain, object: ManifestObject) => string | undefined) | undefined
}

/**
 * One parsed object. `id` is `Kind namespace/name`, and `dated` says whether it has a creationTimestamp. `view` is undefined for
 * a valid but irrelevant object, such as another namespace's pod.
 */
export type ManifestObject = { readonly id: string; readonly line: number } & (
  | { readonly kind: 'Service'; readonly view: ServiceView; readonly dated: boolean }
  | { readonly kind: 'EndpointSlice'; readonly view: EndpointView | undefined }
  | { readonly kind: 'Node'; readonly view: NodeView }
  | { readonly kind: 'ServiceCIDR'; readonly view: ServiceCidrView }
  | { readonly kind: 'Pod'; readonly view: SpeakerPodView | undefined }
  | {
      readonly kind: 'Secret'
      /** The gossip key, if this is the gossip Secret. */
      readonly view: Uint8Array | undefined
      readonly password?: readonly [secret: string, PasswordRead]
    }
  | { readonly kind: 'Namespace'; readonly view: NamespaceView }
  | { readonly kind: 'IPAddressPool'; readonly view: ConfigObject<IPAddressPoolSpec> }
  | { readonly kind: 'L2Advertisement'; readonly view: ConfigObject<L2AdvertisementSpec> }
  | { readonly kind: 'BGPAdvertisement'; readonly view: ConfigObject<BGPAdvertisementSpec> }
  | { readonly kind: 'BGPPeer'; readonly view: ConfigObject<BGPPeerSpec> }
  | { readonly kind: 'BFDProfile'; readonly view: ConfigObject<BFDProfileSpec> }
  | { readonly kind: 'Community'; readonly view: ConfigObject<CommunitySpec> }
  | { readonly kind: 'AddressReservation'; readonly view: ReservationView; readonly dated: boolean }
  | { readonly kind: 'AddressQuota'; readonly view: QuotaView }
)

/** The objects and faults of one file. An object that has become invalid is present in its last valid form. */
export interface Manifest {
  readonly objects: readonly ManifestObject[]
  readonly faults: readonly ObjectFault[]
}

/**
 * Parses a file's text. `earlier` is the previous result for this file, which keeps a typo from looking like a deletion. If the
 * text is no YAML, all earlier objects stay. If one object is invalid, its earlier form stays. If even its name is unreadable,
 * every earlier object that is missing now stays, because it may be that one.
 */
export function readManifest(text: string, path: string, earlier: Manifest | undefined, filter: ManifestFilter): Manifest {
  return viewManifest(parseYaml(text), path, earlier, filter)
}

/** Like `readManifest`, for YAML that is parsed already. */
export function viewManifest(parsed: ParsedYaml, path: string, earlier: Manifest | undefined, filter: ManifestFilter): Manifest {
  const before = new Map(earlier?.objects.map((object) => [object.id, object]))
  if ('problems' in parsed) {
    const faults = parsed.problems.map(({ line, message }) => ({
      fault: 'YamlInvalid' as const,
      where: `${path}:${line}`,
      message,
    }))
    return { objects: [...before.values()], faults }
  }
  const objects: ManifestObject[] = []
  const faults: ObjectFault[] = []
  let hasUnidentifiedFault = false
  for (const entry of parsed.objects) {
    if (isToolConfig(path, entry)) continue
    const result = readEntry(entry, filter)
    if (result === undefined) continue
    if (!('invalid' in result)) {
      objects.push(result)
      continue
    }
    const fault = isAboutBgp(entry) ? 'BGPObjectInvalid' : 'ObjectInvalid'
    faults.push({
      fault,
      where: `${path}:${entry.line}`,
      message: result.invalid,
      ...(result.foundIn && { foundIn: result.foundIn }),
    })
    const lastValid = result.id === undefined ? undefined : before.get(result.id)
    if (lastValid !== undefined) objects.push(lastValid)
    if (result.id === undefined) hasUnidentifiedFault = true
  }
  if (hasUnidentifiedFault) {
    const presentIds = new Set(objects.map(({ id }) => id))
    objects.push(...[...before.values()].filter(({ id }) => !presentIds.has(id)))
  }
  return { objects, faults }
}

/** Whether the entry is configuration of kustomize or Helm, which lies beside manifests but has no kind. */
function isToolConfig(path: string, { value }: ParsedObject): boolean {
  return /(^|\/)(kustomization\.ya?ml|Chart\.yaml|values[^/]*\.ya?ml)$/.test(path) && textAt(value, 'kind') === undefined
}

interface Invalid extends Pick<ObjectFault, 'foundIn'> {
  readonly invalid: string
  /** The object's `Kind namespace/name`, unless its metadata is unreadable too. */
  readonly id?: string
}

/** Parses one object of a file. Returns undefined for a kind that Clarion does not read. */
function readEntry({ value, line, broken }: ParsedObject, filter: ManifestFilter): ManifestObject | Invalid | undefined {
  if (broken !== undefined) return { invalid: broken }
  if (!isPlainObject(value)) return { invalid: 'is not an object with apiVersion, kind and metadata' }
  const { apiVersion, kind } = value
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') return { invalid: 'apiVersion and kind: expected text in both' }
  if (!isReadKind(kind)) return undefined
  const expectedVersion = KINDS[kind].apiVersion
  if (groupOf(apiVersion) !== groupOf(expectedVersion)) return undefined
  const id = idOf(kind, value.metadata)
  const stored = inStoredForm(value)
  if ('invalid' in stored) return reject(kind, stored, { id, line })
  const { object } = stored
  if (object.apiVersion !== expectedVersion)
    return invalid(`${id ?? kind}: apiVersion is ${apiVersion}: write ${expectedVersion}`, id)
  const { status, ...withoutStatus } = object
  // The API server drops the status from an applied object of these groups.
  const ignoresStatus = expectedVersion.startsWith('metallb.io/') || expectedVersion.startsWith('clarion.dev/')
  const result = readKind(kind, ignoresStatus ? withoutStatus : object, { id, line }, filter)
  const why = result === undefined || 'invalid' in result ? undefined : filter.whyRefused?.(object, result)
  return why === undefined ? result : reject(kind, { invalid: why }, { id, line })
}

function readKind(kind: ReadKind, value: Plain, place: Place, filter: ManifestFilter): ManifestObject | Invalid | undefined {
  const { namespace: ownNamespace, hash, isSpeaker } = filter
  switch (kind) {
    case 'Service': {
      const result = KINDS[kind].read(value)
      if ('invalid' in result) return reject(kind, result, place)
      const { object, view } = result
      return { ...accept(kind, admitService(object, view, hash), place), dated: object.metadata.creationTimestamp !== undefined }
    }
    case 'Pod': {
      const result = KINDS[kind].read(value)
      if ('invalid' in result) return reject(kind, result, place)
      const { namespace, labels } = result.object.metadata
      const isSpeakerPod = namespace === ownNamespace && isSpeaker(new Map(Object.entries(labels)))
      return accept(kind, isSpeakerPod ? result.view : undefined, place)
    }
    case 'Secret': {
      const result = KINDS[kind].read(value)
      if ('invalid' in result) return reject(kind, result, place)
      const { namespace, name } = result.object.metadata
      if (namespace !== ownNamespace) return accept(kind, undefined, place)
      return {
        ...accept(kind, name === GOSSIP_SECRET_NAME ? result.view : undefined, place),
        password: [name, readPassword(value)],
      }
    }
    case 'AddressReservation': {
      const result = KINDS[kind].read(value)
      if ('invalid' in result) return reject(kind, result, place)
      // The chosen IPs come from the state file, not from the manifest.
      const view = { ...withUid(result.view, kind, hash), chosen: [] }
      return { ...accept(kind, view, place), dated: result.object.metadata.creationTimestamp !== undefined }
    }
    case 'AddressQuota': {
      const result = KINDS[kind].read(value)
      return 'invalid' in result ? reject(kind, result, place) : accept(kind, withUid(result.view, kind, hash), place)
    }
    case 'Node':
      return acceptIfValid(kind, KINDS[kind].read(value), place)
    case 'ServiceCIDR':
      return acceptIfValid(kind, KINDS[kind].read(value), place)
    case 'EndpointSlice':
      return acceptIfValid(kind, KINDS[kind].read(value), place)
    case 'Namespace':
      return acceptIfValid(kind, KINDS[kind].read(value, ownNamespace), place)
    case 'IPAddressPool':
      return acceptIfInNamespace(kind, KINDS[kind].read(value), place, ownNamespace)
    case 'L2Advertisement':
      return acceptIfInNamespace(kind, KINDS[kind].read(value), place, ownNamespace)
    case 'BGPAdvertisement':
      return acceptIfInNamespace(kind, KINDS[kind].read(value), place, ownNamespace)
    case 'BGPPeer':
      return acceptIfInNamespace(kind, KINDS[kind].read(value), place, ownNamespace)
    case 'BFDProfile':
      return acceptIfInNamespace(kind, KINDS[kind].read(value), place, ownNamespace)
    case 'Community':
      return acceptIfInNamespace(kind, KINDS[kind].read(value), place, ownNamespace)
    case 'AddressClaim':
      // The valid claims are state files, so one in a manifest is only a copy.
      return undefined
  }
}

/** Identifies an object in its file: by `Kind namespace/name` if that is readable, and by its first line. */
interface Place {
  readonly id: string | undefined
  readonly line: number
}

interface Read<V> {
  readonly object: { readonly metadata: object }
  readonly view: V
}

const accept = <K extends Kind, V>(kind: K, view: V, { id = '', line }: Place) => ({ kind, id, line, view })

/** A longer ID is left out of messages, because an invalid name can have any length. */
const MAX_ID_LENGTH = 140
const reject = (kind: Kind, result: Invalid, { id }: Place): Invalid =>
  invalid(`${id !== undefined && id.length <= MAX_ID_LENGTH ? id : kind}: ${result.invalid}`, id)

function acceptIfValid<K extends Kind, V>(kind: K, result: Read<V> | Invalid, place: Place) {
  return 'invalid' in result ? reject(kind, result, place) : accept(kind, result.view, place)
}

/** Rejects a configuration object outside Clarion's namespace, with the message of MetalLB's webhook. */
function acceptIfInNamespace<K extends Kind, V>(
  kind: K,
  result: (Read<V> & { readonly object: { readonly metadata: { readonly namespace: string } } }) | Invalid,
  place: Place,
  ownNamespace: string,
) {
  const isElsewhere = !('invalid' in result) && result.object.metadata.namespace !== ownNamespace
  const message = `${place.id ?? kind}: resource must be created in ${ownNamespace} namespace`
  return isElsewhere
    ? { ...invalid(message, place.id), foundIn: result.object.metadata.namespace }
    : acceptIfValid(kind, result, place)
}

function invalid(message: string, id: string | undefined): Invalid {
  return id === undefined ? { invalid: message } : { invalid: message, id }
}

/** Whether the entry is of a BGP kind. Its faults are classed apart, because no IP depends on it. */
function isAboutBgp({ value }: ParsedObject): boolean {
  return isPlainObject(value) && typeof value.kind === 'string' && isBgpKind(value.kind)
}
const CLUSTER_WIDE: readonly Kind[] = ['Node', 'ServiceCIDR', 'Namespace', 'AddressReservation', 'AddressQuota']

/** Gives an object the namespace if it needs one and names none, as kubectl does before it sends the object. */
export function withNamespace(value: Plain, namespace: string): Plain {
  if (!isPlainObject(value) || !isPlainObject(value.metadata)) return value
  const isClusterWide = CLUSTER_WIDE.some((kind) => kind === value.kind)
  return isClusterWide || value.metadata.namespace ? value : { ...value, metadata: { ...value.metadata, namespace } }
}

/** The kinds that `readKind` handles: all but the statuses, which the programs write. */
type ReadKind = ManifestObject['kind'] | 'AddressClaim'
const STATUS_KINDS: readonly string[] = ['ServiceL2Status', 'ServiceBGPStatus', 'ConfigurationState']

function isReadKind(kind: string): kind is ReadKind {
  return Object.hasOwn(KINDS, kind) && !STATUS_KINDS.includes(kind)
}

function groupOf(apiVersion: string): string {
  return apiVersion.slice(0, Math.max(apiVersion.indexOf('/'), 0))
}

function idOf(kind: Kind, metadata: Plain | undefined): string | undefined {
  if (!isPlainObject(metadata)) return undefined
  const { name } = metadata
  const namespace = metadata.namespace || 'default'
  if (typeof name !== 'string' || typeof namespace !== 'string') return undefined
  return CLUSTER_WIDE.includes(kind) ? `${kind} ${name}` : `${kind} ${namespace}/${name}`
}
