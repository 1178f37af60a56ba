/** Decides on access to metrics: TokenReview gives the user of a token, SubjectAccessReview tells whether the user may `get` /metrics. */

import { at, isPlainObject, type PlainObject } from '@clarion/kinds'
import type { ApiAnswer, ApiClient } from './client.ts'

export type MetricsReview = 'Allowed' | 'TokenRefused' | 'NotAllowed' | 'NotReviewed'

const TOKEN_REVIEWS_PATH = '/apis/authentication.k8s.io/v1/tokenreviews'
const ACCESS_REVIEWS_PATH = '/apis/authorization.k8s.io/v1/subjectaccessreviews'
const TIMEOUT_MS = 5_000 // Prometheus gives up after ten seconds

/**
 * Returns a function that checks a bearer token, and never rejects. If a request fails, it calls `onError` and returns
 * `NotReviewed`.
 */
export function metricsReview(
  client: Pick<ApiClient, 'request'>,
  onError: (message: string) => void,
): (token: string) => Promise<MetricsReview> {
  const createReview = (path: string, kind: string, spec: PlainObject): Promise<ApiAnswer> => {
    const [, , apiGroup = '', version = ''] = path.split('/')
    const body = { apiVersion: `${apiGroup}/${version}`, kind, spec }
    return client.request({ method: 'POST', path, body, within: () => TIMEOUT_MS })
  }
  return async (token) => {
    const tokenReview = await createReview(TOKEN_REVIEWS_PATH, 'TokenReview', { token })
    if (!tokenReview.ok) return reportFailure(tokenReview, onError)
    if (at(tokenReview.body, 'status', 'authenticated') !== true) return 'TokenRefused'
    const accessReview = await createReview(ACCESS_REVIEWS_PATH, 'SubjectAccessReview', {
      ...subjectOf(at(tokenReview.body, 'status', 'user')),
      nonResourceAttributes: { path: '/metrics', verb: 'get' },
    })
    if (!accessReview.ok) return reportFailure(accessReview, onError)
    return at(accessReview.body, 'status', 'allowed') === true ? 'Allowed' : 'NotAllowed'
  }
}

function reportFailure({ message }: { readonly message: string }, onError: (message: string) => void): MetricsReview {
  onError(message)
  return 'NotReviewed'
}

/** Converts `status.user` of a TokenReview to the fields of a SubjectAccessReview's spec. */
function subjectOf(user: unknown): PlainObject {
  const { username, uid, groups, extra } = isPlainObject(user) ? user : {}
  return Object.fromEntries(
    Object.entries({ user: username, uid, groups, extra }).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
  )
}
