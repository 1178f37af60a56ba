/** Predicts which routes each router gains and loses by an edit, and which Services lose a router. Every session is assumed to be up. */
import { createWantedRoutes, routerOf, type SentRoute } from '@clarion/core'
import type { RouteChange } from '../report.ts'
import { groupByRouter, namesOf, type Side } from './side.ts'

type Routes = readonly Pick<SentRoute, 'prefix' | 'service'>[]
type TableChange = Omit<RouteChange, 'peers'>

const NO_ROUTES: Routes = []

export function compareRoutes(before: Side, after: Side): readonly RouteChange[] {
  const [was, will] = [listRouterTables(before), listRouterTables(after)]
  // Routers that get the same routes share one list, so most pairs of lists have been compared already.
  const known = new Map<Routes, Map<Routes, TableChange>>()
  const compareOnce = (former: Routes, next: Routes): TableChange => {
    const byNext = known.get(former) ?? new Map<Routes, TableChange>()
    const change = byNext.get(next) ?? compareTables(former, next)
    known.set(former, byNext.set(next, change))
    return change
  }
  return [...new Map([...groupByRouter(before), ...groupByRouter(after)])].flatMap(([router, peers]) => {
    const change = compareOnce(was.get(router) ?? NO_ROUTES, will.get(router) ?? NO_ROUTES)
    return Object.values(change).every(({ length }) => length === 0) ? [] : { peers: namesOf(peers), ...change }
  })
}

function compareTables(former: Routes, next: Routes): TableChange {
  const listOnlyIn = (some: Routes, others: Routes, field: 'prefix' | 'service'): readonly string[] => {
    const excluded = new Set(others.map((route) => route[field]))
    return [...new Set(some.map((route) => route[field]))].filter((value) => !excluded.has(value)).sort()
  }
  return {
    added: listOnlyIn(next, former, 'prefix'),
    withdrawn: listOnlyIn(former, next, 'prefix'),
    lostServices: listOnlyIn(former, next, 'service'),
  }
}

/** Returns what each router gets from any node, by `routerOf`. */
function listRouterTables(side: Side): ReadonlyMap<string, Routes> {
  const routerByPeer = new Map(side.config.bgp?.peers.map((peer) => [peer.name, routerOf(peer)]))
  if (routerByPeer.size === 0) return new Map()
  const sessions = side.nodes.values().flatMap(createWantedRoutes(side))
  const byRouter = Map.groupBy(sessions, ([peer]) => routerByPeer.get(peer) ?? '')
  return new Map(
    Array.from(byRouter, ([router, ofRouter]) => {
      const [first = NO_ROUTES, ...others] = new Set<Routes>(ofRouter.map(([, routes]) => routes))
      return [router, others.length === 0 ? first : [first, ...others].flat()]
    }),
  )
}
