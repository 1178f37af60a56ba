/**
 * The next hops of each router are exactly the nodes that should announce, and the path of a drained node loses before the MED is compared.
 * Each speaker decides alone, so its own view counts.
 */
import { mayAnswer, servicesOf } from './cluster.ts'
import { type Breach, reaches, runningNodes } from './judge-answers.ts'
import { cardsOf, linkLocalOf } from './network.ts'
import { dials } from './routers.ts'
import type { Path, World } from './stages/stage.ts'

export function judgeRoutes(world: World, router: string, address: string, paths: readonly Path[]): Breach | undefined {
  const { facts, speakers } = world
  const viewOf = (node: string) => speakers.get(node)?.view ?? facts
  const nodeOf = ({ nextHop }: Path) =>
    facts.nodes.find((node) =>
      cardsOf(facts, node).some((card) => card.network === 'lan' && [...card.ips, linkLocalOf(card)].includes(nextHop)),
    ) ?? nextHop
  const mayWithdraw = (node: string, view = viewOf(node)) =>
    view.has('network-unavailable', node) &&
    view.nodes.some((other) => !view.has('network-unavailable', other) && mayAnswer(view, other, address))
  const shouldAnnounce = (node: string) =>
    dials(facts, node, router) &&
    reaches(world, router, node) &&
    mayAnswer(viewOf(node), node, address) &&
    (!mayWithdraw(node) || paths.map(nodeOf).includes(node))
  const [seen, wanted] = [paths.map(nodeOf), runningNodes(world).filter(shouldAnnounce)].map(
    (nodes) => nodes.sort().join(', ') || 'no node',
  )
  if (seen !== wanted)
    return { kind: 'WrongNextHops', text: `${router} sends ${address} to ${seen}; ${wanted} should announce it` }

  const isDrained = (node: string) =>
    viewOf(node).has('shutting-down', node) ||
    (viewOf(node).has('cordon', node) && servicesOf(viewOf(node)).some(({ ips, isLocal }) => ips.includes(address) && !isLocal))
  const equal = paths.find((path) => isDrained(nodeOf(path)) && path.localPref >= 100 && path.pathLength <= 1)
  return (
    equal && {
      kind: 'NotLowered',
      text: `${nodeOf(equal)} is cordoned or shutting down, and its path to ${address} at ${router} is as good as any`,
    }
  )
}
