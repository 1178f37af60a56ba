/**
 * What the programs cost at rest: `npm run bench -- idle [--warm-up 12] [--minutes 4] [--released] [--metallb] [--beside FOLDER]…`.
 * `--released` adds the last release, and `--beside` the bundles of another build. The warm-up is in minutes too: V8 compiles code that runs
 * ten times a second only after a while, and the heap grows until then.
 *
 * Each subject has an API server, a controller, and three nodes with 20 Services. All run at the same time, so the ratios of their figures
 * also hold on a busy machine. A speaker's figure is the mean of the nodes. The baseline is a bare Node that only exchanges heartbeats.
 */
import { basename, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { DIST } from '@clarion/lab/cluster/programs'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import { serve } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { exactCpuMs, exactMegabytes } from '@clarion/lab/machine/usage'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { metallbModule } from '../test/apiserver/metallb/module.ts'
import { count } from './cluster/services.ts'
import { L2_STATUSES } from './cluster/setting.ts'
import { makeBalancer, range } from './cluster/shapes/objects.ts'
import { openSite, type Site, type Subject } from './cluster/shapes/site.ts'
import { table } from './cluster/table.ts'

const SERVICES = 20
const BARE = join(import.meta.dirname, 'idle', 'bare.mjs')
const PROXY_HEALTH_PORT = 10_256
const ANNOUNCED_WITHIN_MS = 180_000
/** Memory rises and falls with the collections, so its figure is a mean. */
const SAMPLES = 24

interface Installation {
  readonly name: string
  readonly speaker: readonly Program[]
  readonly controller: readonly Program[]
}

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '4' },
    'warm-up': { type: 'string', default: '12' },
    released: { type: 'boolean' },
    metallb: { type: 'boolean' },
    beside: { type: 'string', multiple: true, default: [] },
  },
})
await continueIsolated(async () => {
  await kubernetesBinaries(console.error)
  if (values.released) earlierRelease(console.error)
  if (values.metallb) await metallbModule(console.error)
  await bundle()
})

const choices: ((site: Site) => Subject | Promise<Subject>)[] = [(site) => site.clarion('Clarion', DIST)]
if (values.released) choices.push((site) => site.clarion(RELEASED, earlierRelease(console.error).dist))
for (const folder of values.beside) choices.push((site) => site.clarion(basename(folder), resolve(folder)))
if (values.metallb) choices.push((site) => site.metallb())

const lifetime = openLifetime()
const sites: { readonly site: Site; readonly subject: Subject }[] = []
try {
  for (const [i, choose] of choices.entries()) {
    const site = await openSite(`clarion-idle${i}`, lifetime)
    sites.push({ site, subject: await choose(site) })
    for (const n of range(0, SERVICES)) await makeBalancer(site.lane, `lb-${n}`)
    for (const host of site.lan.nodes) await serve(host, { http: PROXY_HEALTH_PORT, udp: 0 }, lifetime) // It plays kube-proxy.
  }
  const installations = await Promise.all(sites.map(({ site, subject }) => install(site, subject)))
  const bare = (sites[0]?.site.lan.nodes ?? []).map((host) =>
    start({ name: 'bare', host, ...nodeProgram(BARE, [host.ip]) }, lifetime),
  )
  await sleep(Number(values['warm-up']) * 60_000)
  await compare([...installations, { name: 'bare Node', speaker: bare, controller: [] }])
} finally {
  lifetime.end()
  for (const { site } of sites) await site.lane.end()
}

async function install({ lane, lan }: Site, subject: Subject): Promise<Installation> {
  const installation = { name: subject.name, controller: [subject.controller()], speaker: lan.nodes.map(subject.speaker) }
  const isAnnounced = async (): Promise<boolean> => (await count(lane.ask, L2_STATUSES)) >= SERVICES
  await eventually(`the announcements of ${subject.name}`, isAnnounced, ANNOUNCED_WITHIN_MS, 1_000)
  return installation
}

async function compare(installations: readonly Installation[]): Promise<void> {
  const rowsOf = async (role: 'speaker' | 'controller'): Promise<readonly (readonly string[])[]> => {
    const weights = await Promise.all(installations.filter((one) => one[role].length > 0).map((one) => weigh(one[role])))
    return [
      [`${role}: CPU seconds an hour`, ...weights.map(({ cpu }) => cpu.toFixed(1))],
      [`${role}: memory without mapped files, MiB`, ...weights.map(({ anonymous }) => anonymous.toFixed(1))],
      [`${role}: RSS, MiB`, ...weights.map(({ resident }) => resident.toFixed(1))],
    ]
  }
  const rows = await Promise.all([rowsOf('speaker'), rowsOf('controller')])
  console.log(table([['', ...installations.map(({ name }) => name)], ...rows.flat()]))
}

async function weigh(programs: readonly Program[]): Promise<Record<'cpu' | 'anonymous' | 'resident', number>> {
  const meanOf = (read: (program: Program) => number): number =>
    programs.reduce((sum, one) => sum + read(one), 0) / programs.length
  const [cpuMsBefore, begunAt] = [meanOf(exactCpuMs), performance.now()]
  const memory = { anonymous: 0, resident: 0 }
  for (const _ of range(0, SAMPLES)) {
    await sleep((Number(values.minutes) * 60_000) / SAMPLES)
    memory.anonymous += meanOf((one) => exactMegabytes(one, 'RssAnon')) / SAMPLES
    memory.resident += meanOf((one) => exactMegabytes(one, 'VmRSS')) / SAMPLES
  }
  return { cpu: (3_600 * (meanOf(exactCpuMs) - cpuMsBefore)) / (performance.now() - begunAt), ...memory }
}
