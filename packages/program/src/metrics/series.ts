import type { Counter, Gauge } from 'prom-client'

export interface Series {
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

/**
 * Makes the series of a metric for each scrape, from facts that exist anyway: prom-client would keep some 300 bytes for each of thousands.
 */
export function seriesOf(metric: Counter | Gauge, now: () => Series[]): void {
  // A second call replaces the first. Wrapping `metric.get` itself would keep every earlier source alive.
  const described: Gauge['get'] = Object.getPrototypeOf(metric).get.bind(metric)
  metric.get = async () => ({ ...(await described()), values: now() })
}
