/** Ends rests: at their time, and a moment after their pool was deleted or lost its cool-down. One timer for all. */
import type { Refusals } from '@clarion/cluster'
import {
  type AddressIndex,
  DELIBERATE_MS,
  type Effect,
  type EndRest,
  type Outcome,
  type RestingAddress,
  restsToEnd,
} from '@clarion/core'
import { atDate, type Clock } from '@clarion/program'

/** Changes that come together are handled together. */
const BATCH_MS = 500
const RETRY_MS = 10_000
const IN_FLIGHT = 8

export interface RestTimerOptions {
  readonly index: AddressIndex
  readonly clock: Clock
  readonly refusals?: Refusals | undefined
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly leads: () => boolean
  readonly releaseDelayMs?: number | undefined
  /** An address is kept because its pools are missing. */
  readonly isHeld: () => boolean
  readonly perform: (effect: EndRest) => Promise<Outcome>
  readonly undone: (effect: Effect, why: string, message: string) => void
}

export interface RestTimer {
  /** The resting addresses may have changed. */
  changed(): void
  /** Pools changed. A missing one may be back in a moment: the deletion of a CRD deletes them one by one. */
  poolsChanged(): void
  stop(): void
}

export function createRestTimer(options: RestTimerOptions): RestTimer {
  const { index, clock, wallNow, leads, releaseDelayMs = DELIBERATE_MS, isHeld, perform, undone, refusals } = options
  let poolsAt = clock.now()
  let cancel: (() => void) | undefined
  let wakesAt = 0
  let cancelNextEnd: (() => void) | undefined
  let ending = false

  const lookIn = (ms: number) => {
    const at = clock.now() + ms
    if (cancel !== undefined && wakesAt <= at) return
    cancel?.()
    wakesAt = at
    cancel = clock.after(at - clock.now(), look)
  }

  const findEnded = () => {
    const inDoubt = clock.now() < poolsAt + releaseDelayMs || index.pools?.size === 0 || isHeld()
    return restsToEnd(index, wallNow(), inDoubt)
  }

  const look = () => {
    cancel = undefined
    cancelNextEnd?.()
    if (!leads() || ending || index.pools === undefined) return
    const young = poolsAt + releaseDelayMs - clock.now()
    const { ended, nextAt } = findEnded()
    if (nextAt !== undefined) cancelNextEnd = atDate(options, nextAt, () => lookIn(0))
    if (young > 0 && index.resting.size > 0) lookIn(young)
    const untried = ended.filter((rest) => !refusals?.has(nameRest(rest)))
    if (untried.length > 0) void end(untried)
  }

  /** In their order: addresses are given again in the same order. */
  const end = async (rests: readonly RestingAddress[]) => {
    ending = true
    let allDone = true
    for (let i = 0; i < rests.length && leads(); i += IN_FLIGHT) {
      const done = await Promise.all(rests.slice(i, i + IN_FLIGHT).map(endOne))
      allDone &&= !done.includes(false)
    }
    ending = false
    lookIn(allDone ? BATCH_MS : RETRY_MS)
  }

  const endOne = async (rest: RestingAddress): Promise<boolean> => {
    const { address, uid: claimUid, resourceVersion } = rest.claim
    const effect: EndRest = { do: 'end-rest', address, claimUid, resourceVersion }
    const outcome = await perform(effect)
    if (!outcome.done && outcome.why !== 'NotFound' && outcome.why !== 'Conflict') undone(effect, outcome.why, outcome.message)
    return refusals?.note({ object: nameRest(rest), effect: effect.do }, outcome, () => repeat(rest)) || outcome.done
  }

  const repeat = (refused: RestingAddress) => {
    const rest = leads() ? findEnded().ended.find(({ claim }) => claim.address === refused.claim.address) : undefined
    if (rest === undefined) refusals?.end(nameRest(refused))
    else void endOne(rest).then(changed)
  }

  const changed = () => {
    if (index.resting.size > 0) lookIn(BATCH_MS)
  }

  return {
    changed,
    poolsChanged() {
      poolsAt = clock.now()
      changed()
    },
    stop() {
      cancel?.()
      cancelNextEnd?.()
    },
  }
}

const nameRest = ({ claim }: RestingAddress): string => `rest of ${claim.address}`
