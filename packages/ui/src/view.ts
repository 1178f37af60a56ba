/** The data that the server sends to the page. Both are in one program, so these types may change freely. Times are in RFC 3339. */

/** The stream `events` has a ping this often. */
export const PING_EVERY_MS = 5_000
/** A cluster with more nodes is shown as tiles, without addresses. */
export const MAX_CARDS = 12
export const PAGE_ROWS = 25

/** The first event `view` has all fields, and each later one has those that changed. */
export interface View {
  /** It changes with every change of the cluster, so that open details are fetched again. */
  readonly revision: number
  readonly cluster: string
  readonly pace: 'live' | 'every 10 s' | 'not live'
  readonly verdict: Verdict
  readonly needs: readonly Need[]
  readonly moves: readonly MoveRow[]
  /** Earlier moves may be missing. It is null if no speaker tells its moves. */
  readonly movesSince: string | null
  /** Why moves or outages may be missing. */
  readonly limits: readonly string[]
  readonly nodes: readonly NodeCard[]
  /** The addresses that only BGP announces. They have no single owner. */
  readonly routed: Table
  readonly pools: readonly ListedPool[]
  /** The pools cannot be counted now, and these are their last counts. */
  readonly arePoolsOld: boolean
  readonly reservations: Table
  readonly quotas: Table
  readonly peers: readonly PeerRow[]
}

export interface Verdict {
  readonly level: 'well' | 'bad' | 'unknown'
  readonly title: string
  /** The page appends this time to the title, in the reader's time zone. */
  readonly since?: string
  readonly more: string
}

export const SUBJECT_KINDS = ['service', 'node', 'pool', 'peer', 'move', 'address', 'reservation'] as const

/** The path `details?ROUTE` has the details of a subject. An address may also be a range. */
export interface Subject {
  readonly kind: (typeof SUBJECT_KINDS)[number]
  readonly name: string
}

/** A cell with a `kind` is a link to the subject of this name. */
export interface Cell {
  readonly text: string
  readonly kind?: Subject['kind']
  readonly look?: 'code' | 'soft' | 'bad'
  /** A table writes these words behind the text. */
  readonly after?: string
}

export interface Table {
  readonly title: string
  readonly rows: readonly (readonly Cell[])[]
  /** The number of rows that were left out. */
  readonly more: number
  /** The Services with this filter include the rows that were left out. */
  readonly rest?: Partial<ServiceFilter>
}

export interface PagedTable extends Pick<Table, 'title' | 'rows'> {
  /** It is the last page if the route names a later one. */
  readonly page: number
  /** The number of rows on all pages. */
  readonly count: number
}

/** An entry of "Needs attention" stands for all things with the same reason and remedy. */
export interface Need {
  readonly names: readonly Cell[]
  readonly others: number
  readonly state: string
  /** The page appends the time since then to `state`: "lost for" becomes "lost for 12 s". */
  readonly since: string | null
  readonly why: string
  readonly helps: string
  /** The page offers to copy it. */
  readonly command?: string | undefined
}

export interface MoveRow {
  readonly id: string
  readonly at: string
  readonly what: string
  readonly to: string
  /** It is null if it was not measured. */
  readonly outage: string | null
  readonly isFresh: boolean
}

export interface NodeCard {
  readonly name: string
  readonly zone: string | null
  readonly links: string
  readonly isLost: boolean
  /** The state that a check gives it, such as "link down". */
  readonly trouble: string | null
  readonly isCordoned: boolean
  /** It is null for a node without BGP peers. */
  readonly sessions: SessionCount | null
  /** The number of its addresses, of which `rows` has the first ones. */
  readonly count: number
  readonly rows: readonly AddressRow[]
}

export interface AddressRow {
  readonly address: string
  readonly services: readonly string[]
  /** The node from which the address came a short time ago. */
  readonly from: string | null
}

/** The states of the address plan, in the page's words. */
export const STATE_WORDS = {
  used: 'used',
  reserved: 'reserved',
  excluded: 'excluded',
  'cool-down': 'in cool-down',
  cluster: 'used by the cluster',
  free: 'free',
} as const

export type AddressState = keyof typeof STATE_WORDS

/** A pool with addresses of both families has two rows, and each names its family. */
export interface PoolRow {
  readonly name: string
  readonly family: string | null
  /** Its ranges, and whom it is for. */
  readonly about: string
  readonly counts: Readonly<Record<AddressState, number>>
  /** A small pool has a cell for each address. */
  readonly grid: readonly MapStretch[]
  /** A large pool has its first stretches. */
  readonly stretches: Table
}

export interface ListedPool extends PoolRow {
  /** Why it stands near the top, if its counts do not say so. */
  readonly warning: string
  /** A folded pool has its map only in its details. */
  readonly isFolded: boolean
}

export interface MapStretch {
  readonly state: AddressState
  readonly addresses: readonly string[]
  readonly note: string
}

export const SERVICE_COLUMNS = ['Service', 'External IP', 'Ports', 'Pool', 'Ready pods', 'Policy', 'Node'] as const
export type ServiceColumn = (typeof SERVICE_COLUMNS)[number]

export const SERVICE_STATES = ['pending', 'not announced', 'no ready pod', 'announced by a node', 'announced by BGP'] as const
export type ServiceState = (typeof SERVICE_STATES)[number]

/** The path `services?ROUTE` has one page of the Services. The other fields do not depend on the filters. */
export interface ServiceTable extends PagedTable {
  readonly all: number
  readonly namespaces: readonly Choice[]
  readonly pools: readonly Choice[]
  readonly states: readonly Choice[]
}

/** A value of a filter, and the number of its Services. */
export interface Choice {
  readonly value: string
  readonly count: number
}

export interface PeerRow extends SessionCount {
  readonly name: string
  /** Its address and AS, if the user may read them. */
  readonly router: string
}

export interface SessionCount {
  readonly up: number
  readonly all: number
  readonly isBad: boolean
}

export interface Details {
  readonly title: string
  readonly notes: readonly string[]
  readonly needs: readonly Need[]
  readonly pools: readonly PoolRow[]
  readonly tables: readonly PagedTable[]
  /** The command that prints the same in a terminal. */
  readonly command: string | null
}

/** A Service must pass all filters. An empty text passes every Service. */
export interface ServiceFilter {
  /** A part of the name or of an external IP. */
  readonly text: string
  readonly namespace: string
  readonly inPool: string
  readonly state: ServiceState | ''
  /** `443`, or `53/UDP`. */
  readonly port: string
}
