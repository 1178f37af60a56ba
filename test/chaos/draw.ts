/** Draws a history from a seed: first the setting, then faults that come alone and overlap. */
import { dice } from '@clarion/lab/sim/dice'
import { Facts, type History } from './history.ts'

class Dice {
  readonly #random: () => number

  constructor(seed: number) {
    this.#random = dice(seed)
  }

  happens(chance: number): boolean {
    return this.#random() < chance
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random() * items.length)] as T
  }

  weighted<T>(items: readonly (readonly [weight: number, item: T])[]): T {
    return this.pick(items.flatMap(([weight, item]) => Array<T>(weight).fill(item)))
  }

  /** Returns at least one of the items. */
  some<T>(items: readonly T[]): readonly T[] {
    const one = this.pick(items)
    return items.filter((item) => item === one || this.happens(0.25))
  }
}

interface Cast {
  readonly nodes: readonly string[]
  readonly services: readonly string[]
  readonly networks: readonly string[]
}

/** The short waits hit takeovers and suspicions in progress. The promises are checked in the long ones. */
const WAITS_S = [0.05, 0.2, 0.4, 0.7, 1, 2, 3, 5, 7, 10, 10, 10, 12, 12]
/** Most single faults end before or just after a verdict. */
const EPISODES_S = [0.1, 0.2, 0.3, 0.4, 0.6, 0.8, 1, 1.2, 1.5, 2, 3, 5, 12]
/** This wait outlasts gossip's memory of the dead, and the return of addresses. */
const LONG_WAIT_S = 100

/**
 * A seventh of the histories have partial cuts, and a fifth a fault that lasts. Half of the others have faults that overlap, and half have one at a time. Most speakers that
 * stop or crash in two of five are replaced instead. In a third, nodes begin to shut down instead of being cordoned.
 */
export function drawHistory(seed: number): History {
  const history = drawLayer2(seed)
  if (!history.includes('bgp')) return history
  const die = new Dice(seed + 2) // The faults of a seed do not depend on its routers.
  const routers = ['bgp-internal', 'bgp-unnumbered', 'second-router'].filter(() => die.happens(0.4))
  if (!history.includes('gateway ipv4') || die.happens(0.3)) return [...routers, ...history]
  return ['bgp-gateway', 'second-router', ...changeGateways(die, history)]
}

/** Default routes change at the moments of other changes, so the checks stay where they are. */
function changeGateways(die: Dice, history: History): History {
  const { nodes } = new Facts(history)
  const open = new Map<string, string>()
  return history.flatMap((line) => {
    if (!line.startsWith('after ') || !die.happens(0.4)) return line
    const node = die.pick(nodes)
    const [before, via] = [open.get(node), `bgp-via ${node} ${die.pick(['router2', 'both', 'none'])}`]
    const returns = before !== undefined && die.happens(0.4)
    if (returns) open.delete(node)
    else open.set(node, via)
    return [...(before === undefined ? [] : [`end ${before}`]), ...(returns ? [] : [via]), line]
  })
}

function drawLayer2(seed: number): History {
  const options = [
    ...(seed % 7 === 3 ? ['no-return'] : []),
    ...(seed % 7 === 5 ? ['return-by-hash'] : []),
    ...(seed % 31 < 5 ? ['prefer n1'] : []),
    ...(seed % 11 < 6 ? ['marking'] : []),
    ...(seed % 13 === 5 ? ['no-stand-in'] : []),
    ...(seed % 17 < 3 ? ['move-on-cordon'] : []),
    ...(seed % 19 < 5 ? ['switch-frames'] : []),
    ...(seed % 37 === 36 ? ['hundred-services'] : []),
  ]
  if (seed % 29 > 24) return [...options, ...drawPartialCuts(seed)]
  if (seed % 23 < 5) return [...options, ...drawLastingFaults(seed)]
  const faults = seed % 8 < 4 ? drawFaults(seed) : drawSingleFaults(seed)
  const history = [...options, ...(seed % 3 === 1 ? faults.map((line) => line.replace('cordon ', 'shutting-down ')) : faults)]
  const replaced = seed % 5 === 3 ? /\b(stop|crash) / : /\b(stop|pause) /
  return seed % 5 < 3 ? history : history.map((line) => line.replace(replaced, 'replace '))
}

