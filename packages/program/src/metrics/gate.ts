/**
 * Access to metrics: a user needs the right to `get` /metrics in the cluster. The API server reviews the bearer token. Its answers are kept
 * for a moment, by the SHA-256 of the token; the token itself is not kept.
 */
import type { Clock } from '../clock.ts'

/** The API server's answer about a token. NotReviewed: no review was possible. */
export type Review = 'Allowed' | 'TokenRefused' | 'NotAllowed' | 'NotReviewed'

export type Access = Review | 'NoToken' | 'TooMany'

const ALLOWED_MS = 60_000
const REFUSED_MS = 10_000
/** While no review is possible: metrics are most useful when the API server is away. */
const KEPT_MS = 600_000
const MAX_ALLOWED = 64
const MAX_REFUSED = 256
const AT_ONCE = 8
const LONGEST_TOKEN = 8_192

interface Known {
  readonly review: Review
  readonly at: number
}

export interface GateOptions {
  readonly review: (token: string) => Promise<Review>
  readonly digest: (token: string) => string
  readonly clock: Clock
}

/** Takes the header Authorization. Wrong tokens cannot remove admitted ones: refused ones have a store of their own. */
export function createGate({ review, digest, clock }: GateOptions): (authorization: string | undefined) => Promise<Access> {
  const allowed = new Map<string, Known>()
  const refused = new Map<string, Known>()
  const asking = new Map<string, Promise<Access>>()

  const young = (known: Known | undefined, ms: number) => known !== undefined && clock.now() - known.at < ms

  const ask = async (token: string, key: string): Promise<Access> => {
    const answer = await review(token)
    const known = { review: answer, at: clock.now() }
    if (answer === 'NotReviewed') return young(allowed.get(key), KEPT_MS) ? 'Allowed' : answer
    if (answer === 'Allowed') put(allowed, key, known, MAX_ALLOWED)
    else {
      allowed.delete(key)
      put(refused, key, known, MAX_REFUSED)
    }
    return answer
  }

  return async (authorization) => {
    const token = /^Bearer +([\w.~+/=-]+) *$/i.exec(authorization ?? '')?.[1]
    if (token === undefined || token.length > LONGEST_TOKEN) return 'NoToken'
    const key = digest(token)
    const refusal = refused.get(key)
    if (young(allowed.get(key), ALLOWED_MS)) return 'Allowed'
    if (refusal !== undefined && young(refusal, REFUSED_MS)) return refusal.review
    const asked = asking.get(key)
    if (asked !== undefined) return asked
    if (asking.size >= AT_ONCE) return young(allowed.get(key), KEPT_MS) ? 'Allowed' : 'TooMany'
    const answer = ask(token, key).finally(() => asking.delete(key))
    asking.set(key, answer)
    return answer
  }
}

/** The oldest makes room. */
function put(shelf: Map<string, Known>, key: string, known: Known, max: number): void {
  shelf.delete(key)
  for (const oldest of shelf.keys()) {
    if (shelf.size < max) break
    shelf.delete(oldest)
  }
  shelf.set(key, known)
}
