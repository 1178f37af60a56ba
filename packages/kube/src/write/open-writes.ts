/** Puts together the writers of one program: of its events, of its status objects, and of what only a leader may write. */
import { createHash } from 'node:crypto'
import { Refusals, Serial } from '@clarion/cluster'
import { type Kind, pathOf } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import type { ApiClient, ApiRequest } from '../client/client.ts'
import type { ApiFacts } from '../facts/api-facts.ts'
import { EventRecorder } from './events.ts'
import { Latest } from './order.ts'
import { Owner } from './owner.ts'
import type { Performing } from './performing.ts'
import { writeWithLease } from './performing.ts'
import { overwrittenEvent } from './repairs.ts'
import { Restorer } from './restorer.ts'
import { BGP_STATUS, L2_STATUS, ServiceStatuses, selectNode } from './service-statuses.ts'

/** All speakers together repeat at most 50 refused writes a second. */
const REFUSAL_GAP_PER_NODE_MS = 20

export interface WriterOptions {
  /** Shared with other users of the server; it outlives the cluster. */
  readonly client: ApiClient
  /** The writer: `controller` or `speaker-<node>`. */
  readonly writer: string
  /** The namespace whose config objects, speaker pods and gossip secret count. */
  readonly namespace: string
  /** False: the annotation for backups is neither read from Services nor written to them. */
  readonly backsUpServices?: boolean | undefined
  /** Our pod: the owner of objects about this program. */
  readonly podName?: string | undefined
  /** Called last before a write of the leader is sent. If it returns a sentence, the effect is Unavailable. */
  readonly mayWrite?: (() => string | undefined) | undefined
  /** Milliseconds that such a write may take: then it is given up, and the server is asked to give it up too. */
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

interface WriterDeps {
  readonly facts: ApiFacts
  readonly clock: Clock
  readonly random: () => number
  readonly wallNow: () => number
  readonly log: (line: ApiLog) => void
}

interface Writes {
  readonly performing: Performing
  readonly refusals: Refusals
  readonly isOwnPodDeleted: () => Promise<boolean>
  /** Looks for the statuses that a former speaker of this node has left. */
  begin(): void
  close(): void
}

export function openWrites(options: WriterOptions, { facts, clock, random, wallNow, log }: WriterDeps): Writes {
  const { client, writer, namespace, podName, mayWrite = () => undefined, writeWithin, backsUpServices = true } = options
  const owner = new Owner(client, namespace, podName)
  const hash = (text: string) => createHash('sha256').update(text).digest('hex')
  const instance = podName ?? writer
  let eventTrouble: string | undefined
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
      if (reason !== eventTrouble) log({ level: 'warn', msg: 'events not written', reason, error: message })
      eventTrouble = reason
    },
  })
  const node = writer.startsWith('speaker-') ? writer.slice('speaker-'.length) : undefined
  const gapMs = () => (node === undefined ? 0 : facts.nodes.size * REFUSAL_GAP_PER_NODE_MS)
  const refusals = new Refusals({ clock, random, log, gapMs })
  const latest = new Latest(clock, random, refusals)
  const follower = { client, clock, random }
  const openRestorer = (kind: Kind, query: Readonly<Record<string, string>>) =>
    new Restorer(
      follower,
      { path: pathOf(kind, namespace), query },
      (other) => events.record(overwrittenEvent(`the status of ${kind} objects by ${writer}`, other)),
      () => mayWrite() === undefined,
    )
  const restorers = {
    state: openRestorer('ConfigurationState', { fieldSelector: `metadata.name=${writer}` }),
    pools: openRestorer('IPAddressPool', {}),
    AddressReservation: openRestorer('AddressReservation', {}),
    AddressQuota: openRestorer('AddressQuota', {}),
    bgp: openRestorer('ServiceBGPStatus', selectNode(node ?? '', hash)),
    l2: openRestorer('ServiceL2Status', selectNode(node ?? '', hash)),
  }
  const ofSpeaker = node === undefined ? undefined : { client, namespace, node, instance, owner, hash, latest }
  const l2Statuses = ofSpeaker && new ServiceStatuses(L2_STATUS, { ...ofSpeaker, restorer: restorers.l2 })
  const bgpStatuses = ofSpeaker && new ServiceStatuses(BGP_STATUS, { ...ofSpeaker, restorer: restorers.bgp })
  const leading = { request: (request: ApiRequest) => writeWithLease(request, { client, mayWrite, writeWithin }) }
  const states = { client: leading, namespace, owner, hash, wallNow, restorer: restorers.state }
  const performing = {
    client,
    facts,
    events,
    l2Statuses,
    bgpStatuses,
    states,
    poolRestorer: restorers.pools,
    operatorRestorers: restorers,
    latest,
    claims: new Serial(),
    namespace,
    backsUpServices,
    wallNow,
    mayWrite,
    writeWithin,
  }

  return {
    performing,
    refusals,
    isOwnPodDeleted: () => owner.isDeleted(),
    begin() {
      if (l2Statuses !== undefined)
        void latest.run({ object: 'ServiceL2Status', effect: 'delete-l2-status' }, () => l2Statuses.begin())
    },
    close() {
      for (const restorer of Object.values(restorers)) restorer.close()
      events.close()
      latest.close()
      refusals.close()
    },
  }
}
