import { nameSome } from '@clarion/diagnosis'
import { countOf } from '@clarion/ui'
import type { BgpChanges, RouteChange, RouterChange, SessionChange } from '../report.ts'

const MAX_LINES = 20

export function renderBgpChanges({ sessions, routes, routers }: BgpChanges): string {
  const lines = [...sessions.map(describeSessions), ...routes.flatMap(describeLostRoutes), ...routers.map(describeRouter)]
  const more = lines.length > MAX_LINES ? [`${lines.length - MAX_LINES} more changes of BGP: see -o json`] : []
  return [...lines.slice(0, MAX_LINES), ...more].map((line) => `${line}\n`).join('')
}

function describeSessions({ peer, nodes, change, fields, keepsRoutes }: SessionChange): string {
  const subject = `BGPPeer ${peer}: the session of ${nameSome(nodes)}`
  if (change !== 'Restarts') return `${subject} ${change === 'Starts' ? 'starts' : 'ends'}.`
  const routes = keepsRoutes ? 'Graceful restart keeps its routes for a while' : 'The router drops its routes meanwhile'
  return `${subject} restarts for a new ${fields.join(' and ')}. ${routes}.`
}

function describeLostRoutes({ peers, lostServices }: RouteChange): readonly string[] {
  if (lostServices.length === 0) return []
  return [`BGPPeer ${nameSome(peers)}: the router loses ${countOf(lostServices.length, 'Service')}: ${nameSome(lostServices)}.`]
}

function describeRouter({ peers, ranges, newNodes, hasNewSettings }: RouterChange): string {
  const needs = [
    newNodes.length === 0 ? [] : `it must accept sessions from ${nameSome(newNodes)}`,
    hasNewSettings ? 'its settings of the sessions must change' : [],
    ranges.length === 0 ? [] : `its filter must accept ${nameSome(ranges)}`,
  ].flat()
  const command = `clarion peers ${peers.join(' ')} --router-config frr`
  return `BGPPeer ${nameSome(peers)}: the router needs a new configuration, because ${needs.join(', and ')}. After the edit, print one for frr or bird: ${command}`
}
