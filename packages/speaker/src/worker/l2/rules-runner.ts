/**
 * Runs the rules of @clarion/heartbeat on one timer, and performs their effects. The rules send nothing themselves: `Failover` returns its
 * effects from each event, and `Lan` queues its own.
 *
 * election.ts passes an event to the rules, and then calls `run`, which is always correct. Received frames are frequent, so they call only
 * the half that they need: `perform` if the rules return effects, and `scheduleTick` if a deadline may have moved.
 */
import type { Failover, HeartbeatEffect, Lan, Probe } from '@clarion/heartbeat'
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { Because } from '../../protocol.ts'
import { type Cause, causeOf, HEARD } from './causes.ts'
import type { Heartbeats, SendingEffect } from './heartbeats.ts'
import { type LanEffectDeps, performLanEffect, sendProbe } from './lan-effects.ts'
import type { Lifecycle } from './lifecycle.ts'
import type { Links } from './links.ts'
import type { NodeIds } from './node-ids.ts'

export interface EffectDeps extends LanEffectDeps {
  readonly clock: Clock
  readonly links: Links
  readonly lifecycle: Pick<Lifecycle, 'dialIfAlone'>
  /** Undefined if heartbeats are off. MetalLB's gossip election then decides every address. */
  readonly heartbeats: Pick<Heartbeats, 'timing' | 'perform' | 'drain' | 'gatewayMacOn'> | undefined
  /** Called when this node takes an address on a link, or gives it up. */
  readonly onStep: (address: Ip, cause: Cause) => void
  /** Called when it may have changed who answers for an address. It comes after all `onStep` calls of the same event. */
  readonly onChange: (address: Ip, cause: Cause | undefined) => void
}

interface RunnerDeps extends EffectDeps {
  /** The rules know nodes only by the ids that heartbeats carry. */
  readonly ids: NodeIds
  readonly heardNodes: () => readonly string[]
  readonly afterTick: () => void
}

export class RulesRunner {
  readonly #rules: Failover
  readonly #lan: Lan
  readonly #deps: RunnerDeps
  #cancelTick = (): void => {}
  /** When the timer fires, or Infinity if it is not set. */
  #tickAt = Number.POSITIVE_INFINITY
  #isClosed = false

  constructor(rules: Failover, lan: Lan, deps: RunnerDeps) {
    this.#rules = rules
    this.#lan = lan
    this.#deps = deps
  }

  /** Performs the effects of an event, and sets the timer. `cause` is reported for a move unless the rules give one of their own. */
  run(effects: readonly HeartbeatEffect[] = [], cause = HEARD): void {
    this.perform(effects, cause)
    this.scheduleTick()
  }

  // The timer

