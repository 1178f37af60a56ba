/**
 * How the CPU time of one piece of work grows with the cluster. The built programs run at the API server in memory, at a usual size and
 * at ten times that size, beside the last release. They have a network namespace of their own: it needs root, or user namespaces.
 *
 * `npm run bench -- growth [--only PATTERN] [--beside COMMIT | --alone | --profile]`. `--only` selects rows by their names. `--profile`
 * measures only the larger size, and prints the functions that take the most time.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { layCable, runIp } from '../test/lan/link/cable.ts'
import { table } from './cluster/table.ts'
import type { Cost } from './growth/measure.ts'
import { type Row, SHAPES, type Shape } from './growth/rows.ts'
import { openSite } from './growth/site.ts'

const LARGE = 10

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    beside: { type: 'string', default: RELEASED },
    alone: { type: 'boolean' },
    profile: { type: 'boolean' },
  },
})
const isProfiled = values.profile === true
const hasBaseline = !values.alone && !isProfiled

/** Measures the rows in one new cluster. `dist` is the folder of the bundles. */
async function measureAt(shape: Shape, rows: readonly Row[], factor: number, dist: string): Promise<readonly Cost[]> {
  const site = await openSite({ dist, isProfiled }, (admin) => shape.install(admin, factor))
  try {
    const costs: Cost[] = []
    for (const row of rows) {
      const cost = await row.measure(site)
      console.error(`${shape.name}, ${row.name}, size ${factor}: ${cost.cpuMs.toFixed(1)} ms`)
      if (cost.profile !== undefined) console.log(`${shape.name}, ${row.name}\n${cost.profile}\n`)
      costs.push(cost)
    }
    return costs
  } finally {
    await site.end()
  }
}

/** Returns the cells of each row for one release. */
async function measureGrowth(shape: Shape, rows: readonly Row[], dist: string): Promise<readonly (readonly string[])[]> {
  const usual = await measureAt(shape, rows, 1, dist)
  const large = await measureAt(shape, rows, LARGE, dist)
  return rows.map((row, i) => describeGrowth(row, usual[i], large[i]))
}

function describeGrowth({ maxRatio }: Row, usual: Cost | undefined, large: Cost | undefined): readonly string[] {
  if (usual === undefined || large === undefined) return []
  const ratio = large.cpuMs / usual.cpuMs
  const isMissed = large.isMissed ?? ratio > maxRatio
  const ms = ({ cpuMs }: Cost) => cpuMs.toFixed(cpuMs < 10 ? 1 : 0)
  const verdict = [ratio.toFixed(1), large.remark, isMissed ? 'missed' : undefined].filter((words) => words !== undefined)
  return [`${ms(usual)}, ${ms(large)}`, `${usual.mib.toFixed(0)}, ${large.mib.toFixed(0)}`, verdict.join(', ')]
}

async function printShape(shape: Shape, rows: readonly Row[], dist: string): Promise<void> {
  const ours = await measureGrowth(shape, rows, dist)
  const theirs = hasBaseline ? await measureGrowth(shape, rows, earlierRelease(console.error, values.beside).dist) : []
  const head = [shape.grows, 'CPU ms', 'MiB', 'ratio', ...(hasBaseline ? [`${values.beside}: CPU ms`, 'MiB', 'ratio'] : [])]
  console.log(`${table([head, ...rows.map(({ name }, i) => [name, ...(ours[i] ?? []), ...(theirs[i] ?? [])])])}\n`)
}

await continueIsolated(async () => hasBaseline && earlierRelease(console.error, values.beside))
runIp('link set lo up')
runIp(`address add 192.0.2.1/24 dev ${layCable().b.name}`)
const dist = mkdtempSync(join(tmpdir(), 'clarion-growth-'))
try {
  await bundle(dist)
  for (const shape of SHAPES) {
    const rows = shape.rows.filter(({ name }) => new RegExp(values.only).test(`${shape.name}, ${name}`))
    if (rows.length > 0) await (isProfiled ? measureAt(shape, rows, LARGE, dist) : printShape(shape, rows, dist))
  }
} finally {
  rmSync(dist, { recursive: true, force: true })
}
