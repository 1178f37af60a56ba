/**
 * A dual-stack Service is announced as a whole, and yet one of its IPs may serve no client: no router gets its route, or no pod has its
 * family. The condition clarion.dev/Announced stays True then, and its message begins with a warning about that IP.
 */
import { familyOf, type Ip } from '@clarion/inet'
import { anybodyServes } from '../announce/candidates.ts'
import type { UnansweredWords } from '../announce/unanswered.ts'
import type { EndpointView, ServiceView } from '../facts.ts'
import { bgpWords } from '../route/words.ts'

export interface UnservedIp {
  readonly ip: Ip
  /** NoEndpoints, or a reason of BGP such as NoPeer. */
  readonly why: string
}

const NO_ENDPOINTS = {
  message: 'no ready endpoint has an address of that IP family',
  remedy: 'give the pods addresses of both families, or set spec.ipFamilyPolicy of the Service to SingleStack',
}

/**
 * Returns the IPs of a dual-stack Service whose family has EndpointSlices, but no endpoint that can serve. Kubernetes writes a slice for
 * each family, even an empty one. A family without any slice proves nothing: Cilium's Gateway writes one IPv4 endpoint, and serves both
 * families.
 */
export function findIpsWithoutEndpoints(
  { ips }: Pick<ServiceView, 'ips'>,
  slices: readonly EndpointView[],
): readonly UnservedIp[] {
  if (ips.length < 2 || !anybodyServes(slices)) return []
  return ips.flatMap((ip) => {
    const own = slices.filter(({ family }) => family === familyOf(ip))
    return own.length > 0 && !anybodyServes(own) ? { ip, why: 'NoEndpoints' } : []
  })
}

/** `unservedInCondition` searches for the words "serves no client", also in conditions that other releases have written. */
export function describeUnserved({ ip, why }: UnservedIp): UnansweredWords {
  const { message, remedy } = why === 'NoEndpoints' ? NO_ENDPOINTS : bgpWords(why)
  return { why, message: `${ip} serves no client, because ${message}`, remedy }
}

/** Parses what `describeUnserved` has put into the condition, for users who may not list BGPPeers or EndpointSlices. */
export function unservedInCondition({
  ips,
  announcedCondition: shown,
}: Pick<ServiceView, 'ips' | 'announcedCondition'>): readonly UnservedIp[] {
  if (ips.length < 2 || shown?.status !== 'True') return []
  const messages = [...shown.message.matchAll(/(\w+): (\S+) serves no client/g)]
  return messages.flatMap(([, why = '', named]) => ips.filter((ip) => ip === named).map((ip) => ({ ip, why })))
}
