/**
 * All times of failover. An interval is the time between two heartbeats: 100 ms by default. Times about another member count in that
 * member's intervals, so speakers with different profiles work together.
 *
 *     0               1.15                         3.5                  10                   3 s
 *     last heartbeat  probes, four in an interval  lost, given a proof  no more probes       lost without a proof
 */

// Verdicts

/** One heartbeat is overdue, so we probe its sender. */
export const PROBE_AFTER_INTERVALS = 1.15
/** A probe is repeated, because one in ten gets no answer at 5 % loss. */
export const PROBE_EVERY_INTERVALS = 0.25
/** Three heartbeats and their probes are missing, so the member may be lost. A new speaker listens for as long. */
export const SILENT_AFTER_INTERVALS = 3.5
/** Witnesses report a loss about as soon as we notice it, so we look for their reports more often until then. */
export const VERDICT_EXPECTED_INTERVALS = 5
/** A member that is silent for so long gets no more probes, and our heartbeats stop reporting it. */
export const GIVE_UP_AFTER_INTERVALS = 10
/** A member does not hear us if its reports leave us out for so long. */
export const LEFT_OUT_INTERVALS = 2
/** The report of a witness counts until its next heartbeat is overdue. */
export const WITNESS_FRESH_INTERVALS = 1.4
/** Without a witness, a frame that arrives so long after a silence began proves that our own link works. */
export const ARRIVAL_PROVES_AFTER_INTERVALS = 2
/** A link without any frame is cut, or its LAN is quiet. We assume the latter after this time, before gossip could give its verdict. */
export const QUIET_LAN_AFTER_MS = 3_000
/** This speaker was paused if its timer did not run for so long. */
export const PAUSED_AFTER_INTERVALS = 2
/** A speaker that was paused judges nobody for so long: the others may have been paused with it, as VMs on one host. */
export const AWAKE_INTERVALS = 1
/** A member that is back after a longer silence was not paused; its cable was out. */
export const LONGEST_PAUSE_INTERVALS = 15
export const FORGET_MEMBER_AFTER_MS = 60_000
/** The gateway gets a request so often while no member is heard, and in each interval while a decision waits for its answer. */
export const PROBE_GATEWAY_EVERY_INTERVALS = 5

// Holds

/** A heartbeat that is so late is sent between two that are read. */
export const BEAT_LATE_INTERVALS = 0.3
/** A digest that still differs in the second heartbeat shows that we missed a change, so we request the member's list. */
export const REQUEST_LIST_AFTER_INTERVALS = 1.5
export const REQUEST_LIST_EVERY_INTERVALS = 5
/** We wait so long for the list of a living member before we take or announce any address. */
export const AWAIT_LIST_INTERVALS = 10
/** A witness repeats the holds of a member that we cannot hear in each interval, so one repetition may be lost. */
export const RELAY_LASTS_INTERVALS = 2
/** A member has heard a hold for so long and has no better one, so the hold is no longer that of an island. */
export const CONFIRMED_AFTER_INTERVALS = 15

// Moves

/** A leaving node has stopped answering, and its successor may send no heartbeats. The address is not vacant for so long. */
export const AWAIT_SUCCESSOR_INTERVALS = 10
/** The ports of a switch return one by one. We wait for an address's former holder so long after any member is back. */
export const AWAIT_PORTS_INTERVALS = 7
/** The former holder is back, and needs this time to listen and to take its addresses. */
export const AWAIT_FORMER_HOLDER_INTERVALS = 10
/** A node whose kube-proxy is not ready lets others go first for so long. A leaving holder answers for a second. */
export const AWAIT_PROXY_MS = 500
/** A holder that must give an address up waits so long for a successor whose heartbeats it does not hear. */
export const HAND_OVER_MS = 2_000
/** The announcement of a successor may be heard so long before gossip gives the reason for it. */
export const EARLY_ANNOUNCEMENT_MS = 500
/** All addresses are settled again within this time, because time alone changes the result too. */
export const SETTLE_ROUND_MS = 2_000

// Stand-ins

/** The absent node is lost when its probes get no answer for SILENT_AFTER_INTERVALS. */
export const PROBE_ABSENT_EVERY_INTERVALS = 0.5
/** A speaker that is not back by then may not come at all. */
export const STAND_IN_MS = 60_000
/** A client keeps an answer that it has accepted for longer than this. */
export const REPEATED_WITHIN_MS = 10_000

// Announcements

/** After a member is back, its better holds are heard within this time. Then we announce the rest again. */
export const ANNOUNCE_AGAIN_AFTER_INTERVALS = 2
/** A heartbeat explains another node's announcement within this time. Otherwise we defend the address. */
export const DEFEND_AFTER_INTERVALS = 3
/** A member that does not hear us announces every 1.1 s, and each announcement misleads our clients. */
export const DEFEND_AGAINST_MEMBER_EVERY_MS = 1_000
/** RFC 5227 §2.4: two hosts that defend an address more often flood the LAN. */
export const DEFEND_EVERY_MS = 10_000
/** A silence is common on a LAN without other speakers. Announcements after it take a tenth of the link's budget at most. */
export const AFTER_SILENCE_EVERY_MS = 10_000
export const AFTER_SILENCE_MS_PER_ADDRESS = 50
