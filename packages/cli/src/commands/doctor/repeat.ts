/** The loop of `doctor --wait`. */
import { type Backoff, type Clock, CommandRefused, doubledMs, pause, systemClock } from '@clarion/program'

const BACKOFF: Backoff = { first: 1_000, longest: 5_000 }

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
  for (let pauses = 0; clock.now() < deadline; pauses++) {
    const outcome = await round(false).catch((error: unknown) => {
      if (error instanceof CommandRefused) return { obstacle: error.message }
      throw error
    })
    if ('result' in outcome && outcome.obstacle === undefined) return outcome.result
    if (outcome.obstacle !== lastObstacle) warn(`Waiting: ${outcome.obstacle}\n`)
    lastObstacle = outcome.obstacle
    await pause(Math.max(0, Math.min(doubledMs(pauses, BACKOFF), deadline - clock.now())), clock)
  }
  return (await round(true)).result
}
