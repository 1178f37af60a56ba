/** Valid parts of a Service that probably do not do what they are meant for. They are no faults, so no event reports them. */
import { isPlainObject } from '../plain.ts'

/** Annotations of MetalLB that request an address, without their prefix. */
export type RequestName = 'loadBalancerIPs' | 'address-pool' | 'allow-shared-ip'

/** The request annotations of other load balancers, each with MetalLB's equivalent. They are easily forgotten in a migration. */
const FOREIGN_EQUIVALENTS = new Map<string, RequestName>([
  ['kube-vip.io/loadbalancerIPs', 'loadBalancerIPs'],
  ['lbipam.cilium.io/ips', 'loadBalancerIPs'],
  ['io.cilium/lb-ipam-ips', 'loadBalancerIPs'],
  ['lbipam.cilium.io/sharing-key', 'allow-shared-ip'],
  ['io.cilium/lb-ipam-sharing-key', 'allow-shared-ip'],
  ['purelb.io/addresses', 'loadBalancerIPs'],
  ['purelb.io/service-group', 'address-pool'],
  ['purelb.io/allow-shared-ip', 'allow-shared-ip'],
  ['eip.openelb.kubesphere.io/v1alpha1', 'loadBalancerIPs'],
  ['eip.openelb.kubesphere.io/v1alpha2', 'address-pool'],
])

/** Matches the annotations of other load balancers, including those without an equivalent, such as kube-vip.io/egress. */
const FOREIGN_PREFIX = /^(kube-vip\.io|purelb\.io|lbipam\.cilium\.io|[a-z-]+\.openelb\.kubesphere\.io)\//
/** Matches the annotations that other load balancers write themselves. They get no hint, because no user has asked for anything. */
const FOREIGN_STATUS_ANNOTATION = /\/(vipHost|hwaddr|requestedIP|active-endpoint.*|pool-type|allocated-.*|announcing-.*)$/
/** This annotation keeps kube-vip away from a Service. It gets no hint, because without it both programs might announce the IP. */
const KUBE_VIP_IGNORE = 'kube-vip.io/ignore'
const MAX_HINTS = 10

/** Matches what a template renders for an unset value in Go, JSON or Python. */
const EMPTY_AS_TEXT = /^(nil|null|none)$/i

export const EXTERNAL_IPS_HINT =
  'field spec.externalIPs requests no address of a pool: annotation metallb.io/loadBalancerIPs does'

export const MOVE_ON_TERMINATION = 'clarion.dev/move-on-termination'

/** Parses the annotation MOVE_ON_TERMINATION, whose default is true. Returns undefined for a value that is neither true nor false. */
export function readMoveOnTermination(annotations: Readonly<Record<string, unknown>>): boolean | undefined {
  const word = String(annotations[MOVE_ON_TERMINATION] ?? true)
    .trim()
    .toLowerCase()
  return word === 'true' || word === 'false' ? word === 'true' : undefined
}

interface ServiceFields {
  readonly type: unknown
  readonly externalIPs?: unknown
  readonly loadBalancerClass?: unknown
  readonly annotations?: unknown
}

/** Returns the hints for a Service. `hasRequest` says whether it also makes a request in a form that Clarion reads. */
export function serviceHints(
  { type, externalIPs, loadBalancerClass, annotations }: ServiceFields,
  hasRequest: (name: RequestName) => boolean,
): readonly string[] {
  if (type !== 'LoadBalancer') return []
  const hints: string[] = []
  // externalIPs is no error, because it has its own use: kube-proxy accepts packets for these IPs on every node.
  if (Array.isArray(externalIPs) && externalIPs.length > 0 && !hasRequest('loadBalancerIPs')) hints.push(EXTERNAL_IPS_HINT)
  if (typeof loadBalancerClass === 'string' && EMPTY_AS_TEXT.test(loadBalancerClass))
    hints.push(`spec.loadBalancerClass is the text ${loadBalancerClass}, which is a class too: remove the field for no class`)
  if (isPlainObject(annotations) && readMoveOnTermination(annotations) === undefined)
    hints.push(`annotation ${MOVE_ON_TERMINATION} has no effect: its value must be "true" or "false"`)
  for (const name of isPlainObject(annotations) ? Object.keys(annotations) : []) {
    if (name === KUBE_VIP_IGNORE) continue
    const equivalent = FOREIGN_EQUIVALENTS.get(name)
    if (equivalent !== undefined && !hasRequest(equivalent))
      hints.push(`annotation ${name} has no effect: Clarion reads metallb.io/${equivalent}`)
    if (equivalent === undefined && FOREIGN_PREFIX.test(name) && !FOREIGN_STATUS_ANNOTATION.test(name))
      hints.push(`annotation ${name} has no effect: it is for another load balancer`)
  }
  return hints.slice(0, MAX_HINTS)
}