/** Chooses a third of the seeds. It uses a die, because the remainders of a seed choose its faults. */
export const isMixedSeed = (seed: number): boolean => new Dice(seed + 6).happens(1 / 3)

/** Some nodes begin with the last release, but never all. A node changes its release whenever it gets a new pod. */
export function mixReleases(history: History, seed: number): History {
  const { nodes } = new Facts(history)
  const released = new Set(new Dice(seed + 1).some(nodes).slice(0, nodes.length - 1))
  const mixed = Array.from(released, (node) => `released ${node}`)
  for (const line of history) {
    const [, node] = /^end (?:stop|replace) (\w+)$/.exec(line) ?? []
    mixed.push(line)
    if (node === undefined) continue
    if (!released.delete(node)) released.add(node)
    mixed.push(`${released.has(node) ? '' : 'end '}released ${node}`)
  }
  return mixed
}

const NETWORKS = ['router-drops-announcements', 'router-limits-arp', 'arp-suppression']

/** Puts the history on one of the networks that do not pass every announcement. Its router lives, because a client is behind it. */
export function addNetwork(history: History, seed: number): History {
  const others = history.filter((line) => !/^gateway |silent-gateway/.test(line))
  return [new Dice(seed + 4).pick(NETWORKS), 'gateway ipv4', 'gateway ipv6', ...others]
}

/** Puts the clients into a VLAN with a gateway, where the nodes have no address. BGP would need one, and a spare card would be no worse. */
export function removeAddresses(history: History): History {
  const others = history.filter((line) => !/bgp|second-router|spare-card|without-ipv6|^gateway /.test(line))
  return ['two-networks', 'lan-without-address', 'gateway ipv4', ...others]
}

/** The first Service gets the policy Local, and its pods terminate and return at the moments of other changes. */
export function addRollouts(history: History, seed: number): History {
  const die = new Dice(seed + 3)
  const facts = new Facts(history)
  const [service] = facts.all('service').flat()
  let open: string | undefined
  const lines = history.flatMap((line) => {
    if (!line.startsWith('after ') || !die.happens(0.5)) return line
    const ends = open === undefined ? [] : [`end ${open}`]
    open = die.happens(0.8) ? `terminating ${service} ${die.some(facts.nodes)}` : undefined
    return [...ends, ...(open === undefined ? [] : [open]), line]
  })
  return [`local ${service} all`, ...(die.happens(0.1) ? [`stay-on-termination ${service}`] : []), ...lines]
}

/** Nodes stall, wait in long queues or fall sick, alone or together, and another node often fails meanwhile. */
export function drawUnwellHistory(seed: number): History {
  const die = new Dice(seed)
  const cast = drawCast(die, [2, 2, 3, 3, 3, 4])
  const lines = [...drawSetting(die, cast, seed), 'after 12s']
  for (let left = die.pick([1, 2]); left > 0; left--) {
    const [fault, nodes, lengthsS] = die.weighted<readonly [string, readonly string[], readonly number[]]>([
      [4, ['stalled', [die.pick(cast.nodes)], [0.3, 0.5, 0.8, 1.5, 3, 8, 12]]],
      [2, ['long-queue', die.some(cast.nodes), [3, 12, 20]]],
      [3, ['forwarding-off', die.some(cast.nodes), [3, 12, 12]]],
      [1, ['proxy-down', die.some(cast.nodes), [150, 192]]],
    ])
    const facts = nodes.map((node) => `${fault} ${node}`)
    lines.push(...facts, `after ${die.pick(lengthsS)}s`)
    if (die.happens(0.3)) {
      const failure = `${die.pick(['power-off', 'replace', 'cordon'])} ${die.pick(cast.nodes)}`
      lines.push(failure, `after ${die.pick([3, 10])}s`, `end ${failure}`)
    }
    lines.push(...facts.map((line) => `end ${line}`), 'after 10s')
  }
  return lines
}

