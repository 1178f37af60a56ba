import { hash } from 'node:crypto'
import {
  ADDRESS_ASSIGNED,
  type AddressRequest,
  ANNOUNCED,
  CILIUM_IPAM,
  type ConditionType,
  type ConditionView,
  compact,
  type PortText,
  type RemoveCondition,
  type ServiceKey,
  type ServiceView,
  type ShownConditions,
  shownCondition,
  type WriteCondition,
  type WriteStatus,
} from '@clarion/core'
import { familyOf, type Ip, parseIp } from '@clarion/inet'
import { printable } from '@clarion/program/printable'
import * as z from 'zod'
import { dnsLabel, namespacedMeta, stringMap } from '../fields.ts'
import { isPlainObject, type Plain, type PlainObject, seconds } from '../plain.ts'
import { MAX_NAMED, unknownAnnotations } from '../unknown-names.ts'
import type { V1Service, Written } from './core-types.ts'
import { type RequestName, readMoveOnTermination, serviceHints } from './service-hints.ts'

/** metav1.Condition as other writers may leave it; the server checks no condition of a Service. */
const writtenCondition = z.object({
  type: z.string(),
  status: z.string(),
  reason: z.string().default(''),
  message: z.string().default(''),
  lastTransitionTime: z.string().nullish(),
})

/** Addresses and conditions; the server adds fields of its own (ipMode), which are not compared. */
export const serviceStatus = z.object({
  loadBalancer: z.object({ ingress: z.array(z.object({ ip: z.string().optional() })).default([]) }).default({ ingress: [] }),
  conditions: z.array(writtenCondition).default([]),
})

const managedField = z.object({ manager: z.string().optional(), subresource: z.string().optional(), time: z.string().optional() })

/** core/v1 Service: the fields that decide about its address. */
export const serviceSchema = z.object({
  metadata: namespacedMeta.extend({
    name: dnsLabel,
    managedFields: z.array(managedField).optional(),
    deletionTimestamp: z.string().optional().catch(undefined),
    finalizers: z
      .array(z.string().regex(/^[\w./-]+$/))
      .optional()
      .catch(undefined),
  }),
  spec: z.object({
    type: z.enum(['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName']).default('ClusterIP'),
    loadBalancerClass: z.string().optional(),
    loadBalancerIP: z.string().default(''),
    externalIPs: z.array(z.string()).optional().catch(undefined),
    clusterIP: z.string().default(''),
    clusterIPs: z.array(z.string()).default([]),
    ipFamilies: z
      .array(z.enum(['IPv4', 'IPv6']))
      .max(2)
      .default([]),
    ipFamilyPolicy: z.enum(['SingleStack', 'PreferDualStack', 'RequireDualStack']).optional(),
    externalTrafficPolicy: z.enum(['Cluster', 'Local']).default('Cluster'),
    healthCheckNodePort: z.int().min(1).max(65_535).optional().catch(undefined),
    ports: z.array(z.object({ protocol: z.string().default('TCP'), port: z.int() })).default([]),
    selector: stringMap.default({}),
  }),
  status: serviceStatus.default({ loadBalancer: { ingress: [] }, conditions: [] }),
})

export type ServiceObject = z.output<typeof serviceSchema>

/** Tenants write Services, and an annotation may have 256 kB. A view bounds each text that goes on into conditions, events, logs or claims. */
const LONGEST_NAME = 253
const LONGEST_QUOTE = 120
const LONGEST_KEY = 1_024

/** No object has a name that this changes, so such a request is refused as one for an unknown pool or reservation. */
const nameIn = (text: string | undefined): string | undefined => text && printable(text, LONGEST_NAME)
const quoted = (text: string): string => `"${printable(JSON.stringify(text).slice(1, -1), LONGEST_QUOTE)}"`
/** Keys are only compared, so a long one can be replaced by its hash. */
const keyOf = (text: string): string => (text.length > LONGEST_KEY ? `sha256:${hash('sha256', text)}` : text)

/** A Gateway has at most so many addresses. Further ones are ignored, because each costs the controller work. */
const MAX_EXTERNAL_IPS = 16

