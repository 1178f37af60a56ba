/**
 * The timeouts and intervals of the worker's layer 2. Those of the failover rules are in @clarion/heartbeat.
 *
 * A speaker "serves" once it has joined gossip and may take addresses (lifecycle.ts). "The pass" is the periodic reconcile of all addresses
 * in answers.ts. "Members" are the speakers that gossip counts as alive.
 */

/** The periodic pass and the report of counters may run this much later, so that they can share the wake-up of the next heartbeat. */
export const SLACK_MS = 100

// Gossip

/** A new speaker gives its peers this long to answer its first gossip exchange. */
export const JOIN_MS = 2_000
/** A new speaker starts serving after this time even if no peer has answered, because an address may be without an owner. */
export const SERVE_AFTER_MS = 150
/**
 * A new speaker waits this much longer if no peer has answered, but one has accepted the TCP connection: that speaker may only be paused.
 * SERVE_AFTER_MS (150), this wait, and the probe for other speakers that answer (CHECK_MS of @clarion/heartbeat, 300) add up to 1.9 s. That
 * is about the 2 s for which running speakers leave a paused one its addresses (GRACE_MS).
 */
export const AWAIT_PAUSED_PEER_MS = 1_450
/**
 * After a carrier returns, the speaker dials its peers for at most this long, and the link may have to wait for that before it answers.
 * The limit is long, because the kernel may need a second to find its neighbours. Other candidates, if there are any, answer meanwhile.
 */
export const REJOIN_MS = 2_500
/** A leaving speaker waits at most this long for other nodes to take its addresses. MetalLB gives its leave message the same time. */
export const LEAVE_MS = 1_000
/**
 * When members have counted this speaker as dead, they may have announced its addresses. So it announces them again after this delay.
 * Further such reports during the delay cause no second announcement.
 */
export const ANNOUNCE_AGAIN_MS = 500
/**
 * A speaker without gossip members dials the others this long after it hears their heartbeats again. This must stay below
 * GOSSIP_MEETS_WITHIN_MS of @clarion/heartbeat (5 s), after which the node could count as cut off from the other nodes' pods.
 */
export const MEET_HEARD_AFTER_MS = 3_500

// Sockets

/** Opening a link's socket is retried after this time. */
export const REOPEN_MS = 1_000
/**
 * After the cluster's id changes, heartbeats are sent with both ids for this long. Other speakers may have lost the API server, and learn
 * of the new id late.
 */
export const BOTH_IDS_MS = 600_000

// The pass over all addresses

/** The pause between two slices of the periodic pass (answers.ts), in which heartbeats can go out. */
export const BETWEEN_SLICES_MS = 100
/** The pause from the end of one pass to the start of the next. */
export const BETWEEN_PASSES_MS = 1_000

// Reports

export const REPORT_COUNTERS_EVERY_MS = 1_000
/**
 * Measured failover times (outages.ts) are collected for this long, so that they reach the main thread in one message, and after the
 * changes of owners.
 */
export const REPORT_OUTAGES_AFTER_MS = 20
/** Changes of the answering interfaces are collected for this long, because each such report can make the main thread write statuses. */
export const REPORT_LINKS_AFTER_MS = 250
/**
 * A live gossip member whose heartbeats do not arrive is reported after this time, so that gossip can first declare a powered-off node
 * dead.
 */
export const REPORT_UNHEARD_AFTER_MS = 15_000
