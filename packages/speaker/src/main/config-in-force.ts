/**
 * Holds the configuration that the speaker uses. If a new configuration is invalid, the last valid one stays in force, and the errors are
 * reported in the log, the metrics and the ConfigurationState.
 *
 * main-thread.ts calls `take`, lets the announcers reconcile, and then calls `report`. "Kept" kinds are those whose objects have vanished,
 * as when a CRD is deleted, and whose last objects stay in use. A "former pool" is a deleted pool whose IPs Services still have.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import {
  type ConfigFault,
  type ConfigObjects,
  type Configuration,
  FormerPools,
  type KeptConfig,
  keptMessage,
  NO_BGP,
  type NodeView,
  readConfig,
  type ServiceKey,
  stateMessage,
} from '@clarion/core'
import { type Log, standingFaults } from '@clarion/program'
import type { SpeakerMetrics } from './metrics.ts'
import type { NodeReport } from './node-report.ts'

interface ConfigContext {
  readonly node: string
  readonly facts: Pick<ClusterFacts, 'nodes' | 'services'>
  /** Whether the speaker reads BGP objects. */
  readonly bgp: boolean
  readonly log: Log
  readonly metrics: SpeakerMetrics
  readonly nodeReport: NodeReport
}

/** The speaker drops these warnings, because the controller reports them. */
const LEFT_TO_CONTROLLER: readonly ConfigFault['fault'][] = ['PoolNotAdvertised', 'PoolOnlyBGPAdvertised']

const fieldsOf = ({ message: error, nodes: _, ...place }: ConfigFault) => ({ ...place, error })

interface ConfigVerdict {
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
}

export interface ConfigInForce {
  /** Returns the last valid configuration, or undefined if none has been valid yet. A configuration without pools is valid. */
  now(): Configuration | undefined
  /** If the pool of a Service's IPs has been deleted, returns the last configuration that contained that pool. */
  withFormerPool(service: ServiceKey): Configuration | undefined
  /** Validates the objects, and puts them in force if they are valid. Returns their errors and warnings, for `report`. */
  take(objects: ConfigObjects): ConfigVerdict
  /** Whether the BGP objects of the last `take` had errors. Those do not make the rest of the configuration invalid. */
  isBgpRefused(): boolean
  /** Whether the node's labels have changed since `take`, so that other BGP objects and their faults may apply to it. */
  hasOtherLabels(objects: ConfigObjects): boolean
  report(verdict: ConfigVerdict, kept: KeptConfig): void
}

export function createConfigInForce({ node, facts, bgp, log, metrics, nodeReport }: ConfigContext): ConfigInForce {
  const { nodes } = facts
  const formerPools = new FormerPools(facts)
  let config: Configuration | undefined
  let bgpFaults: readonly ConfigFault[] = []
  let evaluatedLabels: NodeView['labels'] | undefined
  // Each of these three functions takes the whole present list, and logs only what has changed.
  const faults = standingFaults<ConfigFault>((fault) =>
    log.error('configuration refused', { ...fieldsOf(fault), event: 'configStale' }),
  )
  const warnings = standingFaults<ConfigFault>((fault) => log.warn('configuration warning', fieldsOf(fault)))
  const missing = standingFaults<{ readonly message: string; readonly kinds: readonly string[] }>(
    ({ message, kinds }) => log.error('configuration is gone', { event: 'configKept', kinds, error: message }),
    ({ kinds }) => log.info('configuration is back', { event: 'configBack', kinds }),
  )

  const take = (objects: ConfigObjects): ConfigVerdict => {
    evaluatedLabels = nodes.get(node)?.labels
    const labelled = new Map(Array.from(nodes, ([name, { labels }]) => [name, { labels }]))
    const read = readConfig(bgp ? objects : { ...objects, bgp: undefined }, { nodes: labelled, node, before: config })
    bgpFaults = read.bgpFaults
    if ('faults' in read) return { faults: read.faults, warnings: [] }
    if (config !== undefined) formerPools.noteChange(config, read.config)
    // If the BGP objects are invalid and were never valid, BGP counts as unknown and not as empty, so the routes from facts.json stay.
    config = read.config.bgp === NO_BGP ? { ...read.config, bgp: undefined } : read.config
    return { faults: [], warnings: read.warnings.filter(({ fault }) => !LEFT_TO_CONTROLLER.includes(fault)) }
  }

  const report = (read: ConfigVerdict, kept: KeptConfig) => {
    const isRefused = read.faults.length > 0
    const gone = kept.kept.length > 0 ? [{ message: `ConfigurationKept: ${keptMessage(kept)}`, kinds: kept.kept }] : []
    const refused = [...read.faults, ...bgpFaults]
    metrics.configStale.set(refused.length + gone.length > 0 ? 1 : 0)
    metrics.configLoaded.set(config === undefined ? 0 : 1)
    metrics.kept(kept.kept)
    faults(refused)
    warnings(read.warnings)
    missing(gone)
    if (!isRefused) log.info('config loaded', { event: 'configLoaded', pools: kept.objects.pools.map((p) => p.name) })
    const errors = [...refused.map(stateMessage), ...gone.map(({ message }) => message)]
    const messages = read.warnings.map(({ message }) => message)
    nodeReport.setVerdict(errors, messages)
  }

  return {
    now: () => config,
    withFormerPool: formerPools.configOf,
    take,
    isBgpRefused: () => bgpFaults.length > 0,
    hasOtherLabels(objects) {
      const hasBgp = bgp && Object.values(objects.bgp ?? {}).some((ofKind) => ofKind.length > 0)
      return hasBgp && !isDeepStrictEqual(nodes.get(node)?.labels, evaluatedLabels)
    },
    report,
  }
}
