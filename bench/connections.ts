/**
 * `npm run bench -- connections [on|off|metallb…] [update|drain|death…] [--runs 3] [--json]` counts a client's failed and broken connections
 * on three kubelets; bench/results/connections.md describes the method. With `--json` the last line has all runs, and the worst run of the
 * subject `on` as `lastFailureSeconds` and `brokenByUpdate`.
 */
import { parseArgs } from 'node:util'
import type { KubeCluster } from '../test/kubernetes/cluster.ts'
import { exposeEchoes } from '../test/kubernetes/connections/site.ts'
import { type Harm, startTraffic } from '../test/kubernetes/connections/traffic.ts'
import { EVENTS } from './connections/events.ts'
import { keepRow } from './connections/results.ts'
import { measureSubjects, SUBJECTS } from './connections/subjects.ts'

type RunsByEvent = Record<string, readonly Harm[]>

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string', default: '3' }, json: { type: 'boolean' } },
})
const names = Object.keys({ ...SUBJECTS, ...EVENTS })
if (positionals.some((name) => !names.includes(name))) throw new Error(`the subjects and events are ${names.join(', ')}`)
if (!/^[1-9]\d*$/.test(values.runs)) throw new Error('--runs takes a positive whole number')

const runs: Record<string, RunsByEvent> = {}
await measureSubjects(selectNamed(SUBJECTS), async (cluster, subject) => {
  runs[subject] = await measureEvents(cluster, subject)
})
const { death, update } = runs.on ?? {}
const lastFailureSeconds = death && Math.max(...death.map(({ lastFailureMs }) => lastFailureMs / 1_000))
const brokenByUpdate = update && Math.max(...update.map(({ broken }) => broken))
if (values.json && Object.keys(runs).length > 0) console.log(JSON.stringify({ lastFailureSeconds, brokenByUpdate, runs }))

/** Returns the entries that the command line names, or all if it names none of them. */
function selectNamed<T>(table: Readonly<Record<string, T>>): readonly (readonly [string, T])[] {
  const named = Object.entries(table).filter(([name]) => positionals.includes(name))
  return named.length > 0 ? named : Object.entries(table)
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
