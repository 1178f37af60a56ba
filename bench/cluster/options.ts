import { parseArgs } from 'node:util'
import { RELEASED } from '@clarion/lab/cluster/release'

export interface Options {
  readonly services: number
  /** The number of rounds, with the bare client and the controller in turn. */
  readonly rounds: number
  /** Whether MetalLB is measured too. */
  readonly metallb: boolean
  /** Measures only the failures of an API server. */
  readonly onlyFailures: boolean
  /** Measures only a restart and an edit of the pool, beside an earlier release. */
  readonly edits: boolean
  /** Measures only one new Service and many pending ones, beside an earlier release. */
  readonly assigning: boolean
  /** Measures only the commands of `clarion`, beside an earlier release. */
  readonly commands: boolean
  /** With `commands`, the number of nodes with a BGPPeer each. Only the commands about BGP are then measured. */
  readonly peers: number
  /** The commit of the release that `edits`, `assigning` and `commands` compare with. */
  readonly beside: string
  /** Measures the cost in clusters of these sizes, in place of many Services. */
  readonly shapes: boolean
  readonly nodes: readonly number[]
  /** Whether the shapes are measured with the last release too. */
  readonly released: boolean
}

export function readOptions(argv: readonly string[]): Options {
  const options = {
    services: { type: 'string' },
    rounds: { type: 'string' },
    metallb: { type: 'boolean' },
    'only-failures': { type: 'boolean' },
    edits: { type: 'boolean' },
    assigning: { type: 'boolean' },
    commands: { type: 'boolean' },
    peers: { type: 'string' },
    beside: { type: 'string' },
    shapes: { type: 'boolean' },
    nodes: { type: 'string' },
    released: { type: 'boolean' },
  } as const
  const { values } = parseArgs({ args: [...argv], options })
  const services = atLeastOne('services', values.services ?? '1000')
  return {
    services,
    rounds: atLeastOne('rounds', values.rounds ?? (services > 2_000 ? '1' : '3')),
    metallb: values.metallb ?? false,
    onlyFailures: values['only-failures'] ?? false,
    edits: values.edits ?? false,
    assigning: values.assigning ?? false,
    commands: values.commands ?? false,
    peers: values.peers === undefined ? 0 : atLeastOne('peers', values.peers),
    beside: values.beside ?? RELEASED,
    shapes: values.shapes ?? false,
    nodes: (values.nodes ?? '3,100,500,1000')
      .split(',')
      .map((text) => atLeastOne('nodes', text))
      .sort((a, b) => a - b),
    released: values.released ?? false,
  }
}

function atLeastOne(name: string, text: string): number {
  const value = Number(text)
  if (!Number.isInteger(value) || value < 1) throw new Error(`--${name} must be a whole number from 1 on, not ${text}`)
  return value
}
