/** Orders the moves of a late restore, and waits until the controller has made them. The command may be killed at any write. */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import { type ClaimView, isSameSet, openMoveOf } from '@clarion/core'
import { mapInBatches } from '@clarion/diagnosis'
import type { ApiClient } from '@clarion/kube'
import { writeMove } from '@clarion/kube/backup'
import { CommandRefused } from '@clarion/program'
import { type MovePlan, planMoves } from './plan-moves.ts'
import { type AddressPrediction, type Backup, simulateRestore } from './predict-restore.ts'
import { indexFacts, type RestoreContext } from './restored-facts.ts'
import { findSideEffects } from './side-effects.ts'
import { type Interruption, planWithdrawal } from './withdraw-moves.ts'

export interface MovingCluster extends RestoreContext {
  readonly client: Pick<ApiClient, 'request'>
  /** The cluster at the start of the command. */
  readonly facts: ClusterFacts
  /** It is aborted by Ctrl-C. */
  readonly stop: AbortSignal
  /** Waits, and reads the cluster again. The signal shortens the wait. */
  readAfter(ms: number, stop?: AbortSignal): Promise<ClusterFacts>
  /** Shows the operator the moves that are new, before they are ordered. */
  announce(plan: MovePlan): Promise<void>
}

const POLL_MS = 1_000
/** The cluster may have changed under the plan: a new Service can take an address before its move is ordered. */
const REPLAN_MS = 10_000
/** This long without progress covers a change of the leader, and the next sync with NetBox. */
const MOVE_TIMEOUT_MS = 90_000

export interface MadeMoves extends Pick<MovePlan, 'moves' | 'sideEffects' | 'predictions'> {
  readonly interruption: Interruption | null
}

export async function makeMoves(first: MovePlan, backup: Backup, cluster: MovingCluster): Promise<MadeMoves> {
  const { stop } = cluster
  const plans: MovePlan[] = []
  const carryOut = async (plan: MovePlan, present: ClusterFacts): Promise<readonly AddressPrediction[]> => {
    await cluster.announce(plan)
    plans.push(plan)
    await writeOrders(plan.orders, present, cluster, stop)
    return plan.predictions.filter(({ result }) => result === 'Gets')
  }
  let { facts } = cluster
  let expected = await carryOut(first, facts)
  let fewest = Number.POSITIVE_INFINITY
  for (let idleMs = 0; fewest > 0 && idleMs < MOVE_TIMEOUT_MS && !stop.aborted; ) {
    if (idleMs > 0 && idleMs % REPLAN_MS === 0) expected = await carryOut(planMoves(backup, facts, cluster), facts)
    facts = await cluster.readAfter(POLL_MS, stop)
    const pending = expected.filter(({ service, address }) => !facts.services.get(service)?.ips.includes(address)).length
    idleMs = pending < fewest ? 0 : idleMs + POLL_MS
    fewest = Math.min(fewest, pending)
  }
  if (stop.aborted && fewest > 0) return withdrawMoves(plans, backup, cluster)
  const { predictions } = simulateRestore(backup, facts, cluster)
  const isExpected = ({ service }: AddressPrediction) => fewest > 0 && expected.some((other) => other.service === service)
  return {
    ...listMade(plans, cluster, facts),
    predictions: predictions.map((prediction) =>
      isExpected(prediction) && prediction.result !== 'Has' ? { ...prediction, ...NOT_MOVED } : prediction,
    ),
    interruption: null,
  }
}

/** The controller may move a Service between the reading and the withdrawal, so the result comes from a later reading. */
async function withdrawMoves(plans: readonly MovePlan[], backup: Backup, cluster: MovingCluster): Promise<MadeMoves> {
  const ordered = [...new Map(plans.flatMap(({ orders }) => orders.map((claim) => [claim.address, claim] as const))).values()]
  const present = await cluster.readAfter(0)
  await writeOrders(planWithdrawal(ordered, cluster.facts, present).orders, present, cluster)
  const facts = await cluster.readAfter(POLL_MS)
  const { withdrawn, unfinished } = planWithdrawal(ordered, cluster.facts, facts)
  const predictions = simulateRestore(backup, facts, cluster).predictions.map((prediction) =>
    withdrawn.includes(prediction.service) && prediction.result !== 'Has' ? { ...prediction, ...WITHDRAWN } : prediction,
  )
  return { ...listMade(plans, cluster, facts), predictions, interruption: { withdrawn, unfinished } }
}

function listMade(
  plans: readonly MovePlan[],
  { facts: start, lbClass }: MovingCluster,
  end: ClusterFacts,
): Pick<MovePlan, 'moves' | 'sideEffects'> {
  const planned = new Map(plans.flatMap(({ moves }) => moves.map((move) => [move.service, move] as const)))
  const moves = [...planned.values()].flatMap((move) => {
    const isOrdered = move.to.some((ip) => end.claims.get(ip)?.move?.to.has(move.service))
    if (!end.services.has(move.service) && !isOrdered) return []
    const [from = [], to = move.to] = [start, end].map(({ services }) => services.get(move.service)?.ips)
    const isMidway = move.reason === 'Returns' && !isSameSet(to, move.to)
    return isSameSet(from, to) ? [] : { ...move, from, to, reason: isMidway ? 'MakesWay' : move.reason }
  })
  const [before, after] = [indexFacts(start, lbClass), indexFacts(end, lbClass)]
  const foreseen = plans.flatMap(({ sideEffects }) => sideEffects.map(({ service }) => service))
  return {
    moves,
    sideEffects: findSideEffects(new Set([...foreseen, ...planned.keys()]), new Set(planned.keys()), before, after),
  }
}

const WITHDRAWN = { result: 'NotMoved', by: null, message: 'its move is withdrawn', remedy: 'repeat the command' } as const

const NOT_MOVED = {
  result: 'NotMoved',
  message: `the controller has made no move for ${MOVE_TIMEOUT_MS / 1_000} s`,
  remedy:
    'check with clarion doctor that a controller of 0.7 or later leads, and that NetBox syncs if you use it. Then repeat the command',
} as const

/** A free address starts a chain of moves, and an evicted Service takes a free one. So the held addresses come first, and evictions last. */
async function writeOrders(
  orders: readonly ClaimView[],
  { claims }: ClusterFacts,
  { client, now }: MovingCluster,
  stop?: AbortSignal,
): Promise<void> {
  const due = orders.filter(({ address, move }) => !isDeepStrictEqual(openMoveOf(claims.get(address), now), move))
  const stages = Object.groupBy(due, ({ move, holders }) =>
    move?.evicts.length ? 'evicting' : holders.length > 0 ? 'held' : 'free',
  )
  const write = async (claim: ClaimView) => {
    const answer = await writeMove(client, claim)
    if (answer.ok || (answer.status === 404 && claim.move === undefined)) return
    throw new CommandRefused(
      `The AddressClaim of ${claim.address} cannot be written: ${answer.message}. Some Services may have moved. Remove the cause, and repeat the command.`,
    )
  }
  for (const stage of [stages.held ?? [], stages.free ?? [], stages.evicting ?? []]) await mapInBatches(stage, write, stop)
}
