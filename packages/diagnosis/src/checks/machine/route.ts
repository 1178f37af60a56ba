import { type Cidr, cidrContains, familyOf, type Ip } from '@clarion/inet'
import { isUnread, type Reading } from '../../cluster/reading.ts'
import type { RoutedAnswers } from '../../evidence/ask-by-route.ts'
import type { Machine } from '../../evidence/machine.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'
import { excuseOutsideCluster } from './kernel.ts'

export function checkRoutes(machine: Machine): readonly Finding[] {
  const { byRoute, subnets, unaskedByRoute, isNamed } = machine
  const found = routeFindings(byRoute, subnets, unaskedByRoute)
  return isNamed ? found : excuseOutsideCluster(found, machine)
}

/** A missing reply is no fault, because the service proxy forwards only the ports of a Service. */
export function checkEchoes({ byRoute }: Pick<Machine, 'byRoute'>): readonly Finding[] {
  return byRoute.flatMap((reading) =>
    isUnread(reading)
      ? skipped(`ICMP echo cannot be sent from here: ${reading.failure}`)
      : reading.asked.map((address) => ok(`${address} answers ${reading.answered.has(address) ? '' : 'no '}ICMP echo`)),
  )
}

/** `subnets`: those in which this machine has an address. `unasked`: how many addresses were too many. */
export function routeFindings(
  asked: readonly Reading<RoutedAnswers>[],
  subnets: readonly Cidr[],
  unasked = 0,
): readonly Finding[] {
  const findings = asked.flatMap((reading) =>
    'failure' in reading
      ? [skipped(`ICMP echo cannot be sent by the kernel’s routing from here: ${reading.failure}`)]
      : reading.asked.map((address) => finding(address, reading, subnets)),
  )
  if (asked.length === 0) return [skipped('there is no address to ask for')]
  return unasked > 0 ? [...findings, skipped(`${unasked} more addresses were not asked`)] : findings
}

function finding(address: Ip, { answered, refused }: RoutedAnswers, subnets: readonly Cidr[]): Finding {
  const families = new Set(subnets.map(({ family }) => family))
  if (answered.has(address)) return ok(`${address} answers ICMP echo by the kernel’s routing`)
  const why = refused.get(address)
  if (why !== undefined && !families.has(familyOf(address)))
    return skipped(`${address} cannot be asked: this machine has no address of its family`)
  if (why?.includes('not permitted')) return skipped(`${address} cannot be asked: a firewall of this machine forbids the ping`)
  if (why?.includes('Permission denied')) {
    const remedy = `see which it is: ip route get ${address}. Take a broadcast address out of its pool`
    return problem(`the kernel sends nothing to ${address}: it is a broadcast address, or a route prohibits it`, remedy)
  }
  if (why !== undefined) {
    return problem(
      `the kernel sends nothing to ${address}: ${why}`,
      'add a route to the network of this address, or a default route, on this machine',
    )
  }
  if (!subnets.some((subnet) => cidrContains(subnet, address))) {
    const way = 'its packets go to a router, which needs an interface on the LAN of the nodes and a route to the address'
    return ok(`${address} answers no ICMP echo, and is in no subnet of this machine: ${way}`)
  }
  return ok(
    `${address} answers no ICMP echo by the kernel’s routing. This is usual: the service proxy forwards only the ports of the Service`,
  )
}
