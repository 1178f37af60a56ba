/**
 * Logs of both programs: one JSON object per line on stdout with MetalLB's keys (ts, level, caller, msg, then the context),
 * its levels, and a bound on how often one message is printed.
 */
import { type Logger as Pino, pino } from 'pino'
import { forTerminal } from '../printable.ts'
import { createLimit } from './limit.ts'

/** The values of `--log-level`. */
export const LOG_LEVELS = ['all', 'debug', 'info', 'warn', 'error', 'none'] as const
export type LogLevel = (typeof LOG_LEVELS)[number]

export type Severity = 'debug' | 'info' | 'warn' | 'error'
/** The structured fields of a log line. They must not contain secrets. */
export type Fields = Readonly<Record<string, unknown>>
export type Log = Readonly<Record<Severity, (msg: string, fields?: Fields) => void>>

const PINO_LEVEL: Readonly<Record<LogLevel, string>> = {
  all: 'trace',
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  error: 'error',
  none: 'silent',
}

/**
 * The rate limit for lines with the same message. After some were dropped, the next line has their number in the field
 * `suppressed`.
 */
const BURST_LINES = 200
const LINES_PER_SECOND = 20

/** Creates a log. `caller` names the part of the program, where MetalLB prints a file and a line. */
export function createLog(caller: string, level: LogLevel, now: () => number, write?: (line: string) => void): Log {
  const options = {
    level: PINO_LEVEL[level],
    base: { caller },
    messageKey: 'msg',
    timestamp: () => `,"ts":"${new Date().toISOString()}"`,
    formatters: { level: (label: string) => ({ level: label }) },
  }
  const destination = write === undefined ? pino.destination({ dest: 1, sync: true }) : { write }
  // JSON leaves some characters that a terminal obeys, such as U+202E.
  const logger: Pino = pino(options, { write: (line) => void destination.write(forTerminal(line, false)) })
  const limit = createLimit(BURST_LINES, LINES_PER_SECOND)
  const createMethod =
    (severity: Severity) =>
    (msg: string, fields: Fields = {}) => {
      if (!logger.isLevelEnabled(severity)) return
      const suppressed = limit(msg, now())
      if (suppressed === undefined) return
      logger[severity](suppressed > 0 ? { ...fields, suppressed } : fields, msg)
    }
  return { debug: createMethod('debug'), info: createMethod('info'), warn: createMethod('warn'), error: createMethod('error') }
}
