/** Options that every command has. */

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

/** The option parser's text for a refused value. */
export function parsed<T>(parse: (text: string) => T): (text: string) => T {
  return (text) => {
    try {
      return parse(text)
    } catch (error) {
      throw error instanceof FlagRefused ? new InvalidArgumentError(`It ${error.message}.`) : error
    }
  }
}

function port(text: string): number {
  const n = Number(text)
  if (!/^\d+$/.test(text) || n < 1 || n > 65_535) throw new FlagRefused('must be a port, 1 to 65535')
  return n
}

/** 0 stands for any free port. */
export const listenPort = (text: string): number => (text === '0' ? 0 : port(text))

export const numberOf =
  (what: string, max: number) =>
  (text: string): number => {
    const n = Number(text)
    if (!/^\d+$/.test(text) || n < 1 || n > max) throw new FlagRefused(`must be a number of ${what}, 1 to ${max}`)
    return n
  }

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
  const place: ClusterLocation = { at: 'api' }
  const namespaceHelp = `Clarion’s namespace${command.getOptionValue('acceptsServiceNamespace') ? ', or that of Services' : ''}`
  const usual = [
    new Option('--cluster <home>', 'api, or folder:PATH for a folder of manifests')
      .default(place, 'api')
      .argParser(parsed(clusterLocation)),
    new Option('--kubeconfig <file>', 'kubeconfig file (default: KUBECONFIG, ~/.kube/config, the pod’s own account)'),
    new Option('--context <name>', 'context of the kubeconfig'),
    new Option('-n, --namespace <name>', namespaceHelp).default(USUAL_NAMESPACE),
  ]
  if (command.getOptionValue('acceptsServiceNamespace'))
    usual.push(new Option('-A, --all-namespaces', 'the Services of all namespaces, even with -n'))
  const ignoreExclude = new Option('--ignore-exclude-lb', 'the speakers run with --ignore-exclude-lb').default(false)
  ignoreExclude.attributeName = () => 'ignoreExcludeLB' // The rules spell it so.
  const rare = [
    new Option('--lb-class <name>', 'the --lb-class of the controller and the speakers'),
    ignoreExclude,
    new Option('--speaker-labels <selector>', 'label selector of the speakers’ pods').default('app=metallb,component=speaker'),
    new Option('--health-port <port>', 'the speakers’ --health-probe-port').default(DEFAULT_HEALTH_PORT).argParser(parsed(port)),
    new Option(
      '--speaker-sockets <folder>',
      'with --cluster folder: Unix sockets NODE.sock that lead to the speakers’ health ports',
    ),
  ]
  for (const option of usual) command.addOption(option.helpGroup(SHARED_OPTIONS))
  for (const option of rare) command.addOption(option.hideHelp())
  return command.hook('preAction', noteGivenOptions)
}

/** Call it before the options are added. */
export const acceptServiceNamespace = (command: Command): Command => command.setOptionValue('acceptsServiceNamespace', true)

/** kubectl accepts its options before the command. The parser wants them behind it. */
export function moveOptionsBehindCommand(argv: readonly string[]): readonly string[] {
  const { options } = addCommonOptions(new Command())
  let at = 0
  for (let word = argv[at]; word?.startsWith('-'); word = argv[at]) {
    const flag = /^(--[^=]+|-.)/.exec(word)?.[0]
    const option = options.find(({ long, short }) => flag !== undefined && (long === flag || short === flag))
    if (option === undefined) return argv
    at += option.required && word === flag ? 2 : 1
  }
  return [...argv.slice(at, at + 1), ...argv.slice(0, at), ...argv.slice(at + 1)]
}

function noteGivenOptions(command: Command): void {
  const given = Object.keys(command.opts()).filter((name) => command.getOptionValueSource(name) === 'cli')
  command.setOptionValue('given', new Set(given))
  command.setOptionValue('lbClass', command.getOptionValue('lbClass') || undefined) // the empty class is no class
}
