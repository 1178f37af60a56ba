/** Runs a long-lived program until SIGTERM or SIGINT, and exits. An expected error prints one line, and a bug prints its stack. */

import { systemClock } from '../clock.ts'
import { describeFatal } from '../error-of.ts'
import { collectWhenCalm, mainHeap } from './calm.ts'
import type { ParsedValues } from './flags.ts'
import { ignoreDebugSignal } from './ignore-debug-signal.ts'

export async function runProgram<V>(
  parsed: ParsedValues<V>,
  run: (flags: V, warnings: readonly string[], stop: AbortSignal) => Promise<void>,
): Promise<never> {
  ignoreDebugSignal()
  if ('exit' in parsed) {
    const out = parsed.exit === 0 ? process.stdout : process.stderr
    out.write(`${parsed.text}\n`)
    process.exit(parsed.exit)
  }
  collectWhenCalm(mainHeap(), systemClock)
  const stop = new AbortController()
  process.once('SIGTERM', () => stop.abort())
  process.once('SIGINT', () => stop.abort())
  try {
    await run(parsed.values, parsed.warnings, stop.signal)
    process.exit(0)
  } catch (error) {
    process.stderr.write(`${describeFatal(error)}\n`)
    process.exit(1)
  }
}
