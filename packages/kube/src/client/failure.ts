import type { EffectRefusal, Outcome } from '@clarion/core'
import { at, textAt } from '@clarion/kinds'

/** The failure of a request. */
export interface ApiFailure {
  readonly ok: false
  /** Undefined if no answer came. */
  readonly status: number | undefined
  /** The server's reason (metav1.Status `reason`), or ours: Unreachable, TimedOut, Reconnected, ServerSilent, NoCredentials, NotAnswered, NotProcessed, MayNotWrite. */
  readonly reason: string
  readonly message: string
  /** Milliseconds for which the server wants no requests. */
  readonly retryAfter: number | undefined
  /** Fields that the server refused. */
  readonly fields: readonly string[]
}

const LONGEST_MESSAGE = 500

/** No answer, or an unreadable one. */
export function noAnswer(reason: string, message: string): ApiFailure {
  return { ok: false, status: undefined, reason, message, retryAfter: undefined, fields: [] }
}

/** The server's answer; `body` is a metav1.Status if it comes from the API server and not from a proxy. */
export function answered(status: number, body: unknown, retryAfter: number | undefined): ApiFailure {
  const causes = at(body, 'details', 'causes')
  const fields = Array.isArray(causes) ? causes.flatMap((cause: unknown) => textAt(cause, 'field') ?? []) : []
  const message = textAt(body, 'message') ?? `HTTP ${status}`
  const seconds = at(body, 'details', 'retryAfterSeconds') // an event of a watch has no header
  return {
    ok: false,
    status,
    reason: textAt(body, 'reason') || `HTTP${status}`,
    message: message.slice(0, LONGEST_MESSAGE),
    retryAfter: retryAfter ?? (typeof seconds === 'number' && seconds > 0 ? seconds * 1_000 : undefined),
    fields,
  }
}

const OUTAGES: readonly string[] = ['Unreachable', 'TimedOut', 'Reconnected', 'ServerSilent', 'HTTP502', 'HTTP503']

/** Whether no API server was reached. A 502 or 503 without a reason comes from a proxy. */
export const isOutage = ({ reason }: ApiFailure): boolean => OUTAGES.includes(reason)

/** The port's reason for it. */
export function refusalOf({ status, reason, fields }: ApiFailure): EffectRefusal {
  if (status === 409) return reason === 'AlreadyExists' ? 'AlreadyExists' : 'Conflict'
  if (status === 404) return 'NotFound'
  if (status === 403) return 'Forbidden'
  if (status === 422) return isOtherUid(fields) ? 'Conflict' : 'Invalid'
  if (status === undefined || status === 401 || status === 408 || status === 429 || status >= 500) return 'Unavailable'
  return 'Invalid'
}

export function outcomeOf(failure: ApiFailure): Outcome {
  return { done: false, why: refusalOf(failure), message: failure.message }
}

/** A patch has the uid of its object; if the object was recreated under its name, the server calls that an invalid change of the field. */
function isOtherUid(fields: readonly string[]): boolean {
  return fields.length > 0 && fields.every((field) => field === 'metadata.uid')
}
