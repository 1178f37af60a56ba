/**
 * `npm run bench -- connections [SUBJECT…] [EVENT…|upkeep|week|deaths|websites] [--runs 3] [--json]` counts a client's failed and broken connections
 * on three kubelets; connections.md, upkeep.md, deaths.md and website.md in bench/results describe the method.
 * With `--json` the last line has all runs, and the worst run of the
 * subject `on` as `lastFailureSeconds` and `brokenByUpdate`.
 */
import { parseArgs } from 'node:util'
import type { KubeCluster } from '../test/kubernetes/cluster.ts'
import { measureIngress } from '../test/kubernetes/connections/ingress.ts'
import { exposeEchoes, LAN_POOL, waitForPods } from '../test/kubernetes/connections/site.ts'
import { prepareTraefik, TRAEFIK } from '../test/kubernetes/connections/traefik.ts'
import { type Harm, startTraffic } from '../test/kubernetes/connections/traffic.ts'
import { DEATHS, type Death, type HarmOfKind, measureDeath } from './connections/deaths.ts'
import { EVENTS } from './connections/events.ts'
import { keepDeathRows, keepRow, keepUpkeepRow } from './connections/results.ts'
import { measureSubjects, SUBJECTS, type Subject } from './connections/subjects.ts'
import { UPKEEP } from './connections/upkeep.ts'
import { playWebsiteScenes, WEBSITES } from './connections/websites.ts'
import { WEEK } from './connections/week.ts'

type RunsByEvent = Record<string, readonly Harm[]>

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string', default: '3' }, json: { type: 'boolean' } },
})
const names = [
  ...Object.keys({ ...SUBJECTS, ...EVENTS, ...UPKEEP, ...WEEK, ...DEATHS, ...WEBSITES }),
  'upkeep',
  'week',
  'deaths',
  'websites',
]
if (positionals.some((name) => !names.includes(name))) throw new Error(`the subjects and events are ${names.join(', ')}`)
if (!/^[1-9]\d*$/.test(values.runs)) throw new Error('--runs takes a positive whole number')

const week = positionals.includes('week') ? Object.entries(WEEK) : selectNamed(WEEK, [])
const deaths = positionals.includes('deaths') ? Object.entries(DEATHS) : selectNamed(DEATHS, [])
const wantsWebsites = positionals.includes('deaths') || positionals.includes('websites')
const websites = wantsWebsites ? Object.entries(WEBSITES) : selectNamed(WEBSITES, [])
const namesNoEvent = positionals.every((name) => name in SUBJECTS)
const upkeep = namesNoEvent || positionals.includes('upkeep') ? Object.entries(UPKEEP) : selectNamed(UPKEEP, [])
const events = selectNamed(EVENTS, namesNoEvent ? Object.keys(EVENTS) : [])
const subjects = selectNamed(SUBJECTS, listUsualSubjects())
if (events.length + upkeep.length > 0 && positionals.includes('bgp'))
  throw new Error('the subject bgp has only the events of the week')

const runs: Record<string, RunsByEvent> = {}
if (week.length + events.length + upkeep.length > 0) {
  await measureSubjects(subjects, async (cluster, subject) => {
    runs[subject] = {
      ...(await measureWeek(cluster, subject)),
      ...(await measureEvents(cluster, subject)),
      ...(await measureUpkeep(cluster, subject)),
    }
  })
}
for (const [name, one] of deaths) for (const subject of selectNamed(SUBJECTS, one.subjects)) await repeatDeath(name, one, subject)
for (const subject of Object.entries(SUBJECTS)) {
  const scenes = websites.filter(([, scene]) => selectNamed(SUBJECTS, scene.subjects).some(([name]) => name === subject[0]))
  if (scenes.length > 0)
    await measureSubjects([subject], (cluster, name) => playWebsiteScenes(cluster, name, scenes, Number(values.runs)))
}
const { death, update } = runs.on ?? {}
const lastFailureSeconds = death && Math.max(...death.map(({ lastFailureMs }) => lastFailureMs / 1_000))
const brokenByUpdate = update && Math.max(...update.map(({ broken }) => broken))
if (values.json && Object.keys(runs).length > 0) console.log(JSON.stringify({ lastFailureSeconds, brokenByUpdate, runs }))

/** Returns the entries that the command line names, or the defaults if it names none of them. */
function selectNamed<T>(table: Readonly<Record<string, T>>, defaults: readonly string[]): readonly (readonly [string, T])[] {
  const wanted = positionals.some((name) => name in table) ? positionals : defaults
  return Object.entries(table).filter(([name]) => wanted.includes(name))
}

function listUsualSubjects(): readonly string[] {
  if (events.length > 0) return ['on', 'off', 'metallb']
  return upkeep.length > 0 ? ['off', 'metallb'] : ['off', 'bgp', 'released', 'metallb']
}

async function measureUpkeep(cluster: KubeCluster, subject: string): Promise<RunsByEvent> {
  const byEvent: RunsByEvent = {}
  for (const [event, measure] of upkeep) byEvent[event] = await repeat(event, subject, () => measure(cluster), keepUpkeepRow)
  return byEvent
}

async function measureWeek(cluster: KubeCluster, subject: string): Promise<RunsByEvent> {
  if (week.length === 0) return {}
  if (subject !== 'bgp') await cluster.kubectl.apply(LAN_POOL)
  await prepareTraefik(cluster)
  await waitForPods(cluster)
  const byEvent: RunsByEvent = {}
  for (const [event, [ingress, act]] of week)
    byEvent[event] = await repeat(event, subject, () => measureIngress(cluster, TRAEFIK, ingress, act))
  return byEvent
}

async function measureEvents(cluster: KubeCluster, subject: string): Promise<RunsByEvent> {
  if (events.length === 0) return {}
  const addresses = await exposeEchoes(cluster)
  const traffic = startTraffic(cluster, addresses)
  const byEvent: RunsByEvent = {}
  for (const [event, measure] of events)
    byEvent[event] = await repeat(event, subject, () => measure({ cluster, addresses, traffic }))
  await traffic.stop()
  return byEvent
}

async function repeatDeath(name: string, one: Death, subject: Subject): Promise<void> {
  const harms: (readonly HarmOfKind[])[] = []
  const measure = async (cluster: KubeCluster, subjectName: string) => {
    harms.push(await measureDeath(cluster, one))
    console.log(`${subjectName}, ${name}, run ${harms.length}: ${JSON.stringify(harms.at(-1))}`)
    keepDeathRows(name, subjectName, harms)
  }
  await measureSubjects(Array(Number(values.runs)).fill(subject), measure, one.shape)
}

async function repeat(event: string, subject: string, measure: () => Promise<Harm>, keep = keepRow): Promise<readonly Harm[]> {
  const harms: Harm[] = []
  while (harms.length < Number(values.runs)) {
    harms.push(await measure())
    console.log(`${subject}, ${event}, run ${harms.length}: ${JSON.stringify(harms.at(-1))}`)
  }
  keep(event, subject, harms)
  return harms
}
