/**
 * Judges what the speakers do to others:
 *
 *     LostOwnAddress   a machine has given up its own address because of a probe
 *     LostStatus       a node that has served all clients all the time has lost its ServiceL2Status to another node
 */
import { isAmong } from './history.ts'
import { type Breach, reaches } from './judge-answers.ts'
import { allCards, CLIENTS, gatewaysOf, lanCard, passes } from './network.ts'
import type { Harm, World } from './stages/stage.ts'

/** `worlds` are those of the last seconds. */
export function judgeHarm(harm: Harm, worlds: readonly World[], excuses: string[]): Breach | undefined {
  const { kind, machine } = harm
  if (kind === 'LostStatus' && !worlds.every((world) => servesAll(world, machine))) return undefined
  const [limit] = worlds.flatMap((world) => findLimit(harm, world) ?? [])
  if (limit !== undefined) return void excuses.push(`${kind}: ${limit}`)
  return kind === 'LostStatus'
    ? { kind, text: `${harm.by} has deleted the status of ${harm.service} on ${machine}` }
    : {
        kind,
        address: harm.address,
        text: `${machine} has given up ${harm.address} after probes from ${harm.from.join(' and ')}`,
      }
}

const servesAll = (world: World, node: string): boolean =>
  world.speakers.get(node)?.state === 'running' && CLIENTS.every((client) => reaches(world, client, node))

function findLimit(harm: Harm, world: World): string | undefined {
  const { facts } = world
  if (harm.kind === 'LostStatus') {
    // Nodes that are cut off together hear each other, and only a gateway could tell them that the clients are elsewhere.
    const lacksGateway = gatewaysOf(facts, lanCard(facts, harm.by)).length === 0 || facts.has('silent-gateway')
    const isInGroup = facts.all('island').some(([side = '']) => side.includes(',') && isAmong(harm.by, side))
    if (lacksGateway && isInGroup) return 'a group without a gateway'
    // Clients reach both nodes, so to each of them the other one looks dead.
    const [a, b] = [lanCard(facts, harm.machine), lanCard(facts, harm.by)]
    const hearEachOther = passes(facts, a, b, 'multicast') && passes(facts, b, a, 'multicast')
    return servesAll(world, harm.by) && !hearEachOther ? 'no heartbeats between two nodes that serve' : undefined
  }
  if (facts.has('arp-suppression') && facts.nodes.includes(harm.machine)) return 'a caching leaf'
  const isSpare = allCards(facts).some(({ mac, ips }) => ips.length === 0 && harm.from.includes(mac))
  return isSpare && harm.machine === 'laptop' ? 'a card without an address' : undefined
}