function drawCast(die: Dice, sizes: readonly number[]): Cast {
  const first = die.pick([0, 5, 10, 15, 20, 25, 30, 35]) // Other addresses give other orders of candidates.
  return {
    nodes: Array.from({ length: die.pick(sizes) }, (_, i) => `n${i + 1}`),
    services: Array.from({ length: die.pick([1, 2, 3, 4]) }, (_, i) => `s${first + i}`),
    networks: die.happens(0.35) ? ['lan', 'cluster'] : ['lan'],
  }
}

/** All faults hit one node, or all nodes alike. So the other nodes can serve all the time, and the judge sees needless moves. */
function drawSingleFaults(seed: number): History {
  const die = new Dice(seed)
  const cast = drawCast(die, [2, 2, 2, 3, 3, 3, 4, 5])
  const hit = die.happens(0.7) ? [die.pick(cast.nodes)] : cast.nodes
  const lines = [...drawSetting(die, cast, seed), 'after 12s']
  for (let left = die.pick([1, 2, 3, 4]); left > 0; left--)
    lines.push(...drawEpisode(die, cast, hit), `after ${die.pick([1, 3, 12, 12])}s`)
  return [...lines, `after ${die.happens(0.04) ? LONG_WAIT_S : 10}s`]
}

/** Returns a fault with its end. The nodes come back a little apart. */
function drawEpisode(die: Dice, { nodes, services, networks }: Cast, hit: readonly string[]): History {
  const [network, service] = [die.pick(networks), die.pick(services)]
  const wait = () => `after ${die.pick(EPISODES_S)}s`
  const each = (fault: string, ...rest: readonly string[]) => hit.map((node) => [fault, node, ...rest].join(' '))
  const end = (facts: readonly string[]) => facts.map((line) => `end ${line}`)
  const apart = (groups: readonly History[]) => groups.flatMap((group, i) => [...(i === 1 ? ['after 0.12s'] : []), ...end(group)])
  const episode = (...faults: readonly History[]) => [
    ...faults.flat(),
    wait(),
    ...apart(hit.map((_, i) => faults.flatMap((facts) => facts[i] ?? []))),
  ]
  const [cables, uplinks] = [each('cable-out', network), each('uplink-cut', network)]
  const others = nodes.filter((node) => !hit.includes(node)).join() || 'all'
  const ways = die.pick([`${others} <> ${hit}`, `${others} > ${hit}`])
  return die.weighted<History>([
    [5, episode(each('pause'))],
    [5, episode(uplinks)],
    [3, episode(cables)],
    [3, [...cables, wait(), ...uplinks, ...end(cables), wait(), ...end(uplinks)]], // The ports forward later than the carrier.
    [3, episode(each('pause'), ...networks.map((one) => each('uplink-cut', one)))], // A virtual machine stands still.
    [3, episode(each('deaf'))],
    [3, episode([`filter ${die.pick(['multicast', 'multicast', 'heartbeats'])} ${ways}`])],
    [2, ['loss', 'after 20s', 'end loss']],
    [3, episode(each(die.pick(['replace', 'replace', 'stop', 'crash', 'power-off'])))],
    [2, episode(each('cordon'))],
    [2, [`api-away ${hit}`, `service s${40 + (Number(service.slice(1)) % 10)} ipv4`, wait(), `end api-away ${hit}`]],
    [1, episode([`local ${service} ${others}`])],
  ])
}

