export interface Bound {
  readonly unit: string
  readonly goal: number
  readonly limit: number
}

/** Prints a figure beside its goal. From the limit on, the benchmark fails. */
export function checkLimit(what: string, value: number, { unit, goal, limit }: Bound): void {
  const isWithinLimit = value < limit
  const miss = isWithinLimit ? ', misses its goal' : ', FAILS'
  console.log(`${what}: ${value.toFixed(1)} ${unit} (goal ${goal}, limit ${limit})${value > goal ? miss : ''}`)
  if (!isWithinLimit) process.exitCode = 1
}
