/**
 * The kernel's cost of many IPv6 addresses on one node, which joins a multicast group for each: `npm run bench -- groups [--counts
 * 1,100,1000,10000] [--count 2000]`. `--count`: solicitations for each figure. The node is a network namespace behind a switch that
 * learns the groups from its reports (MLD snooping).
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { type AnswerTimes, compareAnswerTimes } from '@clarion/lab/instruments/instruments'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { addressOf } from './groups/addresses.ts'

const MAX_JOINING_MS = 300_000
const MAX_REPORTING_MS = 60_000
/** The kernel repeats a report within a second (RFC 3810 §9.11): after a longer silence none will come. */
const SILENCE_MS = 3_000
const LOOK_EVERY_MS = 50
/** A Linux bridge with more groups than this stops snooping; its default is 4,096. */
const MAX_GROUPS = 65_536

const { values } = parseArgs({
  options: { counts: { type: 'string', default: '1,100,1000,10000' }, count: { type: 'string', default: '2000' } },
})

async function measure(groups: number): Promise<void> {
  const lifetime = openLifetime()
  try {
    const lan = buildLan({ prefix: 'clarion-groups', nodes: 1, lifetime })
    const node = lan.node('n1')
    ipBatch(lan.switchNs, [`link set br0 type bridge mcast_snooping 1 mcast_hash_max ${MAX_GROUPS}`])
    await reportsAfter(node)
    const [memory, reports] = [kernelMemory(), reportsOf(node)]
    const program = nodeProgram(join(import.meta.dirname, 'groups', 'answerer.ts'), ['eth0', `${groups}`])
    const answerer = start({ name: 'answerer', host: node, ...program }, lifetime)
    const { seconds, each, sockets } = (await answerer.log.message('joined', { within: MAX_JOINING_MS })).fields
    const sent = (await reportsAfter(node)) - reports
    const grown = kernelMemory() - memory
    const times = await compareAnswerTimes(
      lan.client,
      { vip: addressOf(groups - 1), kernel: node.ip6, count: Number(values.count), pause: 1 },
      lifetime,
    )
    const back = await carrierReturns(lan, node, faultsOf(lan))
    const micros = ({ micros: of }: AnswerTimes) => `${of?.p50.toFixed(0)} / ${of?.p99.toFixed(0)}`
    printRow([
      groups,
      `${Number(seconds).toFixed(2)} s`,
      `${Number(each).toFixed(0)} µs`,
      sockets,
      `${(grown / 1_024).toFixed(1)} MB`,
      sent,
      `${back.ms.toFixed(0)} ms`,
      back.reports,
      micros(times.vip),
      micros(times.kernel),
      times.vip.unanswered + times.kernel.unanswered,
    ])
    await answerer.kill()
  } finally {
    lifetime.end()
  }
}

/** Reports that the node has sent (MLDv2, RFC 3810): one has room for 70 groups. */
const reportsOf = ({ ns }: Host): number =>
  Number(/Icmp6OutMLDv2Reports\s+(\d+)/.exec(run('ip', ['netns', 'exec', ns, 'cat', '/proc/net/dev_snmp6/eth0']))?.[1])

/** The same, once no more come. */
async function reportsAfter(node: Host): Promise<number> {
  let [reports, since] = [reportsOf(node), performance.now()]
  for (const deadline = since + MAX_REPORTING_MS; performance.now() < since + SILENCE_MS; await sleep(LOOK_EVERY_MS)) {
    const now = reportsOf(node)
    if (now !== reports) [reports, since] = [now, performance.now()]
    if (since > deadline) throw new Error(`the node still sends reports after ${MAX_REPORTING_MS / 1_000} s`)
  }
  return reports
}

/** Memory of the kernel's own objects, in kB. */
const kernelMemory = (): number => Number(/^SUnreclaim:\s+(\d+)/m.exec(readFileSync('/proc/meminfo', 'utf8'))?.[1])

/** The groups that the switch has learnt from the node. */
const known = ({ switchNs }: Lan, { port }: Host): number =>
  run('ip', ['netns', 'exec', switchNs, 'bridge', 'mdb', 'show']).split(`port ${port} grp ff02::1:ff`).length - 1

/** The time until the switch knows all groups of the node again: it forgets them with the carrier. */
async function carrierReturns(lan: Lan, node: Host, { pullCable, plugCable }: Faults) {
  const [groups, reports] = [known(lan, node), reportsOf(node)]
  pullCable(node)
  while (known(lan, node) > 0) await sleep(LOOK_EVERY_MS)
  const from = performance.now()
  plugCable(node)
  while (known(lan, node) < groups) {
    if (performance.now() > from + MAX_REPORTING_MS)
      throw new Error(`the switch has learnt ${known(lan, node)} of ${groups} groups`)
    await sleep(LOOK_EVERY_MS)
  }
  const ms = performance.now() - from
  return { ms, reports: (await reportsAfter(node)) - reports }
}

const WIDTHS = [6, 9, 9, 9, 9, 9, 15, 9, 14, 14, 12]
const printRow = (cells: readonly unknown[]) => console.log(cells.map((cell, i) => `${cell}`.padStart(WIDTHS[i] ?? 0)).join(''))

const missing = whyNoLan()
if (missing !== undefined) console.log(`skipped: ${missing}`)
else {
  const after = 'carrier back:'
  printRow(['groups', 'joining', 'joining', '', 'kernel', 'MLD', after, 'MLD', 'speaker, µs', 'kernel, µs', ''])
  printRow(['', 'all', 'one', 'sockets', 'memory', 'reports', 'known after', 'reports', 'p50 / p99', 'p50 / p99', 'unanswered'])
  for (const groups of values.counts.split(',').map(Number)) await measure(groups)
}
