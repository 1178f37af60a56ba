/** Colours the output on a terminal, unless NO_COLOR is set or TERM is `dumb`. */
import { createColors } from 'picocolors'

export interface Paint {
  readonly good: (text: string) => string
  readonly bad: (text: string) => string
  readonly dim: (text: string) => string
  readonly strong: (text: string) => string
  /** The width of the terminal. It is undefined for a pipe, where lines are not wrapped, so that grep finds them whole. */
  readonly columns?: number | undefined
}

export function paintFor(isTerminal: boolean, env: NodeJS.ProcessEnv, columns?: number): Paint {
  const { green: good, red: bad, dim, bold: strong } = createColors(isTerminal && !env.NO_COLOR && env.TERM !== 'dumb')
  return { good, bad, dim, strong, columns: columns || undefined }
}

const same = (text: string) => text
export const PLAIN: Paint = { good: same, bad: same, dim: same, strong: same }
