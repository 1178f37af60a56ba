/**
 * Reports each Service IP for which the router ignores ARP or NDP requests that have this IP as their sender, although it answers requests
 * from the node's own IP. Each is reported once while it lasts, in the log and in an Event of the Service. Clients in the nodes' subnet may
 * still be served, so this changes neither the owner nor the condition `Announced`.
 */
import type { ClusterFacts } from '@clarion/cluster'
import { type Effect, ROUTER_REMEDY, type ServiceKey } from '@clarion/core'
import type { IgnoredRequest } from '@clarion/l2'
import type { Log } from '@clarion/program'
import { recordEvent } from '../announcer.ts'
import type { AnnouncementDecision } from './decider.ts'

const REASON = 'routerNotAnswering'
const MAX_LOGGED_IPS = 16

interface RouterReportOptions {
  readonly node: string
  readonly log: Log
  readonly facts: Pick<ClusterFacts, 'services'>
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  readonly perform: (effect: Effect) => Promise<void>
}

/** Returns a function that takes the full list of unanswered requests, which the worker sends every second, and reports the new ones. */
export function createRouterReport(options: RouterReportOptions): (ignored: readonly IgnoredRequest[]) => void {
  const { node, log, decisions } = options
  let reported: ReadonlySet<string> = new Set()

  const logByRouter = (requests: readonly IgnoredRequest[]): void => {
    for (const group of Map.groupBy(requests, ({ link, router }) => `${link} ${router}`).values()) {
      const ips = group.slice(0, MAX_LOGGED_IPS).map(({ address }) => address)
      const fields = { reason: REASON, router: group[0]?.router, interface: group[0]?.link, ips, count: group.length }
      log.warn('router does not answer requests from external IPs', { ...fields, remedy: ROUTER_REMEDY })
    }
  }

  const warnService = (service: ServiceKey, { address, link, router }: IgnoredRequest): void => {
    const message = `router ${router} answers node "${node}" on interface "${link}", but not its requests from "${address}", so clients may not reach that IP: ${ROUTER_REMEDY}`
    recordEvent(options, { service, type: 'Warning', reason: REASON, message })
  }

  return (ignored) => {
    if (ignored.length === 0 && reported.size > 0) log.info('no request to a router is unanswered')
    const unreported = ignored.filter((request) => !reported.has(keyOf(request)))
    reported = new Set(ignored.map(keyOf))
    if (unreported.length === 0) return
    logByRouter(unreported)
    const byAddress = Map.groupBy(unreported, ({ address }) => address)
    for (const decision of decisions().values()) {
      const ips = 'candidates' in decision ? decision.ips : []
      for (const request of ips.flatMap((ip) => byAddress.get(ip) ?? [])) warnService(decision.service, request)
    }
  }
}

const keyOf = ({ link, address }: IgnoredRequest): string => `${link} ${address}`
