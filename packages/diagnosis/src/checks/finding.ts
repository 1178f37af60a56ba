/** The result of a check. */

/**
 * Only a problem changes the exit code, and run-checks.ts decides whether the problem of a check keeps that level. A warning may be
 * intended, or harmless. A note is no fault. A skipped check was not possible from here, and the message has the reason.
 */
export type Level = 'ok' | 'note' | 'warning' | 'problem' | 'skipped'

export interface Words {
  readonly message: string
  readonly remedy: string
}

export interface Finding {
  readonly level: Level
  readonly message: string
  /** Every problem and every warning has one. */
  readonly remedy: string | null
  /** The subject. `explain` shows the findings about its Service and that Service's addresses, and the page links to the subject. */
  readonly name?: string
  readonly is?: 'service' | 'node' | 'peer' | 'address'
  /** The symptom of the subject, such as "not announced". Under a cause, `doctor` prints only this. */
  readonly state?: string
  readonly since?: string | null
  /** The name of the reason in docs/reference/reasons.md, if it has one. */
  readonly why?: string
  /** It replaces "name: state: message" in the output of `doctor`. */
  readonly line?: string
  /** Findings with the same likeness share a line, although their words differ. */
  readonly likeness?: string
}

export const ok = (message: string): Finding => ({ level: 'ok', message, remedy: null })
export const skipped = (message: string): Finding => ({ level: 'skipped', message, remedy: null })
export const note = (message: string, remedy: string | null = null): Finding => ({ level: 'note', message, remedy })
export const warning = (message: string, remedy: string): Finding => ({ level: 'warning', message, remedy })
export const problem = (message: string, remedy: string): Finding => ({ level: 'problem', message, remedy })

export const isProblem = ({ level }: Pick<Finding, 'level'>): boolean => level === 'problem'
