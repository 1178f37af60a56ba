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

/**
 * Fetches JSON, and again when `path` or the view's `revision` changes. One request runs at a time, and the last result is
 * returned meanwhile. Before the first one arrives, the result is undefined.
 */
export function useFetched<T>(path: string, revision: number): T | 'failed' | undefined {
  const requestKey = `${useThrottled(revision, REFETCH_EVERY_MS)} ${path}`
  const [fetched, setFetched] = useState<{ readonly requestKey: string; readonly answer: T | 'failed' }>()
  const isFetching = useRef(false)
  useEffect(() => {
    if (isFetching.current || fetched?.requestKey === requestKey) return
    isFetching.current = true
    void fetchJson<T>(path).then((answer) => {
      isFetching.current = false
      setFetched({ requestKey, answer })
    })
  }, [path, requestKey, fetched])
  return fetched?.answer
}

/** Returns the age of a timestamp, and re-renders the component every 10 s in the first minute, and then once a minute. */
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