/** A Service as the rules see it, with Kubernetes' defaults. */
export function viewService(service: ServiceObject): ServiceView {
  const { metadata, spec } = service
  const isLoadBalancer = spec.type === 'LoadBalancer'
  const unknown = unknownAnnotations(metadata)
  const writer = statusWriter(metadata.managedFields)
  const clusterIps = clusterIpsOf(service)
  const externalIps = (spec.externalIPs ?? []).slice(0, MAX_EXTERNAL_IPS).flatMap((text) => parseIp(text) ?? [])
  const request = viewRequest(service)
  const { annotations } = metadata
  const hints = serviceHints({ ...spec, annotations }, (name) => hasRequest(name, annotations, spec.loadBalancerIP))
  return {
    key: serviceKey(metadata.namespace, metadata.name),
    namespace: metadata.namespace,
    name: metadata.name,
    uid: metadata.uid ?? '',
    resourceVersion: metadata.resourceVersion ?? '0',
    created: metadata.creationTimestamp ?? 0,
    labels: new Map(Object.entries(metadata.labels)),
    isLoadBalancer,
    loadBalancerClass: spec.loadBalancerClass || undefined,
    clusterFamilies: clusterIps.map(familyOf),
    clusterIps,
    ...(externalIps.length > 0 ? { externalIps } : {}),
    familyPolicy: spec.ipFamilyPolicy ?? 'SingleStack',
    primaryFamily: spec.ipFamilies[0] === 'IPv6' ? 'ipv6' : 'ipv4',
    ...viewStatus(service),
    allocatedFromPool: nameIn(metadata.annotations[ALLOCATED_FROM_POOL]),
    request,
    onlyLocalEndpoints: spec.externalTrafficPolicy === 'Local',
    ...(readMoveOnTermination(annotations) === false && { staysOnTermination: true }),
    ...(spec.healthCheckNodePort === undefined ? {} : { healthCheckNodePort: spec.healthCheckNodePort }),
    ...viewSharing(service),
    deprecatedAnnotations: deprecatedKeys(metadata.annotations),
    ...(unknown.length > 0 ? { unknownAnnotations: unknown } : {}),
    ...(hints.length > 0 ? { hints } : {}),
    ...(metadata.deletionTimestamp && metadata.finalizers?.length
      ? { awaitedFinalizers: metadata.finalizers.slice(0, MAX_NAMED) }
      : {}),
    ...(writer === undefined ? {} : { statusWriter: writer }),
  }
}

/** The manager of the newest entry for the status, unless that is Clarion's. Cilium's entry stays old while it only removes our IPs. */
function statusWriter(managedFields: readonly z.output<typeof managedField>[] = []): string | undefined {
  const ofStatus = managedFields.filter(({ subresource }) => subresource === 'status')
  const [last] = ofStatus.sort((a, b) => ((a.time ?? '') < (b.time ?? '') ? 1 : -1))
  const other = last?.manager?.startsWith('clarion-') ? ofStatus.find(({ manager }) => manager === CILIUM_IPAM.manager) : last
  return other?.manager
}

export function serviceKey(namespace: string, name: string): ServiceKey {
  return `${namespace}/${name}`
}

type StatusView = Pick<ServiceView, 'ips' | 'unreadableIps' | 'hasHostname' | 'assignedCondition' | 'announcedCondition'>

/** The addresses of status.loadBalancer (entries with only a hostname are left out), and our conditions. */
export function viewStatus({ status }: Pick<ServiceObject, 'status'>): StatusView {
  const ips: Ip[] = []
  const unreadableIps: string[] = []
  for (const { ip: text } of status.loadBalancer.ingress) {
    if (text === undefined || text === '') continue
    const ip = parseIp(text)
    if (ip === undefined) unreadableIps.push(text)
    else ips.push(ip)
  }
  return {
    ips: compact(ips),
    unreadableIps: compact(unreadableIps),
    ...(status.loadBalancer.ingress.some(({ ip }) => !ip) && { hasHostname: true }),
    assignedCondition: viewCondition(status.conditions, ADDRESS_ASSIGNED),
    announcedCondition: viewCondition(status.conditions, ANNOUNCED),
  }
}

/** One without its time, or with an unknown status, counts as none, and is written again. */
function viewCondition(conditions: ServiceObject['status']['conditions'], wanted: ConditionType): ConditionView | undefined {
  const ours = conditions.find(({ type }) => type === wanted)
  if (ours === undefined || !ours.lastTransitionTime) return undefined
  const { status, reason, message } = ours
  return status === 'True' || status === 'False' || status === 'Unknown' ? { status, reason, message } : undefined
}

