import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Program } from '@clarion/lab/machine/processes'
import { exactCpuMs } from '@clarion/lab/machine/usage'
import type { SimApiServer } from '@clarion/lab/sim/api/server'

const STEP_MS = 100
export const MAX_BUSY_MS = 300_000
/** A program that uses less of a core is at rest. */
const RESTING_SHARE = 0.1

/** Waits for `minMs`, and then until the API server has got no writes for `quietMs`, and the program has rested meanwhile. */
export async function awaitRest(server: SimApiServer, program: Program, minMs: number, quietMs = STEP_MS): Promise<void> {
  await sleep(minMs)
  for (const deadline = performance.now() + MAX_BUSY_MS; performance.now() < deadline; ) {
    const [version, cpuMs] = [server.version, exactCpuMs(program)]
    await sleep(quietMs)
    const isResting = exactCpuMs(program) - cpuMs < RESTING_SHARE * quietMs && !isRunnable(program)
    if (server.version === version && isResting) return
  }
  assert.fail(`${program.name} does not come to rest`)
}

/** On a busy machine, a program that has work to do may get no CPU time. */
function isRunnable({ pid }: Program): boolean {
  return readFileSync(`/proc/${pid}/status`, 'utf8').includes('State:\tR')
}
