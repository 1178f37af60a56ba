/**
 * One speaker: the program's main thread and fast worker on a memory LAN, gossip in memory and a virtual clock. The two are one thread
 * here: neither ever blocks.
 */
import type { Cluster } from '@clarion/cluster'
import type { KeptCopy } from '@clarion/core'
import { heartbeatPorts } from '@clarion/heartbeat/net'
import { type Ip, parseIp } from '@clarion/inet'
import type { MemoryHost } from '@clarion/link/net'
import { DEFAULT_EXCLUDE } from '@clarion/link/rules'
import { type Log, VERSION } from '@clarion/program'
import {
  type FastWorker,
  type Speaker,
  type SpeakerMetrics,
  speakerMetrics,
  startFastWorker,
  startSpeaker as startOnHost,
  type WorkerDeps,
} from '@clarion/speaker'
import type { Transport, TransportFactory } from 'memberlist-ts'
import { memoryUdp } from '../../../bfd/src/testing/memory-udp.ts'
import type { Transport as BgpTransport } from '../../../bgp/src/net/transport.ts'
import { MemoryRouter } from '../../../bgp/src/testing/memory-router.ts'
import { type SpeakerFlags, speakerFlags } from '../../../speaker/src/flags.ts'
import type { KeptFacts } from '../../../speaker/src/main/kept-facts.ts'
import type { MainThreadOptions } from '../../../speaker/src/main/main-thread.ts'
import { BgpAnnouncer } from '../../../speaker/src/worker/bgp/bgp-announcer.ts'
import type { Leash } from './leash.ts'

export { rank } from '../../../speaker/src/rank.ts'

export interface SpeakerOptions {
  readonly node: string
  readonly ip: Ip
  /** Whether the speaker runs memberlist. */
  readonly gossips: boolean
  /** The command line. Every other flag has the default of the program. */
  readonly args: readonly string[]
  readonly cluster: Cluster
  readonly host: MemoryHost
  readonly transport: TransportFactory
  /** The transport to the BGP router. By default each speaker has its own router. */
  readonly router?: BgpTransport | undefined
  readonly clock: Leash
  readonly random: () => number
  readonly log: Log
  readonly keep?: MainThreadOptions['keep']
  readonly proxyChecks?: MainThreadOptions['proxyChecks']
  readonly nodeChecks?: MainThreadOptions['nodeChecks']
  /**
   * The facts that an earlier process has cached. The speaker starts from them, as while the API server is down, until it has
   * synced.
   */
  readonly kept?: KeptFacts | undefined
  /** The controller's kept configuration, by which Services in a release hold stay announced. */
  readonly formerConfig?: KeptCopy | undefined
  /**
   * The metrics to report to. The default is the node's shared registry after a reset, which lacks the series that start at zero.
   */
  readonly metrics?: SpeakerMetrics | undefined
}

export interface SimSpeaker {
  readonly decisions: Speaker['decisions']
  readonly adoptFormer: Speaker['adoptFormer']
  /** The state that the speaker serves at `/state` and `/explain`. */
  readonly state: Speaker['state']
  /** The stream that it serves at `/owners`. */
  readonly owners: Speaker['owners']
  readonly metrics: SpeakerMetrics['registry']
  /** How many packets the fast worker has dropped, by reason. */
  drops(): ReadonlyMap<string, number>
  /** Names of the gossip members. */
  members(): readonly string[]
  answering(): ReadonlyMap<Ip, readonly string[]>
  /** Stops the speaker as SIGTERM does, and resolves when it has ended. */
  leave(): Promise<void>
  /** Ends the speaker as SIGKILL does: its sockets close, and it tells no other node. */
  kill(): void
}

export function startSpeaker(options: SpeakerOptions): SimSpeaker {
  const { node, cluster, host, clock, random, log, kept } = options
  const flags = readSpeakerFlags(options)
  const stop = new AbortController()
  let transport: Transport | undefined
  let worker: FastWorker

  const metrics = options.metrics ?? emptyMetricsOf(node)
  log.info('starting', { op: 'startup', version: VERSION, node })
  const deps: Omit<WorkerDeps, 'report'> = {
    clock,
    random,
    openPacketSocket: host.openPacketSocket,
    openHeartbeats: heartbeatPorts({ open: host.openPacketSocket, clock, nonce: () => randomNonce(random) }),
    openLinkCounters: host.openLinkCounters,
    watchLinks: (watch) => host.watchLinks({ ...watch, onChange: (links) => clock.run(() => watch.onChange(links)) }),
    async transport(bind) {
      transport = await options.transport(bind)
      return transport
    },
    loadBgp: async (bgp) =>
      new BgpAnnouncer(bgp, {
        transport: options.router ?? new MemoryRouter(clock).neighbor(options.ip),
        openUdp: memoryUdp(clock),
      }),
    signal: stop.signal,
  }
  const speaker = startOnHost(flags, {
    ...options,
    metrics,
    wallNow: clock.now,
    exclude: DEFAULT_EXCLUDE,
    startWorker(workerOptions, report) {
      worker = startFastWorker(workerOptions, { ...deps, report })
      return worker.handle
    },
  })
  const secret = cluster.facts.gossipSecret
  if (kept === undefined) speaker.serve(secret, options.formerConfig)
  else {
    speaker.begin(kept, secret)
    void cluster.synced.then(() => clock.run(() => speaker.serve(secret)))
  }

  return {
    decisions: speaker.decisions,
    adoptFormer: speaker.adoptFormer,
    state: speaker.state,
    owners: speaker.owners,
    metrics: metrics.registry,
    drops: () => worker.drops(),
    members: () => worker.members(),
    answering: () => worker.answering(),
    async leave() {
      await speaker.stop()
      stop.abort()
      await cluster.close()
    },
    kill() {
      clock.cut()
      stop.abort()
      worker.close()
      void transport?.close()
      void cluster.close()
    },
  }
}

export type SpeakerCommandLine = Pick<SpeakerOptions, 'node' | 'ip' | 'gossips' | 'args'>

export function readSpeakerFlags({ node, ip, gossips, args }: SpeakerCommandLine): SpeakerFlags {
  const gossipArgs = gossips ? ['--ml-bindaddr', ip, '--ml-labels', 'component=speaker'] : []
  const parsed = speakerFlags(VERSION, ['--node-name', node, ...gossipArgs, ...args], {})
  if ('exit' in parsed) throw new Error(parsed.text)
  return parsed.values
}

/** Returns eight random bytes in hexadecimal. */
const randomNonce = (random: () => number) => Array.from({ length: 16 }, () => Math.floor(random() * 16).toString(16)).join('')

/** Prometheus registries are slow to make, so the speakers of a node share one. */
const metricsOfNodes = new Map<string, SpeakerMetrics>()
function emptyMetricsOf(node: string): SpeakerMetrics {
  const metrics = metricsOfNodes.get(node) ?? speakerMetrics(VERSION, node)
  metricsOfNodes.set(node, metrics)
  metrics.registry.resetMetrics()
  return metrics
}

/** Parses an IP literal of a test, and throws if it is invalid. */
export function ipOf(text: string): Ip {
  const ip = parseIp(text)
  if (ip === undefined) throw new RangeError(`no IP address: ${text}`)
  return ip
}
