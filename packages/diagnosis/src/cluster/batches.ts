const BATCH_SIZE = 16

/** Maps the items in order, with one batch running at a time. Once `stop` is aborted, it begins no further batch. */
export async function mapInBatches<T, R>(
  items: readonly T[],
  work: (item: T) => Promise<R>,
  stop?: AbortSignal,
): Promise<readonly R[]> {
  const results: R[] = []
  for (let i = 0; i < items.length && !stop?.aborted; i += BATCH_SIZE)
    results.push(...(await Promise.all(items.slice(i, i + BATCH_SIZE).map((item) => work(item)))))
  return results
}
