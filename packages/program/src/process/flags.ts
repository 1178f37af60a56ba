/**
 * Parses flags and environment variables from a table of definitions, into typed values or a short error. Go's spellings are
 * accepted (`-name value`, `--name=value`, `--bool`, `--bool=false`), because MetalLB's manifests use them.
 */
import { Command, CommanderError, Option } from 'commander'

export interface Flag<T> {
  /** The environment variable that is read if the flag is missing. */
  readonly env?: string
  readonly default: T
  /** Returns the value, or throws a FlagRefused with the reason. */
  readonly parse: (text: string) => T
  /** The help text. */
  readonly about: string
  /** Set on a flag that is accepted only for MetalLB's manifests. It says why the flag does nothing here. */
  readonly noEffect?: string
  /** Another flag that must be set or true; otherwise this one has no effect, and causes a warning. */
  readonly needs?: string
  /** The setting has no command-line flag, only its environment variable. */
  readonly onlyEnv?: true
}

export class FlagRefused extends Error {}

/** The values of a table of flags. */
export type ValuesOf<F> = { readonly [K in keyof F]: F[K] extends Flag<infer T> ? T : never }

/** The flags of the command line; or a text to print instead of running (help, version, a refusal) and the exit code. */
export type ParsedValues<V> =
  { readonly values: V; readonly warnings: readonly string[] } | { readonly exit: 0 | 2; readonly text: string }

export type Parsed<F> = ParsedValues<ValuesOf<F>>

export const text = (value: string): string => value

export function oneOf<T extends string>(...words: readonly T[]): (value: string) => T {
  return (value) => {
    const word = words.find((w) => w === value)
    if (word === undefined) throw new FlagRefused(`must be one of ${words.join(', ')}`)
    return word
  }
}

export function integer(min: number, max: number): (value: string) => number {
  return (value) => {
    const n = Number(value)
    if (!/^[0-9]+$/.test(value) || n < min || n > max) throw new FlagRefused(`must be a whole number from ${min} to ${max}`)
    return n
  }
}

/** The spellings that Go's strconv.ParseBool accepts. */
const TRUE: readonly string[] = ['1', 't', 'T', 'true', 'True', 'TRUE']
const FALSE: readonly string[] = ['0', 'f', 'F', 'false', 'False', 'FALSE']

export function boolean(value: string): boolean {
  if (TRUE.includes(value)) return true
  if (FALSE.includes(value)) return false
  throw new FlagRefused('must be true or false')
}

/**
 * Parses `argv`, which must not include the program's name. It neither prints nor exits: help, version and errors are returned as
 * text.
 */
export function parseFlags<F extends Readonly<Record<string, Flag<unknown>>>>(
  program: string,
  version: string,
  flags: F,
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Parsed<F> {
  const printed: string[] = []
  const command = new Command(program).version(version, '--version').exitOverride().allowExcessArguments(false)
  command.configureOutput({ writeOut: (s) => printed.push(s), writeErr: (s) => printed.push(s) })
  for (const [name, flag] of Object.entries(flags)) {
    if (flag.onlyEnv) continue
    command.addOption(new Option(`--${name} ${flag.parse === boolean ? '[value]' : '<value>'}`, flag.about))
  }
  try {
    command.parse(withTwoDashes(argv, command), { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    const output = printed.join('').trim()
    return error.exitCode === 0 ? { exit: 0, text: output } : { exit: 2, text: `${program}: ${output.replace(/^error: /, '')}` }
  }
  return resolveValues(program, flags, command.opts(), env)
}

/** Turns `-name` into `--name`, because Go's flag package accepts both. A flag's value stays as it is, even if it has a dash. */
function withTwoDashes(argv: readonly string[], { options }: Command): readonly string[] {
  let isValue = false
  return argv.map((arg) => {
    const word = !isValue && /^-[a-z][a-z0-9-]+(=|$)/.test(arg) ? `-${arg}` : arg
    isValue = !isValue && options.some(({ long, required }) => required && long === word)
    return word
  })
}

const toCamelCase = (name: string): string => name.replace(/-([a-z0-9])/g, (_, c: string) => c.toUpperCase())

function resolveValues<F extends Readonly<Record<string, Flag<unknown>>>>(
  program: string,
  flags: F,
  options: Readonly<Record<string, unknown>>,
  env: Readonly<Record<string, string | undefined>>,
): Parsed<F> {
  const values: Record<string, unknown> = {}
  const usedFlags: (readonly [called: string, flag: Flag<unknown>])[] = []
  for (const [name, flag] of Object.entries(flags)) {
    const fromArgs = options[toCamelCase(name)]
    const fromEnv = flag.env === undefined || env[flag.env] === '' ? undefined : env[flag.env]
    const rawValue = fromArgs === undefined ? fromEnv : String(fromArgs)
    if (rawValue === undefined) {
      values[name] = flag.default
      continue
    }
    const source = fromArgs === undefined ? `environment variable ${flag.env}` : `flag --${name}`
    try {
      values[name] = flag.parse(rawValue)
    } catch (error) {
      if (!(error instanceof FlagRefused)) throw error
      return { exit: 2, text: `${program}: ${source}: ${error.message}, not ${JSON.stringify(rawValue)}` }
    }
    usedFlags.push([source, flag])
  }
  const warnings = usedFlags.flatMap(([source, { noEffect, needs }]) => {
    if (noEffect !== undefined) return `${source} has no effect: ${noEffect}`
    return needs === undefined || values[needs] ? [] : `${source} has no effect without --${needs}`
  })
  return { values: values as ValuesOf<F>, warnings }
}
