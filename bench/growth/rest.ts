import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Program } from '@clarion/lab/machine/processes'
import { exactCpuMs } from '@clarion/lab/machine/usage'
import type { SimApiServer } from '@clarion/lab/sim/api/server'

const STEP_MS = 100
export const MAX_BUSY_MS = 120_000
/** A program that uses less of a core is at rest. */
const RESTING_SHARE = 0.1

/** Waits for `minMs`, and then until the API server gets no writes and the program rests. */
export async function awaitRest(server: SimApiServer, program: Program, minMs: number): Promise<void> {
  await sleep(minMs)
  for (const deadline = performance.now() + MAX_BUSY_MS; performance.now() < deadline; ) {
    const [version, cpuMs] = [server.version, exactCpuMs(program)]
    await sleep(STEP_MS)
    if (server.version === version && exactCpuMs(program) - cpuMs < RESTING_SHARE * STEP_MS) return
  }
  assert.fail(`${program.name} does not come to rest`)
}
