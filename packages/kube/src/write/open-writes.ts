/** Creates what a program needs to perform effects at the API server: its event recorder, status writers and retry queues. */
import { createHash } from 'node:crypto'
import { Refusals, Serial } from '@clarion/cluster'
import { type Kind, pathOf } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import type { ApiClient, ApiRequest } from '../client/client.ts'
import type { ApiFacts } from '../facts/api-facts.ts'
import { EventRecorder } from './events.ts'
import { Owner } from './owner.ts'
import { overwrittenEvent } from './repairs.ts'
import { ReportQueue } from './report-queue.ts'
import { Restorer } from './restorer.ts'
import { BGP_STATUS, L2_STATUS, ServiceStatuses, selectNode } from './service-statuses.ts'
import type { WriteDeps } from './write-deps.ts'
import { writeWithLease } from './write-deps.ts'

/**
 * A speaker's pause between retries grows with the cluster. While all their writes stay refused, the speakers together then retry
 * at most 50 a second.
 */
const REFUSAL_GAP_PER_NODE_MS = 20

export interface WriterOptions {
  /** The caller owns the client: closing the cluster does not close it. */
  readonly client: ApiClient
  /** The name of this program: `controller` or `speaker-<node>`. */
  readonly writer: string
  /** The namespace of the configuration objects, the speakers' pods and the gossip Secret. */
  readonly namespace: string
  /** If false, the backup annotation of Services is neither read nor written. */
  readonly backsUpServices?: boolean | undefined
  /** The name of our pod, for the ownerReferences of this program's status objects. */
  readonly podName?: string | undefined
  /**
   * Called just before a write that needs the Lease. If it returns a message, the write is not sent, and the effect is
   * Unavailable.
   */
  readonly mayWrite?: (() => string | undefined) | undefined
  /** Whether our term as the leader lasts, although a late renewal may keep us from writing. Failed reports are retried for so long. */
  readonly isInTerm?: (() => boolean) | undefined
  /** Returns the timeout of a write that needs the Lease, in milliseconds. The client caps it, and tells the API server too. */
  readonly writeWithin?: (() => number) | undefined
}

export interface ApiLog {
  readonly level: 'info' | 'warn'
  readonly msg: string
  readonly kind?: string
  readonly effect?: string
  readonly reason?: string
  readonly error?: string
}

interface WriterContext {
  readonly facts: ApiFacts
  readonly clock: Clock
  readonly random: () => number
  readonly wallNow: () => number
  readonly log: (line: ApiLog) => void
}

interface Writes {
  readonly writeDeps: WriteDeps
  readonly refusals: Refusals
  readonly isOwnPodDeleted: () => Promise<boolean>
  /** Starts to delete the ServiceL2Status objects that an earlier speaker of this node has left. */
  begin(): void
  close(): void
}

export function openWrites(options: WriterOptions, { facts, clock, random, wallNow, log }: WriterContext): Writes {
  const { client, writer, namespace, podName, backsUpServices = true } = options
  const { mayWrite = () => undefined, isInTerm = () => true, writeWithin } = options
  const owner = new Owner(client, namespace, podName)
  const hash = (text: string) => createHash('sha256').update(text).digest('hex')
  const instance = podName ?? writer
  let lastEventFailure: string | undefined
  const events = new EventRecorder({
    client,
    clock,
    wallNow,
    namespace,
    source: writer === 'controller' ? 'metallb-controller' : 'metallb-speaker',
    instance,
    hash,
    isPast: (event) => event.do === 'record-event' && facts.services.get(event.service)?.uid !== event.uid,
    failed: ({ reason, message }) => {
      if (reason !== lastEventFailure) log({ level: 'warn', msg: 'events not written', reason, error: message })
      lastEventFailure = reason
    },
  })
  const node = writer.startsWith('speaker-') ? writer.slice('speaker-'.length) : undefined
  const gapMs = () => (node === undefined ? 0 : facts.nodes.size * REFUSAL_GAP_PER_NODE_MS)
  const refusals = new Refusals({ clock, random, log, gapMs })
  const reportQueue = new ReportQueue(clock, random, refusals)
  const follower = { client, clock, random }
  /**
   * A restorer watches the status objects that we have written, and has them rewritten if somebody deletes or overwrites them.
   */
  const openRestorer = (kind: Kind, query: Readonly<Record<string, string>>) =>
    new Restorer(
      follower,
      { path: pathOf(kind, namespace), query },
      (otherWriter) => events.record(overwrittenEvent(`the status of ${kind} objects by ${writer}`, otherWriter)),
      isInTerm,
    )
  const restorers = {
    state: openRestorer('ConfigurationState', { fieldSelector: `metadata.name=${writer}` }),
    pools: openRestorer('IPAddressPool', {}),
    AddressReservation: openRestorer('AddressReservation', {}),
    AddressQuota: openRestorer('AddressQuota', {}),
    // The controller has no node. It writes no such status, so these two restorers never start their watches there.
    bgp: openRestorer('ServiceBGPStatus', selectNode(node ?? '', hash)),
    l2: openRestorer('ServiceL2Status', selectNode(node ?? '', hash)),
  }
  const statusOptions = node === undefined ? undefined : { client, namespace, node, instance, owner, hash, reportQueue }
  const l2Statuses = statusOptions && new ServiceStatuses(L2_STATUS, { ...statusOptions, restorer: restorers.l2 })
  const bgpStatuses = statusOptions && new ServiceStatuses(BGP_STATUS, { ...statusOptions, restorer: restorers.bgp })
  const leaderClient = { request: (request: ApiRequest) => writeWithLease(request, { client, mayWrite, writeWithin }) }
  const states = { client: leaderClient, namespace, owner, hash, wallNow, restorer: restorers.state }
  const writeDeps = {
    client,
    facts,
    events,
    l2Statuses,
    bgpStatuses,
    states,
    poolRestorer: restorers.pools,
    operatorRestorers: restorers,
    reportQueue,
    claims: new Serial(),
    namespace,
    backsUpServices,
    wallNow,
    mayWrite,
    isInTerm,
    writeWithin,
  }

  return {
    writeDeps,
    refusals,
    isOwnPodDeleted: () => owner.isDeleted(),
    begin() {
      if (l2Statuses !== undefined)
        void reportQueue.run({ object: 'ServiceL2Status', effect: 'delete-l2-status' }, () => l2Statuses.begin())
    },
    close() {
      for (const restorer of Object.values(restorers)) restorer.close()
      events.close()
      reportQueue.close()
      refusals.close()
    },
  }
}
