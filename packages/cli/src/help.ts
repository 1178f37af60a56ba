/** `clarion --help` groups the commands as kubectl does. The help of a command has examples, its exit codes, and then its options. */
import type { Command } from 'commander'
import { SHARED_OPTIONS } from './options.ts'
import { MANUAL_HINT } from './publication.ts'

interface HelpEntry {
  readonly summary: string
  /** Maps the description of each example to its command line. */
  readonly examples: Readonly<Record<string, string>>
  /** Set this if the command queries the speakers. Its help then mentions --speaker-sockets. */
  readonly asksSpeakers?: true
  /** The meanings of the exit codes 0 and 1, if the command has both. */
  readonly exits?: readonly [string, string]
}

const HELP_WIDTH = 80
const DETECTED_OPTIONS_NOTE = `
Unless you give them, --namespace, --lb-class, --ignore-exclude-lb,
--speaker-labels and --health-port are read from the installed pods.`
const SOCKETS_NOTE = 'With --cluster folder:PATH, --speaker-sockets names a folder of NODE.sock files.'
const OTHER_GROUP = 'Other Commands:'
const GROUPS: Readonly<Record<string, Readonly<Record<string, HelpEntry>>>> = {
  'Inspection Commands:': {
    ui: {
      summary: 'Open a web UI of nodes, pools and Services',
      examples: {
        'Open the page in your browser': 'clarion ui',
        'Serve it on a remote machine, for a tunnel of ssh': 'clarion ui --no-open --port 8470',
      },
      asksSpeakers: true,
    },
    pools: {
      summary: 'Show how full the address pools are',
      examples: {
        'Show all pools': 'clarion pools',
        'Show the pool lan with its addresses': 'clarion pools lan -o wide',
      },
    },
    addresses: {
      summary: 'List used, reserved and free IPs',
      examples: {
        'List the IPs of the namespace shop': 'clarion addresses -n shop',
        'Find three free IPs in the pool lan': 'clarion addresses lan --free 3',
        'Export all IPs for a spreadsheet': 'clarion addresses -o csv',
      },
      exits: ['success', 'fewer IPs are free than --free asks for'],
    },
    owners: {
      summary: 'Show which node announces each IP',
      examples: {
        'Show the node that announces each IP': 'clarion owners',
        'See whether the drained node n1 still gets traffic': 'clarion owners --node n1',
        'Follow failovers as they happen': 'clarion owners --watch',
      },
      asksSpeakers: true,
    },
    peers: {
      summary: 'Show the BGP sessions',
      examples: {
        'Show all sessions, and why one is down': 'clarion peers',
        'Print FRR’s configuration for the BGPPeer tor': 'clarion peers tor --router-config frr',
      },
    },
  },
  'Troubleshooting Commands:': {
    doctor: {
      summary: 'Check the installation and connect to Services (alias: status)',
      examples: {
        'Check the whole installation': 'clarion doctor',
        'Check it without connecting to any Service': 'clarion doctor --no-connect',
        'Wait until Clarion and the Services of one namespace are healthy': 'clarion doctor -n shop --wait 5m',
      },
      asksSpeakers: true,
      exits: ['no finding is a problem; there may be warnings', 'a problem was found'],
    },
    explain: {
      summary: 'Say why a Service is pending or unreachable',
      examples: {
        'Explain the Service web of your context’s namespace': 'clarion explain web',
        'Explain a Service of the namespace shop, and connect to it': 'clarion explain web -n shop --connect',
        'Find the Service behind an IP and port': 'clarion explain 192.0.2.240:443',
      },
      asksSpeakers: true,
      exits: [
        'the Service was explained, even if it is pending',
        'with --connect: it is not announced, or an IP fails, even if only sometimes',
      ],
    },
    diagnose: {
      summary: 'Collect an archive for a bug report',
      examples: {
        'Write the archive into the current folder': 'clarion diagnose',
        'Choose its name, and include longer logs': 'clarion diagnose --archive help.tar.gz --lines 10000',
      },
      asksSpeakers: true,
    },
  },
  'Maintenance Commands:': {
    plan: {
      summary: 'Preview what a change or a dead node does to Services',
      examples: {
        'Preview what a file would change in the cluster': 'clarion plan -f pools.yaml',
        'Check a folder without a cluster, and fail on warnings too': 'clarion plan -f manifests/ --offline --strict',
        'Predict the outage of each Service if the node n1 dies': 'clarion plan --node-failure n1',
        'Preview the migration of a cluster that runs MetalLB': 'clarion plan',
      },
      exits: ['the change harms no Service', 'it harms a Service, has a fault, or has a warning with --strict'],
    },
    backup: {
      summary: 'Save the configuration and the assigned IPs',
      examples: {
        'Save the configuration and the assigned IPs': 'clarion backup clarion-backup.yaml',
        'Also save the passwords of BGP peers': 'clarion backup clarion-backup.yaml --secrets',
      },
    },
    restore: {
      summary: 'Restore a backup',
      examples: {
        'Show which Service would get which IP': 'clarion restore clarion-backup.yaml --dry-run',
        'Create the objects that are missing': 'clarion restore clarion-backup.yaml',
      },
      exits: ['success', 'an object is refused or left out, or a Service cannot have its IP'],
    },
    netbox: {
      summary: 'Sync pools with NetBox',
      examples: {
        'Preview a sync, with the token in the variable NETBOX_TOKEN':
          'clarion netbox --url https://netbox.example.com --dry-run',
        'Sync only the pool lan, with the token in a file':
          'clarion netbox lan --url https://netbox.example.com --token-file token',
      },
      exits: ['success', 'NetBox and the cluster conflict'],
    },
  },
  'Migration Commands:': {
    convert: {
      summary: 'Convert the configuration of another load balancer',
      examples: {
        'Convert exported objects, and save the result': 'clarion convert -f cilium-pools.yaml > converted.yaml',
        'Convert the ConfigMap of kube-vip from the cluster':
          'kubectl -n kube-system get cm kubevip -o yaml | clarion convert -f -',
      },
      exits: ['success', 'an object has no equivalent'],
    },
    leave: {
      summary: 'Remove Clarion’s data from the cluster',
      examples: {
        'Say what would be removed, and refuse without --yes': 'clarion leave',
        'Remove it from the cluster staging, after uninstalling Clarion there': 'clarion leave --context staging --yes',
      },
      exits: ['success', 'something could not be removed'],
    },
  },
  [OTHER_GROUP]: {
    completion: {
      summary: 'Print a completion script for your shell',
      examples: {
        'Turn on completion in this bash': 'source <(clarion completion bash)',
        'Turn on completion in this fish': 'clarion completion fish | source',
      },
    },
    version: {
      summary: 'Print the version of this command',
      examples: {
        'Print the version': 'clarion version',
        'The option does the same': 'clarion --version',
      },
    },
  },
}

