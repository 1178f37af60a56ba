/** No outage lasts much longer than the longest one of gossip alone in the same history. */
import { type Breach, runningNodes } from './judge-answers.ts'
import { gossipCard, passes } from './network.ts'
import { BEYOND_GOSSIP_MS, formatSeconds, type Outage } from './score.ts'
import type { World } from './stages/stage.ts'

/** The world from this time on, counted like the times of an outage. */
export interface Epoch {
  readonly from: number
  readonly world: World
}

export function judgeOutage(outage: Outage, byGossip: Outage, epochs: readonly Epoch[], excuses: string[]): Breach | undefined {
  const { client, address, ms, from, until } = outage
  if (ms <= byGossip.ms + BEYOND_GOSSIP_MS) return undefined
  const during = epochs.filter((epoch, i) => epoch.from < until && (epochs[i + 1]?.from ?? until) > from)
  if (during.some(({ world }) => lacksThirdNode(world)))
    return void excuses.push('LongOutage: a node without IP, and no two others')
  const text = `${client} was not served at ${address} for ${formatSeconds(ms)} from ${formatSeconds(from)}`
  return { kind: 'LongOutage', address, text: `${text}; with gossip alone for ${formatSeconds(byGossip.ms)} at most` }
}

/**
 * Limit: two nodes that exchange heartbeats and no IP packet cannot tell which of them has the fault. Only a third node can show that,
 * and it must reach the healthy one.
 */
function lacksThirdNode(world: World): boolean {
  const { facts } = world
  const cards = runningNodes(world).map((node) => gossipCard(facts, node))
  const hasPairWithIp = cards.some((a) => cards.some((b) => a !== b && passes(facts, a, b, 'gossip')))
  return facts.all('without-ip').length > 0 && !hasPairWithIp
}