/** `None` of a headless Service is no address. */
function clusterIpsOf({ spec }: ServiceObject): readonly Ip[] {
  const texts = spec.clusterIPs.length > 0 ? spec.clusterIPs : [spec.clusterIP]
  return compact(texts.map(parseIp).filter((ip) => ip !== undefined))
}

const PREFIX = 'metallb.io/'
const DEPRECATED_PREFIX = 'metallb.universe.tf'

const RESERVATION = 'clarion.dev/reservation'

export const ALLOCATED_FROM_POOL = `${PREFIX}ip-allocated-from-pool`

/** The value of most Services. */
const NOTHING: AddressRequest = { ips: [], pool: undefined, reservation: undefined, fault: undefined }

/**
 * The request of a Service (metallb-compatibility.md#requests). The sentences of faults are MetalLB's: they end in an event that people
 * search for.
 */
export function viewRequest(service: ServiceObject): AddressRequest {
  const { annotations } = service.metadata
  const fromAnnotation = annotated(annotations, 'loadBalancerIPs')
  const fromSpec = service.spec.loadBalancerIP
  const pool = nameIn(annotated(annotations, 'address-pool')) || undefined
  const reservation = nameIn(annotations[RESERVATION]) || undefined
  if (fromAnnotation !== '' && fromSpec !== '') {
    return {
      ips: [],
      pool,
      reservation,
      fault: BOTH_REQUESTS,
    }
  }
  if (fromAnnotation !== '') {
    const ips = parseAll(fromAnnotation.split(',', MAX_NAMED).map((part) => part.trim()))
    return ips === undefined
      ? { ips: [], pool, reservation, fault: `invalid metallb.io/loadBalancerIPs: ${quoted(fromAnnotation)}` }
      : { ips, pool, reservation, fault: undefined }
  }
  if (fromSpec === '')
    return pool === undefined && reservation === undefined ? NOTHING : { ips: [], pool, reservation, fault: undefined }
  const ips = parseAll([fromSpec])
  return ips === undefined
    ? { ips: [], pool, reservation, fault: `${INVALID_SPEC} ${quoted(fromSpec)}` }
    : { ips, pool, reservation, fault: undefined }
}

const BOTH_REQUESTS = 'service can not have both metallb.io/loadBalancerIPs and svc.Spec.LoadBalancerIP'
const INVALID_SPEC = 'invalid spec.loadBalancerIP'

/** Where the fault of a request lies, by its text. */
export function locateRequestFault(fault: string): 'both' | 'spec' | 'annotation' {
  if (fault === BOTH_REQUESTS) return 'both'
  return fault.startsWith(INVALID_SPEC) ? 'spec' : 'annotation'
}

/** The first deprecated keys of a Service, in the order written. */
export function deprecatedKeys(annotations: Readonly<Record<string, string>>): readonly string[] {
  const keys = Object.keys(annotations).filter((key) => key.startsWith(DEPRECATED_PREFIX))
  return compact(keys.slice(0, MAX_NAMED).map((key) => printable(key, LONGEST_QUOTE)))
}

/** The new prefix counts whenever its key is present, even with an empty value. */
export function annotated(annotations: Readonly<Record<string, string>>, name: string): string {
  return annotations[PREFIX + name] ?? annotations[`${DEPRECATED_PREFIX}/${name}`] ?? ''
}

/** In one of the forms that are read here; `loadBalancerIP` is the field of the specification. */
export function hasRequest(name: RequestName, annotations: Readonly<Record<string, string>>, loadBalancerIP: unknown): boolean {
  return annotated(annotations, name) !== '' || (name === 'loadBalancerIPs' && Boolean(loadBalancerIP))
}

function parseAll(texts: readonly string[]): readonly Ip[] | undefined {
  const ips = texts.map(parseIp).filter((ip) => ip !== undefined)
  return ips.length === texts.length ? compact(ips) : undefined
}

/** The terms on which a Service may share an address. */
function viewSharing({ metadata, spec }: ServiceObject): Pick<ServiceView, 'ports' | 'sharingKey' | 'backendKey'> {
  return {
    ports: portTexts(spec.ports),
    sharingKey: keyOf(annotated(metadata.annotations, 'allow-shared-ip')),
    backendKey: spec.externalTrafficPolicy === 'Local' ? keyOf(selectorText(spec.selector)) : '',
  }
}

export function portTexts(ports: readonly { readonly protocol: string; readonly port: number }[]): readonly PortText[] {
  return [...new Set(ports.map(({ protocol, port }) => `${protocol}/${port}`))].sort()
}

