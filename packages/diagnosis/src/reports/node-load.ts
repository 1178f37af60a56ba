/** The result of `clarion owners --node`: what one node still carries, in layer 2 and by BGP, so that an operator knows when a drained node is empty. */

import { readConfig } from '@clarion/core'
import { didYouMean } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import type { ClusterConnection } from '../cluster/connection.ts'
import { checkableConfig } from '../cluster/decide.ts'
import { isInScope, type OwnerReports, ownerReports } from './owners.ts'
import { type CarriedRoute, findSentRoutes, listCarriedRoutes } from './sent-routes.ts'

export interface NodeLoad extends OwnerReports {
  readonly node: string
  /** The routes that the node sends. It is null if they cannot be known. */
  readonly routes: readonly CarriedRoute[] | null
}

export async function reportNodeLoad(connection: ClusterConnection, node: string, at: string): Promise<NodeLoad> {
  const { facts, unread } = connection
  if (!facts.nodes.has(node) && !unread.has('Node'))
    throw new CommandRefused(`There is no Node ${node}${didYouMean(node, [...facts.nodes.keys()]) || '.'}`)
  const reports = await ownerReports(connection, at)
  // While a speaker restarts, another node answers for it, but the traffic still goes to its own node.
  const owners = reports.owners.filter((owner) => (owner.standsInFor ?? owner.node) === node)
  return { ...reports, owners, node, routes: listRoutes(connection, node) }
}

function listRoutes(connection: ClusterConnection, node: string): NodeLoad['routes'] {
  const { facts, unread } = connection
  if (facts.sessions !== undefined && !facts.sessions.get(node)?.length) return []
  const validation = readConfig(checkableConfig(facts.config, unread), { nodes: facts.nodes })
  // With a fault, the speakers use earlier objects, which a command cannot see.
  const isValid = 'config' in validation && validation.bgpFaults.length === 0
  const routesOf = findSentRoutes(connection, isValid ? validation.config : undefined)
  if (routesOf === undefined || facts.nodes.get(node)?.notReady) return null
  return listCarriedRoutes(node, facts.nodes.keys(), routesOf).filter((route) => isInScope(route, connection))
}
