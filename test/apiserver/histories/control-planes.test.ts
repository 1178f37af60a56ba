/** `HISTORY_SEED=7 HISTORY_MINUTES=20` plays another history, for so long. */
import assert from 'node:assert/strict'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { whyNoLan } from '@clarion/lab/network/lane'
import { type GoawayProxy, startGoawayProxy } from '../neighbours/goaway-proxy.ts'
import { startMutator } from '../neighbours/mutator.ts'
import { playHistory } from './history.ts'
import { GOAL_MS } from './restart-judge.ts'
import { openRig, PORT, type Rig, SERVERS } from './rig.ts'

const SEED = Number(process.env.HISTORY_SEED ?? 1)
const LONG_MS = Number(process.env.HISTORY_MINUTES ?? 0) * 60_000
const FEWEST_ROUNDS = 3
const PROXY_PORT = 6444

test(`history ${SEED} of two API servers, two controllers, three speakers and their neighbours`, {
  skip: whyNoLan() ?? whyNoRouter('bird') ?? false,
  timeout: LONG_MS + 600_000,
}, async (t) => {
  const proxies: GoawayProxy[] = []
  const rig = await openRig({
    portOf: ({ name }) => (name === 'n2' ? PORT : PROXY_PORT),
    async prepare(stage) {
      await startMutator(stage)
      for (const address of SERVERS) proxies.push(await startGoawayProxy(stage, address, PROXY_PORT, PORT))
    },
  })
  t.after(() => rig.stage.end())
  const began = performance.now()
  const steps: string[] = []
  const tell = (step: string) => steps.push(`${new Date().toISOString()} ${step}`)
  const goesOn = (round: number) => round <= FEWEST_ROUNDS || performance.now() - began < LONG_MS
  const recoveriesMs = await playHistory(rig, SEED, goesOn, tell).catch((breach: unknown) => {
    throw new Error(`${String(breach)}\n${steps.slice(-12).join('\n')}\nThe logs are in ${saveLogs(rig, steps)}.`)
  })
  const [seconds, late] = [recoveriesMs.map((ms) => (ms / 1_000).toFixed(1)), recoveriesMs.filter((ms) => ms > GOAL_MS)]
  console.log(
    `The cluster was right after ${seconds.join(', ')} s; ${late.length} of these miss the goal of ${GOAL_MS / 1_000} s.`,
  )
  const refused = proxies.reduce((sum, proxy) => sum + proxy.refused, 0)
  assert.ok(refused > 0, 'the proxies have sent no GOAWAY')
  const rounds = steps.filter((step) => step.includes('round')).length
  if (LONG_MS > 0) console.log(`${rounds} rounds, ${refused} requests met a GOAWAY; the logs are in ${saveLogs(rig, steps)}`)
})

function saveLogs({ controllers, speakers }: Rig, steps: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-history-'))
  writeFileSync(join(folder, 'steps'), steps.join('\n'))
  for (const { name, lives } of [...controllers.values(), ...speakers.values()]) {
    const lines = lives.flatMap(({ log, complaints }) => [...log.lines, ...complaints.lines])
    writeFileSync(join(folder, name.replace(' ', '-')), lines.map(({ text }) => text).join('\n'))
  }
  return folder
}
