import { inspect } from 'node:util'
import type { Breach } from '../judge-answers.ts'

/**
 * Reads the breaches of a play, up to the first one for which `isLast` is true. An exception of a simulated speaker would end the real
 * one, so it is a breach too. Only one play may run at a time in a thread, because an unhandled rejection does not name its play.
 */
export async function collectBreaches(
  play: AsyncIterable<Breach>,
  isLast: (breach: Breach) => boolean = () => false,
): Promise<readonly Breach[]> {
  const thrown: unknown[] = []
  const note = (error: unknown): void => void thrown.push(error)
  process.on('unhandledRejection', note)
  const breaches: Breach[] = []
  try {
    for await (const breach of play) {
      breaches.push(breach)
      if (isLast(breach)) break
    }
  } catch (error) {
    note(error)
  }
  process.off('unhandledRejection', note)
  if (thrown.length === 0) return breaches
  return [{ kind: 'Exception', text: inspect(thrown[0]).split(/\n\s*/, 5).join(' ') }]
}
