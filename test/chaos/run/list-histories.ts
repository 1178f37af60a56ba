import { readFileSync } from 'node:fs'
import { type History, parseHistory } from '../history.ts'
import { drawKind } from './draw-kind.ts'
import type { Options } from './options.ts'

/** Lists the written histories, or else draws one for each seed until the time is up. */
export function* listHistories(options: Options): Iterable<readonly [name: string, history: History]> {
  const { files, firstSeed, count, minutes, kind } = options
  for (const file of files) yield [file, parseHistory(readFileSync(file, 'utf8'))]
  if (files.length > 0) return
  const until = performance.now() + 60_000 * minutes
  for (let seed = firstSeed; seed < firstSeed + count && performance.now() < until; seed++)
    yield [`seed ${seed}`, drawKind(kind, seed)]
}
