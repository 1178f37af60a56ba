/** Reads the arguments of an npm script. */
import { type ParseArgsConfig, parseArgs } from 'node:util'

/** Prints the usage and ends the program if its arguments ask for help. */
export function answerHelp(usage: string): void {
  if (!process.argv.includes('--help') && !process.argv.includes('-h')) return
  console.log(`Usage: ${usage}`)
  process.exit(0)
}

/** Parses the arguments as `parseArgs` does. It answers `--help`, and ends the program with code 2 at an option that it does not know. */
export function readArguments<Config extends ParseArgsConfig>(
  usage: string,
  config: Config,
): ReturnType<typeof parseArgs<Config>> {
  answerHelp(usage)
  try {
    return parseArgs(config)
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\nUsage: ${usage}`)
    process.exit(2)
  }
}
