/** The result of a check. */

/**
 * Only a problem changes the exit code. run-checks.ts lowers a problem to a warning if no observed failure confirms it. A warning
 * may be intended, or harmless. A note is no fault. A skipped check has no result, and the message has the reason.
 */
export type Level = 'ok' | 'note' | 'warning' | 'problem' | 'skipped'

/** The text of a fault: what is wrong, and how to fix it. */
export interface Words {
  readonly message: string
  readonly remedy: string
}

export interface Finding {
  readonly level: Level
  readonly message: string
  /** How to fix it. Every problem and every warning has a remedy. */
  readonly remedy: string | null
  /**
   * The name of the object that the finding is about: its "subject". `explain` shows the findings about its Service and that
   * Service's IPs, and the web page links to the subject.
   */
  readonly name?: string
  /** The type of the subject. */
  readonly is?: 'service' | 'node' | 'peer' | 'address'
  /** The symptom, such as "not announced". If another finding explains this one, `doctor` prints it in place of the message. */
  readonly state?: string
  /** When the symptom began, in RFC 3339. */
  readonly since?: string | null
  /** The name of the reason, if it has one, such as those in docs/reference/reasons.md. */
  readonly why?: string
  /** A complete line that `doctor` prints in place of "name: state: message", unless another finding explains this one. */
  readonly line?: string
  /**
   * `doctor` merges the findings of one entry in `CHECKS` that have the same level and key, even if their messages differ. The
   * key is ignored for a finding that another one explains.
   */
  readonly groupKey?: string
}

export const ok = (message: string): Finding => ({ level: 'ok', message, remedy: null })
export const skipped = (message: string): Finding => ({ level: 'skipped', message, remedy: null })
export const note = (message: string, remedy: string | null = null): Finding => ({ level: 'note', message, remedy })
export const warning = (message: string, remedy: string): Finding => ({ level: 'warning', message, remedy })
export const problem = (message: string, remedy: string): Finding => ({ level: 'problem', message, remedy })

export const isProblem = ({ level }: Pick<Finding, 'level'>): boolean => level === 'problem'
