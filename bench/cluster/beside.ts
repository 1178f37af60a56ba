/** The table of a benchmark in which this commit and an earlier release take turns. */
import { summarize } from '@clarion/lab/judges/measure'
import { table } from './table.ts'

const GOAL = 1.1

export interface Sample {
  readonly what: string
  readonly ms: number
}

/** Returns a row for each `what`, with the two medians and their ratio. */
export function tableBeside(title: string, ours: readonly Sample[], commit: string, theirs: readonly Sample[]): string {
  const format = (ms: number) => `${ms.toFixed(ms < 100 ? 1 : 0)} ms`
  const rows = [...new Set(ours.map(({ what }) => what))].map((what) => {
    const median = (samples: readonly Sample[]) => summarize(samples.flatMap((one) => (one.what === what ? one.ms : []))).p50
    const [now, before] = [median(ours), median(theirs)]
    return [what, format(now), format(before), `${(now / before).toFixed(2)}${now / before > GOAL ? ', missed' : ''}`]
  })
  return table([[title, 'this commit', commit, `ratio (goal: ${GOAL.toFixed(2)})`], ...rows])
}
