/** The leader's own word: its /readyz names what it lacks, such as the kinds whose facts are stale. */
import { text } from 'node:stream/consumers'
import { openForwarded } from '@clarion/kube/forward'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { describeRefusedWrite, REFUSED_WRITE_REMEDY } from '../../cluster/refused-writes.ts'
import { nameSome } from '../../cluster/speaker-answers.ts'
import { type Finding, problem } from './finding.ts'

const WITHIN_MS = 3_000
const STALE_REMEDY = 'it acts on old facts: check the API servers, and the way from its node to the Service kubernetes'

/** `missing`: the words of /readyz, in which `Service: Unavailable` is a kind that the program cannot follow. */
export const remedyOfUnready = (missing: readonly string[]): string =>
  missing.some((word) => word.endsWith(': Unavailable')) ? STALE_REMEDY : 'see its log'

/** The reasons name the Service, so one finding has the first as an example. */
export function refusedWriteFindings({ facts }: ClusterConnection): readonly Finding[] {
  const [first] = facts.refusedWrites?.values() ?? []
  if (first === undefined) return []
  const services = nameSome([...(facts.refusedWrites?.keys() ?? [])])
  return [problem('controller', `${services}: ${describeRefusedWrite(first)}`, REFUSED_WRITE_REMEDY)]
}

/** There is no finding if the pod cannot be asked. */
export async function leaderFindings({ client, lease, namespace }: ClusterConnection, port: number): Promise<readonly Finding[]> {
  const pod = typeof lease === 'object' ? lease.holder.split('_')[0] : undefined
  if (client === undefined || !pod) return []
  const end = new AbortController()
  const timer = setTimeout(() => end.abort(), WITHIN_MS)
  try {
    const answer = await openForwarded({ client, namespace, pod, port })('/readyz', end.signal)
    if (!answer.ok || answer.status !== 503) return []
    const missing = (await text(answer.body)).trim().split('\n')
    return [problem('controller', `${pod} is not ready: ${missing.join(', ')}`, remedyOfUnready(missing))]
  } catch {
    return []
  } finally {
    clearTimeout(timer)
    end.abort()
  }
}
