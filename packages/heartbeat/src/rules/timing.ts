/**
 * All times of the rules. An interval is the time between two heartbeats: 100 ms by default. Times about another member count in that
 * member's intervals, so speakers with different profiles work together.
 *
 *     0               1.15              1.5                3.5                      1.4 s                   2 s
 *     last heartbeat  the member and    its kernel gets    lost, if its kernel is   lost, although nothing  lost, although its
 *                     the gateway get   probes             silent and our own       arrives on our link     kernel answers
 *                     requests                             link works
 */

/** The time of something that has never happened. */
export const LONG_AGO = Number.NEGATIVE_INFINITY

/** Times that wait for a switch, a kernel or gossip count in this interval, which the profile `fastest` does not shorten. */
export const unhurried = (intervalMs: number): number => Math.max(intervalMs, 100)

// Intervals

/** Intervals that the budget of frames asks for are multiples of this time, so that they do not change with each new member. */
export const INTERVAL_STEP_MS = 20
/** A bond may need more, but then gossip would notice a dead node before heartbeats do. */
export const LONGEST_BOND_INTERVAL_MS = 1_000
/** A gap in a link's frames may last this long. The silence is one interval longer, and a busy node gets one more before the verdict. */
export const BOND_GAP_INTERVALS = 1.5

// Verdicts

/** One heartbeat is overdue, so its sender gets a request for a sign of life. */
export const OVERDUE_AFTER_INTERVALS = 1.15
/** The request is repeated, because one in ten gets no answer at 5 % loss. */
export const REQUEST_EVERY_INTERVALS = 0.25
/** Members that got no request, because too many were overdue, have their next chance after this time. */
export const REQUEST_NEXT_AFTER_MS = 10
/** Three heartbeats and their requests are missing, so the member may be lost. A speaker that doubts itself listens for as long. */
export const SILENT_AFTER_INTERVALS = 3.5
/** Witnesses report a loss about as soon as we notice it, so we look for their reports more often until then. */
export const VERDICT_EXPECTED_INTERVALS = 5
/** A member that is silent for this long gets no more requests, unless we are outnumbered, and our heartbeats stop reporting it. */
export const GIVE_UP_AFTER_INTERVALS = 10
/** A member does not hear us if its reports leave us out for this long. */
export const LEFT_OUT_INTERVALS = 2
/** The report of a witness counts until its next heartbeat is overdue. */
export const WITNESS_FRESH_INTERVALS = 1.4
/** Without a witness, a frame that arrives this long after a silence began proves that our own link works. */
export const ARRIVAL_PROVES_AFTER_INTERVALS = 2
/**
 * Every doubt of this speaker about its own link ends after this time, and before gossip could give its verdict. A link without any frame
 * is then taken for a quiet LAN. It counts as cut off by then, so its takeovers are blind.
 */
export const doubtMs = (intervalMs: number): number => Math.min(14 * unhurried(intervalMs), LONGEST_DOUBT_MS)
const LONGEST_DOUBT_MS = 3_000
/**
 * A speaker that misses most nodes at once, and gets no steady answers from a gateway, judges none of them for this long. It keeps sending
 * requests, so a link that loses nine of ten frames gets an answer in time. With a longer wait an outage could exceed gossip's by over 2 s.
 */
export const outnumberedMs = (intervalMs: number): number => Math.min(17 * unhurried(intervalMs), LONGEST_DOUBT_MS)
/** A speaker that nobody hears believes the members that it receives for this long. Drivers reset a stalled NIC after 5 to 20 s. */
export const LONGEST_MUTE_MS = 30_000
/** A member that is back after a longer silence was not paused; its cable was out. */
export const LONGEST_PAUSE_MS = 5_000
export const FORGET_MEMBER_AFTER_MS = 60_000
/** Two looks at the members are this far apart for each of them: among a hundred one is always late, and each look costs the more. */
export const LOOK_MS_PER_MEMBER = 0.25

// Our own link

