import type { LeaseAnswer, LeaseRequest } from '@clarion/core'
import { type LeasePlace, leaseObject, parseAs, leaseSchema as schema, viewLease } from '@clarion/kinds'
import type { ApiAnswer, ApiClient, ApiRequest } from '../client/client.ts'

export interface LeaseOptions extends LeasePlace {
  /** A client of its own, so that renewals do not wait behind a thousand other writes. */
  readonly client: Pick<ApiClient, 'request'>
  /** Milliseconds since the epoch, for the times that people and other tools read. */
  readonly wallNow: () => number
  /** Called with the error after several requests in a row have failed, and with undefined when one works again. */
  readonly onTrouble: (trouble: string | undefined) => void
  /** Like `onTrouble`, but counts only writes. Reads may work while writes fail, for example when etcd is full. */
  readonly onWriteTrouble?: (trouble: string | undefined) => void
  /** Like `onWriteTrouble`, for the tries to get a free Lease. Those count only here. */
  readonly onTakeTrouble?: (trouble: string | undefined) => void
}

const REPORT_AFTER_FAILURES = 3

/** Reads or writes the Lease of the leader election. `within` is the request's timeout in milliseconds. */
export type LeasePort = (request: LeaseRequest, within: number) => Promise<LeaseAnswer>

/**
 * Returns a function that takes each request's error, or undefined for a success. It reports when a series of failures begins and
 * ends.
 */
function reportSeries(report: LeaseOptions['onTrouble']): LeaseOptions['onTrouble'] {
  let failuresInRow = 0
  return (trouble) => {
    if (trouble === undefined && failuresInRow >= REPORT_AFTER_FAILURES) report(undefined)
    failuresInRow = trouble === undefined ? 0 : failuresInRow + 1
    if (failuresInRow === REPORT_AFTER_FAILURES) report(trouble)
  }
}

export function leasePort(options: LeaseOptions): LeasePort {
  const { client, namespace, name, wallNow, onTrouble, onWriteTrouble = () => {}, onTakeTrouble = () => {} } = options
  const leases = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`
  const noteRequest = reportSeries(onTrouble)
  const noteWrite = reportSeries(onWriteTrouble)
  const noteTake = reportSeries(onTakeTrouble)
  return async (request, within) => {
    const answer = await client.request({ ...toApiRequest(request), within: () => within })
    const result = readAnswer(request, answer)
    const trouble = 'trouble' in result ? result.trouble : undefined
    noteRequest(trouble)
    if (request.do === 'take' || request.do === 'create') noteTake(trouble)
    else if (request.do !== 'read') noteWrite(trouble)
    // `lost` is about the response, not the leadership: the request may have taken effect.
    return 'trouble' in result ? { failure: 'lost' } : result
  }

  function toApiRequest(request: LeaseRequest): ApiRequest {
    if (request.do === 'read') return { method: 'GET', path: `${leases}/${name}` }
    const body = leaseObject(request, { namespace, name }, wallNow())
    return request.do === 'create'
      ? { method: 'POST', path: leases, body }
      : { method: 'PATCH', path: `${leases}/${name}`, patch: 'merge', body }
  }

  function readAnswer(request: LeaseRequest, answer: ApiAnswer): LeaseAnswer | { readonly trouble: string } {
    if (!answer.ok) {
      if (answer.status === 404 && request.do === 'read') return { lease: 'absent' }
      // Somebody else has created, changed or deleted the Lease. That is a normal event of an election, and no error.
      if (answer.status === 409 || (answer.status === 404 && request.do !== 'create')) return { failure: 'refused' }
      return { trouble: answer.message }
    }
    const parsed = parseAs(schema, answer.body)
    return 'object' in parsed ? { lease: viewLease(parsed.object) } : { trouble: `Lease ${namespace}/${name} ${parsed.invalid}` }
  }
}
