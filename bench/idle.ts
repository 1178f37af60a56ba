/**
 * What a speaker costs at rest, beside a bare Node process that sends and checks as many heartbeats: `npm run bench -- idle [--minutes 3]
 * [--warm-up 2] [--released]`. `--released` adds the last release. All run at the same time, on three nodes with 20 Services, and each figure
 * is the mean of the nodes. `--warm-up` is in minutes too: V8 compiles code that runs ten times a second only after a while.
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { MANY_ADDRESSES, manyAddress, servicesWithAddresses } from '@clarion/lab/cluster/many-services'
import { DIST, OWN_SHARE } from '@clarion/lab/cluster/programs'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { countWakeUps, exactCpuMs, fastThread } from '@clarion/lab/machine/usage'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan } from '@clarion/lab/network/topology'
import { bundle } from '../scripts/build.ts'
import { table } from './cluster/table.ts'

const [NODES, SERVICES] = [3, 20]

interface Subject {
  readonly name: string
  readonly programs: readonly Program[]
  /** The thread that handles the heartbeats. */
  readonly threadOf: (program: Program) => string
}

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '3' },
    'warm-up': { type: 'string', default: '2' },
    released: { type: 'boolean' },
  },
})
const lifetime = openLifetime()

function startBare(): Subject {
  const { nodes } = buildLan({ prefix: 'clarion-idle-bare', nodes: NODES, lifetime })
  const path = join(import.meta.dirname, 'idle', 'bare.mjs')
  const programs = nodes.map((host) =>
    start({ name: 'bare', host, inside: OWN_SHARE, ...nodeProgram(path, [host.ip]) }, lifetime),
  )
  return { name: 'bare process', programs, threadOf: ({ pid }) => String(pid) }
}

async function startSpeakers(name: string, dist: string): Promise<Subject> {
  const cluster = await openLanCluster({ prefix: `clarion-idle-${name.toLowerCase()}`, nodes: NODES, lifetime, dist })
  await cluster.stopController()
  cluster.edit('pool.yaml', (text) => text.replace(/( *- )192\.0\.2\.128\/25/, `$&\n$1${MANY_ADDRESSES}`))
  // The cluster has two Services already.
  cluster.programs.write('many.yaml', servicesWithAddresses(SERVICES - 2, () => 'n1').join('---\n'))
  await cluster.announced(manyAddress(1))
  return { name, programs: cluster.lan.nodes.map(cluster.speaker), threadOf: fastThread }
}

async function measure({ name, programs, threadOf }: Subject): Promise<{ name: string; cpuMs: number; wakeUps: number }> {
  const seconds = Number(values.minutes) * 60
  const perSecond = async (read: (program: Program) => number): Promise<number> => {
    const readSum = () => programs.reduce((sum, program) => sum + read(program), 0)
    const before = readSum()
    await sleep(seconds * 1_000)
    return (readSum() - before) / NODES / seconds
  }
  const [cpuMs, wakeUps] = await Promise.all([perSecond(exactCpuMs), perSecond((one) => countWakeUps(one, threadOf(one)))])
  return { name, cpuMs, wakeUps }
}

async function compare(): Promise<void> {
  await bundle()
  const released = values.released ? [await startSpeakers(RELEASED, earlierRelease(console.error).dist)] : []
  const subjects = [startBare(), await startSpeakers('Clarion', DIST), ...released]
  await sleep(Number(values['warm-up']) * 60_000)
  const results = await Promise.all(subjects.map(measure))
  const bareMs = results[0]?.cpuMs ?? Number.NaN
  const rows = [
    ['', ...results.map(({ name }) => name)],
    ['CPU seconds an hour', ...results.map(({ cpuMs }) => (cpuMs * 3.6).toFixed(1))],
    ['as a multiple of the bare process', ...results.map(({ cpuMs }) => (cpuMs / bareMs).toFixed(2))],
    ['wake-ups of the heartbeat thread in a second', ...results.map(({ wakeUps }) => wakeUps.toFixed(1))],
  ]
  console.log(table(rows))
}

const why = whyNoLan()
if (why === undefined) await compare().finally(() => lifetime.end())
else console.log(`skipped: ${why}`)
