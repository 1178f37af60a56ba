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
import { admitService, type Hash, identified, inStoredForm } from './admit.ts'

/** Decides which objects count, apart from their kind. */
export interface ManifestFilter {
  readonly namespace: string
  readonly isSpeaker: (labels: ReadonlyMap<string, string>) => boolean
  readonly hash: Hash
  /** Further rules for objects that fit their schemas. */
  readonly whyRefused?: ((value: Plain, object: ManifestObject) => string | undefined) | undefined
}

/** The result for a manifest's object. `view` is undefined for a valid object without a meaning here, such as another namespace's pod. */
export type ManifestObject = { readonly id: string; readonly line: number } & (
  | { readonly kind: 'Service'; readonly view: ServiceView; readonly dated: boolean }
  | { readonly kind: 'EndpointSlice'; readonly view: EndpointView | undefined }
  | { readonly kind: 'Node'; readonly view: NodeView }
  | { readonly kind: 'ServiceCIDR'; readonly view: ServiceCidrView }
  | { readonly kind: 'Pod'; readonly view: SpeakerPodView | undefined }
  | {
      readonly kind: 'Secret'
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

/** The present content of one file: the objects that were read, and earlier ones that replace unreadable ones. */
export interface Manifest {
  readonly objects: readonly ManifestObject[]
  readonly faults: readonly ObjectFault[]
}

/**
 * Reads a file's text. If it is no YAML, all `earlier` objects stay. If one object is faulty, its earlier form stays. If the faulty object
 * cannot be identified, every earlier object that is missing now stays, because it may be that one.
 */
export function readManifest(text: string, path: string, earlier: Manifest | undefined, reading: ManifestFilter): Manifest {
  return viewManifest(parseYaml(text), path, earlier, reading)
}

export function viewManifest(parsed: ParsedYaml, path: string, earlier: Manifest | undefined, reading: ManifestFilter): Manifest {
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
  let nameless = false
  for (const entry of parsed.objects) {
    if (isOfTools(path, entry)) continue
    const read = readEntry(entry, reading)
    if (read === undefined) continue
    if (!('invalid' in read)) {
      objects.push(read)
      continue
    }
    const fault = isAboutBgp(entry) ? 'BGPObjectInvalid' : 'ObjectInvalid'
    faults.push({ fault, where: `${path}:${entry.line}`, message: read.invalid, ...(read.foundIn && { foundIn: read.foundIn }) })
    const stand = read.id === undefined ? undefined : before.get(read.id)
    if (stand !== undefined) objects.push(stand)
    if (read.id === undefined) nameless = true
  }
  if (nameless) {
    const there = new Set(objects.map(({ id }) => id))
    objects.push(...[...before.values()].filter(({ id }) => !there.has(id)))
  }
  return { objects, faults }
}

/** Files that kustomize and Helm read beside manifests. kustomize's may lack apiVersion and kind. */
function isOfTools(path: string, { value }: ParsedObject): boolean {
  return /(^|\/)(kustomization\.ya?ml|Chart\.yaml|values[^/]*\.ya?ml)$/.test(path) && textAt(value, 'kind') === undefined
}

interface Invalid extends Pick<ObjectFault, 'foundIn'> {
  readonly invalid: string
  /** The identity of an object; undefined if that is unreadable too. */
  readonly id?: string
}

function readEntry({ value, line, broken }: ParsedObject, reading: ManifestFilter): ManifestObject | Invalid | undefined {
  if (broken !== undefined) return { invalid: broken }
  if (!isPlainObject(value)) return { invalid: 'is not an object with apiVersion, kind and metadata' }
  const { apiVersion, kind } = value
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') return { invalid: 'apiVersion and kind: expected text in both' }
  if (!isRead(kind)) return undefined
  const known = KINDS[kind].apiVersion
  if (groupOf(apiVersion) !== groupOf(known)) return undefined
  const id = idOf(kind, value.metadata)
  const stored = inStoredForm(value)
  if ('invalid' in stored) return refused(kind, stored, { id, line })
  const { object } = stored
  if (object.apiVersion !== known) return invalid(`${id ?? kind}: apiVersion is ${apiVersion}: write ${known}`, id)
  const { status, ...applied } = object
  const hasOwnStatus = known.startsWith('metallb.io/') || known.startsWith('clarion.dev/') // the API server drops it from applied objects
  const read = readKind(kind, hasOwnStatus ? applied : object, { id, line }, reading)
  const why = read === undefined || 'invalid' in read ? undefined : reading.whyRefused?.(object, read)
  return why === undefined ? read : refused(kind, { invalid: why }, { id, line })
}

function readKind(kind: ReadKind, value: Plain, place: Place, reading: ManifestFilter): ManifestObject | Invalid | undefined {
  const { namespace: ours, hash, isSpeaker } = reading
  switch (kind) {
    case 'Service': {
      const read = KINDS[kind].read(value)
      if ('invalid' in read) return refused(kind, read, place)
      const { object, view } = read
      return { ...found(kind, admitService(object, view, hash), place), dated: object.metadata.creationTimestamp !== undefined }
    }
    case 'Pod': {
      const read = KINDS[kind].read(value)
      if ('invalid' in read) return refused(kind, read, place)
      const { namespace, labels } = read.object.metadata
      const counts = namespace === ours && isSpeaker(new Map(Object.entries(labels)))
      return found(kind, counts ? read.view : undefined, place)
    }
    case 'Secret': {
      const read = KINDS[kind].read(value)
      if ('invalid' in read) return refused(kind, read, place)
      const { namespace, name } = read.object.metadata
      if (namespace !== ours) return found(kind, undefined, place)
      return { ...found(kind, name === GOSSIP_SECRET_NAME ? read.view : undefined, place), password: [name, readPassword(value)] }
    }
    case 'AddressReservation': {
      const read = KINDS[kind].read(value)
      if ('invalid' in read) return refused(kind, read, place)
      const view = { ...identified(read.view, kind, hash), chosen: [] } // those are in the state folder
      return { ...found(kind, view, place), dated: read.object.metadata.creationTimestamp !== undefined }
    }
    case 'AddressQuota': {
      const read = KINDS[kind].read(value)
      return 'invalid' in read ? refused(kind, read, place) : found(kind, identified(read.view, kind, hash), place)
    }
    case 'Node':
      return asRead(kind, KINDS[kind].read(value), place)
    case 'ServiceCIDR':
      return asRead(kind, KINDS[kind].read(value), place)
    case 'EndpointSlice':
      return asRead(kind, KINDS[kind].read(value), place)
    case 'Namespace':
      return asRead(kind, KINDS[kind].read(value, ours), place)
    case 'IPAddressPool':
      return ofOurs(kind, KINDS[kind].read(value), place, ours)
    case 'L2Advertisement':
      return ofOurs(kind, KINDS[kind].read(value), place, ours)
    case 'BGPAdvertisement':
      return ofOurs(kind, KINDS[kind].read(value), place, ours)
    case 'BGPPeer':
      return ofOurs(kind, KINDS[kind].read(value), place, ours)
    case 'BFDProfile':
      return ofOurs(kind, KINDS[kind].read(value), place, ours)
    case 'Community':
      return ofOurs(kind, KINDS[kind].read(value), place, ours)
    case 'AddressClaim':
      return undefined // claims live in the state folder; one in a manifest is a copy
  }
}

interface Place {
  readonly id: string | undefined
  readonly line: number
}

interface Read<V> {
  readonly object: { readonly metadata: object }
  readonly view: V
}

const found = <K extends Kind, V>(kind: K, view: V, { id = '', line }: Place) => ({ kind, id, line, view })

const LONGEST_NAME = 140 // in a message; nonsense may have a longer one
const refused = (kind: Kind, read: Invalid, { id }: Place): Invalid =>
  invalid(`${id !== undefined && id.length <= LONGEST_NAME ? id : kind}: ${read.invalid}`, id)

function asRead<K extends Kind, V>(kind: K, read: Read<V> | Invalid, place: Place) {
  return 'invalid' in read ? refused(kind, read, place) : found(kind, read.view, place)
}

/** MetalLB's webhook accepts its objects only in its own namespace, with these words. */
function ofOurs<K extends Kind, V>(
  kind: K,
  read: (Read<V> & { readonly object: { readonly metadata: { readonly namespace: string } } }) | Invalid,
  place: Place,
  ours: string,
) {
  const isElsewhere = !('invalid' in read) && read.object.metadata.namespace !== ours
  const message = `${place.id ?? kind}: resource must be created in ${ours} namespace`
  return isElsewhere ? { ...invalid(message, place.id), foundIn: read.object.metadata.namespace } : asRead(kind, read, place)
}

function invalid(message: string, id: string | undefined): Invalid {
  return id === undefined ? { invalid: message } : { invalid: message, id }
}

/** No address depends on it, whatever it contains. */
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

/** Programs only write the other kinds. */
type ReadKind = ManifestObject['kind'] | 'AddressClaim'
const STATUSES: readonly string[] = ['ServiceL2Status', 'ServiceBGPStatus', 'ConfigurationState']

function isRead(kind: string): kind is ReadKind {
  return Object.hasOwn(KINDS, kind) && !STATUSES.includes(kind)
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
