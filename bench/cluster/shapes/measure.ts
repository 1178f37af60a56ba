/**
 * What the programs cost in the two usual shapes of a cluster: three nodes at rest, and many nodes with few load balancers. A large
 * cluster has one real speaker, which owns all addresses. CPU time is that of all threads, and memory is anonymous memory.
 * bench/idle.ts has these two for the small cluster, because they settle only after ten minutes.
 */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import { summarize } from '@clarion/lab/judges/measure'
import { eventually } from '@clarion/lab/machine/eventually'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import type { Program } from '@clarion/lab/machine/processes'
import { exactCpuMs, privateMegabytes } from '@clarion/lab/machine/usage'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { bundle } from '../../../scripts/build.ts'
import { MERGE, SERVICES_AT } from '../../../test/apiserver/support/lane.ts'
import { runIp } from '../../../test/lan/link/cable.ts'
import { readOptions } from '../options.ts'
import { requestCounter, WRITES } from '../requests.ts'
import { count, each, listed } from '../services.ts'
import { L2_STATUSES, stop } from '../setting.ts'
import { table } from '../table.ts'
import { makeBalancer, makeSlice, makeWorker, NODES_AT, range, workerName, workerNode } from './objects.ts'
import { openSite, type Subject } from './site.ts'

const SMALL = { nodes: 3, balancers: 20 }
const LARGE = { slices: 5_000, balancers: 200 }
const REST_MS = 60_000
const SETTLE_MS = 30_000
const OUTAGE_MS = 15_000
const RESTARTS = 3
const CHANGES = 12
const APART_MS = 1_000
const WITHIN_MS = 300_000
const AT_ONCE = 8

type Note = (what: string, figure: string) => void

runIp('link set lo up')
const options = readOptions(process.argv.slice(2))
const lifetime = openLifetime()
const { lane, lan, clarion, metallb } = await openSite('clarion-shapes', lifetime)
const { admin, ask, server } = lane
const dist = join(server.folder, 'dist')
await bundle(dist)
const subjects = [clarion('Clarion', dist)]
if (options.released) subjects.push(clarion(RELEASED, earlierRelease(console.error).dist))
if (options.metallb) subjects.push(await metallb())
const rows = new Map<string, readonly string[]>()
try {
  await each(range(0, SMALL.balancers), AT_ONCE, (i) => makeBalancer(lane, `lb-${i}`))
  let present = SMALL.nodes
  for (const nodes of options.nodes) {
    const isSmall = nodes <= SMALL.nodes
    if (!isSmall && present === SMALL.nodes) {
      const assigning = subjects[0]?.controller() // All subjects find the addresses assigned.
      await each(range(SMALL.balancers, LARGE.balancers), AT_ONCE, (i) => makeBalancer(lane, `lb-${i}`))
      await each(range(LARGE.balancers, LARGE.slices), AT_ONCE, (i) => makeSlice(lane, `app-${i}`))
      if (assigning !== undefined) await stop(assigning)
    }
    await each(range(present, nodes), AT_ONCE, (i) => makeWorker(lane, i))
    present = Math.max(present, nodes)
    for (const subject of subjects) {
      await admin('DELETE', L2_STATUSES)
      await (isSmall ? measureSmall : measureLarge)(subject, (what, figure) => {
        const row = `${present} nodes: ${what}`
        rows.set(row, [...(rows.get(row) ?? [row]), figure])
        console.error(`${subject.name}, ${row}: ${figure}`)
      })
    }
  }
  console.log('Two figures are those of the controller and of a speaker.\n')
  console.log(table([['', ...subjects.map(({ name }) => name)], ...rows.values()]))
} finally {
  lifetime.end()
  await lane.end()
}

async function measureSmall(subject: Subject, note: Note): Promise<void> {
  const programs = [subject.controller(), ...lan.nodes.map(subject.speaker)]
  await awaitAnnounced(SMALL.balancers)
  await sleep(SETTLE_MS)
  const counters = (['controller', 'speaker', 'stranger'] as const).map((user) => requestCounter(server, user))
  const countWrites = () =>
    counters.flatMap((read) => [...read()]).reduce((sum, [what, n]) => sum + (WRITES.test(what) ? n : 0), 0)
  countWrites()
  await sleep(REST_MS)
  note('API writes an hour', format([(countWrites() * 3_600_000) / REST_MS]))
  const waits: number[] = []
  for (let run = 0; run < RESTARTS; run++) waits.push(await restartServer())
  note('seconds from a restarted API server to a new announced Service, each run', format(waits, 1))
  await Promise.all(programs.map(stop))
}

