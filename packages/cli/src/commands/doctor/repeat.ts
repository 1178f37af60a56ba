/** The loop of `doctor --wait`. */
import { type Clock, CommandRefused, systemClock } from '@clarion/program'

const FIRST_PAUSE_MS = 1_000
const MAX_PAUSE_MS = 5_000

/** Runs the checks once. `obstacle` says why the installation is not healthy yet. */
type Round<T> = (isLast: boolean) => Promise<{ readonly result: T; readonly obstacle: string | undefined }>

/**
 * Repeats `round` with backoff until it finds no obstacle. The last round begins at the deadline. Before that, a cluster that
 * cannot be read is retried too, because its CRDs may still be being installed.
 */
export async function repeatUntilHealthy<T>(
  timeoutMs: number,
  warn: (text: string) => void,
  round: Round<T>,
  clock: Pick<Clock, 'now' | 'after'> = systemClock,
): Promise<T> {
  const deadline = clock.now() + timeoutMs
  let lastObstacle: string | undefined
  for (let pause = FIRST_PAUSE_MS; clock.now() < deadline; pause = Math.min(2 * pause, MAX_PAUSE_MS)) {
    const outcome = await round(false).catch((error: unknown) => {
      if (error instanceof CommandRefused) return { obstacle: error.message }
      throw error
    })
    if ('result' in outcome && outcome.obstacle === undefined) return outcome.result
    if (outcome.obstacle !== lastObstacle) warn(`Waiting: ${outcome.obstacle}\n`)
    lastObstacle = outcome.obstacle
    await new Promise<void>((resolve) => clock.after(Math.max(0, Math.min(pause, deadline - clock.now())), resolve))
  }
  return (await round(true)).result
}
