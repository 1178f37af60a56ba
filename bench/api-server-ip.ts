/**
 * The two recipes of docs/reference/api-server-ip.md: for how long new connections fail when a control plane dies, and whether keepalived's IP stays on
 * a node that is only strained. `--runs N` repeats each death so often, by default five times. It needs root.
 */
import { loadavg } from 'node:os'
import { parseArgs } from 'node:util'
import { summarize } from '@clarion/lab/judges/measure'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { DEATHS, type Outage } from '../test/apiserver/api-ip/control-planes.ts'
import { FAILURES, type Failure, openKeepalivedRecipe, STRAINS, whyNoKeepalived } from '../test/apiserver/api-ip/keepalived.ts'
import { openServiceRecipe, whyNoServiceRecipe } from '../test/apiserver/api-ip/service.ts'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'

const GOAL_SECONDS: Readonly<Partial<Record<Failure, number>>> = { 'power lost': 2, 'server killed': 2, 'server hangs': 5 }

const runs = Number(parseArgs({ options: { runs: { type: 'string', default: '5' } } }).values.runs)
const missing = whyNoKeepalived() ?? whyNoServiceRecipe()
if (missing !== undefined) {
  console.log(`skipped: ${missing}`)
  process.exit()
}
await continueIsolated(() => Promise.all([kubernetesBinaries(console.error), bundle()]))

const describeLoad = (): string => `load ${loadavg()[0]?.toFixed(1)}`

async function report(name: string, measure: () => Promise<Outage>, goal?: number): Promise<void> {
  const outages: Outage[] = []
  while (outages.length < runs) outages.push(await measure())
  const { p50, max } = summarize(outages.map(({ seconds }) => seconds))
  const share = Math.round(100 * summarize(outages.map((one) => one.share)).p50)
  const verdict = goal === undefined ? '' : `; goal ${goal} s: ${max <= goal ? 'met' : 'MISSED'}`
  console.log(
    `${name}: ${share} % fail for a median of ${p50.toFixed(1)} s, worst ${max.toFixed(1)} s${verdict}; ${describeLoad()}`,
  )
  console.log(`  each run: ${outages.map(({ seconds }) => seconds.toFixed(1)).join(' ')}`)
}

const lifetime = openLifetime()
try {
  const keepalived = await openKeepalivedRecipe(lifetime)
  for (const death of FAILURES) await report(`keepalived, ${death}`, () => keepalived.measure(death), GOAL_SECONDS[death])
  for (const strain of STRAINS)
    console.log(
      `keepalived, ${strain}: the IP ${(await keepalived.findMove(strain)) === undefined ? 'stays' : 'MOVES'}; ${describeLoad()}`,
    )
} finally {
  lifetime.end()
}

const service = await openServiceRecipe()
try {
  for (const death of DEATHS) await report(`Service, ${death}`, () => service.measure(death))
} finally {
  await service.site.stage.end()
}
