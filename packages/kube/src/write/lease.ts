import type { LeaseAnswer, LeaseRequest } from '@clarion/core'
import { type LeasePlace, leaseObject, parseAs, leaseSchema as schema, viewLease } from '@clarion/kinds'
import type { ApiAnswer, ApiClient, ApiRequest } from '../client/client.ts'

export interface LeaseOptions extends LeasePlace {
  /** A client of its own, so that renewals do not wait behind a thousand other writes. */
  readonly client: Pick<ApiClient, 'request'>
  /** Milliseconds since the epoch, for the times that people and other tools read. */
  readonly wallNow: () => number
  /** Why it cannot be reached; undefined: it can again. */
  readonly onTrouble: (trouble: string | undefined) => void
  /** Why it cannot be written. Reads may work meanwhile, for example when etcd is full. */
  readonly onWriteTrouble?: (trouble: string | undefined) => void
}

const UNLUCKY = 3 // lost requests in a row: fewer are not reported

/** One Lease at the API server. Each request is answered within `within` milliseconds, unless the server's clock stands still. */
export type LeasePort = (request: LeaseRequest, within: number) => Promise<LeaseAnswer>

/** Returns a function that takes the trouble of each request, and reports the start and the end of a series. */
function reportSeries(report: LeaseOptions['onTrouble']): LeaseOptions['onTrouble'] {
  let lost = 0
  return (trouble) => {
    if (trouble === undefined && lost >= UNLUCKY) report(undefined)
    lost = trouble === undefined ? 0 : lost + 1
    if (lost === UNLUCKY) report(trouble)
  }
}

export function leasePort({ client, namespace, name, wallNow, onTrouble, onWriteTrouble = () => {} }: LeaseOptions): LeasePort {
  const leases = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`
  const [noteRequest, noteWrite] = [reportSeries(onTrouble), reportSeries(onWriteTrouble)]
  return async (request, within) => {
    const answer = await client.request({ ...httpOf(request), within: () => within })
    const read = readAnswer(request, answer)
    const trouble = 'trouble' in read ? read.trouble : undefined
    noteRequest(trouble)
    if (request.do !== 'read') noteWrite(trouble)
    return 'trouble' in read ? { failure: 'lost' } : read
  }

  function httpOf(request: LeaseRequest): ApiRequest {
    if (request.do === 'read') return { method: 'GET', path: `${leases}/${name}` }
    const body = leaseObject(request, { namespace, name }, wallNow())
    return request.do === 'create'
      ? { method: 'POST', path: leases, body }
      : { method: 'PATCH', path: `${leases}/${name}`, patch: 'merge', body }
  }

  function readAnswer(request: LeaseRequest, answer: ApiAnswer): LeaseAnswer | { readonly trouble: string } {
    if (!answer.ok) {
      if (answer.status === 404 && request.do === 'read') return { lease: 'absent' }
      if (answer.status === 409 || (answer.status === 404 && request.do !== 'create')) return { failure: 'refused' }
      return { trouble: answer.message }
    }
    const parsed = parseAs(schema, answer.body)
    return 'object' in parsed ? { lease: viewLease(parsed.object) } : { trouble: `Lease ${namespace}/${name} ${parsed.invalid}` }
  }
}
