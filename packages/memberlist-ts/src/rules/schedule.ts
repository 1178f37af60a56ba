import { gossip } from './gossip.ts'
import { advanceProbe, startProbe } from './probe.ts'
import { pick } from './random.ts'
import { endRelays, nextRelayEnd } from './relay.ts'
import { nextToProbe } from './rotation.ts'
import { endSuspicions } from './suspect.ts'
import type { Swim } from './swim.ts'
import { pushPullScale } from './timing.ts'

const NOT_DUE = Number.POSITIVE_INFINITY

/** Schedules the first probe, gossip and push/pull. Each has jitter, so that nodes that start together do not act together. */
export function startSchedules(swim: Swim, now: number): void {
  const { config, random } = swim
  const first = (interval: number, wait: number) => (interval > 0 ? now + random() * interval + wait : NOT_DUE)
  swim.probeAt = first(config.probeInterval, config.probeInterval)
  swim.gossipAt = first(config.gossipInterval, config.gossipInterval)
  swim.pushPullAt = first(config.pushPullInterval, config.pushPullInterval * pushPullScale(swim.table.size))
}

/** Runs everything that is due. Timeouts go first, so that a finished probe makes way for the next. */
export function runDue(swim: Swim, now: number): void {
  endRelays(swim, now)
  advanceProbe(swim, now)
  endSuspicions(swim, now)
  if (now >= swim.probeAt) {
    swim.probeAt = nextTurnAfter(swim.probeAt, swim.config.probeInterval, now)
    const node = swim.probe === undefined ? nextToProbe(swim, now) : undefined
    if (node !== undefined) startProbe(swim, node, now)
  }
  if (now >= swim.pushPullAt) {
    swim.pushPullAt = now + swim.config.pushPullInterval * pushPullScale(swim.table.size)
    startPushPull(swim)
  }
  if (now >= swim.gossipAt) {
    swim.gossipAt = nextTurnAfter(swim.gossipAt, swim.config.gossipInterval, now)
    gossip(swim, now)
  }
}

/** The time of the next work for `runDue`. */
export function nextDue(swim: Swim): number {
  return Math.min(swim.gossipAt, nextDueExceptGossip(swim))
}

/**
 * Returns the latest time for calling `runDue`. An idle gossip tick may wait, to share a wake-up with another timer. During a
 * suspicion no tick may wait, because `step` would take the delay for a pause and prolong the suspicion.
 */
export function latestDue(swim: Swim): number {
  const { queue, suspicions, hooks, config, gossipAt } = swim
  const isIdle = queue.size === 0 && suspicions.size === 0 && hooks.mayBroadcast?.() === false
  return Math.min(gossipAt + (isIdle ? config.gossipInterval / 2 : 0), nextDueExceptGossip(swim))
}

function nextDueExceptGossip(swim: Swim): number {
  const { probe, probeAt, pushPullAt } = swim
  let next = Math.min(probeAt, pushPullAt, nextRelayEnd(swim))
  if (probe !== undefined) next = Math.min(next, probe.asked ? probe.endAt : probe.helpAt)
  for (const { deadline } of swim.suspicions.values()) next = Math.min(next, deadline)
  return next
}

/** The next turn of a regular activity; missed turns are not repeated. */
function nextTurnAfter(turn: number, interval: number, now: number): number {
  return turn + interval > now ? turn + interval : now + interval
}

function startPushPull(swim: Swim): void {
  const [node] = pick(swim.table.order, 1, ({ state, name }) => state === 'alive' && name !== swim.name, swim.random)
  if (node !== undefined) swim.effects.push({ do: 'push-pull', to: { addr: node.addr, port: node.port }, node: node.name })
}
