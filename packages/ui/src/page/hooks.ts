import { useEffect, useRef, useState } from 'preact/hooks'

const REFETCH_EVERY_MS = 2_000
/** The server needs up to 5 s for details if the API server is slow. */
const REQUEST_TIMEOUT_MS = 10_000
export const RETRY_AFTER_MS = 1_000
/** The former rows stay for this long after a filter has changed, so that a quick answer causes no flicker. */
const OVERDUE_AFTER_MS = 500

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

export async function fetchJson<T>(path: string, signal?: AbortSignal): Promise<T | 'failed'> {
  try {
    const timeout = AbortSignal.timeout(REQUEST_TIMEOUT_MS)
    const response = await fetch(path, { signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]) })
    return response.ok ? await response.json() : 'failed'
  } catch {
    return 'failed'
  }
}

export interface Fetched<T> {
  /** The last answer that has arrived, or undefined before the first. */
  readonly answer: T | undefined
  /** The answer is for an earlier path, and the one for the present path is overdue. It must not pass for that one. */
  readonly isForOtherPath: boolean
  /** The last request has failed, and is being repeated. */
  readonly hasFailed: boolean
}

/**
 * Fetches JSON, and again when `path` or the view's `revision` changes, or a request fails. One request runs at a time. A new path
 * aborts it, but a new revision waits for it, because a busy cluster would otherwise let no request finish.
 */
export function useFetched<T>(path: string, revision: number): Fetched<T> {
  const latestRevision = useThrottled(revision, REFETCH_EVERY_MS)
  const [last, setLast] = useState<{ readonly path: string; readonly answer: T }>()
  const [hasFailed, setHasFailed] = useState(false)
  const [overduePath, setOverduePath] = useState<string>()
  const refetch = useRef(() => {})

  useEffect(() => {
    const ended = new AbortController()
    const request = repeatUntilDone(ended.signal, async () => {
      const answer = await fetchJson<T>(path, ended.signal)
      if (ended.signal.aborted) return true
      setHasFailed(answer === 'failed')
      if (answer !== 'failed') setLast({ path, answer })
      return answer !== 'failed'
    })
    refetch.current = request
    setOverduePath(undefined)
    const timer = setTimeout(() => setOverduePath(path), OVERDUE_AFTER_MS)
    return () => {
      ended.abort()
      clearTimeout(timer)
    }
  }, [path])
  useEffect(() => refetch.current(), [path, latestRevision])

  return { answer: last?.answer, isForOtherPath: overduePath === path && last?.path !== path, hasFailed }
}

/** Returns a function that asks for `attempt` to run until it succeeds. If it is running already, it runs once more afterwards. */
function repeatUntilDone(ended: AbortSignal, attempt: () => Promise<boolean>): () => void {
  let isWanted = false
  let isRunning = false
  return async () => {
    isWanted = true
    if (isRunning) return
    isRunning = true
    while (isWanted && !ended.aborted) {
      isWanted = false
      if (await attempt()) continue
      isWanted = true
      await new Promise((resolve) => setTimeout(resolve, RETRY_AFTER_MS))
    }
    isRunning = false
  }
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
