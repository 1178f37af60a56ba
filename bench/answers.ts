/**
 * How fast a speaker answers for an address, beside the kernel of a node that answers for its own: `npm run bench -- answers [--count 5000]
 * [--addresses 1,1000] [--urgent] [--sync 10000]`. `--urgent`: the answering thread has real-time priority, as the client always has, so that
 * other work on the machine does not count. The client sends requests to both in turn, by ARP and by neighbour discovery, on a LAN of
 * namespaces. It begins after the last announcement of each address, which takes 15 minutes with 10,000 addresses; the highest number comes
 * first, so that this happens once. Then each request comes from another client: the first one after a change takes longer than equal ones.
 * Then the CPU time that requests for foreign addresses cost the speaker. `--sync`: at the end so many Services arrive at once while all cores
 * are busy, and requests go on; there the speaker never has real-time priority.
 */

import { parseArgs } from 'node:util'
import { type LanCluster, openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { IPV6_MANIFESTS } from '@clarion/lab/cluster/manifests'
import { type AnswerTimes, compareAnswerTimes } from '@clarion/lab/instruments/instruments'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { metersAreUrgent, nodeProgram, start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { cpuSeconds, fastThread } from '@clarion/lab/machine/usage'
import { whyNoLan } from '@clarion/lab/network/lane'
import { pathInLab } from '@clarion/lab/path-in-lab'
import { bundle } from '../scripts/build.ts'
import { askFromMany, type Requests } from './answers/ask-from-many.ts'
import { addServices, announcementsEnded, keepServices, watchAnnouncements } from './answers/many.ts'
import { measureSync } from './answers/sync.ts'

const SIX = '2001:db8:1:0:8000::'
const READY_MS = 120_000
const PAUSE_MS = 1
const RATE = 1_000
const FLOOD = { rate: 20_000, seconds: 5 }

const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '5000' },
    addresses: { type: 'string', default: '1,1000' },
    urgent: { type: 'boolean', default: false },
    sync: { type: 'string', default: '0' },
  },
})
const counts = values.addresses.split(',').filter(Boolean).map(Number)

/** One node with a Service for each family. */
async function withSpeaker(measure: (cluster: LanCluster) => Promise<void>): Promise<void> {
  const lifetime = openLifetime()
  try {
    const cluster = await openLanCluster({ prefix: 'clarion-answers', nodes: 1, lifetime })
    cluster.programs.write('six.yaml', IPV6_MANIFESTS)
    await speakerOf(cluster).log.message('announcing', { within: READY_MS }, ({ ip }) => ip === SIX)
    await measure(cluster)
  } finally {
    lifetime.end()
  }
}

const speakerOf = ({ speaker, lan }: LanCluster) => speaker(lan.node('n1'))
const requests = ({ address }: LanCluster): Requests => ({ rate: RATE, ipv4: address, ipv6: SIX })
/** The thread that answers; its other threads must not have the same priority, or it waits for them. */
const schedule = (cluster: LanCluster, policy: string, priority: string) =>
  run('chrt', [policy, '--pid', priority, fastThread(speakerOf(cluster))])

async function answerTimes(cluster: LanCluster): Promise<void> {
  if (values.urgent) {
    schedule(cluster, '--fifo', '10')
    console.log('the answering thread has real-time priority')
  }
  const [most = 1, ...fewer] = counts.toSorted((a, b) => b - a)
  const watch = await watchAnnouncements(cluster)
  if (most > 1) await addServices(cluster, watch, most)
  await announcementsEnded(watch, most)
  for (const count of [most, ...fewer]) {
    if (count < most) await keepServices(cluster, count)
    for (const family of ['ARP', 'NDP'] as const) await compare(cluster, family, count)
  }
  const stop = await askFromMany(cluster, requests(cluster))
  await new Promise((resolve) => setTimeout(resolve, Number(values.count)))
  const { arp, ndp } = await stop()
  print('ARP, first request of a client', arp)
  print('NDP, first request of a client', ndp)
  if (values.urgent) schedule(cluster, '--other', '0') // with it, each frame of a flood wakes the speaker
  await flood(cluster)
}

async function whileSyncing(cluster: LanCluster): Promise<void> {
  const count = Number(values.sync)
  const { seconds, arp, ndp } = await measureSync(cluster, count, requests(cluster))
  console.log(`${count} Services arrive, all cores are busy, ${RATE} requests/s: all announced after ${seconds.toFixed(1)} s`)
  if (values.urgent) console.log('the speaker has no real-time priority')
  print('ARP, speaker', arp)
  print('NDP, speaker', ndp)
}

async function compare({ lan, address, lifetime }: LanCluster, family: 'ARP' | 'NDP', count: number): Promise<void> {
  const { ip, ip6 } = lan.node('n1')
  const [vip, kernel] = family === 'ARP' ? [address, ip] : [SIX, ip6]
  const times = await compareAnswerTimes(lan.client, { vip, kernel, count: Number(values.count), pause: PAUSE_MS }, lifetime)
  print(`${family}, speaker, ${count} addresses`, times.vip)
  print(`${family}, kernel`, times.kernel)
  const ratio = (share: 'p50' | 'p99') => ((times.vip.micros?.[share] ?? 0) / (times.kernel.micros?.[share] ?? 1)).toFixed(1)
  console.log(`  p50 ${ratio('p50')} times the kernel’s, p99 ${ratio('p99')} times`)
}

function print(what: string, { micros, unanswered, asked }: AnswerTimes): void {
  const cells = [micros?.p50, micros?.p90, micros?.p99, micros?.max].map((one) => (one ?? Number.NaN).toFixed(0).padStart(7))
  console.log(`${what.padEnd(30)}${cells.join('')}   ${unanswered} of ${asked}`)
}

/** CPU time of the speaker while another machine floods the LAN, and while it does not. */
async function flood({ lan, speaker, lifetime }: LanCluster): Promise<void> {
  const cpu = () => cpuSeconds(speaker(lan.node('n1')))
  const program = nodeProgram(pathInLab('instruments/flood.ts'), ['eth0', `${FLOOD.rate}`, `${FLOOD.seconds}`])
  const idleFrom = cpu()
  await new Promise((resolve) => setTimeout(resolve, FLOOD.seconds * 1_000))
  const idle = cpu() - idleFrom
  const from = cpu()
  const { log } = start({ name: 'flood', host: lan.watcher, ...program }, lifetime)
  const { fields } = await log.message('flooded', { within: 30_000 })
  const share = (seconds: number) => `${((100 * seconds) / FLOOD.seconds).toFixed(1)} % of a core`
  console.log(
    `${fields.sent} requests for foreign addresses in ${FLOOD.seconds} s: ${share(cpu() - from)}; without them ${share(idle)}`,
  )
}

const missing = whyNoLan()
if (missing !== undefined) console.log(`skipped: ${missing}`)
else {
  await bundle()
  if (!metersAreUrgent()) console.log('the client has no real-time priority')
  console.log('microseconds                      p50    p90    p99    max   unanswered')
  if (counts.length > 0) await withSpeaker(answerTimes)
  if (values.sync !== '0') await withSpeaker(whileSyncing)
}
