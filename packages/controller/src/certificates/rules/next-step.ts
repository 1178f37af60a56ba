/** Decides when the webhooks' certificates are renewed. An authority is a CA, and the leaf is the server certificate that it signs. */

export interface CertificateFacts {
  /** Milliseconds since the epoch. */
  readonly now: number
  /** The DNS names by which API servers call the webhooks. */
  readonly names: readonly string[]
  /** A number from 0 to 1 that shifts the time of renewal, so that clusters renew at different hours. It is constant for a process. */
  readonly jitter: number
  /** Since when the newest CA is in every caBundle, or undefined while some caBundle lacks it. */
  readonly trustedSince: number | undefined
}

/**
 * - `make-all` creates a CA and a leaf, because the Secret has neither a usable leaf nor a CA that can sign.
 * - `make-authority` creates only a CA. The old leaf is still served, and its CA stays trusted.
 * - `make-leaf` creates a leaf that the newest CA signs.
 *
 * The caller asks for the next step after each one.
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

/** A certificate is renewed after this share of its lifetime, give or take half of JITTER. That leaves time to notice failing renewals. */
const RENEW_AT = 2 / 3
const JITTER = 1 / 10
/** API servers get this time to load a new caBundle, but no more than SETTLED_SHARE of the leaf's lifetime. */
const SETTLED_MS = 10_000
const SETTLED_SHARE = 1 / 10
/**
 * After this share of the old leaf's lifetime the new CA signs a leaf, even if some caBundle lacks it. Some API servers may trust it, and
 * soon no valid certificate would be left.
 */
const LATE = 9 / 10

/**
 * Returns the next step of the rotation. The old leaf is served until every caBundle has the new CA, so that API servers keep trusting the
 * served certificate. The new CA signs earlier only if the old leaf is unusable, or is about to expire (LATE).
 */
export function nextStep({ authorities, canSign, leaf }: CertificatesView, facts: CertificateFacts): CertificateStep {
  const { now, jitter } = facts
  const [authority] = authorities
  const leafFault = whyLeafUnusable(leaf, facts)
  const hasUsableAuthority = canSign && authority !== undefined && isValid(authority, now)
  if (!hasUsableAuthority)
    return leafFault === undefined ? step('make-authority', 'AuthorityUnusable') : step('make-all', leafFault)
  if (leafFault !== undefined) return step('make-leaf', leafFault)

  const authorityDueAt = dueAt(authority, jitter)
  if (now >= authorityDueAt) return step('make-authority', 'AuthorityDue')
  if (leaf === undefined) return step('make-leaf', 'NoCertificate')

  const isSignedByNewest = leaf.signedBy === 0
  if (isSignedByNewest) {
    const leafDueAt = dueAt(leaf, jitter)
    if (now >= leafDueAt) return step('make-leaf', 'CertificateDue')
    return { do: 'wait', until: Math.min(authorityDueAt, leafDueAt) }
  }

  const switchAt = findSwitchTime(leaf, facts)
  if (now >= switchAt) return step('make-leaf', 'AuthorityTrusted')
  return { do: 'wait', until: Math.min(authorityDueAt, switchAt, leaf.notAfter) }
}

function whyLeafUnusable(leaf: LeafView | undefined, { now, names }: CertificateFacts): Why | undefined {
  if (leaf === undefined || leaf.signedBy === undefined) return 'NoCertificate'
  if (!isValid(leaf, now)) return 'CertificateExpired'
  return names.every((name) => leaf.names.includes(name)) ? undefined : 'OtherNames'
}

/** Returns when the leaf of an older CA is replaced by one of the newest CA. */
function findSwitchTime(leaf: LeafView, { trustedSince }: CertificateFacts): number {
  if (trustedSince === undefined) return leaf.notBefore + lifeOf(leaf) * LATE
  return trustedSince + Math.min(SETTLED_MS, lifeOf(leaf) * SETTLED_SHARE)
}

/** Returns the old CAs that stay in the caBundle beside a new one: the newest few that have not expired. */
export function stillTrusted<A extends Validity>(authorities: readonly A[], now: number): readonly A[] {
  return authorities.filter((certificate) => now < certificate.notAfter).slice(0, MAX_OLD_AUTHORITIES)
}

const MAX_OLD_AUTHORITIES = 3

const step = (what: 'make-all' | 'make-authority' | 'make-leaf', why: Why): CertificateStep => ({ do: what, why })

function isValid({ notBefore, notAfter }: Validity, now: number): boolean {
  return notBefore <= now && now < notAfter
}

function lifeOf({ notBefore, notAfter }: Validity): number {
  return notAfter - notBefore
}

function dueAt(certificate: Validity, jitter: number): number {
  return certificate.notBefore + lifeOf(certificate) * (RENEW_AT + (jitter - 0.5) * JITTER)
}

/** The lifetime of a certificate, in milliseconds since the epoch. */
export interface Validity {
  readonly notBefore: number
  readonly notAfter: number
}

export interface LeafView extends Validity {
  /** The DNS names for which the leaf is valid. */
  readonly names: readonly string[]
  /** The index in `authorities` of the CA that has signed the leaf, or undefined if none of them has. */
  readonly signedBy: number | undefined
}

/** What the rules need to know of the Secret with the certificates. */
export interface CertificatesView {
  /** The CAs in the Secret, the newest first. Only the newest signs new leaves. */
  readonly authorities: readonly Validity[]
  /** Whether the Secret has the private key of the newest CA, and that is an RSA key. */
  readonly canSign: boolean
  /** The server certificate. It is undefined if it is missing, cannot be parsed, or lacks its key. */
  readonly leaf: LeafView | undefined
}

export const NO_CERTIFICATES: CertificatesView = { authorities: [], canSign: false, leaf: undefined }

const SECOND = 1_000
const DAY = 86_400 * SECOND

/** The default lifetime of a CA, as in MetalLB. */
export const AUTHORITY_LIFE_MS = 3_650 * DAY
export const LEAF_LIFE_MS = 365 * DAY

/** A new certificate is backdated by this time, or by BACKDATED_SHARE of its lifetime if that is less, for API servers with late clocks. */
const BACKDATED_MS = 3_600 * SECOND
const BACKDATED_SHARE = 1 / 10

/** Returns the validity of a new certificate, in whole seconds. It does not exceed `within`, the validity of the CA that signs it. */
export function lifeFrom(now: number, lifeMs: number, within?: Validity): Validity {
  const from = Math.max(now - Math.min(BACKDATED_MS, lifeMs * BACKDATED_SHARE), within?.notBefore ?? 0)
  const until = Math.min(now + lifeMs, within?.notAfter ?? Number.POSITIVE_INFINITY)
  return { notBefore: Math.floor(from / SECOND) * SECOND, notAfter: Math.floor(until / SECOND) * SECOND }
}
