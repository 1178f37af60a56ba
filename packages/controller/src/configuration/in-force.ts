/**
 * Says which configuration is in force. Every replica computes it, and only the leader writes its copy.
 *
 * - For allocating it is the operator's objects. If they are refused, the last valid ones stay.
 * - For announcing it is what the speakers use: the last objects of a deleted kind stay too (core, config/keep-config.ts).
 * - The kept copy outlives the programs and the CRDs, and programs that start announce from it. No pool of the copy is used for
 *   allocating, because an outdated copy would take addresses away.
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
import type { LeaderView } from '../leader/leader.ts'

/** Only the last of many changes is written. By then the allocator knows whether they release too much. */
const GATHER_MS = 1_000
const READ_COPY_AGAIN_MS = 10_000

/** The result of reading the configuration. */
export interface ConfigVerdict {
  readonly faults: readonly ConfigFault[]
  /** They refuse the BGP configuration, and nothing else. */
  readonly bgpFaults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
  /** In force from now on; undefined: the last valid one stays. */
  readonly taken: Configuration | undefined
}

interface ConfigInForceOptions {
  /** It must be synced. */
  readonly cluster: Cluster
  readonly clock: Clock
  readonly lead?: LeaderView | undefined
  /** The copy as it was read at the start. */
  readonly copy?: KeptConfigAnswer | undefined
  /** Without it no copy is written. */
  readonly perform?: (effect: KeepConfig | ListDormantPeers) => void
  /** Whether another program announces the addresses, so that pools need no advertisement. */
  readonly isLeftToOthers?: () => boolean
}

type AnnouncingListener = (kept: KeptConfig, config: Configuration | undefined, formerOf: FormerConfigOf) => void

/** The networks that the cluster itself uses, as far as the API reports them. Facts are live objects with getters, so they cannot be spread. */
export function networksIn({
  nodes,
  services,
  serviceCidrs,
}: Pick<ClusterFacts, 'nodes' | 'services' | 'serviceCidrs'>): ClusterNetworks {
  return { nodes, services, serviceCidrs }
}

export class ConfigInForce {
  readonly #options: ConfigInForceOptions
  readonly #keeper: ConfigKeeper
  readonly #formerPools: FormerPools
  #allocating: Configuration | undefined
  #announcing: Configuration | undefined
  #validBgp: BgpObjects | undefined
  #copyAtStart: ConfigObjects | undefined
  #verdict: ConfigVerdict = { faults: [], bgpFaults: [], warnings: [], taken: undefined }
  #announcingVerdict = this.#verdict
  #poolSpans: readonly Span[] = []
  #externalIps = new Set<Ip>()
  /** The Services that used an address of a pool, or of another Service, in a second way at the last reading. */
  #overlapping = new Set<ServiceKey>()
  #wasLeftToOthers: boolean | undefined
  #isCopyUnread = false
  #isReleaseHeld = false
  #hasListedPeers = false
  #cancelWrite: (() => void) | undefined
  #onVerdict: (verdict: ConfigVerdict) => void = () => {}
  #onAnnouncing: AnnouncingListener = () => {}

