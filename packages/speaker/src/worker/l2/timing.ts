/** The timeouts and intervals of the worker's layer 2. Those of the failover rules are in timing.ts of @clarion/heartbeat. */

/** The periodic pass and the report of counters may run this much later, so that they can share the wake-up of the next heartbeat. */
export const SLACK_MS = 100

// Gossip

/** A new speaker gives its peers this long to answer its first gossip exchange. */
export const JOIN_MS = 2_000
/** A new speaker starts serving after this time even if no peer has answered, because an address may be without an owner. */
export const SERVE_AFTER_MS = 150
/**
 * The extra wait for a peer that accepts the connection but seems paused. With the probe for rivals that follows, such a peer keeps its
 * addresses for the usual 2 s.
 */
export const AWAIT_PAUSED_PEER_MS = 1_450
/**
 * How long gossip may take to rejoin after a carrier returns. Other nodes serve meanwhile, and the kernel may need a second to find its
 * neighbours.
 */
export const REJOIN_MS = 2_500
/** A leaving speaker waits no longer than this for its successors: MetalLB gives its leave message the same time. */
export const LEAVE_MS = 1_000
/**
 * When members have counted this speaker as dead, its addresses are announced again after this delay, once for all reports in that time.
 */
export const ANNOUNCE_AGAIN_MS = 500
/**
 * A speaker without gossip members dials the others this long after it hears their heartbeats again. After 5 s it would count as isolated.
 */
export const MEET_HEARD_AFTER_MS = 3_500

// Sockets

/** Opening a link's socket is retried after this time. */
export const REOPEN_MS = 1_000
/**
 * After the cluster's id changes, heartbeats are sent with both ids for this long. Other speakers may have lost the API server, and learn
 * of it late.
 */
export const BOTH_IDS_MS = 600_000

// The pass over all addresses

/** The pause between two slices of the periodic pass (answers.ts), in which heartbeats can go out. */
export const BETWEEN_SLICES_MS = 100
export const BETWEEN_PASSES_MS = 1_000

// Reports

export const REPORT_COUNTERS_EVERY_MS = 1_000
/** Measured outages are collected for this long, so that they reach the main thread in one message, and after the changes of owners. */
export const REPORT_OUTAGES_AFTER_MS = 20
/** Changes of the answering interfaces are collected for this long, because each such report makes the main thread write statuses. */
export const REPORT_LINKS_AFTER_MS = 250
/** A live gossip member whose heartbeats do not arrive is reported after this time. By then gossip has declared a powered-off node dead. */
export const REPORT_UNHEARD_AFTER_MS = 15_000
