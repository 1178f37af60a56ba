/** The published figures are tracked files, so only a run with `--save` replaces them. */
import { writeFileSync } from 'node:fs'

/** main.ts sets this variable, and so the option reaches every process of a benchmark. */
export const SAVE_VARIABLE = 'CLARION_BENCH_SAVE'

export function saveIfAsked(file: string, text: string): void {
  if (process.env[SAVE_VARIABLE] === 'true') writeFileSync(file, text)
}