  constructor(options: ConfigInForceOptions) {
    const { cluster, clock, lead, copy } = options
    this.#options = options
    this.#formerPools = new FormerPools(cluster.facts)
    this.#keeper = createConfigKeeper(cluster, clock, () => this.#readForAnnouncing(this.#keeper.look()))
    this.#startFrom(copy)
    this.#listDormantPeers()
    cluster.onChange((changes) => this.#follow(changes))
    lead?.onChange(() => {
      this.#hasListedPeers = false
      this.#listDormantPeers()
      this.#writeCopyIn(GATHER_MS)
    })
  }

  /** Sets the listener for the configuration for allocating, and calls it at once. */
  onVerdict(listener: (verdict: ConfigVerdict) => void): void {
    this.#onVerdict = listener
    listener(this.#verdict)
  }

  /** Sets the listener for the configuration for announcing, and calls it at once. */
  onAnnouncing(listener: AnnouncingListener): void {
    this.#onAnnouncing = listener
    listener(this.#keeper.now, this.#announcing, this.#formerPools.configOf)
  }

  /** While a release is held or delayed, the copy keeps the pools that were deleted. */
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
    this.#keeper.look()
    this.#readForAnnouncing(true)
    this.#readForAllocating(true)
  }

  #follow(changes: readonly Change[]): void {
    const has = (kind: Change['kind']) => changes.some((change) => change.kind === kind)
    this.#listDormantPeers()
    const hasNewObjects = this.#keeper.look(changes)
    if (hasNewObjects || has('node')) this.#readForAnnouncing(hasNewObjects)
    if (changes.some((change) => this.#mayChangeVerdict(change))) this.#readForAllocating(has('config'))
  }

  #mayChangeVerdict(change: Change): boolean {
    const { cluster, isLeftToOthers } = this.#options
    if (change.kind === 'speakers') return isLeftToOthers?.() !== this.#wasLeftToOthers
    if (change.kind !== 'service') return ['config', 'node', 'service-cidrs'].includes(change.kind)
    const view = cluster.facts.services.get(change.key)
    return this.#overlapping.has(change.key) || (view !== undefined && this.#overlaps(view))
  }

  /** Whether the Service lists spec.externalIPs, has an address that one lists, or has a cluster IP in a pool. */
  #overlaps({ externalIps, ips, clusterIps = [] }: ServiceView): boolean {
    if (externalIps !== undefined || ips.some((ip) => this.#externalIps.has(ip))) return true
    return clusterIps.some((ip) => spansWithin(this.#poolSpans, spanOf(ip)).length > 0)
  }

  #readForAllocating(hasNewObjects: boolean): void {
    const { cluster, isLeftToOthers } = this.#options
    const { facts } = cluster
    this.#wasLeftToOthers = isLeftToOthers?.()
    const beside = { ...networksIn(facts), before: this.#allocating ?? this.#announcing }
    const read = readConfig(facts.config, beside)
    const warnings = read.warnings.filter(({ fault }) => fault !== 'PoolNotAdvertised' || !this.#wasLeftToOthers)
    const hasNoValidOne = 'faults' in read && this.#allocating === undefined
    const verdict = {
      ...verdictOf({ ...read, warnings }),
      ...(hasNoValidOne && { taken: readWithoutDuplicates(facts.config, this.#copyAtStart, beside) }),
    }
    this.#allocating = verdict.taken ?? this.#allocating
    const services = [...facts.services.values()]
    this.#poolSpans = joinSpans(this.#allocating?.pools.flatMap(({ cidrs }) => cidrs.map(spanOfCidr)) ?? [])
    this.#externalIps = new Set(services.flatMap(({ externalIps = [] }) => externalIps))
    this.#overlapping = new Set(services.filter((view) => this.#overlaps(view)).map(({ key }) => key))
    if (!hasNewObjects && summarize(verdict) === summarize(this.#verdict)) return
    this.#verdict = verdict
    this.#onVerdict(verdict)
  }

  #readForAnnouncing(hasNewObjects: boolean): void {
    const { objects } = this.#keeper.now
    const verdict = verdictOf(readConfig(objects, { nodes: this.#options.cluster.facts.nodes, before: this.#announcing }))
    if (!hasNewObjects && summarize(verdict) === summarize(this.#announcingVerdict)) return
    this.#announcingVerdict = verdict
    if (this.#announcing && verdict.taken) this.#formerPools.noteChange(this.#announcing, verdict.taken)
    this.#announcing = verdict.taken ?? this.#announcing
    if (verdict.taken !== undefined && verdict.bgpFaults.length === 0) this.#validBgp = objects.bgp
    this.#onAnnouncing(this.#keeper.now, this.#announcing, this.#formerPools.configOf)
    this.#writeCopyIn(GATHER_MS)
  }

  #writeCopyIn(ms: number): void {
    this.#cancelWrite ??= this.#options.clock.after(ms, () => {
      this.#cancelWrite = undefined
      this.#writeCopy()
    })
  }

  /** A copy that could not be read may be all that is left of a valid configuration, so only a whole and valid one replaces it. */
  #writeCopy(): void {
    const { cluster, lead, perform } = this.#options
    const { objects } = this.#keeper.now
    const { taken, bgpFaults } = this.#announcingVerdict
    const hasValidPools = taken !== undefined && objects.pools.length > 0
    if (hasValidPools && bgpFaults.length === 0 && staleKinds(cluster).length === 0) this.#isCopyUnread = false
    if (this.#isCopyUnread) void this.#readCopyAgain()
    else if (hasValidPools && !this.#isReleaseHeld && lead?.leads() !== false)
      perform?.({ do: 'keep-config', objects: { ...objects, bgp: this.#validBgp } })
  }

  async #readCopyAgain(): Promise<void> {
    const copy = await this.#options.cluster.keptConfig?.()
    if (copy !== undefined && 'unread' in copy) this.#writeCopyIn(READ_COPY_AGAIN_MS)
    else if (this.#isCopyUnread) this.#startFrom(copy)
  }

  /** After an upgrade from a version without BGP, speakers dial no peer until this list exists. */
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

/** The parts of a verdict that nodes and Services can change, as a text for comparison. */
function summarize({ faults, warnings, bgpFaults, taken }: ConfigVerdict): string {
  const said = [...faults, ...warnings, ...bgpFaults].flatMap(({ message, nodes = [] }) => [message, ...nodes])
  const pools = taken?.pools ?? []
  const used = pools.flatMap(({ usedByCluster = [], nodeIps }) => [...usedByCluster.map(cidrText), ...(nodeIps?.keys() ?? [])])
  return [...said, ...used].join('\n')
}
