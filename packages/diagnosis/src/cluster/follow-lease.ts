/**
 * Polls the Lease of the controllers' leader election, to learn whether a controller leads.
 *
 * The answers also prove that the API server is reachable. Watches cannot show that: one through a dead VPN is as silent as one
 * of a calm cluster. Over HTTP/1.1 or through a reverse proxy, a poll may succeed on a new connection while the watches are dead.
 * `followApi` notices that within 30 s.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { LEAD_TIMES, type LeaseView, leaseName } from '@clarion/core'
import { type ApiAnswer, type ApiClient, type ApiRequest, leasePort } from '@clarion/kube'
import type { Clock } from '@clarion/program'
import { type ClusterConnection, whyUnread } from './connection.ts'
import type { Settings } from './settings.ts'

const READ_EVERY_MS = 3_000
const ANSWER_WITHIN_MS = 6_000
/**
 * A read is reported as overdue after this time. ANSWER_WITHIN_MS is not enough: it does not cover the wait before a request is
 * sent.
 */
const OVERDUE_MS = 10_000
const CONFIRM_EVERY_MS = 300

/** How long a Lease may go without a renewal. By then, a standby controller would have taken it over. */
const expiresAfterMs = ({ seconds }: LeaseView): number => 1_000 * (Math.min(seconds, LEAD_TIMES.longest) + LEAD_TIMES.shortest)

export interface FollowedLease {
  /** The result of the last poll, or undefined if that failed. If the Lease has expired, `holder` is empty. */
  lease: ClusterConnection['lease']
  /** Why the API server cannot be used, such as a timeout or refused credentials. It is undefined while the polls work. */
  whyUnreachable: string | undefined
  /** When a poll last got a success, a 403 or a 404, in milliseconds since the epoch. */
  answeredAt: number
  /** Called when the API server answers again, after a failure or a long pause. */
  onReturn?: () => void
  close(): void
}

/** Starts polling, and resolves after the first answer or failure. `onChange` is called when the holder or `whyUnreachable` changes. */
export async function followLease(
  client: Pick<ApiClient, 'request'>,
  { namespace, lbClass = '' }: Pick<Settings, 'namespace'> & Partial<Settings>,
  clock: Clock,
  onChange: () => void,
): Promise<FollowedLease> {
  let renewal = { version: '', seenAt: 0 }
  let isClosed = false
  let cancelTimer = () => {}
  const followed: FollowedLease = {
    lease: undefined,
    whyUnreachable: undefined,
    answeredAt: 0,
    close() {
      isClosed = true
      cancelTimer()
    },
  }
  /** Sends a request, and records whether the API server counts as reachable (see `whyAway`). */
  const request = async (apiRequest: ApiRequest) => {
    const answer = await client.request(apiRequest)
    // The watches may have died while this machine slept. Only the wall clock counts that time.
    const wasAway = followed.whyUnreachable !== undefined || Date.now() - followed.answeredAt > READ_EVERY_MS + ANSWER_WITHIN_MS
    followed.whyUnreachable = whyAway(answer)
    if (followed.whyUnreachable !== undefined) return answer
    followed.answeredAt = Date.now()
    if (wasAway) followed.onReturn?.()
    return answer
  }
  const requestLease = leasePort({ client: { request }, namespace, name: leaseName(lbClass), wallNow: Date.now, onTrouble() {} })

  /** Empties the holder of a Lease whose version has not changed for too long, by our own clock. */
  function clearHolderIfExpired(lease: FollowedLease['lease']): FollowedLease['lease'] {
    if (typeof lease !== 'object') return lease
    if (lease.version !== renewal.version) renewal = { version: lease.version, seenAt: clock.now() }
    return clock.now() - renewal.seenAt > expiresAfterMs(lease) ? { ...lease, holder: '' } : lease
  }

  async function poll(): Promise<void> {
    let before = summarize(followed)
    cancelTimer = clock.after(OVERDUE_MS, () => {
      followed.whyUnreachable ??= 'The API server does not answer, or your login has not finished.'
      before = summarize(followed)
      onChange()
    })
    const answer = await requestLease({ do: 'read' }, ANSWER_WITHIN_MS).finally(cancelTimer)
    if (isClosed) return
    followed.lease = 'lease' in answer ? clearHolderIfExpired(answer.lease) : undefined
    cancelTimer = clock.after(READ_EVERY_MS, poll)
    if (summarize(followed) !== before) onChange()
  }

  await poll()
  return followed
}

/**
 * Checks that the Lease's holder is alive, by waiting for one renewal. The times in the Lease would not prove it, because they
 * come from another clock. A Lease that expires meanwhile is returned without a holder. The wait is skipped if the holder is
 * ready, and our own clock agrees that it has just renewed.
 */
export async function confirmLease(
  { client, lease, namespace, settings: { lbClass = '' } }: ClusterConnection,
  isHolderReady: boolean,
): Promise<ClusterConnection['lease']> {
  if (client === undefined || typeof lease !== 'object' || lease.holder === '') return lease
  const requestLease = leasePort({ client, namespace, name: leaseName(lbClass), wallNow: Date.now, onTrouble() {} })
  const deadline = performance.now() + expiresAfterMs(lease)
  while (true) {
    const isLast = performance.now() > deadline
    const answer = await requestLease({ do: 'read' }, ANSWER_WITHIN_MS)
    if (!('lease' in answer)) return undefined
    if (answer.lease === 'absent' || answer.lease.version !== lease.version) return answer.lease
    const { renewedAt } = answer.lease
    const isFresh = renewedAt !== undefined && Math.abs(Date.now() - renewedAt) < (1_000 * lease.seconds) / 2
    if (isHolderReady && isFresh) return lease
    if (isLast) return { ...lease, holder: '' }
    await sleep(CONFIRM_EVERY_MS)
  }
}

const summarize = ({ lease, whyUnreachable }: FollowedLease): string =>
  `${typeof lease === 'object' ? lease.holder : lease} ${whyUnreachable}`

/** Says why the API server counts as unreachable. A Lease that is forbidden or absent still proves that it answers. */
function whyAway(answer: ApiAnswer): string | undefined {
  if (answer.ok || answer.status === 403 || answer.status === 404) return undefined
  return whyUnread({ unread: 'Service', why: answer.status === 401 ? 'Unauthorized' : 'Unavailable', message: answer.message })
}
