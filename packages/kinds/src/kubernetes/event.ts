import type { PodRef, RecordEvent, RecordNodeEvent, RecordOperatorEvent } from '@clarion/core'
import type { PlainObject } from '../plain.ts'
import { keyParts, seconds } from '../plain.ts'
import type { CoreV1Event, Written } from './core-types.ts'

const LONGEST_MESSAGE = 1024 // the API server's limit

/** The reporting component: MetalLB's names, which dashboards and alerts match on (MB section 0). */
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

/** A Service, a pod, a Node, or the controller's ConfigurationState in its `namespace` for an event about no single Service. */
export function eventAbout(event: AnyEvent, namespace: string): EventAbout {
  if (event.do === 'record-event') return { apiVersion: 'v1', kind: 'Service', ...keyParts(event.service), uid: event.uid }
  if (event.do === 'record-pod-event') return { apiVersion: 'v1', kind: 'Pod', ...event.pod }
  // The kubelet also writes the name as the uid, and `kubectl describe node` looks for that.
  if (event.do === 'record-node-event')
    return { apiVersion: 'v1', kind: 'Node', namespace: 'default', name: event.node, uid: event.node }
  return { apiVersion: 'metallb.io/v1beta1', kind: 'ConfigurationState', namespace, name: 'controller' }
}

/** Events with the same key are one repeated event. */
export function eventSubject(event: AnyEvent): string {
  const { type, reason, message } = event
  if (event.do === 'record-pod-event') return JSON.stringify([event.pod.uid, type, reason, message])
  return JSON.stringify(event.do === 'record-event' ? [event.service, event.uid, type, reason, message] : [type, reason, message])
}

/** The first occurrence of an event. `name` is its object's name. */
export function eventObject(
  event: AnyEvent,
  { name, about, source, instance }: { name: string; about: EventAbout; source: EventSource; instance: string },
  now: number,
): PlainObject {
  const message = event.message.length <= LONGEST_MESSAGE ? event.message : `${event.message.slice(0, LONGEST_MESSAGE - 1)}…`
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name, namespace: about.namespace },
    involvedObject: { ...about, ...(about.kind === 'Node' && { namespace: '' }) },
    type: event.type,
    reason: event.reason,
    message,
    source: { component: source, host: instance },
    reportingComponent: source,
    reportingInstance: instance,
    firstTimestamp: seconds(now),
    lastTimestamp: seconds(now),
    count: 1,
  } satisfies Written<CoreV1Event>
}

/** The merge patch for a repeated event. */
export function eventAgain(count: number, now: number): PlainObject {
  return { lastTimestamp: seconds(now), count: count + 1 } satisfies Written<CoreV1Event>
}
