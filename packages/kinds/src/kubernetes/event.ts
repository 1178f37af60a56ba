import type { PodRef, RecordEvent, RecordNodeEvent, RecordOperatorEvent } from '@clarion/core'
import type { PlainObject } from '../plain.ts'
import { keyParts, toMetaTime } from '../plain.ts'
import type { CoreV1Event, Written } from './core-types.ts'

/** Messages are cut to this many characters. The API server limits only Events with an `eventTime`, which ours lack. */
const MAX_MESSAGE_LENGTH = 1024

/** The reporting component of an Event. The names are MetalLB's, because dashboards and alerts match on them. */
export type EventSource = 'metallb-controller' | 'metallb-speaker'

interface RecordPodEvent extends Pick<RecordEvent, 'type' | 'reason' | 'message'> {
  readonly do: 'record-pod-event'
  readonly pod: PodRef
}

export type AnyEvent = RecordEvent | RecordNodeEvent | RecordOperatorEvent | RecordPodEvent

/** The object that an event is about. */
export interface EventAbout {
  readonly apiVersion: string
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly uid?: string
}

/** Returns an event's involvedObject: its Service, pod or Node, or else the controller's ConfigurationState in `namespace`. */
export function eventAbout(event: AnyEvent, namespace: string): EventAbout {
  if (event.do === 'record-event') return { apiVersion: 'v1', kind: 'Service', ...keyParts(event.service), uid: event.uid }
  if (event.do === 'record-pod-event') return { apiVersion: 'v1', kind: 'Pod', ...event.pod }
  // The kubelet also writes the name as the uid, and `kubectl describe node` looks for that.
  if (event.do === 'record-node-event')
    return { apiVersion: 'v1', kind: 'Node', namespace: 'default', name: event.node, uid: event.node }
  return { apiVersion: 'metallb.io/v1beta1', kind: 'ConfigurationState', namespace, name: 'controller' }
}

/** The message of this reason has a token. A new message replaces it in the same Event, so that none advises a former token. */
const isRewritten = ({ reason }: AnyEvent): boolean => reason === 'MassReleaseHeld'

/** Returns the key by which repetitions of an event are recognised. */
export function eventKey(event: AnyEvent): string {
  const { type, reason } = event
  const message = isRewritten(event) ? '' : event.message
  if (event.do === 'record-pod-event') return JSON.stringify([event.pod.uid, type, reason, message])
  return JSON.stringify(event.do === 'record-event' ? [event.service, event.uid, type, reason, message] : [type, reason, message])
}

/** Builds the Event object for the first occurrence of an event. */
export function eventObject(
  event: AnyEvent,
  { name, about, source, instance }: { name: string; about: EventAbout; source: EventSource; instance: string },
  now: number,
): PlainObject {
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name, namespace: about.namespace },
    involvedObject: { ...about, ...(about.kind === 'Node' && { namespace: '' }) },
    type: event.type,
    reason: event.reason,
    message: cutMessage(event),
    source: { component: source, host: instance },
    reportingComponent: source,
    reportingInstance: instance,
    firstTimestamp: toMetaTime(now),
    lastTimestamp: toMetaTime(now),
    count: 1,
  } satisfies Written<CoreV1Event>
}

/** Builds the merge patch for a repeated event. `count` is the number of occurrences before this one. */
export function repeatedEventPatch(event: AnyEvent, count: number, now: number): PlainObject {
  const message = isRewritten(event) && { message: cutMessage(event) }
  return { lastTimestamp: toMetaTime(now), count: count + 1, ...message } satisfies Written<CoreV1Event>
}

function cutMessage({ message }: AnyEvent): string {
  return message.length <= MAX_MESSAGE_LENGTH ? message : `${message.slice(0, MAX_MESSAGE_LENGTH - 1)}…`
}
