/** Beyond this many keys, all new ones share the bucket with the empty key, which bounds the memory. */
const MAX_KEYS = 1_000

interface Bucket {
  tokens: number
  /** When the tokens were last refilled, in milliseconds. */
  at: number
  suppressed: number
}

/**
 * Creates a rate limiter with a token bucket per key. The returned function takes an event's key and time in milliseconds. It
 * returns undefined if the event must be dropped, and otherwise how many events of that key were dropped since the last that
 * passed.
 */
export function createLimit(burst: number, perSecond: number): (key: string, now: number) => number | undefined {
  const buckets = new Map<string, Bucket>()
  const bucketOf = (key: string, now: number): Bucket => {
    const existing = buckets.get(key) ?? (buckets.size >= MAX_KEYS ? buckets.get('') : undefined)
    if (existing !== undefined) return existing
    const bucket = { tokens: burst, at: now, suppressed: 0 }
    buckets.set(buckets.size >= MAX_KEYS ? '' : key, bucket)
    return bucket
  }
  return (key, now) => {
    const bucket = bucketOf(key, now)
    bucket.tokens = Math.min(burst, bucket.tokens + ((now - bucket.at) / 1_000) * perSecond)
    bucket.at = now
    if (bucket.tokens < 1) {
      bucket.suppressed++
      return undefined
    }
    bucket.tokens--
    const { suppressed } = bucket
    bucket.suppressed = 0
    return suppressed
  }
}
