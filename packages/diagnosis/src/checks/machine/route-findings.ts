import { type Cidr, cidrContains, familyOf, type Ip } from '@clarion/inet'
import type { RoutedAnswers } from '../../evidence/ask-by-route.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'

/**
 * `onLink`: addresses that answered a ping on a link of this machine. `subnets`: those in which it has an address. `unasked`: how many
 * addresses were too many.
 */
export function routeFindings(
  asked: readonly (RoutedAnswers | { readonly failure: string })[],
  onLink: ReadonlySet<Ip>,
  subnets: readonly Cidr[],
  unasked = 0,
): readonly Finding[] {
  const findings = asked.flatMap((one) =>
    'failure' in one
      ? [skipped('route', `ICMP echo cannot be sent by the kernel’s routing from here: ${one.failure}`)]
      : one.asked.map((address) => finding(address, one, onLink.has(address), subnets)),
  )
  if (asked.length === 0) return [skipped('route', 'there is no address to ask for')]
  return unasked > 0 ? [...findings, skipped('route', `${unasked} more addresses were not asked`)] : findings
}

function finding(address: Ip, { answered, refused }: RoutedAnswers, answersOnLink: boolean, subnets: readonly Cidr[]): Finding {
  const families = new Set(subnets.map(({ family }) => family))
  if (answered.has(address)) return ok('route', `${address} answers ICMP echo by the kernel’s routing`)
  const why = refused.get(address)
  if (why !== undefined && !families.has(familyOf(address)))
    return skipped('route', `${address} cannot be asked: this machine has no address of its family`)
  if (why?.includes('not permitted'))
    return skipped('route', `${address} cannot be asked: a firewall of this machine forbids the ping`)
  if (why !== undefined) {
    return problem(
      'route',
      `the kernel sends nothing to ${address}: ${why}`,
      'add a route to the network of this address, or a default route, on this machine',
    )
  }
  if (answersOnLink) {
    return problem(
      'route',
      `${address} answers ICMP echo on the link, but not by the kernel’s routing`,
      `see which way the kernel takes: ip route get ${address}`,
    )
  }
  if (!subnets.some((subnet) => cidrContains(subnet, address))) {
    const way = 'its packets go to a router, which needs an interface on the LAN of the nodes and a route to the address'
    return ok('route', `${address} answers no ICMP echo, and is in no subnet of this machine: ${way}`)
  }
  return ok(
    'route',
    `${address} answers no ICMP echo by the kernel’s routing. This is usual: the service proxy forwards only the ports of the Service`,
  )
}
