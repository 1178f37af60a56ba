/**
 * `npm run bench -- connections [on|off|metallb…] [update|drain|death…] [--runs 3] [--json]` counts a client's failed and broken connections
 * on three kubelets; bench/results/connections.md describes the method. With `--json` the last line has all runs, and the worst run of the
 * subject `on` as `lastFailureSeconds` and `brokenByUpdate`.
 */
import { parseArgs } from 'node:util'
import { bundle } from '../scripts/build.ts'
import { metallbModule, whyNoMetalLB } from '../test/apiserver/metallb/module.ts'
import type { KubeCluster } from '../test/kubernetes/cluster.ts'
import { exposeEchoes, installChart, OPTIONS_ON, openSite } from '../test/kubernetes/connections/site.ts'
import { type Harm, startTraffic } from '../test/kubernetes/connections/traffic.ts'
import { openClusterHelm } from '../test/kubernetes/helm.ts'
import { buildImages } from '../test/kubernetes/images.ts'
import { installMetalLBsChart } from '../test/kubernetes/metallb.ts'
import { whyNoKubelets } from '../test/kubernetes/why-no-kubelets.ts'
import { NAMESPACE } from '../test/lab/manifests.ts'
import { EVENTS } from './connections/events.ts'
import { keepRow } from './connections/results.ts'

type RunsByEvent = Record<string, readonly Harm[]>

const SUBJECTS: Readonly<Record<string, (cluster: KubeCluster) => Promise<void>>> = {
  on: (cluster) => installChart(cluster, OPTIONS_ON),
  off: (cluster) => installChart(cluster, {}),
  metallb: async (cluster) => installMetalLBsChart(cluster, await metallbModule(console.log)),
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string', default: '3' }, json: { type: 'boolean' } },
})
const names = Object.keys({ ...SUBJECTS, ...EVENTS })
if (positionals.some((name) => !names.includes(name))) throw new Error(`the subjects and events are ${names.join(', ')}`)
if (!/^[1-9]\d*$/.test(values.runs)) throw new Error('--runs takes a positive whole number')

const subjects = selectNamed(SUBJECTS)
const missing = whyNoKubelets() ?? (subjects.some(([name]) => name === 'metallb') ? whyNoMetalLB() : undefined)
if (missing === undefined) await measureSubjects()
else console.log(`skipped: ${missing}`)

/** Returns the entries that the command line names, or all if it names none of them. */
function selectNamed<T>(table: Readonly<Record<string, T>>): readonly (readonly [string, T])[] {
  const named = Object.entries(table).filter(([name]) => positionals.includes(name))
  return named.length > 0 ? named : Object.entries(table)
}

async function measureSubjects(): Promise<void> {
  await bundle()
  await buildImages()
  const cluster = await openSite('iptables')
  const runs: Record<string, RunsByEvent> = {}
  try {
    for (const [index, [subject, install]] of subjects.entries()) {
      if (index > 0) await resetCluster(cluster)
      await install(cluster)
      runs[subject] = await measureEvents(cluster, subject)
    }
  } finally {
    await cluster.end()
  }
  const { death, update } = runs.on ?? {}
  const lastFailureSeconds = death && Math.max(...death.map(({ lastFailureMs }) => lastFailureMs / 1_000))
  const brokenByUpdate = update && Math.max(...update.map(({ broken }) => broken))
  if (values.json) console.log(JSON.stringify({ lastFailureSeconds, brokenByUpdate, runs }))
}

async function measureEvents(cluster: KubeCluster, subject: string): Promise<RunsByEvent> {
  const addresses = await exposeEchoes(cluster)
  const traffic = startTraffic(cluster, addresses)
  const byEvent: RunsByEvent = {}
  for (const [event, measure] of selectNamed(EVENTS)) {
    const runs: Harm[] = []
    while (runs.length < Number(values.runs)) {
      runs.push(await measure({ cluster, addresses, traffic }))
      console.log(`${subject}, ${event}, run ${runs.length}:`, runs.at(-1))
    }
    keepRow(event, subject, runs)
    byEvent[event] = runs
  }
  await traffic.stop()
  return byEvent
}

/** Removes the load balancer, and the remains of broken connections in pods and nodes: the next client uses the same source ports. */
async function resetCluster(cluster: KubeCluster): Promise<void> {
  const helm = openClusterHelm(cluster, NAMESPACE)
  await cluster.kubectl('delete service -l app=echo --timeout=60s')
  await helm(`uninstall ${(await helm('list --short')).trim()} --wait`)
  await cluster.kubectl('delete customresourcedefinitions --all --timeout=60s')
  await cluster.kubectl(`delete namespace ${NAMESPACE} --timeout=120s`)
  await cluster.kubectl('delete pods -l app=echo --timeout=60s')
  for (const { machine } of cluster.nodes) await machine.run('conntrack', ['--flush'])
}
