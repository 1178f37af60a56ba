/** Evaluates the pings that this machine has sent to the Services' IPs (evidence/ask-by-route.ts). */
import { type Cidr, cidrContains, familyOf, type Ip } from '@clarion/inet'
import { isUnread, type Reading } from '../../cluster/reading.ts'
import type { RoutedAnswers } from '../../evidence/ask-by-route.ts'
import type { Machine } from '../../evidence/machine.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'
import { excuseOutsideCluster } from './kernel.ts'

/**
 * Checks that this machine has a route to each IP. On a machine that is no node, a missing route is a problem only if the user
 * has named the IPs.
 */
export function checkRoutes(machine: Machine): readonly Finding[] {
  const { byRoute, subnets, unaskedByRoute, isNamed } = machine
  const findings = routeFindings(byRoute, subnets, unaskedByRoute)
  return isNamed ? findings : excuseOutsideCluster(findings, machine)
}

/** Reports which IPs answer a ping. A missing reply is no fault, because the service proxy forwards only a Service's ports. */
export function checkEchoes({ byRoute }: Pick<Machine, 'byRoute'>): readonly Finding[] {
  return byRoute.flatMap((reading) =>
    isUnread(reading)
      ? skipped(`ICMP echo cannot be sent from here: ${reading.failure}`)
      : reading.asked.map((address) => ok(`${address} answers ${reading.answered.has(address) ? '' : 'no '}ICMP echo`)),
  )
}

/** `subnets` are those of this machine's addresses. `unasked` counts the IPs that were not pinged because there were too many. */
export function routeFindings(
  readings: readonly Reading<RoutedAnswers>[],
  subnets: readonly Cidr[],
  unasked = 0,
): readonly Finding[] {
  const findings = readings.flatMap((reading) =>
    'failure' in reading
      ? [skipped(`ICMP echo cannot be sent by the kernel’s routing from here: ${reading.failure}`)]
      : reading.asked.map((address) => evaluateRoute(address, reading, subnets)),
  )
  if (readings.length === 0) return [skipped('there is no address to ask for')]
  return unasked > 0 ? [...findings, skipped(`${unasked} more addresses were not asked`)] : findings
}

function evaluateRoute(address: Ip, { answered, refused }: RoutedAnswers, subnets: readonly Cidr[]): Finding {
  const families = new Set(subnets.map(({ family }) => family))
  if (answered.has(address)) return ok(`${address} answers ICMP echo by the kernel’s routing`)
  const sendError = refused.get(address)
  if (sendError !== undefined && !families.has(familyOf(address)))
    return skipped(`${address} cannot be asked: this machine has no address of its family`)
  if (sendError?.includes('not permitted'))
    return skipped(`${address} cannot be asked: a firewall of this machine forbids the ping`)
  if (sendError?.includes('Permission denied')) {
    const remedy = `see which it is: ip route get ${address}. Take a broadcast address out of its pool`
    return problem(`the kernel sends nothing to ${address}: it is a broadcast address, or a route prohibits it`, remedy)
  }
  if (sendError !== undefined) {
    return problem(
      `the kernel sends nothing to ${address}: ${sendError}`,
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
