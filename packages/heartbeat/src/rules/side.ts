/**
 * When nodes are silent, either they have failed, or this node has lost them together with the clients. Two guests of one hypervisor still
 * hear each other after its uplink has failed, so a witness proves nothing. The gateway tells the two sides apart, and without one the
 * larger side is right.
 *
 * A gateway is reliable if it has answered since its last check. A speaker is outnumbered in these cases, until the gateway has
 * answered three times in a row:
 * - Most nodes are silent at once.
 * - Exactly half of four or more nodes are silent, and the gateway is reliable, so that its answer can decide.
 * - The other one of two nodes is silent, the gateway is reliable, and our link has shown in the last 10 s that it loses frames:
 *   probes of the gateway went unanswered, and then it heard again.
 *
 * It is apart in these cases:
 * - A fifth of the nodes or more are missing, and a reliable gateway does not answer.
 * - There is no reliable gateway, most nodes are missing, and another node is still heard.
 *
 * For example, two of three nodes that are cut off together take the third one's addresses at once, but lose them when the cut ends. A
 * lost node is forgotten after a minute. From then on, only a silent gateway keeps the holds unconfirmed.
 */

import type { Gateway } from './gateway.ts'
import { hasLivingKernel, type LinkMember } from './member.ts'
import {
  GATEWAY_ANSWERS_WITHIN_INTERVALS,
  LONG_AGO,
  LOSSY_FOR_MS,
  PROBE_KERNEL_AFTER_INTERVALS,
  QUIET_WHILE_APART_MS,
} from './timing.ts'
import type { OwnSide } from './verdict.ts'

/** The gateway gets probes if one of so many nodes is missing. So one failure costs it four answers at most, in a cluster of any size. */
const MISSING_ONE_OF = 5

/** Counts of the other nodes of a link. Those that have left with notice are in none of them. */
interface Census {
  heard: number
  /** They send no heartbeats, and have no sure verdict yet. */
  silent: number
  /** They send no heartbeats, and their kernel does not answer either. */
  missing: number
  all: number
}

export class Side implements OwnSide {
  isOutnumbered = false
  isApart = false
  /** The last time at which this node was apart from nodes that it has just lost. */
  apartAt = LONG_AGO
  needsGateway = false
  readonly #gateway: Gateway
  #census: Census = { heard: 0, silent: 0, missing: 0, all: 0 }
  /** A further node became silent at this time. Older answers of the gateway may be from before a cut. */
  #shrunkAt = LONG_AGO

  constructor(gateway: Gateway) {
    this.#gateway = gateway
  }

  get isCalm(): boolean {
    return this.#census.silent === 0 && !this.needsGateway
  }

  /** `nodes` has the members of each other node. */
  update(nodes: Iterable<readonly LinkMember[]>, hasGateway: boolean, intervalMs: number, now: number): void {
    const [gateway, before] = [this.#gateway, this.#census]
    this.#census = countNodes(nodes, now)
    const { heard, silent, missing, all } = this.#census
    if (silent > before.silent || missing > before.missing) this.#shrunkAt = now
    const trustsGateway = hasGateway && gateway.isReliable
    const hasAnswer = gateway.answeredAt >= this.#shrunkAt
    const ours = heard + 1

    const isMinority = silent > ours
    const isTie = silent === ours
    const isLossy = now - gateway.lossEndedAt < LOSSY_FOR_MS // One of two nodes doubts itself only then, or each failover would wait.
    const gatewayBreaksTie = trustsGateway && (ours > 1 || isLossy)
    const isSmaller = isMinority || (isTie && gatewayBreaksTie)
    this.isOutnumbered = isSmaller && !(hasAnswer && gateway.isSteady)

    const staysApart = this.isApart && trustsGateway && heard <= before.heard // Lost members are forgotten after a minute.
    const mayBeApart = trustsGateway ? MISSING_ONE_OF * missing > all : heard > 0 && 2 * missing > all + 1
    const isOverdue = now - gateway.unansweredSince >= GATEWAY_ANSWERS_WITHIN_INTERVALS * intervalMs
    const hasStopped = this.isOutnumbered && isOverdue // One answer may have come between two faults.
    const lacksAnswer = (mayBeApart || staysApart) && (!hasAnswer || hasStopped)
    this.isApart = lacksAnswer && (isOverdue || !hasGateway)
    this.needsGateway = lacksAnswer || (this.isOutnumbered && missing > 0)
    if (this.isApart && missing > 0 && now - this.#shrunkAt < QUIET_WHILE_APART_MS) this.apartAt = now
  }
}

function countNodes(nodes: Iterable<readonly LinkMember[]>, now: number): Census {
  const census = { heard: 0, silent: 0, missing: 0, all: 0 }
  const isOnTime = ({ frameAt, intervalMs, relayedUntil }: LinkMember): boolean =>
    now < Math.max(relayedUntil, frameAt + PROBE_KERNEL_AFTER_INTERVALS * intervalMs)
  for (const members of nodes) {
    if (members.every(({ beat }) => beat.leaving)) continue
    census.all++
    if (members.some(isOnTime)) census.heard++
    else {
      if (members.some(({ verdict, isPresumedLost }) => verdict !== 'Lost' || isPresumedLost)) census.silent++
      if (!members.some(hasLivingKernel)) census.missing++
    }
  }
  return census
}