  /** Sets the one timer to the earliest deadline of both sets of rules. */
  scheduleTick(): void {
    const now = this.#now()
    const at = Math.max(now, Math.min(this.#rules.wakeAt(now), this.#lan.wakeAt(now)))
    const isTickDue = this.#tickAt <= now // A due tick is never rescheduled, so that incoming frames cannot delay it.
    if (this.#isClosed || at === this.#tickAt || isTickDue) return
    const cancelFormer = this.#cancelTick
    this.#tickAt = at
    this.#cancelTick = at === Number.POSITIVE_INFINITY ? () => {} : this.#deps.clock.after(at - now, this.#tick)
    cancelFormer() // Cancelling after the new timer is set lets the clock program its alarm only once.
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTick()
  }

  /**
   * Runs the rules that are due. It first reads all waiting heartbeats, so that no member is declared lost whose heartbeat is in the
   * queue.
   */
  #tick = (): void => {
    this.#deps.heartbeats?.drain(this.#now() - this.#tickAt)
    // This is reset only after the drain, so that the heartbeats read there see a due tick, and set no timer.
    this.#tickAt = Number.POSITIVE_INFINITY
    this.perform(this.#rules.tick(this.#now()))
    this.#lan.tick(this.#now())
    this.run()
    this.#deps.afterTick()
  }

  // The effects

  /**
   * Performs these effects of `Failover`, and then those that `Lan` has queued. Heartbeats are sent first, so that as a rule the previous link owner
   * learns of a takeover before it sees the gratuitous ARP. The method is re-entrant: `#reviewWithholding` calls it again.
   */
  perform(effects: readonly HeartbeatEffect[], event = HEARD): void {
    const { heartbeats } = this.#deps
    for (const effect of effects) {
      if (effect.do !== 'send') continue
      const isToAll = effect.to === undefined
      heartbeats?.perform(isToAll ? { ...effect, heartbeat: this.#lan.addParts(effect.link, effect.heartbeat) } : effect)
    }
    for (const effect of effects) if (effect.do !== 'send') this.#performOne(effect, event)
    for (const effect of this.#lan.takeEffects()) {
      if (effect.do === 'probe') void this.#probe(effect.probe)
      else if (effect.do === 'review') this.#reviewWithholding(effect.address)
      else performLanEffect(effect, this.#deps)
    }
  }

  /** Handles the start or end of a withholding. A held address is decided again, because its term depends on whether a rival answers. */
  #reviewWithholding(address: Ip): void {
    if (this.#rules.holdsOn(address).length > 0) this.perform(this.#rules.markDirty([address]))
    this.#deps.onChange(address, undefined)
  }

  #performOne(effect: Exclude<HeartbeatEffect, { readonly do: 'send' }>, event: Cause): void {
    const { heartbeats, links, lifecycle, onStep, onChange, report } = this.#deps
    switch (effect.do) {
      case 'take':
      case 'stop': {
        const cause = causeOf(effect, event, links.nameOf(effect.link), this.#deps.ids)
        onStep(effect.address, cause)
        if (effect.do === 'take') this.checkTaken(effect.address, effect.link, cause.because, effect.needsCheck)
        else this.#lan.forgetStopped(effect.address, effect.link, this.#now())
        break
      }
      // The link owners of the address may have changed.
      case 'review':
        onChange(effect.address, event)
        this.#lan.reviewLinkOwners(effect.address, this.#now())
        break
      // Clients may have cached another MAC.
      case 'announce':
        this.#lan.correctClients(effect.address, effect.link)
        break
      // A machine that sends no heartbeats has announced the address.
      case 'defend':
        this.#lan.defend(effect.address, this.#now())
        break
      case 'state': {
        const { link, node, state } = effect
        if (state === 'Heard') lifecycle.dialIfAlone()
        const fields = { op: 'heartbeats', interface: links.nameOf(link), member: node && this.#deps.ids.nameOf(node), state }
        report({ type: 'log', level: 'debug', msg: 'failover state', fields })
        break
      }
      case 'verdict': {
        const { verdict, silentMs, isFailure } = effect
        const [node, link] = [this.#deps.ids.nameOf(effect.node), links.nameOf(effect.link)]
        report({ type: 'verdict', verdict, node, link, silentMs, isFailure, heardNodes: this.#deps.heardNodes() })
        break
      }
      default:
        heartbeats?.perform(effect satisfies SendingEffect)
    }
  }

  /**
   * Tells `Lan` of an address that this node has taken. With `needsCheck`, it probes for rivals before this node answers.
   * `mayBeNew` is true for a vacancy, a changed table entry or a failback: the address may then never have been announced.
   */
  checkTaken(address: Ip, link: number, because: Because, needsCheck: boolean): void {
    const mayBeNew = because === 'Vacant' || because === 'TableChanged' || because === 'BetterCandidate'
    this.#lan.checkTaken(address, link, { mayBeNew, needsCheck }, this.#now())
  }

  async #probe(probe: Probe): Promise<void> {
    const answers = await sendProbe(probe, this.#deps)
    this.#lan.hearAnswers(probe, answers, this.#now())
    this.run()
  }

  #now = (): number => this.#deps.clock.now()
}
