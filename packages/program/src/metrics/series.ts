import type { Counter, Gauge } from 'prom-client'

export interface Series {
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

/**
 * Makes a metric compute its series at each scrape instead of storing them. prom-client would keep about 300 bytes for each of
 * thousands of series.
 */
export function seriesOf(metric: Counter | Gauge, computeSeries: () => Series[]): void {
  // Use the prototype's method, so that a second call replaces the first. Wrapping `metric.get` would keep every earlier callback
  // alive.
  const originalGet: Gauge['get'] = Object.getPrototypeOf(metric).get.bind(metric)
  metric.get = async () => ({ ...(await originalGet()), values: computeSeries() })
}