/** This speaker was paused if its timer is this late. */
export const PAUSED_AFTER_INTERVALS = 1
/** No frame has arrived for this long. A shorter cut cannot cost a member enough heartbeats for a verdict. */
export const SILENCE_INTERVALS = 2
/** The gateway gets a probe this often while no member is heard, and in each interval while a decision waits for its answer. */
export const PROBE_GATEWAY_EVERY_INTERVALS = 5
/** A probe of the gateway and its repetition are without an answer after this time, which is before the verdict. */
export const GATEWAY_ANSWERS_WITHIN_INTERVALS = 1.5
/** A blind holder listens before it answers for this long after the silence began. Ten seconds after a fault, no client may have to wait. */
export const DELAYS_ANSWERS_FOR_MS = 9_000
/** A link counts as lossy for this long after it has lost probes of the gateway. */
export const LOSSY_FOR_MS = 10_000
/**
 * A node that is apart repeats no announcement for this long, because a short cut may end meanwhile. After that it must repeat them: it may
 * be the survivor of a node that died together with the router, and a client may have missed its first frame.
 */
export const QUIET_WHILE_APART_MS = 3_000
/** While all is well the gateway gets a probe this often, which shows whether it answers at all. The nodes begin one after the other. */
export const CHECK_GATEWAY_EVERY_MS = 60_000
export const CHECK_GATEWAY_TURN_MS = 200
/** Gossip meets a node within this time after its heartbeats are back. Only then does a speaker that stays alone count as isolated. */
export const GOSSIP_MEETS_WITHIN_MS = 5_000
/** The link has worked for this long, and no better hold was heard, so our holds are not in doubt any more. */
export const CONFIRMED_AFTER_INTERVALS = 15

// Health

/** Forwarding is read every 2 s. So after a fault of all nodes, each has noticed it before the first one is sick. */
export const FORWARDING_FAILURE_DELAY_MS = 6_000
/** A failing proxy or a stale view is reported after this time. A booted node whose proxy has written no rules then ranks last. */
export const PROXY_FAILURE_DELAY_MS = 30_000
/**
 * The kernel keeps the rules of a proxy that has worked, and they serve through a restart, an image pull or an upgrade. This patience still
 * ends before Kubernetes evicts the pods of an unready node, which it does after 300 s.
 */
export const PROXY_RESTART_MS = 180_000
/** A failure without a better node is reported this much later, so that the comparison with the others has its result first. */
export const LATE_REPORT_MS = 3_000
/** A better node counts for this long after its last heartbeat, so that a pause of its speaker does not start the patience again. */
export const BETTER_NODE_COUNTS_MS = 5_000

// The kernel of an absent speaker

/** The kernel gets a probe this long after its last sign of life. */
export const PROBE_KERNEL_AFTER_INTERVALS = 1.5
/** A probe without an answer is repeated this soon, so that five fit in before the verdict. */
export const PROBE_KERNEL_AGAIN_INTERVALS = 0.4
/** One speaker probes a kernel that answers. The others begin if its report is this late, and are spread over as much time again. */
export const AWAIT_KERNEL_REPORT_INTERVALS = 0.6
/** Answers to two speakers that are this close together count as simultaneous. */
export const SAME_ANSWER_MS = 30
/** A silent speaker keeps its addresses for this long while its kernel answers. Linux clients ask three times, a second apart. */
export const GRACE_MS = 2_000
/** Another node stands in for a silent speaker after this time. With its check for rivals it answers the second request of a Linux client. */
export const STAND_IN_AFTER_MS = 350
/** An undeclared stand-in ends when gossip would have given its verdict. The kubelet has restarted a crashed speaker by then. */
export const UNDECLARED_STAND_IN_MS = 5_000
/** A speaker that has declared a restart and is not back by then may not come at all. */
export const STAND_IN_MS = 60_000
/** A client keeps an answer that it has accepted for longer than this. */
export const REPEATED_WITHIN_MS = 10_000

// The switch

/** A new member is greeted this soon after the last round of tests. The pause then grows. */
export const FIRST_SWITCH_TEST_PAUSE_MS = 500
export const SWITCH_TESTS_EVERY_MS = 60_000
/** Every speaker reads each greeting, so all of them together send at most ten a second. */
export const SWITCH_TEST_MS_PER_MEMBER = 100
/** The frames of one round are this far apart, so that no answer is taken for that of the next test. */
export const BETWEEN_SWITCH_TESTS_MS = 200

// Holds

/** A heartbeat that is this late is sent between two that are read. */
export const BEAT_LATE_INTERVALS = 0.3
/** Frames beside the regular heartbeat go out in bursts, with this pause between them. */
export const BETWEEN_BURSTS_MS = 5
/** A digest that still differs in the second heartbeat shows that we missed a change, so we request the member's list. */
export const REQUEST_LIST_AFTER_INTERVALS = 1.5
export const REQUEST_LIST_EVERY_INTERVALS = 5
/** We wait this long for the list of a living member before we take any address. */
export const AWAIT_LIST_INTERVALS = 10
/** We wait this long for it before we confirm a hold or announce it again: the list may have a better one. We answer meanwhile. */
export const AWAIT_BETTER_HOLDS_MS = 10_000
/** A witness repeats the holds of a member that we cannot hear in each interval, so one repetition may be lost. */
export const RELAY_LASTS_INTERVALS = 2

