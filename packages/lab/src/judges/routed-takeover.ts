/** One failover, as clients behind a router or a leaf see it. The owner loses power, and its switch port keeps the carrier. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { HTTP_PORT, UDP_PORT } from '../cluster/manifests.ts'
import { type Meter, serve, startMeter } from '../instruments/instruments.ts'
import { eventually } from '../machine/eventually.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import { run } from '../machine/run.ts'
import type { LanRouter } from '../network/router.ts'
import type { Host, Lan } from '../network/topology.ts'

const DATAGRAMS_PER_SECOND = 100
const START_WITHIN_MS = 60_000

export interface Flow {
  readonly client: Host
  readonly address: string
}

/** The options of one failover measurement. */
export interface TrialTerms {
  readonly lifetime: Lifetime
  /** The fault comes this long after all clients are served, so that the first announcements can end. */
  readonly settleMs: number
  /** A longer outage counts as infinite. */
  readonly patienceMs: number
  /** Makes the network stricter just before the fault, such as a router that drops gratuitous ARP from then on. */
  readonly harden?: () => unknown
}

/** Returns the outage of each flow in ms, or NaN if it got no answer even before the fault. All addresses must have the same owner. */
export async function measureFlows(lan: Lan, flows: readonly Flow[], terms: TrialTerms): Promise<readonly number[]> {
  const { lifetime, settleMs, patienceMs } = terms
  await Promise.all(lan.nodes.map((node) => serve(node, { http: HTTP_PORT, udp: UDP_PORT }, lifetime)))
  const meters: Meter[] = []
  for (const { client, address } of flows)
    meters.push(await startMeter(client, { address, port: UDP_PORT, rate: DATAGRAMS_PER_SECOND }, lifetime))
  const getAnswerer = ({ program }: Meter): unknown =>
    program.log.lines.findLast(({ fields }) => fields.node !== undefined)?.fields.node
  const isServed = (meter: Meter): boolean => getAnswerer(meter) !== undefined
  const listAnswerers = (): readonly unknown[] => [...new Set(meters.filter(isServed).map(getAnswerer))]
  const hasOneOwner = async (): Promise<boolean> => listAnswerers().length === 1
  await eventually('one node to serve clients', hasOneOwner, START_WITHIN_MS)
  // A timeout is no error here: a flow that is still unserved gets NaN below.
  await Promise.allSettled([eventually('all clients to be served', async () => meters.every(isServed), patienceMs)])
  await sleep(settleMs)
  await eventually('one node to serve the clients still', hasOneOwner, START_WITHIN_MS)
  const owner = lan.node(String(listAnswerers()[0]))
  await Promise.all(meters.map((meter) => meter.lap())) // discards the gaps of the start
  await terms.harden?.()
  const outages = meters.map(async (meter) => {
    if (!isServed(meter)) return Number.NaN
    const wait = { within: patienceMs, since: meter.program.log.lines.length }
    const [moved] = await Promise.allSettled([meter.program.log.message('answerer', wait, ({ node }) => node !== owner.name)])
    await sleep(settleMs / 2) // an EVPN leaf may lose the new entry again
    const { longestGap } = await meter.stop()
    return moved.status === 'fulfilled' ? longestGap.ms : Number.POSITIVE_INFINITY
  })
  powerOff(owner)
  return Promise.all(outages)
}

export interface TableMove {
  /** The number of entries that pointed to the node before it died. */
  readonly moved: number
  /** The number of the router's entries that still point to the dead node at the end. */
  readonly stale: number
  readonly ms: number
}

/** Measures the time until the router has corrected the entries of the node with the most addresses. */
export async function measureTable(
  lan: Lan,
  router: LanRouter,
  addresses: readonly string[],
  { settleMs, patienceMs, harden }: TrialTerms,
): Promise<TableMove> {
  const countAt = ({ mac }: Host): number => {
    const table = router.readNeighbours()
    return addresses.filter((address) => table.get(address) === mac).length
  }
  const knowsAll = async (): Promise<boolean> => {
    // A datagram from the routed client to each address makes the router resolve that address.
    run('ip', ['netns', 'exec', router.client.ns, 'bash', '-c', 'for ip; do echo >/dev/udp/$ip/9; done', 'bash', ...addresses])
    return lan.nodes.reduce((sum, node) => sum + countAt(node), 0) === addresses.length
  }
  await eventually('the router to know all addresses', knowsAll, START_WITHIN_MS)
  await sleep(settleMs)
  const owner = lan.nodes.toSorted((a, b) => countAt(b) - countAt(a))[0] ?? assert.fail('the LAN has no node')
  const moved = countAt(owner)
  await harden?.()
  const from = performance.now()
  powerOff(owner)
  while (countAt(owner) > 0 && performance.now() - from < patienceMs) await sleep(50)
  const stale = countAt(owner)
  return { moved, stale, ms: stale > 0 ? Number.POSITIVE_INFINITY : performance.now() - from }
}

/** Imitates a power loss by dropping all frames on the host's eth0. The carrier stays, and so do its processes. */
export function powerOff({ ns }: Host): void {
  const chain = (hook: string): string => `chain ${hook} { type filter hook ${hook} device eth0 priority 0; policy drop; }`
  run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], `table netdev off { ${chain('ingress')}; ${chain('egress')}; }`)
}
