/** Decides an admission request: it validates one changed object against the existing ones, and warns of the effects on Services. */
import { isDeepStrictEqual } from 'node:util'
import {
  type ChangeVerdict,
  type ClusterNetworks,
  type ConfigObject,
  type ConfigRead,
  type Existing,
  readConfig,
  type Verdict,
  validateBFDProfile,
  validateBFDProfileDeletion,
  validateBGPAdvertisement,
  validateBGPPeer,
  validateCommunity,
  validateL2Advertisement,
  validatePool,
  validateUnchanged,
} from '@clarion/core'
import {
  type AdmissionVerdict,
  type ConfigItem,
  type ConfigKind,
  type ConfigLists,
  type ConfigSpecs,
  configObjectsOf,
  listsOf,
  withItem,
} from '@clarion/kube'
import type { ValidatedObjects } from '../../configuration/verdict.ts'
import { type AllocatorState, warnOfPoolChange } from './loss-warnings.ts'
import { warnOfSilence } from './silence-warnings.ts'

export interface Proposal<K extends ConfigKind = ConfigKind> {
  readonly kind: K
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE'
  readonly namespace: string
  readonly name: string
  /** The object after the change. It is undefined for a deletion. */
  readonly item: ConfigItem<K> | undefined
  /** The object before the change. It is undefined for a creation, or if the stored object cannot be parsed. */
  readonly old: ConfigItem<K> | undefined
}

export interface ClusterState {
  /** Clarion's namespace. Objects in other namespaces have no effect. */
  readonly namespace: string
  readonly lists: ConfigLists
  /** The names of the stored objects that cannot be parsed. */
  readonly unreadable: readonly string[]
  readonly networks?: ClusterNetworks | undefined
  /** The Services and their addresses. It is undefined until the watch cache has synced. */
  readonly allocator?: AllocatorState | undefined
}

/**
 * Returns the kinds of the configuration against which this change is validated. They are listed afresh, because the watch cache may lag.
 */
export function kindsToList(kind: ConfigKind, operation: Proposal['operation']): readonly ConfigKind[] {
  if (operation === 'DELETE') return kind === 'BFDProfile' ? ['BGPPeer'] : []
  return LISTED[kind]
}

const LISTED: Readonly<Record<ConfigKind, readonly ConfigKind[]>> = {
  IPAddressPool: ['IPAddressPool'],
  L2Advertisement: ['L2Advertisement', 'IPAddressPool'],
  BGPAdvertisement: ['BGPAdvertisement', 'IPAddressPool'],
  BGPPeer: ['BGPPeer'],
  BFDProfile: [],
  Community: ['Community'],
}

const SELECTING: readonly ConfigKind[] = ['IPAddressPool', 'L2Advertisement', 'BGPAdvertisement']

const VALIDATE: { readonly [K in ConfigKind]: (incoming: ConfigObject<ConfigSpecs[K]>, existing: Existing) => ChangeVerdict } = {
  IPAddressPool: validatePool,
  L2Advertisement: validateL2Advertisement,
  BGPAdvertisement: validateBGPAdvertisement,
  BGPPeer: validateBGPPeer,
  BFDProfile: validateBFDProfile,
  Community: validateCommunity,
}

export function admit<K extends ConfigKind>(proposal: Proposal<K>, context: ClusterState): AdmissionVerdict {
  const { operation, namespace, item } = proposal
  if (namespace !== context.namespace) return admitInOtherNamespace(operation, context.namespace)
  const unreadable = context.unreadable.map((object) => `${object} cannot be read and is ignored`)
  const { faults, warnings, proposed } =
    item === undefined ? validateDeletion(proposal, context) : validateItem(item, proposal, context)
  const consequences = faults.length === 0 ? warnOfConsequences(proposal, proposed, context) : []
  return {
    refused: faults.length === 0 ? undefined : { code: 403, message: joinFaults(textsOf(faults)) },
    warnings: [...consequences, ...textsOf(warnings), ...unreadable],
  }
}

/**
 * Answers an update that changes nothing which Clarion reads, as GitOps tools send for every object to find drift. Such a request is
 * never refused, and its warnings are the object's problems in `stored`. Returns undefined for any other request, and if `stored` has
 * another version of the object.
 */
export function admitUnchanged({ kind, name, item, old }: Proposal, stored: ValidatedObjects): AdmissionVerdict | undefined {
  const isIncoming = (other: ConfigItem | undefined) => other !== undefined && isDeepStrictEqual(other.object, item?.object)
  if (!isIncoming(old) || !isIncoming(listsOf(stored.objects)[kind].get(name))) return undefined
  const { faults, warnings } = validateUnchanged(stored.read, `${kind}/${name}`)
  return {
    warnings: [...warnOfRefusedConfig(`${kind}/${name}`, () => stored.read, stored.read), ...textsOf([...faults, ...warnings])],
  }
}

