/** Decides when certificates are renewed, and which. */

export interface CertificateFacts {
  /** Milliseconds since the epoch. */
  readonly now: number
  /** The DNS names by which API servers call the webhooks. */
  readonly names: readonly string[]
  /** From 0 to 1, the same for the life of a process: clusters renew at different hours. */
  readonly jitter: number
  /** Since when the first authority is in every caBundle; undefined: it is not. */
  readonly trustedSince: number | undefined
}

/**
 * `make-all`: nothing in the Secret is usable. `make-authority`: the leaf stays that of an older authority, which stays trusted.
 * `make-leaf`: signed by the first authority. The next look follows each step.
 */
export type CertificateStep =
  | { readonly do: 'make-all' | 'make-authority' | 'make-leaf'; readonly why: Why }
  | { readonly do: 'wait'; readonly until: number }

export type Why =
  | 'NoCertificate'
  | 'CertificateExpired'
  | 'OtherNames'
  | 'AuthorityUnusable'
  | 'AuthorityDue'
  | 'CertificateDue'
  | 'AuthorityTrusted'

/** The part of its life after which it is renewed, plus or minus half of JITTER: enough time is left to notice that renewing fails. */
const RENEW_AT = 2 / 3
const JITTER = 1 / 10
/** API servers have read a caBundle by then. */
const SETTLED_MS = 10_000
const SETTLED_SHARE = 1 / 10
/**
 * From this point the new authority signs, even if no API server trusts it yet: some will, and otherwise there would soon be no valid
 * certificate.
 */
const LATE = 9 / 10

/**
 * A new authority first signs when it is trusted: until then API servers get a certificate of the former authority, which they still trust.
 * So every API server always knows the authority of the shown certificate, unless there is no other certificate.
 */
export function nextStep({ authorities, canSign, leaf }: CertificatesView, situation: CertificateFacts): CertificateStep {
  const { now, names, jitter, trustedSince } = situation
  const [authority] = authorities
  const signs = canSign && authority !== undefined && isValid(authority, now)
  const unusable = whyUnusable()
  if (!signs) return unusable === undefined ? step('make-authority', 'AuthorityUnusable') : step('make-all', unusable)
  if (unusable !== undefined) return step('make-leaf', unusable)
  const authorityDue = dueAt(authority, jitter)
  if (now >= authorityDue) return step('make-authority', 'AuthorityDue')
  if (leaf === undefined) return step('make-leaf', 'NoCertificate')
  if (leaf.signedBy === 0) {
    const due = dueAt(leaf, jitter)
    return now >= due ? step('make-leaf', 'CertificateDue') : { do: 'wait', until: Math.min(authorityDue, due) }
  }
  const late = leaf.notBefore + lifeOf(leaf) * LATE
  const from = trustedSince === undefined ? late : trustedSince + Math.min(SETTLED_MS, lifeOf(leaf) * SETTLED_SHARE)
  return now >= from ? step('make-leaf', 'AuthorityTrusted') : { do: 'wait', until: Math.min(authorityDue, from, leaf.notAfter) }

  function whyUnusable(): Why | undefined {
    if (leaf === undefined || leaf.signedBy === undefined) return 'NoCertificate'
    if (!isValid(leaf, now)) return 'CertificateExpired'
    return names.every((name) => leaf.names.includes(name)) ? undefined : 'OtherNames'
  }
}

/** Authorities that stay trusted beside a new one: the valid ones, up to a limit. */
export function stillTrusted<A extends Validity>(authorities: readonly A[], now: number): readonly A[] {
  return authorities.filter((one) => now < one.notAfter).slice(0, MAX_OLD)
}

const MAX_OLD = 3

const step = (what: 'make-all' | 'make-authority' | 'make-leaf', why: Why): CertificateStep => ({ do: what, why })

function isValid({ notBefore, notAfter }: Validity, now: number): boolean {
  return notBefore <= now && now < notAfter
}

function lifeOf({ notBefore, notAfter }: Validity): number {
  return notAfter - notBefore
}

function dueAt(one: Validity, jitter: number): number {
  return one.notBefore + lifeOf(one) * (RENEW_AT + (jitter - 0.5) * JITTER)
}

/** The Secret of the webhooks' certificates as the rules see it. Times are milliseconds since the epoch. */

export interface Validity {
  readonly notBefore: number
  readonly notAfter: number
}

export interface LeafView extends Validity {
  /** The DNS names that it is valid for. */
  readonly names: readonly string[]
  /** The authority that signed it; undefined: none of them. */
  readonly signedBy: number | undefined
}

export interface CertificatesView {
  /** The authorities that API servers trust, the newest first. The first one signs. */
  readonly authorities: readonly Validity[]
  /** Whether the key is that of the first authority, and of a type that we sign with. */
  readonly canSign: boolean
  /** The certificate that API servers get; undefined: none, an unreadable one, or one without its key. */
  readonly leaf: LeafView | undefined
}

export const NO_CERTIFICATES: CertificatesView = { authorities: [], canSign: false, leaf: undefined }

/** How long certificates are valid. */

const SECOND = 1_000
const DAY = 86_400 * SECOND

/** MetalLB's value. */
export const AUTHORITY_LIFE_MS = 3_650 * DAY
export const LEAF_LIFE_MS = 365 * DAY

/** API servers whose clocks are behind ours accept them too. */
const BACKDATED_MS = 3_600 * SECOND
const BACKDATED_SHARE = 1 / 10

/** A life that begins now, or a little before, in whole seconds. A signed certificate ends with its authority. */
export function lifeFrom(now: number, lifeMs: number, within?: Validity): Validity {
  const from = Math.max(now - Math.min(BACKDATED_MS, lifeMs * BACKDATED_SHARE), within?.notBefore ?? 0)
  const until = Math.min(now + lifeMs, within?.notAfter ?? Number.POSITIVE_INFINITY)
  return { notBefore: Math.floor(from / SECOND) * SECOND, notAfter: Math.floor(until / SECOND) * SECOND }
}
