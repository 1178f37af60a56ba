import { duration } from '@clarion/lab/demo/table'
import { percentile } from '@clarion/lab/judges/measure'

export interface Measured {
  readonly figures: string
  readonly isMet: boolean
}

/** Programs have given back the memory of their start by then. */
export const SETTLE_MS = 60_000

export const median = (series: readonly number[]): number => percentile(series, 0.5)

export const describeTimes = (series: readonly number[]): string =>
  `p50 ${duration(median(series))}, worst ${duration(percentile(series, 1))}`
