import { parseArgs } from 'node:util'

export interface DemoArguments {
  readonly nodes: number
  readonly keep: boolean
  readonly json: boolean
  /** Whether to run in memory even if network namespaces are available. */
  readonly simulated: boolean
  readonly bgp: boolean
  /** The options of the page, or undefined without `--ui`. */
  readonly ui: PageArguments | undefined
}

export interface PageArguments {
  /** The port on 127.0.0.1, or 0 for a free one. */
  readonly port: number
  readonly opensBrowser: boolean
}

/** Arguments, or a text to print with its exit code. */
export type ParsedArguments = DemoArguments | { readonly print: string; readonly code: 0 | 2 }

const MIN_NODES = 2
const MAX_NODES = 9
const DEFAULT_NODES = 3
const MAX_PORT = 65_535

const help = (command: string) => `${command} [--nodes N] [--keep] [--json] [--simulated | --bgp | --ui]

A LAN of network namespaces on this machine: a Service gets an address, one of
the nodes answers for it, its cable is pulled, another node takes over.

  --nodes N   how many nodes, ${MIN_NODES} to ${MAX_NODES} (default ${DEFAULT_NODES})
  --keep      leave the LAN up at the end, and say how to enter the client
  --json      one JSON object per act, and a closing one
  --simulated the same rules in one process, without a network; this is the
              default if you may not create network namespaces
  --bgp       announce by BGP to a real BIRD, which spreads traffic over the nodes
  --ui        show the LAN live in your browser, then let you pull and plug cables;
              --no-open and --port N are those of clarion ui
  --help      this text`

const refuse = (message: string) => ({ print: `${message} See --help.`, code: 2 }) as const

const isPort = (text: string): boolean => /^\d+$/.test(text) && Number(text) <= MAX_PORT

/** Parses the demo's options. `argv` excludes the program's name, and `command` names the program in the help. */
export function demoArguments(argv: readonly string[], command = 'npm run demo --'): ParsedArguments {
  const options = {
    nodes: { type: 'string', default: String(DEFAULT_NODES) },
    keep: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
    simulated: { type: 'boolean', default: false },
    bgp: { type: 'boolean', default: false },
    ui: { type: 'boolean', default: false },
    'no-open': { type: 'boolean', default: false },
    port: { type: 'string' },
    help: { type: 'boolean', default: false },
  } as const
  try {
    const { values } = parseArgs({ args: [...argv], options })
    if (values.help) return { print: help(command), code: 0 }
    const nodes = Number(values.nodes)
    if (!Number.isInteger(nodes) || nodes < MIN_NODES || nodes > MAX_NODES) {
      return refuse(`--nodes must be a whole number from ${MIN_NODES} to ${MAX_NODES}, not ${JSON.stringify(values.nodes)}.`)
    }
    if (values.bgp && values.simulated) return refuse('--bgp runs a real router, and cannot be simulated.')
    const { keep, json, simulated, bgp, ui, port } = values
    if (ui && (json || simulated || bgp)) return refuse('--ui does not go with --json, --simulated or --bgp.')
    if (!ui && (values['no-open'] || port !== undefined)) return refuse('--no-open and --port need --ui.')
    if (port !== undefined && !isPort(port))
      return refuse(`--port must be a number from 0 to ${MAX_PORT}, not ${JSON.stringify(port)}.`)
    const page = { port: Number(port ?? 0), opensBrowser: !values['no-open'] }
    return { nodes, keep, json, simulated, bgp, ui: ui ? page : undefined }
  } catch (error) {
    return refuse(error instanceof Error ? `${error.message.split('. ')[0]}.` : String(error))
  }
}