function admitInOtherNamespace(operation: Proposal['operation'], namespace: string): AdmissionVerdict {
  const message = `resource must be created in ${namespace} namespace` // MetalLB has the same message.
  if (operation === 'CREATE') return { refused: { code: 403, message }, warnings: [] }
  return { warnings: operation === 'UPDATE' ? [`it has no effect: ${message}`] : [] }
}

const NO_FAULTS: Verdict = { faults: [], warnings: [] }

function validateDeletion(proposal: Proposal, context: ClusterState): ChangeVerdict {
  const verdict = proposal.kind === 'BFDProfile' ? validateBFDProfileDeletion(proposal.name, existingOf(context)) : NO_FAULTS
  return { ...verdict, proposed: readWith(undefined, proposal, context) }
}

/** Validates a new or changed object. If neither spec nor labels change, its faults only warn, so that its finalizers can still be removed. */
function validateItem<K extends ConfigKind>(
  item: ConfigItem<K>,
  { kind, name, old }: Proposal<K>,
  context: ClusterState,
): ChangeVerdict {
  const existing = existingOf({ ...context, lists: withItem(context.lists, kind, name, old) })
  const { faults, warnings, proposed } = VALIDATE[kind](item.object, existing)
  const hasSameSpec = old !== undefined && JSON.stringify(old.object.spec) === JSON.stringify(item.object.spec)
  return hasSameSpec && sameLabels(old.object.labels, item.object.labels)
    ? { faults: [], warnings: [...faults, ...warnings], proposed }
    : { faults, warnings, proposed }
}

function existingOf({ lists, networks }: ClusterState): Existing {
  return { ...configObjectsOf(lists), ...networks }
}

function sameLabels(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size === b.size && [...a].every(([key, value]) => b.get(key) === value)
}

/** Reads the configuration with this version of the object, or without the object. */
function readWith<K extends ConfigKind>(
  version: ConfigItem<K> | undefined,
  { kind, name }: Proposal<K>,
  { lists, allocator }: ClusterState,
): ConfigRead {
  return readConfig(configObjectsOf(withItem(lists, kind, name, version)), { nodes: allocator?.facts.nodes })
}

function warnOfConsequences(proposal: Proposal, after: ConfigRead, context: ClusterState): readonly string[] {
  const { kind, name, old } = proposal
  const readBefore = () => readWith(old, proposal, context)
  // A new object cannot leave a Service without an advertisement.
  const maySilence = SELECTING.includes(kind) && old !== undefined
  const silenced = maySilence && context.allocator !== undefined ? warnOfSilence(readBefore, after, context.allocator) : []
  return [
    ...warnOfRefusedConfig(`${kind}/${name}`, readBefore, after),
    ...warnOfServices(proposal, context),
    ...silenced.map((message) => `${kind}/${name}: ${message}`),
  ]
}

/**
 * While the stored configuration is refused, the last valid one stays in force. So a change has no effect unless it mends every fault.
 * `object` is the kind and name of the changed object, whose own faults have warnings already.
 */
function warnOfRefusedConfig(object: string, readBefore: () => ConfigRead, after: ConfigRead): readonly string[] {
  const [fault] = 'faults' in after ? after.faults : []
  if (fault === undefined || fault.object === object || !('faults' in readBefore())) return []
  return [`${object}: this change has no effect until the stored configuration is corrected: ${fault.message}`]
}

/** Warns if the change of a pool takes addresses from Services. Such a change is never refused. */
function warnOfServices<K extends ConfigKind>(
  { kind, name, item, old }: Proposal<K>,
  { lists, allocator }: ClusterState,
): readonly string[] {
  if (kind !== 'IPAddressPool' || JSON.stringify(old?.object.spec) === JSON.stringify(item?.object.spec)) return []
  if (allocator === undefined)
    return old === undefined ? [] : [`${kind}/${name}: whether Services hold addresses of it is not known yet`]
  // A new pool can move only Services that request it. Skipping the plan otherwise matters when hundreds of pools are created at once.
  if (old === undefined && !allocator.facts.services.values().some(({ request }) => request.pool === name)) return []
  const poolsWith = (object: ConfigItem<K> | undefined) => configObjectsOf(withItem(lists, kind, name, object)).pools
  return warnOfPoolChange(poolsWith(old), poolsWith(item), allocator).map((message) => `${kind}/${name}: ${message}`)
}

function textsOf(faults: Verdict['faults']): readonly string[] {
  return faults.map(({ message }) => message)
}

const MAX_FAULTS = 32

function joinFaults(faults: readonly string[]): string {
  const more = faults.length > MAX_FAULTS ? [`and ${faults.length - MAX_FAULTS} more`] : []
  return [...faults.slice(0, MAX_FAULTS), ...more].join('\n')
}