/** Some nodes lose the clients and still hear a member. A heavy loss ends before the next check, whose requests it would drop. */
function drawPartialCuts(seed: number): History {
  const die = new Dice(seed)
  const cast = drawCast(die, [3, 3, 4, 4, 5, 5])
  const island = `island ${cast.nodes.slice(0, Math.min(die.pick([2, 2, 3]), cast.nodes.length - 1))}`
  const [fault, lengthsS] = die.happens(0.7) ? [island, EPISODES_S] : [`lossy ${die.pick(cast.nodes)}`, [2, 5, 9]]
  const lines = [...drawSetting(die, cast, seed), 'after 12s']
  for (let left = die.pick([1, 2, 3]); left > 0; left--)
    lines.push(fault, `after ${die.pick(lengthsS)}s`, `end ${fault}`, `after ${die.pick([1, 3, 12])}s`)
  return [...lines, 'after 10s']
}

/** A node or the gateway is unwell for long, and another node often fails meanwhile. */
function drawLastingFaults(seed: number): History {
  const die = new Dice(seed)
  const cast = drawCast(die, [2, 2, 2, 3, 3, 3, 4])
  const [node, other] = [die.pick(cast.nodes), die.pick(cast.nodes)]
  const setting = drawSetting(die, cast, seed)
  const failure = die.pick([
    `power-off ${other}`,
    `power-off ${other}`,
    `crash ${other}`,
    `replace ${other}`,
    `uplink-cut ${other} lan`,
  ])
  const failures = die.happens(0.75) ? [failure] : []
  const lasting = (...facts: readonly string[]) => [
    ...facts,
    `after ${die.pick([0.2, 3, 12])}s`,
    ...failures,
    `after ${die.pick([3, 12, 12, 32])}s`,
    ...facts.map((line) => `end ${line}`),
  ]
  const series = (fault: string) => {
    const [awayS, backS] = [die.pick([0.25, 0.25, 0.4, 0.8]), die.pick([0.15, 0.25, 0.25, 0.6, 1.2])]
    const turn = [fault, `after ${awayS}s`, `end ${fault}`, `after ${backS}s`]
    return [...turn, ...turn, ...failures, ...Array.from({ length: Math.ceil(12 / (awayS + backS)) }, () => turn).flat()]
  }
  const unlessBgp = setting.includes('bgp') ? 0 : 1 // The router is a BGP peer too, and sessions need IP.
  const faults = die.weighted<History>([
    [4, series(`pause ${node}`)],
    [1, series(`cable-out ${node} lan`)],
    [1, series(`uplink-cut ${node} lan`)],
    [4 * unlessBgp, lasting('silent-gateway')],
    [4 * unlessBgp, lasting(`without-ip ${node}`)],
    [3, lasting(...die.pick([[node], [node], cast.nodes]).map((one) => `network-unavailable ${one}`))],
  ])
  return [...setting, 'after 10s', ...faults, 'after 10s']
}

function drawFaults(seed: number): History {
  const die = new Dice(seed)
  const cast = drawCast(die, [1, 2, 2, 2, 2, 2, 3, 3, 3, 3, 4, 5])
  const lines = [...drawSetting(die, cast, seed)]
  const open = new Set<readonly string[]>()
  const drawAny = () => drawFault(die, cast, lines.includes('tunnel'))
  // Every third history repeats three kinds of faults for longer, so that the same kind overlaps on several nodes.
  const kinds = seed % 3 === 2 ? [drawAny(), drawAny(), drawAny()].map(kindOf) : undefined
  if (kinds !== undefined && die.happens(0.3)) lines.push(`filter heartbeats ${drawWays(die, cast.nodes, die.pick(cast.nodes))}`)
  const begin = () => {
    let fault = drawAny()
    while (kinds?.includes(kindOf(fault)) === false) fault = drawAny()
    lines.push(...fault)
    for (const part of die.happens(0.5) ? [fault] : fault.map((line) => [line])) open.add(part)
  }
  const end = (fault: readonly string[]) => {
    lines.push(...fault.map((line) => `end ${line}`))
    open.delete(fault)
  }
  if (die.happens(0.3)) begin()
  for (let steps = die.pick([2, 3, 4, 5, 6, 8]) + (kinds ? 4 : 0); steps > 0; steps--) {
    lines.push(`after ${die.happens(0.015) ? LONG_WAIT_S : die.pick(WAITS_S)}s`)
    if (die.happens((kinds ? 0.15 : 0.3) * open.size)) end(die.pick([...open]))
    else begin()
  }
  lines.push('after 10s')
  if (die.happens(0.5)) return lines
  for (const fault of open) end(fault)
  return [...lines, 'after 10s']
}

