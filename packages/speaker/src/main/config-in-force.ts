/**
 * Holds the configuration that the speaker uses. If a new configuration is invalid, the last valid one stays in force, and the errors are
 * reported in the log, the metrics and the ConfigurationState.
 *
 * main-thread.ts calls `take`, lets the announcers reconcile, and then calls `report`. "Kept" kinds are those whose objects have vanished,
 * as when a CRD is deleted, and whose last objects stay in use. A "former pool" was deleted or shrunk while Services still have its IPs.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import {
  type ConfigFault,
  type ConfigObjects,
  type Configuration,
  FormerPools,
  type KeptConfig,
  type KeptCopy,
  keptMessage,
  NO_BGP,
  type NodeView,
  readConfig,
  type ServiceKey,
  stateMessage,
} from '@clarion/core'
import { type Log, trackFaults } from '@clarion/program'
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
  /** If no pool has a Service's IPs any more, returns the last configuration in which one had. */
  withFormerPool(service: ServiceKey): Configuration | undefined
  /** Validates the objects, and puts them in force if they are valid. Returns their errors and warnings, for `report`. */
  take(objects: ConfigObjects): ConfigVerdict
  /** Takes the configurations of the kept copy as those that came before. A `take` of the present objects must follow. */
  startFrom(copy: KeptCopy): void
  /** Whether the BGP objects of the last `take` had errors. Those do not make the rest of the configuration invalid. */
  isBgpRefused(): boolean
  /** Whether BGP objects exist and the node's labels have changed since `take`, so that other ones and their faults may apply to it. */
  hasOtherLabels(objects: ConfigObjects): boolean
  /** Reports the result of `take`. `kept.objects` are the objects that it got, and `kept.kept` names the kinds that have vanished. */
  report(verdict: ConfigVerdict, kept: KeptConfig): void
}

export function createConfigInForce({ node, facts, bgp, log, metrics, nodeReport }: ConfigContext): ConfigInForce {
  const { nodes } = facts
  const formerPools = new FormerPools(facts)
  let config: Configuration | undefined
  let bgpFaults: readonly ConfigFault[] = []
  let evaluatedLabels: NodeView['labels'] | undefined
  // `faults`, `warnings` and `missing` (the kinds that have vanished) each take the whole present list, and log only what has changed.
  const faults = trackFaults<ConfigFault>((fault) =>
    log.error('configuration refused', { ...fieldsOf(fault), event: 'configStale' }),
  )
  const warnings = trackFaults<ConfigFault>((fault) => log.warn('configuration warning', fieldsOf(fault)))
  const missing = trackFaults<{ readonly message: string; readonly kinds: readonly string[] }>(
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
    // `readConfig` gives the empty NO_BGP if the BGP objects are invalid and were never valid. It becomes undefined, which means "not read",
    // so that the routes which the previous speaker saved on disk (kept-facts.ts) are not withdrawn.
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
    startFrom({ objects, earlier = [] }) {
      for (const former of [...earlier, objects]) take(former)
    },
    isBgpRefused: () => bgpFaults.length > 0,
    hasOtherLabels(objects) {
      const hasBgp = bgp && Object.values(objects.bgp ?? {}).some((ofKind) => ofKind.length > 0)
      return hasBgp && !isDeepStrictEqual(nodes.get(node)?.labels, evaluatedLabels)
    },
    report,
  }
}
