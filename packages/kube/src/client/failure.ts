import type { EffectRefusal, Outcome } from '@clarion/core'
import { at, textAt } from '@clarion/kinds'

/** The failure of a request. */
export interface ApiFailure {
  readonly ok: false
  /** The HTTP status, or undefined if no usable response came. */
  readonly status: number | undefined
  /** The `reason` of the server's metav1.Status, or one of ours, such as Unreachable, TimedOut, Reconnected or NoCredentials. */
  readonly reason: string
  readonly message: string
  /** Milliseconds for which the server wants no requests. */
  readonly retryAfter: number | undefined
  /** Fields that the server refused. */
  readonly fields: readonly string[]
}

/** Tells a failed request from a value, such as a connection, credentials or a response. */
export function isApiFailure(result: object): result is ApiFailure {
  return 'ok' in result && result.ok === false
}

const MAX_MESSAGE_LENGTH = 500

/** Builds the failure of a request that got no response, or an unreadable one. */
export function noAnswer(reason: string, message: string): ApiFailure {
  return { ok: false, status: undefined, reason, message, retryAfter: undefined, fields: [] }
}

/** Builds the failure for an error response. `body` is a metav1.Status, unless a proxy has sent it. */
export function answered(status: number, body: unknown, retryAfter: number | undefined): ApiFailure {
  const causes = at(body, 'details', 'causes')
  const fields = Array.isArray(causes) ? causes.flatMap((cause: unknown) => textAt(cause, 'field') ?? []) : []
  const message = textAt(body, 'message') ?? `HTTP ${status}`
  const seconds = at(body, 'details', 'retryAfterSeconds') // an event of a watch has no header
  return {
    ok: false,
    status,
    reason: textAt(body, 'reason') || `HTTP${status}`,
    message: message.slice(0, MAX_MESSAGE_LENGTH),
    retryAfter: retryAfter ?? (typeof seconds === 'number' && seconds > 0 ? seconds * 1_000 : undefined),
    fields,
  }
}

const OUTAGE_REASONS: readonly string[] = ['Unreachable', 'TimedOut', 'Reconnected', 'ServerSilent', 'HTTP502', 'HTTP503']

/** Whether no API server was reached. A 502 or 503 without a reason comes from a proxy. */
export const isOutage = ({ reason }: ApiFailure): boolean => OUTAGE_REASONS.includes(reason)

/** Classifies a failure as one of the reasons that `Cluster.perform` returns. */
export function refusalOf({ status, reason, fields }: ApiFailure): EffectRefusal {
  if (status === 409) return reason === 'AlreadyExists' ? 'AlreadyExists' : 'Conflict'
  if (status === 404) return 'NotFound'
  if (status === 403) return 'Forbidden'
  if (status === 422) return isUidMismatch(fields) ? 'Conflict' : 'Invalid'
  if (status === undefined || status === 401 || status === 408 || status === 429 || status >= 500) return 'Unavailable'
  return 'Invalid'
}

/** Tells a failure from a value, in the result of a function that returns an Outcome only if it fails. */
export function isFailure(result: object): result is Outcome {
  return 'done' in result
}

export function outcomeOf(failure: ApiFailure): Outcome {
  return { done: false, why: refusalOf(failure), message: failure.message }
}

/** Our patches include the object's uid. If the object was recreated, the server answers 422, because a uid is immutable. */
function isUidMismatch(fields: readonly string[]): boolean {
  return fields.length > 0 && fields.every((field) => field === 'metadata.uid')
}
