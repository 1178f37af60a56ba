/**
 * Computes which configuration of pools and advertisements is in force. There are three versions of it:
 *
 * - The allocator uses the objects in the cluster. While they are invalid, it stays with the last valid ones.
 * - The conditions of Services follow what the speakers announce from. That also includes deleted objects that stay in force, such as the
 *   last ones of a kind that was deleted altogether (core, config/keep-config.ts).
 * - The kept copy is a ConfigMap, which outlives the pods and the CRDs. A program that starts while objects are missing announces from it.
 *   The allocator never uses its pools, because an outdated copy would take IPs from Services.
 *
 * Every replica computes the first two, and only the leader writes the copy.
 */

import { type Change, type Cluster, type ClusterFacts, type KeptConfigAnswer, staleKinds } from '@clarion/cluster'
import {
  type BgpObjects,
  type ClusterNetworks,
  type ConfigFault,
  type ConfigObjects,
  type ConfigRead,
  type Configuration,
  type FormerConfigOf,
  FormerPools,
  joinSpans,
  type KeepConfig,
  type KeptConfig,
  type ListDormantPeers,
  readConfig,
  readWithoutDuplicates,
  type ServiceKey,
  type ServiceView,
  type Span,
  spanOf,
  spanOfCidr,
  spansWithin,
} from '@clarion/core'
import { cidrText, type Ip } from '@clarion/inet'
import { type ConfigKeeper, createConfigKeeper } from '@clarion/kube'
import type { Clock } from '@clarion/program'
import type { FreshLead } from '../leader/fresh-lead.ts'

/** The kept copy is written so long after a change. That merges a burst, and by then the allocator knows whether it holds a release. */
const GATHER_MS = 1_000
const READ_COPY_AGAIN_MS = 10_000

/** The result of validating the configuration. */
export interface ConfigVerdict {
  readonly faults: readonly ConfigFault[]
  /** Faults of BGP objects. They invalidate only the BGP part of the configuration. */
  readonly bgpFaults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
  /**
   * The configuration that is now in force. It is undefined if the objects are invalid, and the last valid one then stays. Only a controller
   * that has had no valid one yet may take the objects without younger duplicate pools, if the other pools equal those of the kept copy.
   */
  readonly taken: Configuration | undefined
}

interface ConfigInForceOptions {
  /** Its watch cache must be synced. */
  readonly cluster: Cluster
  readonly clock: Clock
  readonly lead?: Pick<FreshLead, 'leads' | 'onChange'> | undefined
  /** The kept copy, as the controller has read it at its start. */
  readonly copy?: KeptConfigAnswer | undefined
  /** Performs the writes to the ConfigMap. Without this function nothing is written. */
  readonly perform?: (effect: KeepConfig | ListDormantPeers) => void
  /** Whether another program announces the addresses, so that pools need no advertisement. */
  readonly isLeftToOthers?: () => boolean
}

type AnnouncingListener = (kept: KeptConfig, config: Configuration | undefined, formerOf: FormerConfigOf) => void

/** Picks the facts that show the cluster's own networks, which a pool must not overlap. Facts have getters, so a spread would lose them. */
export function networksIn({
  nodes,
  services,
  serviceCidrs,
}: Pick<ClusterFacts, 'nodes' | 'services' | 'serviceCidrs'>): ClusterNetworks {
  return { nodes, services, serviceCidrs }
}

export class ConfigInForce {
  readonly #options: ConfigInForceOptions
  /** Supplies the objects for announcing: the present ones, or the last ones of a kind that was deleted altogether. */
  readonly #keeper: ConfigKeeper
  /** Remembers the former configuration of each Service whose pool is gone, because speakers still announce it from that. */
  readonly #formerPools: FormerPools
  /** The last valid configurations for the allocator and for announcing. */
  #allocating: Configuration | undefined
  #announcing: Configuration | undefined
  /** The last BGP objects without faults. The kept copy gets these. */
  #validBgp: BgpObjects | undefined
  #copyAtStart: ConfigObjects | undefined
  #verdict: ConfigVerdict = { faults: [], bgpFaults: [], warnings: [], taken: undefined }
  #announcingVerdict = this.#verdict
  /** The address ranges of the pools, and all spec.externalIPs. They let `#overlaps` check one Service without a full validation. */
  #poolSpans: readonly Span[] = []
  #externalIps = new Set<Ip>()
  /** The Services for which `#overlaps` held at the last validation. A change of one of them can end a warning. */
  #overlapping = new Set<ServiceKey>()
  #wasLeftToOthers: boolean | undefined
  #isCopyUnread = false
  /** Whether a write of the kept copy came due while this controller did not lead. */
  #isCopyUnwritten = false
  #isReleaseHeld = false
  #hasListedPeers = false
  #cancelWrite: (() => void) | undefined
  #onVerdict: (verdict: ConfigVerdict) => void = () => {}
  #onAnnouncing: AnnouncingListener = () => {}

