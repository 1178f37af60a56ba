/** The interface between the main thread and its announcers. Each announcer serves one protocol, and knows nothing of the other. */

import type { Change, Cluster, ClusterFacts } from '@clarion/cluster'
import type { Configuration, Effect, RecordEvent, ServiceKey } from '@clarion/core'
import type { Clock, Log } from '@clarion/program'
import type { ToBgpWorker } from '../bgp-protocol.ts'
import type { FromWorker, ToWorker } from '../protocol.ts'
import type { KeptFacts } from './kept-facts.ts'
import type { SpeakerMetrics } from './metrics.ts'
import type { ProxyReadiness } from './proxy/readiness.ts'

export interface AnnouncerOptions {
  readonly node: string
  /** Our namespace, for messages. */
  readonly namespace?: string
  readonly lbClass: string | undefined
  readonly ignoreExcludeLB: boolean
  readonly cluster: Cluster
  readonly clock: Clock
  /** Milliseconds since the epoch, for reports. Simulations leave it to the clock. */
  readonly wallNow?: () => number
  readonly log: Log
  readonly metrics: SpeakerMetrics
  readonly send: (message: ToWorker | ToBgpWorker) => void
}

/** What the main thread does for its announcers. */
export interface AnnouncerHost {
  /** The last valid configuration, if there was one. */
  config(): Configuration | undefined
  /** If the pool of a Service's IPs is gone: the last configuration that had it. */
  configWithFormerPool(service: ServiceKey): Configuration | undefined
  /** Whether the present BGP objects have faults. */
  isBgpRefused(): boolean
  /** A wait of the announcer has ended, so the node's report may be outdated. */
  reportWait(): void
  /** Writes to the cluster, and logs a failure. */
  perform(effect: Effect): Promise<void>
  /** The announcer's part of the kept facts has changed. */
  keepSoon(): void
  /** It has seen a change before the announcers do. */
  readonly proxy: Pick<ProxyReadiness, 'isReady' | 'bootWait' | 'waitsFor' | 'onChange'>
}

export interface Announcer<Kept, Message = FromWorker> {
  /** Announces from kept facts, because the cluster does not answer. */
  begin(kept: KeptFacts, secretKey: Uint8Array | undefined): void
  /** Decides everything that the changes may affect, and tells the worker. Without a list, everything may have changed. */
  pass(changes: readonly Change[] | undefined, isConfigNew: boolean): void
  /** A pass has seen the whole cluster, so the worker may act on its table. */
  serve(secretKey: Uint8Array | undefined): void
  receive(message: Message): void
  kept(): Kept
  /** The reasons why the announcer is not ready. */
  missing(): readonly string[]
  /** SIGTERM has come. Resolves when the worker knows whether a new speaker will follow. */
  prepareLeave(): Promise<void>
  /** Stops the timers, and deletes this node's reports from the cluster. */
  end(): Promise<void>
}

export const hasChangeOf = (changes: readonly Change[] | undefined, kind: Change['kind']): boolean =>
  changes === undefined || changes.some((change) => change.kind === kind)

export const changedServices = (changes: readonly Change[]): ReadonlySet<ServiceKey> =>
  new Set(changes.flatMap((change) => (change.kind === 'service' || change.kind === 'endpoints' ? [change.key] : [])))

/** Records an event on a Service, unless that is deleted. */
export function recordEvent(
  { facts, perform }: Pick<AnnouncerHost, 'perform'> & { readonly facts: Pick<ClusterFacts, 'services'> },
  { service, ...event }: Omit<RecordEvent, 'do' | 'uid'>,
): void {
  const uid = facts.services.get(service)?.uid
  if (uid !== undefined) void perform({ do: 'record-event', service, uid, ...event })
}
