/**
 * Checks every plan of a controller against the facts that it had seen, by a search through all of them: no Service newly gets an address
 * that is reserved for others, or chosen and not written yet, and no quota is exceeded. The controller cannot have seen addresses that
 * another one gives at the same time, so two may exceed a quota.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { Refused } from '../../../addresses/decision.ts'
import type { ServiceKey, ServiceView } from '../../../facts.ts'
import { PlainPool } from '../../../pools/testing/plain-pool.ts'
import type { Planned } from '../../loop.ts'
import type { Controller } from '../controller.ts'
import { byAge, countedBy, lists, mayGain, type Restrained, reservationOf, sizeOf } from '../plain-constraints.ts'
import { type Had, hadBy, hadIn } from '../plain-use.ts'
import { bindingFor, poolAddresses, suits, withoutName } from './oracle.ts'

const ABOUT_RESERVATIONS = /^(Reservation|QuotaExceeded)/

interface Gain {
  readonly ip: Ip
  readonly key: ServiceKey
}

export type PlanCheck = (plans: readonly Planned[]) => void

export function watchPlan(controller: Controller): PlanCheck {
  const checks = [watchRestraints(controller), watchClusterAddresses(controller)]
  return (plans) => {
    for (const check of checks) check(plans)
  }
}

/** An address that the cluster uses itself is new to a Service only where its pool has no other that nobody has. */
function watchClusterAddresses({ facts, index }: Controller): PlanCheck {
  if (facts.config.pools.every(({ usedByCluster }) => usedByCluster === undefined)) return () => {}
  const had = () => new Set([...index.holdings()].map(({ ip }) => ip))
  const before = had()
  return (plans) => {
    const after = had()
    for (const { key, decision } of plans) {
      if (decision.decision !== 'Granted' || decision.how === 'Requested') continue
      const pool = facts.config.pools.find(({ name }) => name === decision.pool)
      const plain = pool && new PlainPool(pool)
      for (const ip of decision.ips) {
        if (pool === undefined || before.has(ip) || plain?.isUsedByCluster(ip) !== true) continue
        const isLeft = (one: Ip) => !before.has(one) && !after.has(one) && !plain.isUsedByCluster(one)
        const other = poolAddresses(pool, familyOf(ip)).find(isLeft)
        if (other !== undefined) throw new Error(`used by the cluster: ${key} is given ${ip}, and ${other} is free`)
      }
    }
  }
}

function watchRestraints(controller: Controller): PlanCheck {
  const { facts, index } = controller
  if (facts.reservations.size === 0 && facts.quotas.size === 0) return () => {}
  const planned = [...index.holdings()].flatMap(({ ip, plannedFor }) => plannedFor.map((key) => ({ ip, key })))
  return (plans) => {
    const seen = seenBy(controller)
    const gains = plans.flatMap(({ key, decision }): readonly Gain[] => {
      const view = facts.services.get(key)
      if (view !== undefined && decision.decision === 'Refused') checkKept(decision, view, controller)
      if (view === undefined || decision.decision !== 'Granted') return []
      const gained = decision.ips.filter((ip) => {
        const isHeld = facts.claims.get(ip)?.holders.some(({ uid }) => uid === view.uid)
        return !isHeld && !view.ips.includes(ip) && !planned.some((one) => one.ip === ip && one.key === key)
      })
      for (const ip of gained) checkGain(ip, view, controller, seen)
      if (gained.length === decision.ips.length) checkBound(gained, view, seen)
      return gained.map((ip) => ({ ip, key }))
    })
    if (gains.length > 0) checkQuotas(gains, [...hadIn(facts), ...planned.map(hadBy)], seen)
  }
}

/** A request by name costs a Service nothing while the address is not available; it may lose its address for another reason. */
function checkKept({ refusal, ips, lost }: Refused, view: ServiceView, { facts }: Controller): void {
  if (view.request.reservation === undefined || !ABOUT_RESERVATIONS.test(refusal.why) || ips.join() === view.ips.join()) return
  if (lost !== undefined && lost.why !== 'RequestChanged') return
  const isIts = (ip: Ip) =>
    facts.claims.get(ip)?.holders.some(({ uid, releasing }) => uid === view.uid && releasing === undefined)
  const stays = suits(withoutName(view), view.ips, facts.config.pools) !== undefined && view.ips.every(isIts)
  if (stays) throw new Error(`set apart: ${view.key} loses ${view.ips} for ${refusal.why}`)
}

function checkGain(ip: Ip, view: ServiceView, { facts }: Controller, seen: Restrained): void {
  if (!mayGain(ip, view, seen)) throw new Error(`set apart: ${ip} is not for ${view.key}`)
  const of = reservationOf(ip, seen)
  const written = of && facts.reservations.get(of.name)
  if (written !== undefined && !lists(written, ip)) throw new Error(`set apart: ${ip} is given to ${view.key}, and not written`)
}

function checkBound(gained: readonly Ip[], view: ServiceView, seen: Restrained): void {
  const binding = bindingFor(view, seen)
  if (binding.length === 0 || gained.every((ip) => binding.some((one) => one === reservationOf(ip, seen)))) return
  throw new Error(`set apart: ${view.key} is bound, and is given ${gained}`)
}

/** A Service that gains an address gives up its others of that family. */
function checkQuotas(gains: readonly Gain[], had: readonly Had[], seen: Restrained): void {
  const kept = had.filter((old) => !gains.some(({ ip, key }) => key === old.key && familyOf(ip) === familyOf(old.ip)))
  for (const quota of seen.quotas) {
    const before = countedBy(quota, had, seen)
    for (const [under, ips] of countedBy(quota, [...kept, ...gains.map(hadBy)], seen)) {
      for (const { ip } of gains) {
        const limit = quota.spec[familyOf(ip)]
        const size = sizeOf(ips, ip)
        if (limit === undefined || size <= limit || size <= sizeOf(before.get(under) ?? new Set(), ip)) continue
        throw new Error(`quota: ${quota.name} allows ${limit}, and ${size} are given`)
      }
    }
  }
}

/** The facts of a controller: the objects that it has seen, and its own choices. */
function seenBy({ facts, index, now }: Controller): Restrained {
  const reservations = [...facts.reservations.values()].map((object) => {
    const chosen = index.constraints.reserved.get(object.name)?.chosen ?? []
    return chosen.length > object.chosen.length ? { ...object, chosen } : object
  })
  return { pools: facts.config.pools, reservations: byAge(reservations), quotas: [...facts.quotas.values()], now }
}
