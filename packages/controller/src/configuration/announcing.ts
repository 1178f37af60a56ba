/**
 * Follows the configuration from which the speakers announce, by the same rules as they do. It differs from the cluster's objects in two ways:
 *
 * - The last objects of a kind that was deleted altogether stay in force (core, config/keep-config.ts).
 * - A Service whose IP has left the pools is announced by the last configuration that had it (core, announce/former-pools.ts).
 */
import { type Change, type Cluster, staleKinds } from '@clarion/cluster'
import {
  type BgpObjects,
  type ConfigObjects,
  type Configuration,
  type FormerConfigOf,
  FormerPools,
  type KeptConfig,
  type KeptCopy,
  readConfig,
} from '@clarion/core'
import { type ConfigKeeper, createConfigKeeper } from '@clarion/kube'
import type { Clock } from '@clarion/program'
import { type ConfigVerdict, isSameVerdict, NO_VERDICT, verdictOf } from './verdict.ts'

export type AnnouncingListener = (kept: KeptConfig, config: Configuration | undefined, formerOf: FormerConfigOf) => void

export class AnnouncingConfig {
  readonly #cluster: Cluster
  readonly #keeper: ConfigKeeper
  readonly #formerPools: FormerPools
  /** The objects of each valid configuration. If its BGP objects have faults, the last ones without faults replace them. */
  readonly #objectsOf = new WeakMap<Configuration, ConfigObjects>()
  readonly #listeners: AnnouncingListener[] = []
  #verdict = NO_VERDICT
  #lastValid: Configuration | undefined
  #lastValidBgp: BgpObjects | undefined

  constructor(cluster: Cluster, lbClass: string | undefined, clock: Clock) {
    this.#cluster = cluster
    this.#formerPools = new FormerPools(cluster.facts)
    this.#keeper = createConfigKeeper(cluster, lbClass, clock, () => this.#validate({ hasNewObjects: this.#keeper.update() }))
  }

  /** Adds a listener, and calls it at once. */
  onChange(listener: AnnouncingListener): void {
    this.#listeners.push(listener)
    listener(this.#keeper.inForce, this.#lastValid, this.#formerPools.configOf)
  }

  /** Validates the cluster's objects as if the configurations of the kept copy had been in force until now. */
  startFrom(copy: KeptCopy | undefined): void {
    if (copy !== undefined) {
      this.#keeper.begin(copy.objects)
      this.#lastValidBgp = copy.objects.bgp
      const configs = [...(copy.earlier ?? []), copy.objects].flatMap((objects) => this.#readKept(objects) ?? [])
      this.#formerPools.adopt(configs)
      this.#lastValid = configs.at(-1)
    }
    this.#keeper.update()
    this.#validate({ hasNewObjects: true })
  }

  follow(changes: readonly Change[]): void {
    const hasNewObjects = this.#keeper.update(changes)
    if (hasNewObjects || changes.some(({ kind }) => kind === 'node')) this.#validate({ hasNewObjects })
  }

  /** Returns all that a starting speaker must know, or undefined while the objects are invalid or have no pool. */
  toCopy(): KeptCopy | undefined {
    const objects = this.#lastValid && this.#objectsOf.get(this.#lastValid)
    if (this.#verdict.taken === undefined || objects === undefined || objects.pools.length === 0) return undefined
    return { objects, earlier: this.#formerPools.listInUse().flatMap((config) => this.#objectsOf.get(config) ?? []) }
  }

  /** Whether the cluster's objects are valid and account for every IP that Clarion has assigned, so that no kept copy can add anything. */
  isComplete(): boolean {
    const { taken, bgpFaults } = this.#verdict
    if (taken === undefined || taken.pools.length === 0 || bgpFaults.length > 0) return false
    return staleKinds(this.#cluster).length === 0 && !this.#formerPools.lacksAny(taken)
  }

  stop(): void {
    this.#keeper.stop()
  }

  #readKept(objects: ConfigObjects): Configuration | undefined {
    const { taken } = this.#read(objects, undefined)
    if (taken !== undefined) this.#objectsOf.set(taken, objects)
    return taken
  }

  #read(objects: ConfigObjects, before: Configuration | undefined): ConfigVerdict {
    return verdictOf(readConfig(objects, { nodes: this.#cluster.facts.nodes, before }))
  }

  #validate({ hasNewObjects }: { readonly hasNewObjects: boolean }): void {
    const { objects } = this.#keeper.inForce
    const verdict = this.#read(objects, this.#lastValid)
    if (!hasNewObjects && isSameVerdict(verdict, this.#verdict)) return
    this.#verdict = verdict
    if (verdict.bgpFaults.length === 0 && verdict.taken !== undefined) this.#lastValidBgp = objects.bgp
    if (verdict.taken !== undefined) this.#take(verdict.taken, { ...objects, bgp: this.#lastValidBgp })
    for (const listener of this.#listeners) listener(this.#keeper.inForce, this.#lastValid, this.#formerPools.configOf)
  }

  #take(config: Configuration, objects: ConfigObjects): void {
    this.#objectsOf.set(config, objects)
    if (this.#lastValid !== undefined) this.#formerPools.noteChange(this.#lastValid, config)
    this.#lastValid = config
  }
}
