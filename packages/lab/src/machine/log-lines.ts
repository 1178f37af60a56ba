/** One line a program wrote. Lines that are no JSON object are kept as text. */
export interface LogLine {
  /** The time of reading, in milliseconds since the epoch. */
  readonly at: number
  readonly text: string
  readonly fields: Readonly<Record<string, unknown>>
}

/** The options for waiting for a line. */
export interface Wait {
  /** A description of the expected line, for the error message. */
  readonly what: string
  /** The timeout in milliseconds. */
  readonly within: number
  /** The index of the first line that counts, from `mark()`. By default all earlier lines count. */
  readonly since?: number
}

/** Collects a program's output as lines, and lets tests wait for a certain line. */
export class LogLines {
  readonly lines: LogLine[] = []
  readonly #name: string
  readonly #waiters = new Set<() => void>()
  #ended: string | undefined
  #partialLine = ''

  /** `name` identifies the program in error messages. */
  constructor(name: string) {
    this.#name = name
  }

  /** Accepts output in pieces of any size. */
  feed(piece: string, at: number): void {
    const texts = (this.#partialLine + piece).split('\n')
    this.#partialLine = texts.pop() ?? ''
    for (const text of texts) if (text !== '') this.lines.push({ at, text, fields: fieldsOf(text) })
    this.#wake()
  }

  /** No line will come any more; waiting callers get the reason `how`. */
  end(how: string): void {
    this.feed(this.#partialLine === '' ? '' : '\n', this.lines.at(-1)?.at ?? 0)
    this.#ended = how
    this.#wake()
  }

  /** The index of the next line. */
  mark(): number {
    return this.lines.length
  }

  /**
   * Resolves with the first line that `wanted` accepts, also an old one. Rejects after the time limit or the program's end, with the lines
   * that came instead.
   */
  waitFor(wanted: (line: LogLine) => boolean, { what, within, since = 0 }: Wait): Promise<LogLine> {
    let next = since
    return new Promise((resolve, reject) => {
      const settle = (settled: () => void) => {
        this.#waiters.delete(checkNewLines)
        clearTimeout(timer)
        settled()
      }
      const checkNewLines = () => {
        for (; next < this.lines.length; next++) {
          const line = this.lines[next]
          if (line !== undefined && wanted(line)) return settle(() => resolve(line))
        }
        const ended = this.#ended
        if (ended !== undefined) settle(() => reject(this.#failure(`it ${ended} before`, what, since)))
      }
      const timer = setTimeout(() => settle(() => reject(this.#failure(`not within ${within} ms`, what, since))), within)
      this.#waiters.add(checkNewLines)
      checkNewLines()
    })
  }

  /** Waits for the first line whose field `msg` is this message, and whose fields pass `also`. */
  message(msg: string, wait: Omit<Wait, 'what'>, also: (fields: LogLine['fields']) => boolean = () => true): Promise<LogLine> {
    return this.waitFor((line) => line.fields.msg === msg && also(line.fields), { what: `"${msg}"`, ...wait })
  }

  #wake() {
    for (const checkNewLines of [...this.#waiters]) checkNewLines()
  }

  #failure(how: string, what: string, since: number): Error {
    const seen = this.lines
      .slice(since)
      .slice(-20)
      .map((line) => `  ${line.text}`)
    return new Error(
      `${this.#name}: waited for ${what}: ${how}. ${seen.length === 0 ? 'It wrote nothing.' : `It wrote:\n${seen.join('\n')}`}`,
    )
  }
}

function fieldsOf(text: string): LogLine['fields'] {
  if (!text.startsWith('{')) return {}
  try {
    const value: unknown = JSON.parse(text)
    return isRecord(value) ? value : {}
  } catch {
    return {}
  }
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
