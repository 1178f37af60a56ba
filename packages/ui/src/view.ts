/** The data that the server sends to the page. Both are in one program, so these types may change freely. Times are in RFC 3339. */

/** The stream `events` has a ping this often. */
export const PING_EVERY_MS = 5_000
/** A cluster with more nodes is shown as tiles, without addresses. */
export const MOST_CARDS = 12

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
  readonly pools: readonly PoolRow[]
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

export const SUBJECT_KINDS = ['service', 'node', 'pool', 'peer', 'move'] as const

/** The path `KIND?name=NAME` has the details of a subject. */
export interface Subject {
  readonly kind: (typeof SUBJECT_KINDS)[number]
  readonly name: string
}

/** A cell with a `kind` is a link to the subject of this name. */
export interface Cell {
  readonly text: string
  readonly kind?: Subject['kind']
  readonly look?: 'code' | 'soft' | 'bad'
}

export interface Table {
  readonly title: string
  readonly rows: readonly (readonly Cell[])[]
  /** The number of rows that were left out. */
  readonly more: number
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

/** A pool with addresses of both families has two rows, and each names its family. */
export interface PoolRow {
  readonly name: string
  readonly family: string | null
  readonly size: number
  readonly used: number
  readonly reserved: number
  readonly resting: number
  readonly free: number
}

export interface PeerRow extends SessionCount {
  readonly name: string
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
  readonly tables: readonly Table[]
  /** The command that prints the same in a terminal. */
  readonly command: string | null
}
