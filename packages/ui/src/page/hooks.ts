import { useEffect, useRef, useState } from 'preact/hooks'

const REFETCH_EVERY_MS = 2_000

/** Follows `value`, but changes at most once in `ms`. */
export function useThrottled<T>(value: T, ms: number): T {
  const [shown, setShown] = useState(value)
  const changedAt = useRef(-ms)
  useEffect(() => {
    if (value === shown) return
    const change = () => {
      changedAt.current = performance.now()
      setShown(value)
    }
    const timer = setTimeout(change, changedAt.current + ms - performance.now())
    return () => clearTimeout(timer)
  }, [value, shown, ms])
  return shown
}

export async function fetchJson<T>(path: string): Promise<T | 'failed'> {
  try {
    const response = await fetch(path)
    return response.ok ? await response.json() : 'failed'
  } catch {
    return 'failed'
  }
}

/** Fetches the path again when the cluster has changed. One request runs at a time, and the last answer stays meanwhile. */
export function useFetched<T>(path: string, revision: number): T | 'failed' | undefined {
  const wanted = `${useThrottled(revision, REFETCH_EVERY_MS)} ${path}`
  const [fetched, setFetched] = useState<{ readonly wanted: string; readonly answer: T | 'failed' }>()
  const isFetching = useRef(false)
  useEffect(() => {
    if (isFetching.current || fetched?.wanted === wanted) return
    isFetching.current = true
    void fetchJson<T>(path).then((answer) => {
      isFetching.current = false
      setFetched({ wanted, answer })
    })
  }, [path, wanted, fetched])
  return fetched?.answer
}

/** The milliseconds since that time. They change every 10 s in the first minute, and then once a minute. */
export function useAgeMs(since: string): number {
  const [, setTicks] = useState(0)
  const ageMs = Date.now() - Date.parse(since)
  useEffect(() => {
    const stepMs = ageMs < 60_000 ? 10_000 : 60_000
    const timer = setTimeout(() => setTicks((ticks) => ticks + 1), stepMs - (ageMs % stepMs))
    return () => clearTimeout(timer)
  }, [ageMs])
  return ageMs
}
