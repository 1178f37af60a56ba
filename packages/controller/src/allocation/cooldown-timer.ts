/** Ends rests: at their time, and a moment after their pool was deleted or lost its cool-down. One timer for all. */
import type { Refusals } from '@clarion/cluster'
import {
  type AddressIndex,
  type CooldownAddress,
  cooldownsToEnd,
  DELIBERATE_MS,
  type Effect,
  type EndCooldown,
  type Outcome,
} from '@clarion/core'
import { atDate, type Clock } from '@clarion/program'

/** Changes that come together are handled together. */
const BATCH_MS = 500
const RETRY_MS = 10_000
const IN_FLIGHT = 8

export interface CooldownTimerOptions {
  readonly index: AddressIndex
  readonly clock: Clock
  readonly refusals?: Refusals | undefined
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly leads: () => boolean
  readonly releaseDelayMs?: number | undefined
  /** An address is kept because its pools are missing. */
  readonly isHeld: () => boolean
  readonly perform: (effect: EndCooldown) => Promise<Outcome>
  readonly undone: (effect: Effect, why: string, message: string) => void
}

export interface CooldownTimer {
  /** The resting addresses may have changed. */
  changed(): void
  /** Pools changed. A missing one may be back in a moment: the deletion of a CRD deletes them one by one. */
  poolsChanged(): void
  stop(): void
}

export function createCooldownTimer(options: CooldownTimerOptions): CooldownTimer {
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
    return cooldownsToEnd(index, wallNow(), inDoubt)
  }

  const look = () => {
    cancel = undefined
    cancelNextEnd?.()
    if (!leads() || ending || index.pools === undefined) return
    const young = poolsAt + releaseDelayMs - clock.now()
    const { ended, nextAt } = findEnded()
    if (nextAt !== undefined) cancelNextEnd = atDate(options, nextAt, () => lookIn(0))
    if (young > 0 && index.inCooldown.size > 0) lookIn(young)
    const untried = ended.filter((cooldown) => !refusals?.has(nameCooldown(cooldown)))
    if (untried.length > 0) void end(untried)
  }

  /** In their order: addresses are given again in the same order. */
  const end = async (cooldowns: readonly CooldownAddress[]) => {
    ending = true
    let allDone = true
    for (let i = 0; i < cooldowns.length && leads(); i += IN_FLIGHT) {
      const done = await Promise.all(cooldowns.slice(i, i + IN_FLIGHT).map(endOne))
      allDone &&= !done.includes(false)
    }
    ending = false
    lookIn(allDone ? BATCH_MS : RETRY_MS)
  }

  const endOne = async (cooldown: CooldownAddress): Promise<boolean> => {
    const { address, uid: claimUid, resourceVersion } = cooldown.claim
    const effect: EndCooldown = { do: 'end-rest', address, claimUid, resourceVersion }
    const outcome = await perform(effect)
    if (!outcome.done && outcome.why !== 'NotFound' && outcome.why !== 'Conflict') undone(effect, outcome.why, outcome.message)
    return refusals?.note({ object: nameCooldown(cooldown), effect: effect.do }, outcome, () => repeat(cooldown)) || outcome.done
  }

  const repeat = (refused: CooldownAddress) => {
    const cooldown = leads() ? findEnded().ended.find(({ claim }) => claim.address === refused.claim.address) : undefined
    if (cooldown === undefined) refusals?.end(nameCooldown(refused))
    else void endOne(cooldown).then(changed)
  }

  const changed = () => {
    if (index.inCooldown.size > 0) lookIn(BATCH_MS)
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

const nameCooldown = ({ claim }: CooldownAddress): string => `rest of ${claim.address}`