  constructor(options: ConfigInForceOptions) {
    const { cluster, clock, lead, copy } = options
    this.#options = options
    this.#formerPools = new FormerPools(cluster.facts)
    this.#keeper = createConfigKeeper(cluster, clock, () => this.#readForAnnouncing(this.#keeper.update()))
    this.#startFrom(copy)
    this.#listDormantPeers()
    cluster.onChange((changes) => this.#follow(changes))
    lead?.onChange((_, isNewLead) => {
      if (isNewLead) this.#hasListedPeers = false
      this.#listDormantPeers()
      if (isNewLead || this.#isCopyUnwritten) this.#writeCopyIn(GATHER_MS)
    })
  }

  /** Sets the listener for the configuration that the allocator uses, and calls it at once. */
  onVerdict(listener: (verdict: ConfigVerdict) => void): void {
    this.#onVerdict = listener
    listener(this.#verdict)
  }

  /** Sets the listener for the configuration that the speakers use, and calls it at once. */
  onAnnouncing(listener: AnnouncingListener): void {
    this.#onAnnouncing = listener
    listener(this.#keeper.inForce, this.#announcing, this.#formerPools.configOf)
  }

  /** Pauses the writes of the kept copy while a release is held or delayed, so that speakers still find the deleted pools there. */
  noteHeldRelease(isHeld: boolean): void {
    if (isHeld === this.#isReleaseHeld) return
    this.#isReleaseHeld = isHeld
    this.#writeCopyIn(GATHER_MS)
  }

  stop(): void {
    this.#keeper.stop()
    this.#cancelWrite?.()
  }

  #startFrom(copy: KeptConfigAnswer = { objects: undefined }): void {
    this.#isCopyUnread = 'unread' in copy
    if ('objects' in copy && copy.objects !== undefined) {
      this.#keeper.begin(copy.objects)
      this.#copyAtStart = copy.objects
      this.#validBgp = copy.objects.bgp
      this.#announcing = verdictOf(readConfig(copy.objects, networksIn(this.#options.cluster.facts))).taken
      this.#allocating = undefined
    }
    this.#keeper.update()
    this.#readForAnnouncing(true)
    this.#readForAllocating(true)
  }

  #follow(changes: readonly Change[]): void {
    const has = (kind: Change['kind']) => changes.some((change) => change.kind === kind)
    this.#listDormantPeers()
    const hasNewObjects = this.#keeper.update(changes)
    if (hasNewObjects || has('node')) this.#readForAnnouncing(hasNewObjects)
    if (changes.some((change) => this.#mayChangeVerdict(change))) this.#readForAllocating(has('config'))
  }

  #mayChangeVerdict(change: Change): boolean {
    const { cluster, isLeftToOthers } = this.#options
    if (change.kind === 'speakers') return isLeftToOthers?.() !== this.#wasLeftToOthers
    if (change.kind !== 'service') return ['config', 'node', 'service-cidrs'].includes(change.kind)
    const service = cluster.facts.services.get(change.key)
    return this.#overlapping.has(change.key) || (service !== undefined && this.#overlaps(service))
  }

  /** Whether the Service lists spec.externalIPs, has an address that one lists, or has a cluster IP in a pool. */
  #overlaps({ externalIps, ips, clusterIps = [] }: ServiceView): boolean {
    if (externalIps !== undefined || ips.some((ip) => this.#externalIps.has(ip))) return true
    return clusterIps.some((ip) => spansWithin(this.#poolSpans, spanOf(ip)).length > 0)
  }

  /** Validates the objects in the cluster. The listener is called if they are new, or if Nodes or Services have changed the verdict. */
  #readForAllocating(hasNewObjects: boolean): void {
    const { cluster, isLeftToOthers } = this.#options
    const { facts } = cluster
    this.#wasLeftToOthers = isLeftToOthers?.()
    const context = { ...networksIn(facts), before: this.#allocating ?? this.#announcing }
    const read = readConfig(facts.config, context)
    const warnings = read.warnings.filter(({ fault }) => fault !== 'PoolNotAdvertised' || !this.#wasLeftToOthers)
    const hasNoValidConfig = 'faults' in read && this.#allocating === undefined
    const verdict = {
      ...verdictOf({ ...read, warnings }),
      ...(hasNoValidConfig && { taken: readWithoutDuplicates(facts.config, this.#copyAtStart, context) }),
    }
    this.#allocating = verdict.taken ?? this.#allocating
    const services = [...facts.services.values()]
    this.#poolSpans = joinSpans(this.#allocating?.pools.flatMap(({ cidrs }) => cidrs.map(spanOfCidr)) ?? [])
    this.#externalIps = new Set(services.flatMap(({ externalIps = [] }) => externalIps))
    this.#overlapping = new Set(services.filter((service) => this.#overlaps(service)).map(({ key }) => key))
    if (!hasNewObjects && summarize(verdict) === summarize(this.#verdict)) return
    this.#verdict = verdict
    this.#onVerdict(verdict)
  }

  /** Does the same for the objects that the speakers use, and schedules a write of the kept copy. */
  #readForAnnouncing(hasNewObjects: boolean): void {
    const { objects } = this.#keeper.inForce
    const verdict = verdictOf(readConfig(objects, { nodes: this.#options.cluster.facts.nodes, before: this.#announcing }))
    if (!hasNewObjects && summarize(verdict) === summarize(this.#announcingVerdict)) return
    this.#announcingVerdict = verdict
    if (this.#announcing && verdict.taken) this.#formerPools.noteChange(this.#announcing, verdict.taken)
    this.#announcing = verdict.taken ?? this.#announcing
    if (verdict.taken !== undefined && verdict.bgpFaults.length === 0) this.#validBgp = objects.bgp
    this.#onAnnouncing(this.#keeper.inForce, this.#announcing, this.#formerPools.configOf)
    this.#writeCopyIn(GATHER_MS)
  }

  #writeCopyIn(ms: number): void {
    this.#cancelWrite ??= this.#options.clock.after(ms, () => {
      this.#cancelWrite = undefined
      this.#writeCopy()
    })
  }

  /**
   * Writes the kept copy. If the stored copy could not be read, it may be all that is left of a valid configuration. It is then replaced
   * only by a configuration that is complete and valid, and otherwise read again.
   */
  #writeCopy(): void {
    const { cluster, lead, perform } = this.#options
    const { objects } = this.#keeper.inForce
    const { taken, bgpFaults } = this.#announcingVerdict
    const hasValidPools = taken !== undefined && objects.pools.length > 0
    if (hasValidPools && bgpFaults.length === 0 && staleKinds(cluster).length === 0) this.#isCopyUnread = false
    this.#isCopyUnwritten = lead?.leads() === false
    if (this.#isCopyUnread) void this.#readCopyAgain()
    else if (hasValidPools && !this.#isReleaseHeld && !this.#isCopyUnwritten)
      perform?.({ do: 'keep-config', objects: { ...objects, bgp: this.#validBgp } })
  }

  async #readCopyAgain(): Promise<void> {
    const copy = await this.#options.cluster.keptConfig?.()
    if (copy !== undefined && 'unread' in copy) this.#writeCopyIn(READ_COPY_AGAIN_MS)
    else if (this.#isCopyUnread) this.#startFrom(copy)
  }

  /**
   * Records which BGPPeers existed at an upgrade from a release without BGP; they stay dormant. While a kept copy lacks that list,
   * speakers connect only to peers with the take-over annotation. The write changes nothing if the list exists already, or if there is no
   * copy.
   */
  #listDormantPeers(): void {
    const { cluster, lead, perform } = this.#options
    const { bgp } = cluster.facts.config
    if (this.#hasListedPeers || bgp === undefined || lead?.leads() === false) return
    this.#hasListedPeers = true
    perform?.({ do: 'list-dormant-peers', peers: bgp.peers.map(({ name }) => name) })
  }
}

function verdictOf(read: ConfigRead): ConfigVerdict {
  return 'faults' in read ? { ...read, warnings: [], taken: undefined } : { ...read, faults: [], taken: read.config }
}

/** Returns a text that changes whenever a change of Nodes or Services has changed the verdict. */
function summarize({ faults, warnings, bgpFaults, taken }: ConfigVerdict): string {
  const messages = [...faults, ...warnings, ...bgpFaults].flatMap(({ message, nodes = [] }) => [message, ...nodes])
  const pools = taken?.pools ?? []
  const used = pools.flatMap(({ usedByCluster = [], nodeIps }) => [...usedByCluster.map(cidrText), ...(nodeIps?.keys() ?? [])])
  return [...messages, ...used].join('\n')
}