function selectorText(selector: Readonly<Record<string, string>>): string {
  return Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join()
}

/**
 * Status and annotation as one patch on the subresource `status` (entries have an `ip` and nothing else). uid and
 * resourceVersion are preconditions. More annotations may go with it; null removes.
 */
export function statusPatch({ uid, resourceVersion, ips, pool }: WriteStatus, more: PlainObject = {}): PlainObject {
  const annotations = { [ALLOCATED_FROM_POOL]: ips.length === 0 ? null : (pool ?? null), ...more }
  return {
    metadata: { uid, resourceVersion, annotations },
    status: { loadBalancer: { ingress: ips.length === 0 ? null : ips.map((ip) => ({ ip })) } },
  } satisfies Written<V1Service>
}

/**
 * One condition of a Service as a strategic merge patch of its subresource `status`, where conditions are merged by type: those of other
 * writers stay. The uid is a precondition. lastTransitionTime stays while the status stays; a Service has no generation, so
 * observedGeneration is missing.
 */
export function conditionPatch(
  effect: WriteCondition | RemoveCondition,
  view: ShownConditions | undefined,
  now: number,
): PlainObject {
  return { metadata: { uid: effect.uid }, status: { conditions: [entryOf(effect, view, now)] } }
}

/** The conditions that go with a status, as such a patch. */
export function assignedPatch(
  { service, uid, condition, removesAnnounced }: WriteStatus,
  view: ShownConditions | undefined,
  now: number,
): PlainObject | undefined {
  const steps: (WriteCondition | RemoveCondition)[] = []
  if (condition === null) steps.push({ do: 'remove-condition', service, uid, type: ADDRESS_ASSIGNED })
  if (condition) steps.push({ do: 'write-condition', service, uid, type: ADDRESS_ASSIGNED, ...condition })
  if (removesAnnounced) steps.push({ do: 'remove-condition', service, uid, type: ANNOUNCED })
  if (steps.length === 0) return undefined
  return { metadata: { uid }, status: { conditions: steps.map((step) => entryOf(step, view, now)) } }
}

function entryOf(effect: WriteCondition | RemoveCondition, view: ShownConditions | undefined, now: number): PlainObject {
  const { type } = effect
  if (effect.do === 'remove-condition') return { type, $patch: 'delete' }
  const { status, reason, message } = effect
  const turns = status !== shownCondition(view, type)?.status
  return { type, status, reason, message, ...(turns && { lastTransitionTime: seconds(now) }) }
}

/** The effect of such a patch at the API server, on a file. */
export function mergeConditions(object: PlainObject, patch: PlainObject): PlainObject {
  const merged = new Map(conditionsOf(object).map((condition) => [condition.type, condition]))
  for (const { $patch, ...entry } of conditionsOf(patch)) {
    if ($patch === 'delete') merged.delete(entry.type)
    else merged.set(entry.type, { ...merged.get(entry.type), ...entry })
  }
  const { conditions: _, ...status } = part(object.status)
  return {
    ...object,
    metadata: { ...part(object.metadata), ...part(patch.metadata) },
    status: merged.size === 0 ? status : { ...status, conditions: [...merged.values()] },
  }
}

function conditionsOf({ status }: PlainObject): readonly PlainObject[] {
  const { conditions } = part(status)
  return Array.isArray(conditions) ? conditions.filter(isPlainObject) : []
}

function part(value: Plain | undefined): PlainObject {
  return isPlainObject(value) ? value : {}
}

/** The version at which an address was taken from a Service whose status did not change. */
export const RELEASED_AT = 'clarion.dev/released-at'

/**
 * The patch of the status, with a mark if it changes nothing. The server drops a write without a change and leaves the resourceVersion as
 * it is; the write of a controller that was paused long ago would still be accepted then (allocation.md, free). That happens when a Service
 * without a status loses a claim, and when one keeps another address. The mark is the version, because no earlier mark can be the same.
 */
export function releaseMark(effect: WriteStatus, view: ServiceView | undefined): PlainObject {
  const changes = view?.resourceVersion === effect.resourceVersion && !showsAlready(view, effect)
  return statusPatch(effect, { [RELEASED_AT]: changes ? null : effect.resourceVersion })
}

function showsAlready(view: ServiceView, { ips, pool }: WriteStatus): boolean {
  return view.ips.join() === ips.join() && view.unreadableIps.length === 0 && view.allocatedFromPool === pool
}
