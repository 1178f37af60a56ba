/** Serves the kubelet's health probes and the metrics. Other parts add their readiness checks and collectors. */
import { staleKinds } from '@clarion/cluster'
import { openMetrics, serveHealth } from '@clarion/program'
import type { Context } from './cluster.ts'
import type { Part } from './program.ts'

/** The health port listens on all addresses of both families, because the kubelet probes from outside the pod. */
const ALL_ADDRESSES = undefined

export interface Probes extends Part {
  /** The steps of the start that have not finished yet. The controller is not ready while there are any. */
  readonly unfinished: Set<'NotSynced' | 'FirstPassRunning'>
  /** Readiness checks. Each returns its reasons why the controller is not ready. */
  readonly checks: (() => readonly string[])[]
  /** Functions that set gauges. They are called before each scrape. */
  readonly collectors: (() => void)[]
}

export async function serveProbes(context: Context, stop: AbortSignal): Promise<Probes> {
  const { flags, cluster, metrics, clock, log, lasting, review } = context
  const unfinished: Probes['unfinished'] = new Set(['NotSynced'])
  if (flags['webhook-mode'] !== 'onlywebhook') unfinished.add('FirstPassRunning')
  const checks = [context.checkLease]
  const collectors = [() => metrics.stale(staleKinds(cluster).map(({ kind }) => kind))]
  const whyNotReady = () => [
    ...(stop.aborted ? ['Stopping'] : []),
    ...unfinished,
    ...checks.flatMap((check) => check()),
    ...staleKinds(cluster).map(({ kind, why }) => `${kind}: ${why}`),
  ]
  const render = () => {
    for (const collect of collectors) collect()
    return metrics.registry.metrics()
  }
  const endpoints = [
    serveHealth(ALL_ADDRESSES, flags['health-probe-port'], whyNotReady, clock, (error) =>
      lasting.warn('port is not free yet', { error }),
    ),
    ...(await openMetrics({ flags, review, render, name: 'controller.metallb', refused: metrics.metricsRefused, log })),
  ]
  return { unfinished, checks, collectors, stop: () => Promise.all(endpoints.map((endpoint) => endpoint.close())) }
}