async function restartServer(): Promise<number> {
  await server.stop()
  await sleep(OUTAGE_MS)
  await server.start()
  const [name, readyAt] = [`new-${randomUUID()}`, performance.now()]
  await makeBalancer(lane, name)
  const path = `${L2_STATUSES}?labelSelector=metallb.io%2Fservice-name%3D${name}`
  await eventually('its announcement', async () => (await listed(ask, path).catch(() => new Map())).size > 0, WITHIN_MS)
  const seconds = (performance.now() - readyAt) / 1_000
  await admin('DELETE', `${SERVICES_AT}/${name}`)
  await sleep(APART_MS * 3)
  return seconds
}

async function measureLarge(subject: Subject, note: Note): Promise<void> {
  const speaker = subject.speaker(lan.node('n1'))
  const pair = [subject.controller(), speaker]
  let peaks: readonly number[] = []
  const sampler = setInterval(() => {
    peaks = pair.map((program, i) => Math.max(peaks[i] ?? 0, privateMegabytes(program)))
  }, 20).unref()
  await awaitAnnounced(LARGE.balancers)
  await sleep(SETTLE_MS)
  note('MB that a speaker reads at its start', format([bytesRead(speaker) / 1e6], 1))
  note(
    'CPU seconds of the start',
    format(
      pair.map((program) => exactCpuMs(program) / 1_000),
      1,
    ),
  )
  note('memory after the start, MiB', format(pair.map(privateMegabytes)))
  note('its peak so far', format(peaks))

  await measureChanges(pair, note)
  clearInterval(sampler)
  note('peak of memory, MiB', format(peaks))
  await Promise.all(pair.map(stop))
}

/** Each round has every change and a second without one. Medians leave out the dialling of absent speakers, and the file of kept facts. */
async function measureChanges(pair: readonly Program[], note: Note): Promise<void> {
  const patch = (body: PlainObject) => admin('PATCH', `${NODES_AT}/${workerName(SMALL.nodes)}`, body, MERGE)
  const changes = {
    'an unused label': () => patch({ metadata: { labels: { 'example.com/patched': randomUUID() } } }),
    'a cordon or its end': (i: number) => patch({ spec: { unschedulable: i % 2 === 0 } }),
    'a new or deleted node': (i: number) =>
      i % 2 === 0 ? admin('POST', NODES_AT, workerNode(0)) : admin('DELETE', `${NODES_AT}/${workerName(0)}`),
  }
  const runs: { readonly what: string; readonly used: readonly number[] }[] = []
  for (const i of range(0, CHANGES)) {
    for (const [what, change] of Object.entries({ nothing: () => {}, ...changes }))
      runs.push({ what, used: await cpuMsDuring(pair, () => Promise.all([change(i), sleep(APART_MS)])) })
  }
  const mediansOf = (what: string) =>
    pair.map((_, i) => summarize(runs.flatMap((run) => (run.what === what ? (run.used[i] ?? []) : []))).p50)
  const idle = mediansOf('nothing')
  note('CPU ms in a second without a change', format(idle, 1))
  for (const what of Object.keys(changes)) {
    const further = mediansOf(what).map((ms, i) => ms - (idle[i] ?? 0))
    note(`further CPU ms for ${what}`, format(further, 1))
  }
}

async function awaitAnnounced(services: number): Promise<void> {
  await eventually('all announcements', async () => (await count(ask, L2_STATUSES)) >= services, WITHIN_MS)
}

async function cpuMsDuring(programs: readonly Program[], run: () => Promise<unknown>): Promise<readonly number[]> {
  const before = programs.map(exactCpuMs)
  await run()
  return programs.map((program, i) => exactCpuMs(program) - (before[i] ?? 0))
}

/** Over the open connections of its node to the API server. */
function bytesRead({ pid }: Program): number {
  const sockets = execFileSync('nsenter', ['-t', String(pid), '-n', 'ss', '-ti', `dport = :${server.port}`], { encoding: 'utf8' })
  return [...sockets.matchAll(/bytes_received:(\d+)/g)].reduce((sum, [, bytes]) => sum + Number(bytes), 0)
}

function format(values: readonly number[], digits = 0): string {
  return values.map((value) => value.toFixed(digits)).join(', ')
}
