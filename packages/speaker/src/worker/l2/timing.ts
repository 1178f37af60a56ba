/** All times of the worker's layer 2. The times of the rules stand in timing.ts of @clarion/heartbeat. */

/** The pass over the addresses and the counters may wait so long for the wake-up of the next heartbeat. */
export const SLACK_MS = 100

// Gossip

/** A new speaker gives its peers this time to answer, and serves after the shorter one: an owner may be missing. */
export const JOIN_MS = 2_000
export const SERVE_AFTER_MS = 150
/** A paused peer gets this time more. With the check for rivals that follows, it keeps its addresses for the usual 2 s. */
export const AWAIT_PAUSED_PEER_MS = 1_450
/** Others serve when a link is back, so there is time: a kernel may need a second to find its neighbours again. */
export const REJOIN_MS = 2_500
/** A leaving speaker waits no longer than this for its successors: MetalLB gives its leave message the same time. */
export const LEAVE_MS = 1_000
/** Our addresses are announced again once in this time, however often members report that they counted us as dead. */
export const ANNOUNCE_AGAIN_MS = 500
/** A speaker that gossip leaves alone dials the others this long after their heartbeats are back. After 5 s it would count as isolated. */
export const MEET_HEARD_AFTER_MS = 3_500

// Sockets

/** A link without a socket is tried again after this time. */
export const REOPEN_MS = 1_000
/** Others may hear of a new id of the cluster later: their connection to the API server may be down. */
export const BOTH_IDS_MS = 600_000

// The pass over all addresses

/** The pass compares a slice of addresses at a time, so that heartbeats go out in between. */
export const BETWEEN_SLICES_MS = 100
export const BETWEEN_PASSES_MS = 1_000

// Reports

export const REPORT_COUNTERS_EVERY_MS = 1_000
/** Outages are reported together, and after the owners. */
export const REPORT_OUTAGES_AFTER_MS = 20
/** Links are reported later than owners, and together: each report of them makes the main thread write statuses. */
export const REPORT_LINKS_AFTER_MS = 250
/** A living member that is not heard is reported after this time. Gossip has declared a node without power dead by then. */
export const REPORT_UNHEARD_AFTER_MS = 15_000