// Moves

/** A node has stopped answering, and we may not hear its successor. The address is not vacant for this long. */
export const AWAIT_SUCCESSOR_INTERVALS = 10
/** The ports of a switch return one by one. We wait for an address's former holder this long after our port or any member is back. */
export const AWAIT_PORTS_INTERVALS = 7
/** The former holder is back, and needs this time to listen and to take its addresses. */
export const AWAIT_FORMER_OWNER_INTERVALS = 10
/** A node whose kube-proxy is not ready lets others go first for this long. A leaving holder answers for a second. */
export const AWAIT_PROXY_MS = 500
/** A link that the replies to clients do not leave by lets others go first for this long. */
export const AWAIT_ROUTE_MS = 700
/** A former holder that was without a carrier for this long may have missed a move, so it waits for a newer one. */
export const FORMER_HOLD_LASTS_MS = 10_000
export const AWAIT_NEWER_OWNER_INTERVALS = 3
/** A holder that must give an address up waits this long for a successor whose heartbeats it does not hear. */
export const HAND_OVER_MS = 2_000
/** The announcement of a successor may be heard this long before gossip gives the reason for it. */
export const EARLY_ANNOUNCEMENT_MS = 500
/** A better candidate takes a new address from its first holder within this time. Later, clients have connections. */
export const CORRECT_WITHIN_MS = 3_000
/** Addresses return in portions this far apart, because each move costs every speaker some work. */
export const BETWEEN_RETURNS_MS = 100
/** All addresses are settled again within this time, because time alone changes the result too. */
export const SETTLE_ROUND_MS = 2_000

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

// The queue of probes

/** Switches count ARP frames over this time. */
export const PROBE_WINDOW_MS = 1_000
/** After this time without an announcement the next one goes before routine probes. */
export const LATE_ANNOUNCEMENT_MS = 500
/** Each probe delays the next of its kind by this time. New addresses share 1,000 frames a second with their first announcements. */
export const PROBE_SPACING_MS = { new: 1, contested: 2, taken: 20, routine: 125 } as const

// Rivals

/** A probe has its answers after 200 ms. A check takes this time once, and once more for each better candidate that may answer first. */
export const CHECK_MS = 300
/** No check would end on a link that flaps, so one that a lost carrier has cut short is not repeated for this long. */
export const AFTER_CUT_CHECK_MS = 10_000
/** While nothing happens, a few addresses get a probe in turn this often. */
export const SAMPLE_EVERY_MS = 500
/** A rival needs less than this to notice us and to become silent. */
export const FAILURE_DELAY_STEP_MS = 700
/** Conclusions about a link last this long: that it has rivals, and which MAC a node's address has. */
export const LINK_CONCLUSION_LASTS_MS = 10_000

// Conflicts

/** An address is checked this long after a takeover: all announcements were sent by then, and the last holder has stopped. */
export const CHECK_TAKEN_AFTER_MS = 5_000
/** An address is checked this long after another machine has claimed it: in a planned move that is the next holder. */
export const CHECK_LAN_CLAIM_AFTER_MS = 1_000
/** A conflict is checked this often. It ends with the second probe without an answer. */
export const CHECK_CONFLICT_EVERY_MS = 5_000
/** A machine is judged anew when it has neither answered nor announced for this long. */
export const PROXY_CONCLUSION_LASTS_MS = 600_000

// Verification

/** A takeover is verified when its second announcement is out, because the first one is lost at times. */
export const VERIFY_AFTER_MS = 1_500
export const VERIFY_AGAIN_MS = 2_000

// Silences

/** A silence lasts until the next probe for its address is due, and for this time more. */
export const SILENCE_SLACK_MS = 2_000
/** A change may cause an announcement, which takes time, and heartbeats must go out in between. */
export const BETWEEN_CHANGES_MS = 2
/** Thousands of silences may expire at different times, and each search for them takes a millisecond. */
export const BETWEEN_SEARCHES_MS = 50
/** The report of a silence outlasts the verdict about its sender, and the time until the sender names the address again. */
export const LEFT_LASTS_MS = 3_000
