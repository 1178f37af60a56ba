/** An Answer is the result of a command: its data, its rendering as text, and its exit code. */

import type { Paint } from './paint.ts'
import { writeYaml } from './yaml.ts'

export const FORMATS = ['table', 'wide', 'json', 'yaml'] as const
export type Format = (typeof FORMATS)[number]

export interface Answer {
  /** The data that `-o json` and `-o yaml` print. Scripts rely on it, so fields may be added, but not renamed or removed. */
  readonly value: unknown
  readonly text: (paint: Paint) => string
  /** 0: everything is fine. 1: a script should stop at this answer. 130: Ctrl-C has ended the command, as in a shell. */
  readonly code: 0 | 1 | 130
  /**
   * Normally, commands that the answer suggests get the user's --context and similar options (shell.ts). Set this to print the
   * answer unchanged, because it is a document or has these options already.
   */
  readonly isVerbatim?: boolean
}

export function formatAnswer({ value, text }: Answer, format: Format, paint: Paint): string {
  if (format === 'json') return `${JSON.stringify(value, undefined, 2)}\n`
  if (format === 'yaml') return writeYaml(JSON.parse(JSON.stringify(value)), { aliasDuplicateObjects: false })
  return `${text(paint).trimEnd()}\n`
}
