/**
 * Finds the IPs that a router seems to filter: it answers ARP or NDP requests from the node's own IP, but not those from the
 * Service's IP. The speaker that owns the IP tests and reports this.
 */
import { ROUTER_REMEDY } from '@clarion/core'
import type { Evidence } from '../../evidence/evidence.ts'
import { type Finding, problem } from '../finding.ts'

export const findIgnoredByRouter = ({ states }: Evidence): readonly Finding[] =>
  states.flatMap(({ node, routerNotAnswering }) =>
    (routerNotAnswering?.items ?? []).map(({ address, interface: link, router }): Finding => {
      const message = `router ${router} answers node ${node} on ${link}, but not its requests from this IP, so clients may not reach the IP`
      const remedy = `${ROUTER_REMEDY} (docs/network.md#routers)`
      return {
        ...problem(message, remedy),
        name: address,
        is: 'address',
        state: 'router does not answer',
        why: 'routerNotAnswering',
      }
    }),
  )
