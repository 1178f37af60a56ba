/**
 * Validates the configuration from which the allocator assigns: the objects in the cluster. While they are invalid, the last valid ones stay
 * in force. The verdict also depends on Nodes and Services, because a pool must leave out the IPs that they use.
 */
import { type Change, type ClusterFacts, networksIn } from '@clarion/cluster'
import {
  type ConfigObjects,
  type Configuration,
  isOurs,
  joinSpans,
  readConfig,
  readWithoutDuplicates,
  type ServiceKey,
  type ServiceView,
  type Span,
  spanOf,
  spanOfCidr,
  spansWithin,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { type ConfigVerdict, isSameVerdict, NO_VERDICT, type ValidatedObjects, verdictOf } from './verdict.ts'

export class AllocatingConfig {
  readonly #facts: ClusterFacts
  readonly #lbClass: string | undefined
  readonly #isLeftToOthers: () => boolean
  #verdict = NO_VERDICT
  #validated: ValidatedObjects | undefined
  #lastValid: Configuration | undefined
  /** The objects of the kept copy, and the configuration in them. They stand in for `#lastValid` in the first validation. */
  #kept: { readonly objects: ConfigObjects; readonly config: Configuration | undefined } | undefined
  #wasLeftToOthers = false
  #overlaps = new Overlaps(undefined, [], undefined)
  #listener: (verdict: ConfigVerdict) => void = () => {}

  /** `isLeftToOthers` says whether another program announces the addresses, so that pools need no advertisement. */
  constructor(facts: ClusterFacts, lbClass: string | undefined, isLeftToOthers: () => boolean) {
    this.#facts = facts
    this.#lbClass = lbClass
    this.#isLeftToOthers = isLeftToOthers
  }

  get validated(): ValidatedObjects | undefined {
    return this.#validated
  }

  /** Sets the one listener, and calls it at once. */
  onVerdict(listener: (verdict: ConfigVerdict) => void): void {
    this.#listener = listener
    listener(this.#verdict)
  }

  /** Validates the cluster's objects as if those of the kept copy had been in force until now. */
  startFrom(objects: ConfigObjects | undefined): void {
    if (objects !== undefined) {
      this.#kept = { objects, config: verdictOf(readConfig(objects, networksIn(this.#facts, this.#lbClass))).taken }
      this.#lastValid = undefined
    }
    this.#validate({ hasNewObjects: true })
  }

  follow(changes: readonly Change[]): void {
    if (!changes.some((change) => this.#mayChangeVerdict(change))) return
    this.#validate({ hasNewObjects: changes.some(({ kind }) => kind === 'config') })
  }

  #mayChangeVerdict(change: Change): boolean {
    switch (change.kind) {
      case 'config':
      case 'node':
      case 'service-cidrs':
        return true
      case 'speakers':
        return this.#isLeftToOthers() !== this.#wasLeftToOthers
      case 'service':
        return this.#overlaps.concerns(change.key, this.#facts.services.get(change.key))
      default:
        return false
    }
  }

  #validate({ hasNewObjects }: { readonly hasNewObjects: boolean }): void {
    this.#wasLeftToOthers = this.#isLeftToOthers()
    const verdict = this.#findVerdict()
    this.#lastValid = verdict.taken ?? this.#lastValid
    this.#overlaps = new Overlaps(this.#lastValid, [...this.#facts.services.values()], this.#lbClass)
    if (!hasNewObjects && isSameVerdict(verdict, this.#verdict)) return
    this.#verdict = verdict
    this.#listener(verdict)
  }

  #findVerdict(): ConfigVerdict {
    const objects = this.#facts.config
    const context = { ...networksIn(this.#facts, this.#lbClass), before: this.#lastValid ?? this.#kept?.config }
    this.#validated = { objects, read: readConfig(objects, context) }
    const verdict = verdictOf(this.#validated.read)
    const warnings = verdict.warnings.filter(({ fault }) => fault !== 'PoolNotAdvertised' || !this.#wasLeftToOthers)
    if (verdict.taken !== undefined || this.#lastValid !== undefined) return { ...verdict, warnings }
    // A controller that starts beside a copied pool has no valid configuration to stay with. It may leave out the younger duplicate, if
    // the other pools equal those of the kept copy, which the speakers use.
    return { ...verdict, taken: readWithoutDuplicates(objects, this.#kept?.objects, context) }
  }
}

/** Tells which Services can change the verdict, so that the change of any other Service needs no validation. */
class Overlaps {
  readonly #lbClass: string | undefined
  readonly #poolSpans: readonly Span[]
  readonly #externalIps: ReadonlySet<Ip>
  readonly #overlapping: ReadonlySet<ServiceKey>

  constructor(config: Configuration | undefined, services: readonly ServiceView[], lbClass: string | undefined) {
    this.#lbClass = lbClass
    this.#poolSpans = joinSpans(config?.pools.flatMap(({ cidrs }) => cidrs.map(spanOfCidr)) ?? [])
    this.#externalIps = new Set(services.flatMap(({ externalIps = [] }) => externalIps))
    this.#overlapping = new Set(services.filter((service) => this.#isOverlapping(service)).map(({ key }) => key))
  }

  /** Whether the Service overlaps now, or did so at the last validation. `service` is undefined if it was deleted. */
  concerns(key: ServiceKey, service: ServiceView | undefined): boolean {
    return this.#overlapping.has(key) || (service !== undefined && this.#isOverlapping(service))
  }

  /** Whether the Service lists spec.externalIPs, has an address that one lists, or has a cluster IP or another load balancer's IP in a pool. */
  #isOverlapping(service: ServiceView): boolean {
    const { externalIps, ips, clusterIps = [] } = service
    if (externalIps !== undefined || ips.some((ip) => this.#externalIps.has(ip))) return true
    const notFromUs = isOurs(service, this.#lbClass) ? clusterIps : [...clusterIps, ...ips]
    return notFromUs.some((ip) => spansWithin(this.#poolSpans, spanOf(ip)).length > 0)
  }
}
