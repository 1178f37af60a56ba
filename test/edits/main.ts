/** The program behind `npm run test:edits`. */
import { createHash } from 'node:crypto'
import { inspect } from 'node:util'
import { renderPlan } from '../../packages/cli/src/commands/plan/render.ts'
import { PLAIN } from '../../packages/cli/src/output/paint.ts'
import { readArguments } from '../../scripts/arguments.ts'
import { type Backend, openBackend } from './backend.ts'
import { EDITS_PER_SEED, type Played, playEdits } from './play.ts'
import type { Site } from './site.ts'
import type { Sight } from './stage.ts'

const USAGE = `npm run test:edits -- [--seed N] [--count EDITS] [--digest | --show]

Plays random edits of the configuration, and prints each breach (test/README.md#random-edits).`

const { values } = readArguments(USAGE, {
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '1000' },
    digest: { type: 'boolean' },
    show: { type: 'boolean' },
  },
})
const seeds = Array.from({ length: Math.ceil(Number(values.count) / EDITS_PER_SEED) }, (_, i) => Number(values.seed) + i)
if (seeds.length === 0 || !Number.isInteger(seeds[0])) throw new Error('--seed and --count take positive numbers')

/** Hashes the controller's writes and the log lines of all programs, each with its time. */
async function printDigest(seed: number): Promise<void> {
  const hash = createHash('sha256')
  let lines: readonly object[] = []
  const openWatchedBackend = (site: Site): Backend => {
    const backend = openBackend(site)
    lines = backend.lines
    backend.onWrite((write) => hash.update(inspect([backend.clock.now(), write], { depth: null })))
    return backend
  }
  for await (const _ of playEdits(seed, openWatchedBackend));
  console.log(`seed ${seed}: ${hash.update(JSON.stringify(lines)).digest('hex').slice(0, 12)}`)
}

function show({ site, writes, planned, before, after }: Played): void {
  const { services, ...objects } = site
  const describe = (sight: Sight, name: string) => JSON.stringify(Object.fromEntries(sight.services.get(name) ?? []))
  console.log(JSON.stringify(objects))
  for (const { verb, manifest } of writes) {
    const { kind, metadata, spec } = manifest
    console.log(verb, kind, JSON.stringify(verb === 'apply' ? { ...metadata, ...spec } : metadata.name))
  }
  for (const [name, one] of Object.entries(services))
    console.log(name, JSON.stringify(Object.values(one)), describe(before, name), '→', describe(after, name))
  console.log(`held: ${after.isHeld}\n${renderPlan(planned.report, PLAIN)}`)
}

async function judgeSeeds(): Promise<void> {
  const tally: Record<string, number> = {}
  let failed = 0
  for (const seed of seeds) {
    for await (const played of playEdits(seed)) {
      const { names, findings, planned, after } = played
      const breaches = findings.filter(({ exception }) => exception === undefined)
      const words = findings.map(({ breach, exception }) => (exception ? `${breach}, excused by ${exception}` : breach))
      for (const word of [after.isHeld ? 'held' : `plan exits ${planned.code}`, ...words]) tally[word] = (tally[word] ?? 0) + 1
      for (const { breach, services } of breaches) console.log(`seed ${seed}, ${names.join(' and ')}: ${breach} for ${services}`)
      if (breaches.length > 0) failed++
      if (breaches.length > 0 && values.show) show(played)
    }
  }
  for (const word of Object.keys(tally).sort()) console.log(`${word}: ${tally[word]}`)
  console.log(`${seeds.length * EDITS_PER_SEED - failed} passed, ${failed} failed`)
  process.exitCode = Number(failed > 0)
}

if (values.digest) for (const seed of seeds) await printDigest(seed)
else await judgeSeeds()
