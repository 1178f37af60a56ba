/** `clarion --help` groups the commands as kubectl does. The help of a command has an example, its exit codes, and then its options. */
import type { Command } from 'commander'
import { SHARED_OPTIONS } from './options.ts'
import { MANUAL_HINT } from './publication.ts'

interface Entry {
  readonly summary: string
  readonly example: string
  /** The meanings of the exit codes 0 and 1, if the command has both. */
  readonly exits?: readonly [string, string]
}

const HELP_WIDTH = 80
const OTHER = 'Other Commands:'
const GROUPS: Readonly<Record<string, Readonly<Record<string, Entry>>>> = {
  'Inspection Commands:': {
    ui: { summary: 'Open a web UI of nodes, pools and Services', example: '--no-open --port 8470' },
    pools: { summary: 'Show how full the address pools are', example: '-o wide' },
    addresses: {
      summary: 'List used, reserved and free IPs',
      example: 'lan --free 3',
      exits: ['success', 'fewer IPs are free than --free asks for'],
    },
    owners: { summary: 'Show which node announces each IP', example: '--watch' },
    peers: { summary: 'Show the BGP sessions', example: '--router-config frr' },
  },
  'Troubleshooting Commands:': {
    doctor: {
      summary: 'Check the installation and connect to Services (alias: status)',
      example: '--wait 5m',
      exits: ['no finding is a problem; there may be warnings', 'a problem was found'],
    },
    explain: {
      summary: 'Say why a Service is pending or unreachable',
      example: 'web -n shop --connect',
      exits: [
        'the Service was explained, even if it is pending',
        'with --connect: it is not announced, or no port accepted a connection',
      ],
    },
    diagnose: { summary: 'Collect an archive for a bug report', example: '--archive help.tar.gz' },
  },
  'Maintenance Commands:': {
    plan: {
      summary: 'Preview what a change or a dead node does to Services',
      example: '-f pools.yaml',
      exits: ['the change harms no Service', 'it harms a Service, has a fault, or has a warning with --strict'],
    },
    backup: { summary: 'Save the configuration and the assigned IPs', example: 'clarion-backup.yaml' },
    restore: {
      summary: 'Restore a backup',
      example: 'clarion-backup.yaml --dry-run',
      exits: ['success', 'an object is refused or left out, or a Service cannot have its IP'],
    },
    netbox: {
      summary: 'Sync pools with NetBox',
      example: '--url https://netbox.example.com --dry-run',
      exits: ['success', 'NetBox and the cluster conflict'],
    },
  },
  'Migration Commands:': {
    convert: {
      summary: 'Convert the configuration of another load balancer',
      example: '-f cilium-pools.yaml',
      exits: ['success', 'an object has no equivalent'],
    },
    leave: {
      summary: 'Remove Clarion’s data from the cluster',
      example: '--context staging',
      exits: ['success', 'something could not be removed'],
    },
  },
  [OTHER]: {
    completion: { summary: 'Print a completion script for your shell', example: 'bash' },
    version: { summary: 'Print the version of this command', example: '' },
  },
}

export function arrangeHelp(program: Command): void {
  for (const command of program.commands) {
    const [group = OTHER, entries] = Object.entries(GROUPS).find(([, some]) => command.name() in some) ?? []
    arrangeCommand(command.helpGroup(group), entries?.[command.name()])
  }
  program
    .commandsGroup(OTHER)
    .helpCommand('help [command]', 'Show the help of a command')
    .showHelpAfterError('(clarion --help lists the commands)')
    .addHelpText('after', '\nUse "clarion COMMAND --help" for the options and exit codes of a command.')
    .addHelpText('after', MANUAL_HINT ?? '')
    .configureHelp({
      subcommandTerm: (command) => command.name(),
      groupItems: (_, visible, groupOf) => sortGroups(Map.groupBy(visible, groupOf), Object.keys(GROUPS)),
    })
}

function arrangeCommand(command: Command, entry: Entry | undefined): void {
  const name = command.name()
  const more = entry === undefined ? [] : [`Example: clarion ${name} ${entry.example}`.trimEnd(), listExitCodes(entry)]
  const files = command.options.some(({ long }) => long === '--filename') ? 'each file or folder needs its own -f; ' : ''
  command.summary(entry?.summary ?? '')
  command.showHelpAfterError(`(${files}clarion ${name} --help lists the options)`).configureHelp({
    commandDescription: () => [command.createHelp().boxWrap(command.description(), HELP_WIDTH), ...more].join('\n\n'),
    groupItems: (_, visible, groupOf) => sortGroups(Map.groupBy(visible, groupOf), [SHARED_OPTIONS]),
  })
}

function listExitCodes({ exits }: Entry): string {
  const own = (exits ?? ['success']).map((meaning, code) => `  ${code}  ${meaning}`)
  return ['Exit codes:', ...own, '  2  the command is mistyped, or cannot read or write what it needs'].join('\n')
}

/** Groups that `order` does not name come first. */
const sortGroups = <T>(groups: Map<string, T>, order: readonly string[]): Map<string, T> =>
  new Map([...groups].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)))
