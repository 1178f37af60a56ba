/**
 * Authorizes requests for metrics: the bearer token's user needs the RBAC permission to `get` /metrics. The API server's reviews
 * are cached briefly, by the token's hash, so that the token itself is not stored.
 */
import type { Clock } from '../clock.ts'

/** The API server's answer about a token. NotReviewed: no review was possible. */
export type Review = 'Allowed' | 'TokenRefused' | 'NotAllowed' | 'NotReviewed'

export type Access = Review | 'NoToken' | 'TooMany'

const ALLOWED_TTL_MS = 60_000
const REFUSED_TTL_MS = 10_000
/**
 * An allowed token stays valid this long if it cannot be reviewed again, because metrics matter most while the API server is
 * down.
 */
const FALLBACK_TTL_MS = 600_000
const MAX_ALLOWED = 64
const MAX_REFUSED = 256
const MAX_CONCURRENT_REVIEWS = 8
const MAX_TOKEN_LENGTH = 8_192

interface CachedReview {
  readonly review: Review
  readonly at: number
}

export interface GateOptions {
  readonly review: (token: string) => Promise<Review>
  readonly digest: (token: string) => string
  readonly clock: Clock
}

/**
 * Returns a function that checks an Authorization header. Refused tokens have their own cache, so that a flood cannot evict
 * allowed ones.
 */
export function createGate({ review, digest, clock }: GateOptions): (authorization: string | undefined) => Promise<Access> {
  const allowed = new Map<string, CachedReview>()
  const refused = new Map<string, CachedReview>()
  const pendingReviews = new Map<string, Promise<Access>>()

  const isYoungerThan = (entry: CachedReview | undefined, ms: number) => entry !== undefined && clock.now() - entry.at < ms

  const reviewAndCache = async (token: string, key: string): Promise<Access> => {
    const answer = await review(token)
    const entry = { review: answer, at: clock.now() }
    if (answer === 'NotReviewed') return isYoungerThan(allowed.get(key), FALLBACK_TTL_MS) ? 'Allowed' : answer
    if (answer === 'Allowed') putEvictingOldest(allowed, key, entry, MAX_ALLOWED)
    else {
      allowed.delete(key)
      putEvictingOldest(refused, key, entry, MAX_REFUSED)
    }
    return answer
  }

  return async (authorization) => {
    const token = /^Bearer +([\w.~+/=-]+) *$/i.exec(authorization ?? '')?.[1]
    if (token === undefined || token.length > MAX_TOKEN_LENGTH) return 'NoToken'
    const key = digest(token)
    const refusal = refused.get(key)
    if (isYoungerThan(allowed.get(key), ALLOWED_TTL_MS)) return 'Allowed'
    if (refusal !== undefined && isYoungerThan(refusal, REFUSED_TTL_MS)) return refusal.review
    const pending = pendingReviews.get(key)
    if (pending !== undefined) return pending
    if (pendingReviews.size >= MAX_CONCURRENT_REVIEWS)
      return isYoungerThan(allowed.get(key), FALLBACK_TTL_MS) ? 'Allowed' : 'TooMany'
    const answer = reviewAndCache(token, key).finally(() => pendingReviews.delete(key))
    pendingReviews.set(key, answer)
    return answer
  }
}

function putEvictingOldest(cache: Map<string, CachedReview>, key: string, entry: CachedReview, max: number): void {
  cache.delete(key)
  for (const oldest of cache.keys()) {
    if (cache.size < max) break
    cache.delete(oldest)
  }
  cache.set(key, entry)
}
