/** The options that the commands share, and parsers for their values. */

import { parseDuration } from '@clarion/core'
import { type ClusterOptions, DEFAULT_HEALTH_PORT, USUAL_NAMESPACE } from '@clarion/diagnosis'
import { type ClusterLocation, clusterLocation, FlagRefused } from '@clarion/program'
import { Command, InvalidArgumentError, Option } from 'commander'
import { FORMATS, type Format } from './output/answer.ts'

export interface CommonOptions extends ClusterOptions {
  readonly output: Format
}

export interface ConnectOptions extends CommonOptions {
  readonly connect: boolean
}

/** Adapts a parser for commander: a FlagRefused becomes commander's usage error. */
export function parsed<T>(parse: (text: string) => T): (text: string) => T {
  return (text) => {
    try {
      return parse(text)
    } catch (error) {
      throw error instanceof FlagRefused ? new InvalidArgumentError(`It ${error.message}.`) : error
    }
  }
}

function parsePort(text: string): number {
  const n = Number(text)
  if (!/^\d+$/.test(text) || n < 1 || n > 65_535) throw new FlagRefused('must be a port, 1 to 65535')
  return n
}

/** Parses a port to listen on, where 0 means any free port. */
export const listenPort = (text: string): number => (text === '0' ? 0 : parsePort(text))

export const numberOf =
  (unit: string, max: number) =>
  (text: string): number => {
    const n = Number(text)
    if (!/^\d+$/.test(text) || n < 1 || n > max) throw new FlagRefused(`must be a number of ${unit}, 1 to ${max}`)
    return n
  }

/** Returns milliseconds. */
export function duration(text: string): number {
  const ms = parseDuration(text)
  if (ms === undefined || ms < 0) throw new FlagRefused('must be a duration, such as 90s or 5m')
  return ms
}

export const SHARED_OPTIONS = 'Shared options:'

export function addCommonOptions(command: Command, formats: readonly string[] = FORMATS): Command {
  const output = new Option('-o, --output <format>', 'output format').choices(formats).default('table')
  return addClusterOptions(command.addOption(output.helpGroup(SHARED_OPTIONS)))
}

export function addClusterOptions(command: Command): Command {
  const defaultLocation: ClusterLocation = { at: 'api' }
  const namespaceHelp = `Clarion’s namespace${command.getOptionValue('acceptsServiceNamespace') ? ', or that of Services' : ''}`
  const visibleOptions = [
    new Option('--cluster <home>', 'api, or folder:PATH for a folder of manifests')
      .default(defaultLocation, 'api')
      .argParser(parsed(clusterLocation)),
    new Option('--kubeconfig <file>', 'kubeconfig file (default: KUBECONFIG, ~/.kube/config, the pod’s own account)'),
    new Option('--context <name>', 'context of the kubeconfig'),
    new Option('-n, --namespace <name>', namespaceHelp).default(USUAL_NAMESPACE),
  ]
  if (command.getOptionValue('acceptsServiceNamespace'))
    visibleOptions.push(new Option('-A, --all-namespaces', 'the Services of all namespaces, even with -n'))
  const ignoreExclude = new Option('--ignore-exclude-lb', 'the speakers run with --ignore-exclude-lb').default(false)
  ignoreExclude.attributeName = () => 'ignoreExcludeLB' // commander would name it ignoreExcludeLb.
  const hiddenOptions = [
    new Option('--lb-class <name>', 'the --lb-class of the controller and the speakers'),
    ignoreExclude,
    new Option('--speaker-labels <selector>', 'label selector of the speakers’ pods').default('app=metallb,component=speaker'),
    new Option('--health-port <port>', 'the speakers’ --health-probe-port')
      .default(DEFAULT_HEALTH_PORT)
      .argParser(parsed(parsePort)),
    new Option(
      '--speaker-sockets <folder>',
      'with --cluster folder: Unix sockets NODE.sock that lead to the speakers’ health ports',
    ),
  ]
  for (const option of visibleOptions) command.addOption(option.helpGroup(SHARED_OPTIONS))
  for (const option of hiddenOptions) command.addOption(option.hideHelp())
  return command.hook('preAction', noteGivenOptions)
}

/**
 * Lets the command's -n also name a namespace of Services, and enables -A. Call this before addCommonOptions or
 * addClusterOptions.
 */
export const acceptServiceNamespace = (command: Command): Command => command.setOptionValue('acceptsServiceNamespace', true)

/**
 * Turns `-n shop pools` into `pools -n shop`. kubectl's users expect both to work, but commander accepts a subcommand's options
 * only after its name.
 */
export function moveOptionsBehindCommand(argv: readonly string[]): readonly string[] {
  const { options } = addCommonOptions(new Command())
  let commandIndex = 0
  for (let word = argv[commandIndex]; word?.startsWith('-'); word = argv[commandIndex]) {
    const flag = /^(--[^=]+|-.)/.exec(word)?.[0]
    const option = options.find(({ long, short }) => flag !== undefined && (long === flag || short === flag))
    if (option === undefined) return argv
    commandIndex += option.required && word === flag ? 2 : 1
  }
  return [...argv.slice(commandIndex, commandIndex + 1), ...argv.slice(0, commandIndex), ...argv.slice(commandIndex + 1)]
}

/** Records in `given` which options the user has typed. Others may be replaced by the settings of the installed pods. */
function noteGivenOptions(command: Command): void {
  const given = Object.keys(command.opts()).filter((name) => command.getOptionValueSource(name) === 'cli')
  command.setOptionValue('given', new Set(given))
  command.setOptionValue('lbClass', command.getOptionValue('lbClass') || undefined) // `--lb-class=` means no class.
}
