/** The command line of `npm run test:histories`. */
import { randomInt } from 'node:crypto'
import { RELEASED } from '@clarion/lab/cluster/release'
import { readArguments } from '../../../scripts/arguments.ts'
import { MAX_NODES } from '../draw-nodes.ts'
import type { Kind } from './draw-kind.ts'

/** New seeds lie above those on which the rules were tuned. The dice take 32 bits. */
const NEW_SEEDS = { from: 1_000_000, below: 2_000_000_000 }

const USAGE = `npm run test:histories -- [OPTION…] [FILE…]

Plays random faults, or the written histories in the files, and judges them by what clients see. test/chaos/README.md has examples.

  --seed N, --count N, --minutes N   the first seed, and how many histories to play or for how long
  --rate                             plays new seeds on all cores, also on the last release, and judges brief breaches by their rate
  --nodes N                          adds nodes up to this number
  --rollouts, --networks, --unwell, --without-address, --gossip
                                     draws other kinds of histories
  --mixed                            gives some nodes the speaker of the last release
  --score, --beside COMMITS          prints the score beside gossip alone and the last release, or beside these commits
  --namespaces, --dist FOLDER        plays on the built speakers, as test:chaos does, or on another build
  --shrink N                         shrinks so many histories for each kind of breach
  --digest                           prints a hash of each history, and judges nothing
  --log                              prints the logs of the speakers`

const NOT_WITH_RATE = ['minutes', 'mixed', 'gossip', 'score', 'beside', 'namespaces', 'dist', 'digest', 'log'] as const

export interface Options {
  readonly job: 'rate' | 'digest' | 'play'
  /** Written histories, which are played in place of seeds. */
  readonly files: readonly string[]
  readonly firstSeed: number
  readonly count: number
  readonly minutes: number
  readonly kind: Kind
  /** The commits beside which the score is printed. It is undefined if the user has not asked for the score. */
  readonly scoreBeside: readonly string[] | undefined
  /** So many histories are shrunk for each kind of breach. */
  readonly maxShrunk: number
  readonly inNamespaces: boolean
  readonly dist: string | undefined
  readonly printsLog: boolean
}

/** Ends the program with code 2 if the arguments are wrong. */
export function readOptions(): Options {
  const { values, positionals: files } = readArguments(USAGE, {
    allowPositionals: true,
    options: {
      seed: { type: 'string' },
      count: { type: 'string' },
      minutes: { type: 'string' },
      rate: { type: 'boolean', default: false },
      nodes: { type: 'string' },
      shrink: { type: 'string' },
      namespaces: { type: 'boolean', default: false },
      mixed: { type: 'boolean', default: false },
      rollouts: { type: 'boolean', default: false },
      networks: { type: 'boolean', default: false },
      unwell: { type: 'boolean', default: false },
      'without-address': { type: 'boolean', default: false },
      gossip: { type: 'boolean', default: false },
      digest: { type: 'boolean', default: false },
      score: { type: 'boolean', default: false },
      beside: { type: 'string' },
      dist: { type: 'string' },
      log: { type: 'boolean', default: false },
    },
  })
  const readNumber = (flag: 'seed' | 'count' | 'minutes' | 'nodes' | 'shrink'): number | undefined => {
    const text = values[flag]
    if (text === undefined) return undefined
    return /^\d+$/.test(text) ? Number(text) : refuse(`--${flag} must be a whole number`)
  }
  const { rate, mixed, rollouts, networks, unwell, gossip } = values
  const [nodes, minutes, count] = [readNumber('nodes'), readNumber('minutes'), readNumber('count')]
  if (nodes !== undefined && nodes > MAX_NODES) refuse(`--nodes must be at most ${MAX_NODES}`)
  if (rate) {
    const clash = NOT_WITH_RATE.find((flag) => values[flag])
    if (clash !== undefined) refuse(`--rate does not combine with --${clash}`)
    if (files.length > 0) refuse('--rate plays seeds, and no files')
    if (!count) refuse('--rate needs --count, with at least 1')
  }
  const commits = values.beside?.split(',').filter((commit) => commit !== '') ?? [RELEASED]
  return {
    job: rate ? 'rate' : values.digest ? 'digest' : 'play',
    files,
    firstSeed: readNumber('seed') ?? (rate ? randomInt(NEW_SEEDS.from, NEW_SEEDS.below) : 1),
    count: count ?? (minutes === undefined ? 1 : Infinity),
    minutes: minutes ?? Infinity,
    kind: { unwell, mixed, rollouts, networks, withoutAddress: values['without-address'], nodes, gossip },
    scoreBeside: values.score || values.beside ? commits : undefined,
    maxShrunk: readNumber('shrink') ?? 1,
    inNamespaces: values.namespaces,
    dist: values.dist,
    printsLog: values.log,
  }
}

function refuse(reason: string): never {
  console.error(reason)
  process.exit(2)
}
