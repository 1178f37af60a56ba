/** Predicts which routes each router gains and loses by an edit, and which Services lose a router. Every session is assumed to be up. */
import { createWantedRoutes, routerOf, type ServiceKey } from '@clarion/core'
import type { RouteChange } from '../report.ts'
import { groupByRouter, namesOf, type Side } from './side.ts'

interface RouterTable {
  readonly prefixes: Set<string>
  readonly services: Set<ServiceKey>
}

const emptyTable = (): RouterTable => ({ prefixes: new Set(), services: new Set() })

const listOnlyIn = (some: ReadonlySet<string>, others: ReadonlySet<string>): readonly string[] =>
  [...some].filter((entry) => !others.has(entry)).sort()

export function compareRoutes(before: Side, after: Side): readonly RouteChange[] {
  const [was, will] = [listRouterTables(before), listRouterTables(after)]
  return [...new Map([...groupByRouter(before), ...groupByRouter(after)])].flatMap(([router, peers]) => {
    const [former, next] = [was.get(router) ?? emptyTable(), will.get(router) ?? emptyTable()]
    const added = listOnlyIn(next.prefixes, former.prefixes)
    const withdrawn = listOnlyIn(former.prefixes, next.prefixes)
    const lostServices = listOnlyIn(former.services, next.services)
    return added.length + withdrawn.length + lostServices.length === 0
      ? []
      : { peers: namesOf(peers), added, withdrawn, lostServices }
  })
}

/** Returns what each router gets from any node, by `routerOf`. */
function listRouterTables(side: Side): ReadonlyMap<string, RouterTable> {
  const routerByPeer = new Map(side.config.bgp?.peers.map((peer) => [peer.name, routerOf(peer)]))
  const tables = new Map(Array.from(routerByPeer.values(), (router) => [router, emptyTable()]))
  if (tables.size === 0) return tables
  const wanted = new Set(side.nodes.values().flatMap(createWantedRoutes(side)))
  for (const { service, offers } of wanted) {
    for (const { prefix, peers } of offers) {
      for (const peer of peers) {
        const table = tables.get(routerByPeer.get(peer) ?? '')
        table?.prefixes.add(prefix)
        table?.services.add(service)
      }
    }
  }
  return tables
}
