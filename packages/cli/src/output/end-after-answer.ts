import type { Writable } from 'node:stream'
import { debuglog } from 'node:util'

/** A command has closed everything by the time it answers, so it normally ends long before this. */
const GRACE_MS = 2_000

/**
 * Ends a command that something still holds after its answer, so that no script waits for ever. The time begins when the reader has taken
 * the whole answer, because a pager can take minutes.
 */
export function endAfterAnswer(answer: Writable, complaints: Writable, end: () => void): void {
  const giveUp = (): void => {
    // A merely slow process gets here too, so only NODE_DEBUG=clarion names what holds it.
    if (!debuglog('clarion').enabled) return void complaints.write('', end)
    const open = [...new Set(process.getActiveResourcesInfo())].join(', ')
    complaints.write(`clarion: the answer is complete, so the command ends without waiting for ${open}.\n`, end)
  }
  const wait = (): void => void setTimeout(giveUp, GRACE_MS).unref()
  if (answer.writableLength > 0) answer.write('', wait)
  else wait()
}
