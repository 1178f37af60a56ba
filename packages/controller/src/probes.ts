/** Answers the kubelet's probes and the scrapes of metrics. Other parts add their checks and collectors. */
import { staleKinds } from '@clarion/cluster'
import { openMetrics, serveHealth } from '@clarion/program'
import type { Context } from './cluster.ts'
import type { Part } from './program.ts'

/** All addresses, of both families if the machine has both: the kubelet probes from outside. */
const ANY = undefined

export interface Probes extends Part {
  /** The steps of the start that readiness waits for. */
  readonly unfinished: Set<'NotSynced' | 'FirstPassRunning'>
  /** Each returns its reasons why the controller is not ready. */
  readonly checks: (() => readonly string[])[]
  /** Each sets its gauges before a scrape. */
  readonly collectors: (() => void)[]
}

export async function serveProbes(context: Context, stop: AbortSignal): Promise<Probes> {
  const { flags, cluster, metrics, clock, log, lasting, review } = context
  const unfinished: Probes['unfinished'] = new Set(['NotSynced'])
  if (flags['webhook-mode'] !== 'onlywebhook') unfinished.add('FirstPassRunning')
  const checks = [context.checkLease]
  const collectors = [() => metrics.stale(staleKinds(cluster).map(({ kind }) => kind))]
  const missing = () => [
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
    serveHealth(ANY, flags['health-probe-port'], missing, clock, (error) => lasting.warn('port is not free yet', { error })),
    ...(await openMetrics({ flags, review, render, name: 'controller.metallb', refused: metrics.metricsRefused, log })),
  ]
  return { unfinished, checks, collectors, stop: () => Promise.all(endpoints.map((one) => one.close())) }
}
