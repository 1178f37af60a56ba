/** Finds the routers that need a new configuration after an edit, by comparing what `clarion peers --router-config` describes. */
import { type BgpPeerView, matchesAny } from '@clarion/core'
import { type Cidr, cidrOf, cidrText } from '@clarion/inet'
import { describeRouter, listPrefixes } from '../../peers/find-router.ts'
import { frrConfig } from '../../peers/frr-config.ts'
import { addressOf, type RouterSession } from '../../peers/router.ts'
import type { RouterChange } from '../report.ts'
import { groupByRouter, namesOf, passwordOf, type Side } from './side.ts'

/** A range or a node that goes away needs no new configuration, because a leftover does no harm to clients. */
export function compareRouters(before: Side, after: Side, edited: ReadonlySet<string>): readonly RouterChange[] {
  const formerPeers = groupByRouter(before)
  return [...groupByRouter(after)].flatMap(([router, peers]) => {
    const former = formerPeers.get(router) ?? []
    const accepted = listPrefixes(former, before.config)
    const ranges = listPrefixes(peers, after.config)
      .filter((prefix) => !accepted.some((other) => covers(other, prefix)))
      .map(cidrText)
    const [was, will] = edited.has(router) ? [listSettings(former, before), listSettings(peers, after)] : []
    const newNodes = [...(will?.keys() ?? [])].filter((node) => !was?.has(node))
    const hasNewSettings = [...(will ?? [])].some(([node, settings]) => (was?.get(node) ?? settings) !== settings)
    if ((ranges.length + newNodes.length === 0 && !hasNewSettings) || !hasSessions(peers, after)) return []
    return { peers: namesOf(peers), ranges, newNodes, hasNewSettings }
  })
}

const hasSessions = (peers: readonly BgpPeerView[], { nodes }: Side): boolean =>
  peers.some(({ nodeSelectors }) => nodes.values().some(({ labels }) => matchesAny(nodeSelectors, labels)))

const covers = (outer: Cidr, inner: Cidr): boolean =>
  outer.family === inner.family &&
  outer.length <= inner.length &&
  cidrOf(inner.family, inner.first, outer.length).first === outer.first

/** Returns a text for each node that changes whenever the router's settings for that neighbour do, apart from the filter. */
function listSettings(peers: readonly BgpPeerView[], side: Side): ReadonlyMap<string, string> {
  const settingsOf = (session: RouterSession): readonly (readonly [string, string])[] => {
    const { peer, nodes } = session
    const ofAnyNode = frrConfig({ sessions: [{ ...session, nodes: [{ name: '', address: undefined }] }], prefixes: [] })
    const common = JSON.stringify([ofAnyNode, passwordOf(peer, side)])
    return nodes.map((node) => [node.name, `${addressOf(peer, node)} ${common}`])
  }
  return new Map(describeRouter(peers, side.config, side).sessions.flatMap(settingsOf))
}
