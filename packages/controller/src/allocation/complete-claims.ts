/**
 * Adds to the claims of an earlier release what this one shows in `kubectl get addressclaims` and keeps for backups.
 * Nothing depends on it, so all other writes
 * come first: it happens while no assignment is open, few claims at a time.
 */
import type { Refusals } from '@clarion/cluster'
import type { ClaimView, CompleteClaim, Effect, Outcome, RecordOperatorEvent } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { overwrittenEvent, Repairs } from '@clarion/kube'
import type { Clock } from '@clarion/program'
import { createLimiter } from '../backoff.ts'

const GATHER_MS = 1_000 // between looks
const RETRY_MS = 10_000
const IN_FLIGHT = 4
const AT_ONCE = 128 // per look, so per second

export interface ClaimCompletionOptions {
  readonly claims: ReadonlyMap<Ip, ClaimView>
  readonly clock: Clock
  readonly refusals?: Refusals | undefined
  readonly leads: () => boolean
  /** No assignment is open. */
  readonly atRest: () => boolean
  readonly perform: (effect: CompleteClaim) => Promise<Outcome>
  readonly record?: (event: RecordOperatorEvent) => void
  readonly undone: (effect: Effect, why: string, message: string) => void
}

export interface ClaimCompletion {
  /** The claim of this address is new or has changed. */
  note(address: Ip): void
  /** This controller leads from now on. */
  lead(): void
  stop(): void
}

export function createClaimCompletion(options: ClaimCompletionOptions): ClaimCompletion {
  const { claims, clock, leads, atRest, perform, record, undone, refusals } = options
  const incomplete = new Set<Ip>()
  const limiter = createLimiter(IN_FLIGHT)
  const repairs = new Repairs(clock)
  let cancel: (() => void) | undefined
  let writing = false
  let stopped = false

  const lookIn = (ms: number) => {
    if (stopped || writing || incomplete.size === 0 || !leads()) return
    cancel ??= clock.after(ms, () => {
      cancel = undefined
      void look()
    })
  }

  const look = async () => {
    if (!atRest()) return lookIn(GATHER_MS)
    writing = true
    const done = await Promise.all([...incomplete].slice(0, AT_ONCE).map((address) => limiter(() => complete(address))))
    writing = false
    lookIn(done.includes(false) ? RETRY_MS : GATHER_MS)
  }

  /** False: the others would fail too. */
  const complete = async (address: Ip): Promise<boolean> => {
    if (stopped || !leads()) return true
    incomplete.delete(address) // a change that comes meanwhile adds it again
    const { uid = '', otherWriter } = claims.get(address) ?? {}
    const report = () => record?.(overwrittenEvent(`the AddressClaim of ${address}`, otherWriter))
    const repair = { object: address, content: uid, again: () => note(address), report }
    if (repairs.holdsBack(repair)) return true
    const effect: CompleteClaim = { do: 'complete-claim', address }
    const outcome = await perform(effect)
    const write = {
      object: `details of the claim of ${address}`,
      effect: effect.do,
      service: claims.get(address)?.holders[0]?.service,
    }
    const again = () => (leads() ? void complete(address).then(() => lookIn(RETRY_MS)) : refusals?.end(write.object))
    if (refusals?.note(write, outcome, again)) return true
    if (outcome.done) repairs.done(repair)
    if (outcome.done || outcome.why === 'NotFound' || outcome.why === 'Conflict') return true
    incomplete.add(address)
    undone(effect, outcome.why, outcome.message)
    return false
  }

  const note = (address: Ip) => {
    if (claims.get(address)?.isIncomplete === true) incomplete.add(address)
    else incomplete.delete(address)
    lookIn(GATHER_MS)
  }

  const noteAll = () => {
    for (const address of claims.keys()) note(address)
  }

  noteAll()
  return {
    note,
    lead: noteAll,
    stop() {
      stopped = true
      cancel?.()
      repairs.stop()
    },
  }
}
