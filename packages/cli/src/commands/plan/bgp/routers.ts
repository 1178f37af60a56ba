/** Finds the routers that need a new configuration after an edit, by comparing what `clarion peers --router-config` describes. */
import { type Cidr, cidrOf, cidrText } from '@clarion/inet'
import { describeRouter } from '../../peers/find-router.ts'
import { frrConfig } from '../../peers/frr-config.ts'
import { addressOf, type Router, type RouterSession } from '../../peers/router.ts'
import type { RouterChange } from '../report.ts'
import { groupByRouter, namesOf, passwordOf, type Side } from './side.ts'

/** A range or a node that goes away needs no new configuration, because a leftover does no harm to clients. */
export function compareRouters(before: Side, after: Side): readonly RouterChange[] {
  const formerPeers = groupByRouter(before)
  return [...groupByRouter(after)].flatMap(([router, peers]) => {
    const [was, will] = [
      describeRouter(formerPeers.get(router) ?? [], before.config, before),
      describeRouter(peers, after.config, after),
    ]
    const [formerSettings, nextSettings] = [listSettings(was, before), listSettings(will, after)]
    if (nextSettings.size === 0) return []
    const ranges = will.prefixes.filter((prefix) => !was.prefixes.some((former) => covers(former, prefix))).map(cidrText)
    const newNodes = [...nextSettings.keys()].filter((node) => !formerSettings.has(node))
    const hasNewSettings = [...nextSettings].some(([node, settings]) => (formerSettings.get(node) ?? settings) !== settings)
    if (ranges.length + newNodes.length === 0 && !hasNewSettings) return []
    return { peers: namesOf(peers), ranges, newNodes, hasNewSettings }
  })
}

const covers = (outer: Cidr, inner: Cidr): boolean =>
  outer.family === inner.family &&
  outer.length <= inner.length &&
  cidrOf(inner.family, inner.first, outer.length).first === outer.first

/** Returns a text for each node that changes whenever the router's settings for that neighbour do, apart from the filter. */
function listSettings({ sessions }: Router, side: Side): ReadonlyMap<string, string> {
  const settingsOf = (session: RouterSession): readonly (readonly [string, string])[] => {
    const { peer, nodes } = session
    const ofAnyNode = frrConfig({ sessions: [{ ...session, nodes: [{ name: '', address: undefined }] }], prefixes: [] })
    const common = JSON.stringify([ofAnyNode, passwordOf(peer, side)])
    return nodes.map((node) => [node.name, `${addressOf(peer, node)} ${common}`])
  }
  return new Map(sessions.flatMap(settingsOf))
}