export function arrangeHelp(program: Command): void {
  for (const command of program.commands) {
    const [group = OTHER_GROUP, entries] = Object.entries(GROUPS).find(([, groupEntries]) => command.name() in groupEntries) ?? []
    arrangeCommand(command.helpGroup(group), entries?.[command.name()])
  }
  program
    .commandsGroup(OTHER_GROUP)
    .helpCommand('help [command]', 'Show the help of a command')
    .showHelpAfterError('(clarion --help lists the commands)')
    .addHelpText('after', '\nUse "clarion COMMAND --help" for the options and exit codes of a command.')
    .addHelpText('after', MANUAL_HINT ?? '')
    .configureHelp({
      subcommandTerm: (command) => command.name(),
      groupItems: (_, visible, groupOf) => sortGroups(Map.groupBy(visible, groupOf), Object.keys(GROUPS)),
    })
}

function arrangeCommand(command: Command, entry: HelpEntry | undefined): void {
  const name = command.name()
  const sections = entry === undefined ? [] : [listExamples(entry), listExitCodes(entry)]
  const filenameHint = command.options.some(({ long }) => long === '--filename') ? 'each file or folder needs its own -f; ' : ''
  command.summary(entry?.summary ?? '')
  if (command.options.some(({ long, hidden }) => long === '--cluster' && !hidden))
    command.addHelpText('after', entry?.asksSpeakers ? `${DETECTED_OPTIONS_NOTE}\n${SOCKETS_NOTE}` : DETECTED_OPTIONS_NOTE)
  command.showHelpAfterError(`(${filenameHint}clarion ${name} --help lists the options)`).configureHelp({
    commandDescription: () => [command.createHelp().boxWrap(command.description(), HELP_WIDTH), ...sections].join('\n\n'),
    groupItems: (_, visible, groupOf) => sortGroups(Map.groupBy(visible, groupOf), [SHARED_OPTIONS]),
  })
}

function listExamples({ examples }: HelpEntry): string {
  const commented = Object.entries(examples).map(([comment, line]) => `  # ${comment}\n  ${line}`)
  return `Examples:\n${commented.join('\n\n')}`
}

function listExitCodes({ exits }: HelpEntry): string {
  const codeLines = (exits ?? ['success']).map((meaning, code) => `  ${code}  ${meaning}`)
  return ['Exit codes:', ...codeLines, '  2  the command is mistyped, or cannot read or write what it needs'].join('\n')
}

/** Groups that `order` does not name come first. */
const sortGroups = <T>(groups: Map<string, T>, order: readonly string[]): Map<string, T> =>
  new Map([...groups].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)))
