/** The data that the server sends to the page. Both are in one program, so these types may change freely. Times are in RFC 3339. */

/** The server sends a ping on the event stream this often. */
export const PING_EVERY_MS = 5_000
/** A cluster with more nodes is shown as tiles, without addresses. */
export const MAX_CARDS = 12
export const PAGE_ROWS = 25

/** The data of the main page. The first server-sent event `view` has all fields, and each later one has those that changed. */
export interface View {
  /** This changes whenever the view is rebuilt. The page then fetches the Services, search hits and open details again. */
  readonly revision: number
  readonly cluster: string
  /** The command that opens a page of the same cluster, with the user's options. */
  readonly command?: string
  /** Says whether the cluster is watched or polled, or whether its API server or all its speakers have stopped answering. */
  readonly pace: 'live' | 'every 10 s' | 'not live'
  readonly verdict: Verdict
  readonly needs: readonly AttentionItem[]
  readonly moves: readonly MoveRow[]
  /** Moves before this time may be missing from `moves`. It is null if no speaker reports its moves. */
  readonly movesSince: string | null
  /** Notes that explain why moves or outages may be missing. */
  readonly limits: readonly string[]
  readonly nodes: readonly NodeCard[]
  /** The addresses that only BGP announces. They have no single owner. */
  readonly routed: Table
  readonly pools: readonly ListedPool[]
  /** True if the pools cannot be counted now. `pools` then has their last known counts. */
  readonly arePoolsOld: boolean
  readonly reservations: Table
  readonly quotas: Table
  readonly peers: readonly PeerRow[]
}

/** The page's headline on the health of the cluster. `more` is the line below the title. */
export interface Verdict {
  readonly level: 'well' | 'bad' | 'unknown'
  /** The faults that were known when the view became old. They stand before the title. */
  readonly lastKnown?: string | undefined
  readonly title: string
  /** The page appends this time to the title, in the reader's time zone. */
  readonly since?: string
  readonly more: string
}

export const SUBJECT_KINDS = ['service', 'node', 'pool', 'peer', 'move', 'address', 'reservation'] as const

/** An object that has a details dialog, served at `details?ROUTE`. The name of an address may also be a range. */
export interface Subject {
  readonly kind: (typeof SUBJECT_KINDS)[number]
  readonly name: string
}

/** A piece of text, usually in a table. With `kind`, it links to the details of the subject that `text` names. */
export interface Cell {
  readonly text: string
  readonly kind?: Subject['kind']
  readonly look?: 'code' | 'soft' | 'bad'
  /** A remark that a table shows in grey after the text. */
  readonly after?: string
}

export interface Table {
  readonly title: string
  readonly rows: readonly (readonly Cell[])[]
  /** The number of rows that were left out. */
  readonly more: number
  /** A filter for the table of Services that shows the omitted rows. "and N more" links to it. */
  readonly rest?: Partial<ServiceFilter>
}

export interface PagedTable extends Pick<Table, 'title' | 'rows'> {
  /** The number of this page, counted from 1. If the route asks for a page beyond the end, this is the last one. */
  readonly page: number
  /** The number of rows on all pages. */
  readonly count: number
}

/** An entry of "Needs attention" stands for all things with the same reason and remedy. */
export interface AttentionItem {
  readonly names: readonly Cell[]
  /** The number of affected objects beyond those in `names`. */
  readonly others: number
  readonly state: string
  /** The page appends the time since then to `state`: "lost for" becomes "lost for 12 s". */
  readonly since: string | null
  readonly why: string
  /** The text of the fix. */
  readonly helps: string
  /** A shell command for the fix, which the page offers to copy. */
  readonly command?: string | undefined
}

export interface MoveRow {
  readonly id: string
  readonly at: string
  /** The cause, such as "n1 was lost". */
  readonly what: string
  /** The result, such as "shop/web went to n2". */
  readonly to: string
  /** A text such as "0.31 s outage", or null if the outage was not measured. */
  readonly outage: string | null
  readonly isFresh: boolean
}

export interface NodeCard {
  readonly name: string
  readonly zone: string | null
  readonly links: string
  readonly isLost: boolean
  /** A check's finding about the node, such as "link down". */
  readonly trouble: string | null
  readonly isCordoned: boolean
  /** The node's BGP sessions, or null if it has no peers. */
  readonly sessions: SessionCount | null
  /** The number of addresses that the node announces. `rows` has only the first ones. */
  readonly count: number
  readonly rows: readonly AddressRow[]
}

export interface AddressRow {
  readonly address: string
  readonly services: readonly string[]
  /** The node from which the address came a short time ago. */
  readonly from: string | null
}

/** The label that the page shows for each state of an address. */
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
  /** A line with the pool's ranges, and the namespaces or Services that may use it. */
  readonly about: string
  readonly counts: Readonly<Record<AddressState, number>>
  /** The number of new Services that get an address. It can include addresses in cool-down, and those that the cluster uses. */
  readonly available: number
  /** The map of a small pool, which is drawn with a cell for each address. It is empty for a large or folded pool. */
  readonly grid: readonly MapRange[]
  /** For a large pool, a table of its first runs of consecutive addresses in the same state. */
  readonly stretches: Table
  /** Says why these addresses need attention, such as "nearly full". It is empty if they need none, or if the counts show why. */
  readonly warning?: string
}

export interface ListedPool {
  readonly name: string
  /** One row for each IP family. */
  readonly rows: readonly PoolRow[]
  readonly needsAttention: boolean
  /** A folded pool is listed in a collapsed section, and its map appears only in its details. */
  readonly isFolded: boolean
}

/** One entry of a pool's spec.addresses. */
export interface MapRange {
  readonly written: string
  readonly stretches: readonly MapStretch[]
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

/** One page of the filtered Services, served at `services?ROUTE`. The total `all` and the filters' choices cover all Services. */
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
  /** The router's address, interface or gateway, and its AS number. It is empty if the BGPPeer is unreadable or refused. */
  readonly router: string
}

export interface SessionCount {
  readonly up: number
  readonly all: number
  readonly isBad: boolean
}

export interface Details {
  readonly title: string
  /** The time of an event, which the page shows after the title in the reader's time zone. */
  readonly at?: string | undefined
  readonly notes: readonly string[]
  readonly needs: readonly AttentionItem[]
  readonly pools: readonly PoolRow[]
  readonly tables: readonly PagedTable[]
  /** The command that prints the same in a terminal. */
  readonly command: string | null
}

/** A Service must match all fields. An empty field matches every Service. */
export interface ServiceFilter {
  /** A part of the name or of an external IP. */
  readonly text: string
  readonly namespace: string
  readonly inPool: string
  readonly state: ServiceState | ''
  /** A port of the Service, such as `443` or `53/UDP`. */
  readonly port: string
}
