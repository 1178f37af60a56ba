/**
 * The interface between the main thread and its two announcers, layer 2 and BGP. Neither announcer knows of the other.
 *
 * An announcer is called in this order: `begin` (only if the API server is down at the start), `pass`, `serve`, `pass` for each later
 * change, `prepareLeave`, `end`. main-thread.ts makes these calls. "Kept" facts are those in facts.json (kept-facts.ts).
 */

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
  /** The namespace in which Clarion runs. It is used only in messages. */
  readonly namespace?: string
  readonly lbClass: string | undefined
  readonly ignoreExcludeLB: boolean
  readonly cluster: Cluster
  readonly clock: Clock
  /** Returns milliseconds since the epoch, for timestamps in reports. Without it, as in unit tests, `clock.now` is used. */
  readonly wallNow?: () => number
  readonly log: Log
  readonly metrics: SpeakerMetrics
  /** Sends a message to the fast worker. */
  readonly send: (message: ToWorker | ToBgpWorker) => void
}

/** What the main thread does for its announcers. */
export interface AnnouncerHost {
  /** The last valid configuration, if there was one. */
  config(): Configuration | undefined
  /** If no pool has a Service's IPs any more, returns the last configuration in which one had. */
  configWithFormerPool(service: ServiceKey): Configuration | undefined
  /** Whether the present BGP objects have faults. */
  isBgpRefused(): boolean
  /** Updates this node's ConfigurationState after one of the announcer's waits, such as that for the pod network, has ended. */
  reportWait(): void
  /** Writes to the cluster. A failure is logged, and does not reject. */
  perform(effect: Effect): Promise<void>
  /** Schedules a save of facts.json (kept-facts.ts), because the announcer's part of it has changed. */
  keepSoon(): void
  /** Tells whether kube-proxy is ready to forward. It is updated with each change of the cluster before the announcers are. */
  readonly proxy: Pick<ProxyReadiness, 'isReady' | 'bootWait' | 'waitsFor' | 'onChange'>
}

/** `Kept` is the announcer's part of facts.json, and `Message` the type of the worker's reports to it. */
export interface Announcer<Kept, Message = FromWorker> {
  /** Starts announcing from the facts that the previous speaker saved on disk, because the API server does not answer. */
  begin(kept: KeptFacts, secretKey: Uint8Array | undefined): void
  /** Reconciles whatever the changes may affect, and sends the result to the worker. If `changes` is undefined, reconciles everything. */
  pass(changes: readonly Change[] | undefined, isConfigNew: boolean): void
  /** Lets the worker start announcing. It is called once `pass` has seen the whole cluster. */
  serve(secretKey: Uint8Array | undefined): void
  /** Handles a report of the worker. */
  receive(message: Message): void
  /** Returns this announcer's part of the facts to save in facts.json. */
  kept(): Kept
  /** The reasons why the announcer is not ready. */
  missing(): readonly string[]
  /**
   * Called on SIGTERM, before the worker is told to leave. It may wait briefly to learn whether a new speaker will follow on this node.
   */
  prepareLeave(): Promise<void>
  /** Stops the timers, and deletes this node's reports from the cluster. */
  end(): Promise<void>
}

/** Whether the changes include one of this kind. An undefined list means that everything may have changed. */
export const hasChangeOf = (changes: readonly Change[] | undefined, kind: Change['kind']): boolean =>
  changes === undefined || changes.some((change) => change.kind === kind)

export const changedServices = (changes: readonly Change[]): ReadonlySet<ServiceKey> =>
  new Set(changes.flatMap((change) => (change.kind === 'service' || change.kind === 'endpoints' ? [change.key] : [])))

/** Records a Kubernetes Event on a Service, unless the Service has been deleted. */
export function recordEvent(
  { facts, perform }: Pick<AnnouncerHost, 'perform'> & { readonly facts: Pick<ClusterFacts, 'services'> },
  { service, ...event }: Omit<RecordEvent, 'do' | 'uid'>,
): void {
  const uid = facts.services.get(service)?.uid
  if (uid !== undefined) void perform({ do: 'record-event', service, uid, ...event })
}
