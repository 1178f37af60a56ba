/** The faults of a round, and the load that each may cause at the API server. */
import type { SimApiCluster } from '@clarion/lab/sim/api/cluster'
import type { OpenWatch, ServerFaults } from '@clarion/lab/sim/api/network'
import { failure } from '@clarion/lab/sim/api/server'
import type { Dice } from '../edits/draw.ts'
import type { Programs } from './programs.ts'

/** A fault begins within the first of these times, lasts for at most the second, and so ends with its round. */
export const MAX_ONSET_MS = 3_000
export const MAX_FAULT_MS = 10_000
/** After this time the speakers have reported a dead node, and the controllers have probed it. */
const MARKED_WITHIN_MS = 5_000
/** The API server is down for so long while etcd is restored. */
const RESTORE_MS = 4_000

/** The requests of all programs in one round. */
export interface Load {
  /** The lists that the server has answered up to their last page. */
  readonly lists: number
  /** Those among them of Services and AddressClaims, which are expensive in a large cluster. */
  readonly largeLists: number
  /** The writes that were sent, except for those of the Lease. */
  readonly writes: number
}

export interface Injection {
  readonly cluster: SimApiCluster
  readonly programs: Programs
  readonly dice: Dice
  /** From 0 to 1. */
  readonly severity: number
  readonly durationMs: number
}

interface Fault {
  /** What the fault may add to the load of a round without faults. */
  readonly maxLoad: Load
  /** A list that another fault has caused may then be needed twice. */
  readonly failsRequests?: true
  inject(injection: Injection): void
}

/**
 * The edits of a round cause these writes. They cause a list only if a restarted speaker writes its first ServiceL2Status or
 * ServiceBGPStatus, because it then begins to watch that kind.
 */
const EDITS: Load = { lists: 2, largeLists: 0, writes: 250 }
/** Failing requests are repeated, and may cost the leader its Lease. Each new leader lists the configuration, but no Services. */
const HANDOVERS: Load = { lists: 15, largeLists: 0, writes: 150 }
/** A new process lists each of its kinds once. */
const NEW_CONTROLLER: Load = { lists: 32, largeLists: 2, writes: 100 }
const NEW_SPEAKER: Load = { lists: 25, largeLists: 1, writes: 200 }

export const FAULTS = {
  'slow-server': {
    maxLoad: HANDOVERS,
    failsRequests: true,
    inject: ({ cluster, severity, durationMs }) => addFaults(cluster, { slow: { chance: severity, maxDelayMs: durationMs / 3 } }),
  },
  'etcd-pause': {
    maxLoad: HANDOVERS,
    failsRequests: true,
    inject: ({ cluster, durationMs }) => addFaults(cluster, { etcdPausedUntil: cluster.clock.now() + durationMs }),
  },
  throttling: {
    maxLoad: HANDOVERS,
    failsRequests: true,
    inject: ({ cluster, severity }) => addFaults(cluster, { throttleChance: severity }),
  },
  'server-errors': {
    maxLoad: HANDOVERS,
    failsRequests: true,
    inject: ({ cluster, severity }) => addFaults(cluster, { errorChance: severity }),
  },
  'lost-answers': {
    maxLoad: HANDOVERS,
    failsRequests: true,
    inject: ({ cluster, severity }) => addFaults(cluster, { lostAnswerChance: severity / 2 }),
  },
  'ended-watches': {
    maxLoad: { lists: 0, largeLists: 0, writes: 50 },
    inject(injection) {
      for (const watch of drawWatches(injection)) watch.end(injection.severity < 0.5 ? 'cleanly' : 'broken')
    },
  },
  'lagging-watches': {
    maxLoad: { lists: 0, largeLists: 0, writes: 50 },
    inject(injection) {
      for (const watch of drawWatches(injection)) watch.lagsUntil = injection.cluster.clock.now() + injection.durationMs
    },
  },
  compaction: {
    // Each watch lists once. Two controllers watch Services and claims, and up to three speakers watch Services.
    maxLoad: { lists: 95, largeLists: 7, writes: 50 },
    inject({ cluster: { server, network } }) {
      server.compact()
      for (const watch of network.watches) watch.end('broken')
    },
  },
  'etcd-restore': {
    maxLoad: { lists: 120, largeLists: 12, writes: 200 },
    inject({ cluster: { server, network, clock }, durationMs }) {
      const restore = server.snapshot()
      clock.after(durationMs / 2, () => {
        restore()
        network.restart(RESTORE_MS)
      })
    },
  },
  'leader-crash': {
    maxLoad: NEW_CONTROLLER,
    inject: ({ programs, durationMs }) => programs.restartLeader('kill', durationMs / 2),
  },
  'leader-stop': {
    maxLoad: NEW_CONTROLLER,
    inject: ({ programs, durationMs }) => programs.restartLeader('terminate', durationMs / 2),
  },
  'speaker-crash': {
    maxLoad: NEW_SPEAKER,
    inject: ({ cluster, programs, dice, durationMs }) => programs.crash('speaker', dice.pick(cluster.nodes), durationMs),
  },
  'node-death': {
    maxLoad: NEW_SPEAKER,
    inject: killNode,
  },
  /** The controllers cannot know whether a pod is the last endpoint of its Service, so they must mark none. */
  'node-death-unwatched': {
    maxLoad: NEW_SPEAKER,
    inject(injection) {
      const { cluster } = injection
      const isDenied = (program: string, path: string) => program.startsWith('controller') && path.includes('/endpointslices')
      addFaults(cluster, { refuse: (program, { path }) => (isDenied(program, path) ? failure(403, 'Forbidden') : undefined) })
      for (const watch of cluster.network.watches) if (isDenied(watch.program, watch.path)) watch.end('broken')
      cluster.clock.after(MAX_FAULT_MS - MARKED_WITHIN_MS - 1_000, () => killNode(injection))
    },
  },
} satisfies Readonly<Record<string, Fault>>

export type FaultName = keyof typeof FAULTS

/** A history with marking begins and ends with one of these. It draws all others at random. */
export const NODE_DEATHS = ['node-death', 'node-death-unwatched'] as const satisfies readonly FaultName[]

export const RANDOM_FAULTS: readonly FaultName[] = (Object.keys(FAULTS) as FaultName[]).filter(
  (name) => !NODE_DEATHS.some((death) => death === name),
)

/** Returns the load that a round with these faults may cause. */
export function findMaxLoad(names: readonly FaultName[]): Load {
  const faults: readonly Fault[] = names.map((name) => FAULTS[name])
  const addUp = (measure: keyof Load): number => faults.reduce((sum, { maxLoad }) => sum + maxLoad[measure], EDITS[measure])
  const tries = faults.some(({ failsRequests }) => failsRequests) ? 2 : 1
  return { lists: tries * addUp('lists'), largeLists: tries * addUp('largeLists'), writes: addUp('writes') }
}

function addFaults({ network }: SimApiCluster, faults: ServerFaults): void {
  network.faults = { ...network.faults, ...faults }
}

function drawWatches({ cluster, dice }: Injection): readonly OpenWatch[] {
  return [...cluster.network.watches].filter(() => dice.below(2) === 0)
}

function killNode({ cluster, programs, dice }: Injection): void {
  programs.crash('node', dice.pick(cluster.nodes), MARKED_WITHIN_MS)
}
