/**
 * What the programs cost at rest: `npm run bench -- idle [--warm-up 12] [--minutes 4] [--released] [--metallb] [--beside FOLDER]…`.
 * `--released` adds the last release, and `--beside` the bundles of another build. `--metallb` adds MetalLB's native mode and its default
 * chart, and needs root. The warm-up is in minutes too: V8 compiles code that runs ten times a second only after a while, and the heap
 * grows until then.
 *
 * Each subject has an API server, a controller, and three nodes with 20 Services. All run at the same time, so the ratios of their figures
 * also hold on a busy machine. A speaker's figure is the mean of the nodes. The baseline is a bare Node that only exchanges heartbeats.
 * Only the default chart runs under kubelets, so only its figures include the answers to their probes.
 */
import { basename, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { DIST } from '@clarion/lab/cluster/programs'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import { serve } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { count } from './cluster/services.ts'
import { L2_STATUSES } from './cluster/setting.ts'
import { makeBalancer, range } from './cluster/shapes/objects.ts'
import { openSite, type Site, type Subject } from './cluster/shapes/site.ts'
import { buildDefaultChart, installDefaultChart, whyNoDefaultChart } from './idle/default-chart.ts'
import { compare, type Installation, workloadOf } from './idle/weigh.ts'

const SERVICES = 20
const BARE = join(import.meta.dirname, 'idle', 'bare.mjs')
const PROXY_HEALTH_PORT = 10_256
const ANNOUNCED_WITHIN_MS = 180_000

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
  const why = values.metallb ? whyNoDefaultChart() : undefined
  if (why !== undefined) throw new Error(why)
  await kubernetesBinaries(console.error)
  if (values.released) earlierRelease(console.error)
  await bundle()
  if (values.metallb) await buildDefaultChart()
})

const choices: ((site: Site) => Subject | Promise<Subject>)[] = [(site) => site.clarion('Clarion', DIST)]
if (values.released) choices.push((site) => site.clarion(RELEASED, earlierRelease(console.error).dist))
for (const folder of values.beside) choices.push((site) => site.clarion(basename(folder), resolve(folder)))
if (values.metallb) choices.push(async (site) => ({ ...(await site.metallb()), name: 'MetalLB, native' }))

const lifetime = openLifetime()
const sites: { readonly site: Site; readonly subject: Subject }[] = []
const chart = values.metallb ? await installDefaultChart(SERVICES) : undefined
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
  const baseline = { name: 'bare Node', speaker: bare.map(workloadOf), controller: [] }
  console.log(await compare([...installations, ...(chart ? [chart] : []), baseline], Number(values.minutes)))
} finally {
  lifetime.end()
  for (const { site } of sites) await site.lane.end()
  await chart?.end()
}

async function install({ lane, lan }: Site, subject: Subject): Promise<Installation> {
  const controller = [workloadOf(subject.controller())]
  const speaker = lan.nodes.map((host) => workloadOf(subject.speaker(host)))
  const isAnnounced = async (): Promise<boolean> => (await count(lane.ask, L2_STATUSES)) >= SERVICES
  await eventually(`the announcements of ${subject.name}`, isAnnounced, ANNOUNCED_WITHIN_MS, 1_000)
  return { name: subject.name, controller, speaker }
}
