import { CommandRefused } from '@clarion/program'
import { forTerminal } from '@clarion/program/printable'
import { CommanderError, type OptionValues } from 'commander'
import { moveOptionsBehindCommand } from './options.ts'
import { type Answer, formatAnswer } from './output/answer.ts'
import { paintFor } from './output/paint.ts'
import { type ClusterCommands, commandsAt } from './output/shell.ts'
import { makeProgram } from './program.ts'
import { MANUAL_HINT } from './publication.ts'

const CLEAR_LINE = '\r\u001b[K'

interface OutputStream {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

/** Runs one command, and returns its exit code. A CommandRefused is printed to `stderr` without a stack trace. */
export async function runCommand(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  stdout: OutputStream,
  stderr: OutputStream,
): Promise<number> {
  const [out, err] = [sanitized(stdout), sanitized(stderr)]
  let code: number = 0
  let commandOptions: OptionValues = {}
  const program = makeProgram(
    (answer: Answer, options) => {
      const { output } = options
      code = answer.code
      const text = formatAnswer(
        withClusterOptions(answer, commandsAt(options)),
        output,
        paintFor(stdout.isTTY === true, env, stdout.columns),
      )
      out.write(text)
      if (output !== 'json' && output !== 'yaml') pointToManual(text, err)
    },
    (text) => out.write(text),
    (text) => err.write(text),
    (line) => stderr.isTTY && env.TERM !== 'dumb' && stderr.write(CLEAR_LINE + forTerminal(line, false)),
  )
  program.hook('preAction', (_, command) => {
    commandOptions = command.opts()
  })
  forEachCommand(program, (command) =>
    command.exitOverride().configureOutput({ writeOut: (text) => out.write(text), writeErr: (text) => err.write(text) }),
  )
  try {
    await program.parseAsync(moveOptionsBehindCommand(argv), { from: 'user' })
    return code
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2
    if (!(error instanceof CommandRefused)) throw error
    // Suggested commands get the cluster's options, but not -n or --lb-class, because those may have caused the refusal.
    err.write(`clarion: ${commandsAt({ ...commandOptions, given: new Set() }).aim(error.message)}\n`)
    pointToManual(error.message, err)
    return error.code
  }
}

const withClusterOptions = (answer: Answer, { aim, aimAll }: ClusterCommands): Answer =>
  answer.isVerbatim ? answer : { ...answer, value: aimAll(answer.value), text: (paint) => aim(answer.text(paint)) }

/** Prints the manual's URL if the text cites a page in docs/, because the user of a published release has no such folder. */
function pointToManual(text: string, stream: OutputStream): void {
  if (MANUAL_HINT !== undefined && /\bdocs\/\S+\.md/.test(text)) stream.write(`${MANUAL_HINT}\n`)
}

/** Wraps a stream so that its text is made safe for a terminal. Any output may quote an object that somebody else wrote. */
const sanitized = (stream: OutputStream): OutputStream => ({
  write: (text) => stream.write(forTerminal(text, stream.isTTY === true)),
})

function forEachCommand(
  command: ReturnType<typeof makeProgram>,
  configure: (command: ReturnType<typeof makeProgram>) => void,
): void {
  configure(command)
  for (const child of command.commands) forEachCommand(child, configure)
}
