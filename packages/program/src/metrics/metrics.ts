/** Metrics that controller and speaker both have, under MetalLB's names. */
import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client'

export interface CommonMetrics {
  readonly registry: Registry
  /** Counts the changes of cluster objects that were handled. */
  readonly updates: Counter
  readonly updateErrors: Counter
  readonly configLoaded: Gauge
  /** 1 while any part of the configuration is refused. A speaker also sets it while vanished objects stay in force. */
  readonly configStale: Gauge
  /** Counts a denied request for metrics. */
  metricsRefused(reason: string): void
  /** Sets the kinds whose watch is stale. */
  stale(kinds: readonly string[]): void
  /** Sets the configuration kinds whose objects are all gone, so that their last ones stay in force. */
  kept(kinds: readonly string[]): void
}

/** How often the event loop's lag is sampled. prom-client's default of 10 ms would take most of an idle controller's CPU time. */
const LAG_SAMPLE_MS = 250

function collectProcessMetrics(registry: Registry): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LAG_SAMPLE_MS })
  // Node reports the whole time between two samples. The lag is only the part beyond their interval.
  for (const statistic of ['min', 'max', 'mean', 'p50', 'p90', 'p99']) {
    const gauge = registry.getSingleMetric(`nodejs_eventloop_lag_${statistic}_seconds`)
    if (!(gauge instanceof Gauge)) continue
    const set = gauge.set.bind(gauge)
    gauge.set = (_labels: unknown, seconds = 0) => set(Math.max(0, Number(seconds) - LAG_SAMPLE_MS / 1_000))
  }
}

/** `node` is the node of a speaker. */
export function commonMetrics(version: string, node?: string): CommonMetrics {
  const registry = new Registry()
  collectProcessMetrics(registry)
  const registers = [registry]
  new Gauge({
    name: 'clarion_build_info',
    help: 'Version of this program, and the node of a speaker; always 1.',
    labelNames: ['version', 'node'],
    registers,
  }).set(node === undefined ? { version } : { version, node }, 1)
  const stale = new Gauge({
    name: 'clarion_kube_stale',
    help: 'Kinds of objects whose watch is stale: the API server cannot be reached, or refuses.',
    labelNames: ['kind'],
    registers,
  })
  const kept = new Gauge({
    name: 'clarion_config_kept',
    help: 'Kinds of configuration of which no object is left: the last ones stay in force.',
    labelNames: ['kind'],
    registers,
  })
  const setKinds = (gauge: Gauge, kinds: readonly string[]) => {
    gauge.reset()
    for (const kind of kinds) gauge.set({ kind }, 1)
  }
  const metricsRefused = new Counter({
    name: 'clarion_metrics_refused_total',
    help: 'Refused requests for metrics, by reason.',
    labelNames: ['reason'],
    registers,
  })
  return {
    registry,
    metricsRefused: (reason) => metricsRefused.inc({ reason }),
    updates: new Counter({ name: 'metallb_k8s_client_updates_total', help: 'Changes of cluster objects handled.', registers }),
    updateErrors: new Counter({
      name: 'metallb_k8s_client_update_errors_total',
      help: 'Changes whose handling failed.',
      registers,
    }),
    configLoaded: new Gauge({
      name: 'metallb_k8s_client_config_loaded_bool',
      help: '1 after a configuration has been loaded.',
      registers,
    }),
    configStale: new Gauge({
      name: 'metallb_k8s_client_config_stale_bool',
      help: '1 while a configuration is refused and an older one is in force.',
      registers,
    }),
    stale: (kinds) => setKinds(stale, kinds),
    kept: (kinds) => setKinds(kept, kinds),
  }
}
