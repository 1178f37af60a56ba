import type { Writable } from 'node:stream'
import { debuglog } from 'node:util'

/** How long the process may live after its output. A command has closed its connections by then, so it normally exits at once. */
const GRACE_MS = 2_000

/**
 * Ends the process if an open handle keeps it alive after its output, so that no script waits for ever. The timer starts only
 * when stdout is flushed, because a pager can take minutes to read it.
 */
export function endAfterAnswer(stdout: Writable, stderr: Writable, exit: () => void): void {
  const giveUp = (): void => {
    // A process that is merely slow gets here too, so the open handles are reported only with NODE_DEBUG=clarion.
    if (!debuglog('clarion').enabled) return void stderr.write('', exit)
    const handles = [...new Set(process.getActiveResourcesInfo())].join(', ')
    stderr.write(`clarion: the answer is complete, so the command ends without waiting for ${handles}.\n`, exit)
  }
  const startTimer = (): void => void setTimeout(giveUp, GRACE_MS).unref()
  if (stdout.writableLength > 0) stdout.write('', startTimer)
  else startTimer()
}
