/**
 * Flags and environment as a table: each flag is read once, parsed into a typed value or refused in one sentence. Go's spellings are
 * accepted (`-name value`, `--name=value`, `--bool`, `--bool=false`), because MetalLB's manifests use them.
 */
import { Command, CommanderError, Option } from 'commander'

export interface Flag<T> {
  /** The environment variable that is read if the flag is missing. */
  readonly env?: string
  readonly default: T
  /** Returns the value, or throws a FlagRefused with the reason. */
  readonly parse: (text: string) => T
  readonly about: string
  /** Accepted for MetalLB's manifests; why it does nothing here. */
  readonly noEffect?: string
  /** Another flag that must be set or true; otherwise this one has no effect, and causes a warning. */
  readonly needs?: string
  /** Its name is no flag: only the environment sets it. */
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

/** As Go's strconv.ParseBool reads them. */
const TRUE: readonly string[] = ['1', 't', 'T', 'true', 'True', 'TRUE']
const FALSE: readonly string[] = ['0', 'f', 'F', 'false', 'False', 'FALSE']

export function boolean(value: string): boolean {
  if (TRUE.includes(value)) return true
  if (FALSE.includes(value)) return false
  throw new FlagRefused('must be true or false')
}

/** `argv` without the program's own name; --version prints `version`. */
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
    command.parse(argv.map(goSpelling), { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    const said = printed.join('').trim()
    return error.exitCode === 0 ? { exit: 0, text: said } : { exit: 2, text: `${program}: ${said.replace(/^error: /, '')}` }
  }
  return readAll(program, flags, command.opts(), env)
}

/** Go's flag package accepts one dash instead of two. */
const goSpelling = (arg: string): string => (/^-[a-z][a-z0-9-]+(=|$)/.test(arg) ? `-${arg}` : arg)

const camel = (name: string): string => name.replace(/-([a-z0-9])/g, (_, c: string) => c.toUpperCase())

function readAll<F extends Readonly<Record<string, Flag<unknown>>>>(
  program: string,
  flags: F,
  given: Readonly<Record<string, unknown>>,
  env: Readonly<Record<string, string | undefined>>,
): Parsed<F> {
  const values: Record<string, unknown> = {}
  const used: (readonly [called: string, flag: Flag<unknown>])[] = []
  for (const [name, flag] of Object.entries(flags)) {
    const onLine = given[camel(name)]
    const fromEnv = flag.env === undefined || env[flag.env] === '' ? undefined : env[flag.env]
    const written = onLine === true ? 'true' : onLine === undefined ? fromEnv : String(onLine)
    if (written === undefined) {
      values[name] = flag.default
      continue
    }
    const called = onLine === undefined ? `environment variable ${flag.env}` : `flag --${name}`
    try {
      values[name] = flag.parse(written)
    } catch (error) {
      if (!(error instanceof FlagRefused)) throw error
      return { exit: 2, text: `${program}: ${called}: ${error.message}, not ${JSON.stringify(written)}` }
    }
    used.push([called, flag])
  }
  const warnings = used.flatMap(([called, { noEffect, needs }]) => {
    if (noEffect !== undefined) return `${called} has no effect: ${noEffect}`
    return needs === undefined || values[needs] ? [] : `${called} has no effect without --${needs}`
  })
  return { values: values as ValuesOf<F>, warnings }
}
