/**
 * Decides which ports of an IP get test connections, and how many. sweep.ts gives each Service a depth:
 *
 *     depth            ports                  connections to a port     for a port that fails
 *     one connection   the most telling one   one                       nothing more
 *     each port        the first MAX_PORTS    one                       its node port on one node
 *     each node        the first MAX_PORTS    enough to reach each pod  its node port, also on other nodes
 *
 * Some servers, such as SSH and mail, ban a client that connects without logging in (`mayBanClients`). Such a port is tried only for a
 * Service of the sample at the depth `each node`. It then gets one connection, and at most one more to its node port. sweep.ts sends it no
 * control connections (`allPortsMayBan`).
 */
import type { ServicePort } from '../cluster/service-objects.ts'
import { chooseRequest, type ExchangeResult, mayBanClients } from './exchange.ts'
import { dialRepeatedly, stagger } from './shares.ts'
import type { Depth } from './sweep.ts'
import { isAccepted, type Share } from './trial.ts'

export const MAX_PORTS = 16
/** If only one port is tried, TCP ports are preferred in this order, and UDP comes last. A reply to TLS proves the most. */
const REQUESTS_BY_PREFERENCE = ['tls', 'http', 'dns', 'none']

export type TriedPort = Share & { readonly port: ServicePort }

export interface PortChoice {
  /** The ports to try. There are none if all are spared. */
  readonly chosen: readonly ServicePort[]
  /** The ports that are left out because their servers may ban clients. */
  readonly spared: readonly ServicePort[]
  /** Whether all ports that are not spared have such servers. */
  readonly allMayBan: boolean
}

export function choosePorts(testable: readonly ServicePort[], depth: Depth, isInSample: boolean): PortChoice {
  const mayRiskBan = depth === 'each node' && isInSample
  const spared = mayRiskBan ? [] : testable.filter(mayBanClients)
  const allowed = testable.filter((port) => !spared.includes(port))
  const chosen =
    depth === 'one connection' ? allowed.toSorted((a, b) => ratePort(a) - ratePort(b)).slice(0, 1) : allowed.slice(0, MAX_PORTS)
  return { chosen, spared, allMayBan: allowed.every(mayBanClients) }
}

const ratePort = (port: ServicePort): number =>
  port.protocol === 'UDP' ? REQUESTS_BY_PREFERENCE.length : REQUESTS_BY_PREFERENCE.indexOf(chooseRequest(port) ?? 'none')

/** `needed` connections would reach each pod. With session affinity, all would go to the same one. */
export function countDials(depth: Depth, needed: number, hasAffinity: boolean): number {
  return depth === 'each node' && !hasAffinity ? needed : 1
}

/**
 * Each port gets one connection. Then the lowest port that worked and the lowest that failed are brought to about `dials`. Ports
 * whose servers may ban clients get no more.
 */
export async function tryPorts(
  dialOnce: (port: ServicePort) => Promise<ExchangeResult>,
  ports: readonly ServicePort[],
  dials: number,
): Promise<readonly TriedPort[]> {
  const firstAttempts = await stagger(ports, async (port) => ({ port, ...(await dialOnce(port)) }))
  const repeatable = firstAttempts.filter(({ port }) => !mayBanClients(port))
  const chosen = [repeatable.find(isAccepted), repeatable.find((attempt) => !isAccepted(attempt))]
  return Promise.all(
    firstAttempts.map(async (attempt) => ({
      port: attempt.port,
      ...(await dialRepeatedly(() => dialOnce(attempt.port), chosen.includes(attempt) ? dials : 1, [attempt])),
    })),
  )
}

/** The further connections for a port that has failed. */
export interface FollowUp {
  /** Undefined if no node port is tried. */
  readonly nodePort: number | undefined
  readonly dialsPerNode: number
  readonly mayCompareNodes: boolean
}

/** `dials` is the result of `countDials`. A port that seems to be rate-limited (`isLimited`) gets no connection to its node port. */
export function planFollowUp({ port, isLimited }: TriedPort, depth: Depth, dials: number): FollowUp {
  const nodePort = isLimited || depth === 'one connection' ? undefined : port.nodePort
  if (mayBanClients(port)) return { nodePort, dialsPerNode: 1, mayCompareNodes: false }
  // A node port that misses a broken pod would put the blame on the network, so it gets twice the connections.
  return { nodePort, dialsPerNode: 2 * dials, mayCompareNodes: depth === 'each node' }
}
