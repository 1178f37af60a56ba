/** A fault of the operator's configuration, in a form that a person, a condition and a test can all use. */
export interface ConfigFault {
  readonly fault: ConfigFaultWord
  /** `IPAddressPool/web` */
  readonly object: string
  /** `spec.addresses[1]` */
  readonly field: string
  /** The faulty text; empty where something is missing. */
  readonly entry: string
  /** One sentence that stands alone: it names object and field, and holds the fragment of MetalLB's that tools match on. */
  readonly message: string
  /** The nodes on which a BGP fault counts, sorted. undefined: on all, or the nodes are unknown. */
  readonly nodes?: readonly string[]
}

export type ConfigFaultWord =
  | 'PoolWithoutAddresses'
  | 'PoolNameTwice'
  | 'AddressInvalid'
  | 'RangeReversed'
  | 'RangeMixesFamilies'
  | 'AddressesOverlap'
  | 'AdvertisementNameTwice'
  | 'NameTwice'
  | 'SelectorInvalid'
  | 'SelectorTwice'
  | 'ExpressionTwice'
  | 'ValueTwice'
  | 'AddressesAndFromPool'
  | 'NoAddresses'
  | 'StaticOnly'
  | 'AllowWithoutNamespace'
  | 'QuotaForNobody'
  | 'QuotaOfNothing'
  | 'CommunityInvalid'
  | 'CommunityUnknown'
  | 'AliasTwice'
  | 'ProfileNameTwice'
  | 'ProfileUnknown'
  | 'BFDValueOutOfRange'
  | 'EchoWithIPv6'
  | 'AggregationTooLong'
  | 'AggregationTooShort'
  | 'AggregationWithSelectors'
  | 'LocalPrefConflict'
  | 'PeerNameTwice'
  | 'PeerTwice'
  | 'OwnASNMissing'
  | 'PeerASNUnclear'
  | 'DynamicASNInvalid'
  | 'MultiHopWithinAS'
  | 'LocalASNOfPeer'
  | 'PeerAddressUnclear'
  | 'PeerAddressInvalid'
  | 'TimerInvalid'
  | 'KeepaliveLongerThanHold'
  | 'PasswordTwice'
  | 'ProfileInUse' // refuses a deletion
  | 'PoolTwice' // a warning at admission; afterwards they overlap
  // Warnings: the configuration is valid all the same.
  | 'PoolUnknown'
  | 'PeerUnknown'
  | 'InterfaceDoubtful'
  | 'AdvertisementRepeated'
  | 'PeerAddressShared'
  | 'RouterIDsDiffer'
  | 'OwnASNsDiffer'
  | 'FieldWithoutEffect'
  | 'AnnotationIgnored'
  | 'HoldTimeZero'
  | 'GracefulRestartWithoutBFD'
  | 'RouterIDShared'
  | 'RestInvalid'
  | 'OrderInvalid'
  | 'ConflictInvalid'
  | 'NetBoxInvalid'
  | 'HostBitsSet'
  | 'AddressOfNode'
  | 'AddressOfService'
  | 'AddressesUnusable'
  | 'PoolNotAdvertised'
  | 'PoolOnlyBGPAdvertised'

/** The path of a field in its object. */
export interface Place {
  readonly object: string
  readonly field: string
}

export function faultAt(place: Place, fault: ConfigFaultWord, entry: string, what: string): ConfigFault {
  return { fault, ...place, entry, message: `${place.object}, ${place.field}: ${what}` }
}

const MAX_NAMED_NODES = 5

/** The message of a fault without its object, for a list that shows the object beside it. */
export const faultWithoutObject = ({ object, message }: ConfigFault): string => message.replace(`${object}, `, '')

/** The same fault, with its nodes in the message. Faults are compared without them, because nodes come and go. */
export function nameNodes(fault: ConfigFault): ConfigFault {
  const { nodes, message } = fault
  if (nodes === undefined) return fault
  const more = nodes.length > MAX_NAMED_NODES ? ` and ${nodes.length - MAX_NAMED_NODES} more` : ''
  const where = nodes.length === 0 ? 'no node' : `only ${nodes.slice(0, MAX_NAMED_NODES).join(', ')}${more}`
  return { ...fault, message: `${message} (this affects ${where})` }
}

/** The place of one item of a list. */
export function itemOf(place: Place, index: number): Place {
  return { object: place.object, field: `${place.field}[${index}]` }
}

/** One order for the same faults, whatever the order in which they were found: by object, field (indexes in numeric order) and sentence. */
export function sortFaults(faults: readonly ConfigFault[]): readonly ConfigFault[] {
  return faults.toSorted(
    (a, b) => byText(a.object, b.object) || byText(countable(a.field), countable(b.field)) || byText(a.message, b.message),
  )
}

/** Indexes padded, so that [10] comes after [9]. */
function countable(field: string): string {
  return field.replace(/\d+/g, (digits) => digits.padStart(8, '0'))
}

/** The order of UTF-16 code units, the same on every machine. */
export function byText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}

/** Quoted, control characters escaped, and cut to a readable length. */
export function quote(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text)
}

/** A fault per name that several objects of a kind have. An API server has no such objects, but a folder of manifests may. */
export function namesTwice(
  objects: readonly { readonly name: string }[],
  kind: string,
  word: ConfigFaultWord,
): readonly ConfigFault[] {
  return [...Map.groupBy(objects, ({ name }) => name)]
    .filter(([, { length }]) => length > 1)
    .map(([name, { length }]) =>
      faultAt({ object: `${kind}/${name}`, field: 'metadata.name' }, word, name, `${length} objects are named ${quote(name)}`),
    )
}
