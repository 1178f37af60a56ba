/** Starts stall-watch.ts. With its records, a bound on time can leave out what a busy machine has added (../judges/discount-stalls.ts). */
import { join } from 'node:path'
import type { Lifetime } from '../machine/lifetime.ts'
import { nodeProgram, type Program, start } from '../machine/processes.ts'

const WAIT = { within: 60_000 }

/** Both ends are milliseconds since the epoch. */
export interface Span {
  readonly from: number
  readonly until: number
}

export interface Stall extends Span {
  /** The program that has waited for a core. It is undefined if the whole machine has stalled. */
  readonly pid: number | undefined
}

export interface StallWatch {
  readonly program: Program
  /** Records the stalls of this program from now on. Call it when the program has started, because a start waits for cores all the time. */
  follow(program: Pick<Program, 'pid'>): void
  /** Resolves with all stalls that have ended by now. */
  read(): Promise<readonly Stall[]>
}

export async function watchStalls(lifetime: Lifetime): Promise<StallWatch> {
  const words = nodeProgram(join(import.meta.dirname, 'stall-watch.ts'), [])
  const program = start({ name: 'stall-watch', urgent: true, ...words }, lifetime)
  await program.log.message('watching', WAIT)
  let flushes = 0
  return {
    program,
    follow: ({ pid }) => program.tell(`follow ${pid}`),
    async read() {
      const n = flushes++
      program.tell(`flush ${n}`)
      await program.log.message('flushed', WAIT, (fields) => fields.n === n)
      return program.log.lines.flatMap(({ fields: { msg, from, until, pid } }) =>
        msg === 'stall' ? { from: Number(from), until: Number(until), pid: typeof pid === 'number' ? pid : undefined } : [],
      )
    },
  }
}