function drawSetting(die: Dice, { nodes, services, networks }: Cast, seed: number): readonly string[] {
  const hasBgp = seed % 4 === 1
  const chances: readonly (readonly [number, string])[] = [
    [networks.length > 1 ? 1 : 0, 'two-networks'],
    [networks.length > 1 ? 0.2 : 0, `off-lan ${die.pick(nodes)}`],
    [0.06, `spare-card ${die.pick(nodes)}`],
    [0.1, `stop ${die.pick(nodes)}`],
    [0.5, 'gateway ipv4'],
    [0.2, 'gateway ipv6'],
    [0.5, 'chatter'],
    [0.25, 'overlay'],
    [0.1, 'tunnel'],
    [0.3, 'listed-interface'],
    [0.15, 'late-timers'],
    [hasBgp ? 1 : 0, 'bgp'],
    [hasBgp ? 0 : 0.07, `without-ipv6 ${die.pick(nodes)}`],
    ...services.map((service) => [0.2, `local ${service} ${die.some(nodes)}`] as const),
  ]
  return [
    `seed ${seed}`,
    ...nodes.map((node) => `node ${node}`),
    ...services.map((service) => `service ${service} ${die.pick(['ipv4', 'ipv4', 'ipv6', 'dual'])}`),
    ...chances.flatMap(([chance, line]) => (die.happens(chance) ? [line] : [])),
  ]
}

const kindOf = ([line = '']: readonly string[]) => line.split(' ')[0]

/** A filter is whole, between two sides, one-way, or between two nodes. */
function drawWays(die: Dice, nodes: readonly string[], node: string, side = die.some(nodes)): string {
  const others = nodes.filter((one) => !side.includes(one)).join() || 'all'
  return die.pick(['all <> all', `${side} <> ${others}`, `${side} > ${others}`, `${node} <> ${die.pick(nodes)}`])
}

/** Returns facts that begin at the same moment. */
function drawFault(die: Dice, { nodes, services, networks }: Cast, hasTunnel: boolean): readonly string[] {
  const [node, service, network] = [die.pick(nodes), die.pick(services), die.pick(networks)]
  const side = die.some(nodes)
  const ways = drawWays(die, nodes, node, side)
  return die.weighted<readonly string[]>([
    [6, [`power-off ${node}`]],
    [2, nodes.map((one) => `power-off ${one}`)],
    [5, [`crash ${node}`]],
    [6, [`stop ${node}`]],
    [4, side.map((one) => `pause ${one}`)],
    [5, [`cable-out ${node} ${network}`]],
    [2, nodes.map((one) => `cable-out ${one} ${network}`)],
    [2, [`cable-out ${node} ${networks.at(-1)}`, `api-away ${node}`]],
    [5, [`uplink-cut ${node} ${network}`]],
    [3, [`split ${network} ${side}`]],
    [2, [`island ${side}`]],
    [1, ['isolated-ports']],
    [1, [`deaf ${node}`]],
    [2, [`filter multicast ${ways}`]],
    [5, [`filter heartbeats ${ways}`]],
    [4, [hasTunnel && die.happens(0.7) ? `tunnel-down ${node}` : `filter gossip ${ways}`]],
    [4, [`cordon ${node}`]],
    [3, [`${die.pick(['exclude', 'unselect'])} ${node}`]],
    [3, [`foreign ${service}`]],
    [2, [`api-away ${die.pick(['all', node])}`]],
    [1, ['api-away all', `crash ${node}`]],
    [3, [`local ${service} ${side}`]],
    [3, [`${die.pick(['no-endpoints', 'readdress', 'delete'])} ${service}`]],
    [1, ['listed-interface']],
  ])
}
