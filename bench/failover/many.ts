/** A cluster of thousands of Services: how long until others announce all addresses of a node that was cut off. */

import type { LanCluster } from '@clarion/lab/cluster/lan-cluster'
import { UDP_PORT } from '@clarion/lab/cluster/manifests'
import { MANY_ADDRESSES, manyAddress, servicesWithAddresses } from '@clarion/lab/cluster/many-services'
import { epoch } from '@clarion/lab/instruments/epoch'
import { startMeter, watchArp } from '@clarion/lab/instruments/instruments'
import type { Claim } from '@clarion/lab/judges/history'
import { percentile } from '@clarion/lab/judges/measure'
import { ownerAlone, RATE, type Result, type TakeoverSeries, timeOfFault } from '@clarion/lab/judges/takeover'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Host } from '@clarion/lab/network/topology'

const ASK_EVERY = 20 // ms
const MAX_ALLOCATING = 240_000 // ms
const MAX_MOVING = 30_000 // ms
const MAX_SETTLING = 120_000 // ms
const STILL = 8_000 // ms without a move: longer than a node that is back waits before it takes its addresses again
const LOOK_EVERY = 100 // ms

/**
 * `isPair`: only the first two nodes may answer, and the speakers must not take their addresses back. After one fault the other node has all
 * addresses, and they move in each run. Otherwise they must take them back, so that each run begins with an equal share on every node.
 */
export async function measureMany(
  cluster: LanCluster,
  { count, isPair }: { readonly count: number; readonly isPair: boolean },
  { runs, settled }: TakeoverSeries,
): Promise<Result> {
  const { lan, lifetime, address, faults } = cluster
  /** Clients request these all the time; the second is the last in the speakers' tables. */
  const requested = [address, ...(isPair ? [manyAddress(count - 1)] : [])]
  const watch = await watchArp(lan.watcher, requested, ASK_EVERY, lifetime)
  await manyServices(cluster, count, isPair ? cluster.lan.nodes.slice(0, 2) : cluster.lan.nodes)
  const last = new Map<string, string>()
  let [read, movedAt] = [0, epoch()]
  /** The machine that claimed each address last. Only new records are read: the speakers need the CPU. */
  const holders = (): ReadonlyMap<string, string> => {
    const records = watch.records()
    for (const [ip, mac] of holdersOf(records.slice(read))) {
      if (last.get(ip) !== mac) movedAt = epoch()
      last.set(ip, mac)
    }
    read = records.length
    return last
  }
  const isStill = () => holders().size > count && epoch() - movedAt > STILL
  await eventually(`${count} Services to be announced`, () => holders().size > count, MAX_ALLOCATING, LOOK_EVERY)
  const meter = await startMeter(lan.client, { address, port: UDP_PORT, rate: RATE }, lifetime)
  const [counts, firsts, lasts, late]: [number[], number[], number[], number[]] = [[], [], [], []]
  for (let run = isPair ? -1 : 0; run < runs; run++) {
    let owner = await ownerAlone(watch, cluster, settled)
    while (!isPair && !isStill()) {
      await eventually('each node to have its own addresses', isStill, MAX_SETTLING, LOOK_EVERY)
      owner = await ownerAlone(watch, cluster, settled)
    }
    const held = () => [...holders()].flatMap(([ip, mac]) => (mac === owner.mac ? [ip] : []))
    /** Where the machine stands still, addresses move too. This fault brings them together again, and does not count. */
    const isTogether = !isPair || run < 0 || held().length > count
    const lost = held()
    const before = read
    void meter.lap() // losses while the nodes settled belong to no run
    const from = epoch()
    const mend = faults.cutUplink(owner)
    let taken: ReadonlyMap<string, number> = new Map()
    const areTaken = () => {
      taken = takenSince(watch.records().slice(before), from, owner.mac)
      return lost.every((ip) => taken.has(ip))
    }
    await eventually(`${lost.length} addresses to move`, areTaken, MAX_MOVING, LOOK_EVERY)
    const fault = timeOfFault(await meter.lap(), from)
    mend()
    movedAt = epoch()
    if (typeof fault === 'string') console.log(`  void: ${fault}`)
    if (!isTogether) console.log('  void: the addresses were on two nodes')
    if (run < 0 || !isTogether || typeof fault === 'string') continue
    const times = lost.map((ip) => (taken.get(ip) ?? 0) - fault)
    const [earliest, latest] = [Math.min(...times), Math.max(...times)]
    console.log(`  ${lost.length} addresses moved after ${Math.round(earliest)} to ${Math.round(latest)} ms`)
    counts.push(lost.length)
    firsts.push(earliest)
    lasts.push(latest)
    late.push(Math.max(...requested.map((ip) => (taken.get(ip) ?? Number.NaN) - fault)))
  }
  if (counts.length === 0) return { void: runs, figures: 'none' }
  const of = (series: readonly number[]) =>
    `p50 ${(percentile(series, 0.5) / 1_000).toFixed(3)} s, worst ${(Math.max(...series) / 1_000).toFixed(3)} s`
  const moved = `${Math.min(...counts)} to ${Math.max(...counts)} addresses moved`
  const ofRequested = isPair ? `; addresses that clients request ${of(late)}` : ''
  return {
    void: runs - counts.length,
    figures: `${moved}; first address ${of(firsts)}; last address ${of(lasts)}${ofRequested}`,
    medianMs: percentile(firsts, 0.5),
    worstMs: Math.max(...lasts),
  }
}

/**
 * So many further Services, which have their addresses already; the controller would write thousands of files, and each speaker read them.
 * `answering`: the nodes that may answer.
 */
export async function manyServices(
  { edit, lan, stopController }: LanCluster,
  count: number,
  answering: readonly Host[],
): Promise<void> {
  await stopController()
  const names = answering.map(({ name }) => name).join(', ')
  const selector = `nodeSelectors: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [${names}]}]}]`
  edit('pool.yaml', (text) =>
    text
      .replace('addresses:', `addresses:\n    - ${MANY_ADDRESSES}`)
      .replace('ipAddressPools:', `${selector}\n  ipAddressPools:`),
  )
  const services = servicesWithAddresses(count, (i) => lan.nodes[i % lan.nodes.length]?.name)
  edit('services.yaml', (text) => [text, ...services].join('---\n'))
}

/** The machine that claimed each address last in these records. */
export function holdersOf(records: readonly Claim[]): ReadonlyMap<string, string> {
  return new Map(records.flatMap(({ kind, ip, mac }) => (kind === 'question' ? [] : [[ip, mac] as const])))
}

/** When another machine than `owner` first claimed each address. */
function takenSince(records: readonly Claim[], from: number, owner: string): ReadonlyMap<string, number> {
  const taken = new Map<string, number>()
  for (const { ip, mac, at } of records) if (at > from && mac !== owner && !taken.has(ip)) taken.set(ip, at)
  return taken
}
