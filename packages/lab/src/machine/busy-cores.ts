import { availableParallelism } from 'node:os'
import type { Lifetime } from './lifetime.ts'
import { start } from './processes.ts'

/** Starts one busy loop for each core. The returned function ends them. */
export function occupyCores(lifetime: Lifetime): () => Promise<unknown> {
  const loops = Array.from({ length: availableParallelism() }, (_, i) =>
    start({ name: `busy loop ${i + 1}`, inside: ['setsid'], command: 'sh', args: ['-c', 'while :; do :; done'] }, lifetime),
  )
  return () => Promise.all(loops.map((loop) => loop.kill()))
}
