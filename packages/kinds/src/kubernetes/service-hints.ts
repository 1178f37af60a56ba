/** Valid parts of a Service that probably do not do what they are meant for. They are no faults, so no event reports them. */
import { isPlainObject } from '../plain.ts'

/** Annotations of MetalLB that request an address, without their prefix. */
export type RequestName = 'loadBalancerIPs' | 'address-pool' | 'allow-shared-ip'

/** Annotations by which Services request an address of another load balancer. They are easily forgotten in a move to Clarion. */
const OF_OTHERS = new Map<string, RequestName>([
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

/** Their other annotations have no equivalent on a Service, such as kube-vip.io/egress. Those that the programs write themselves are no requests. */
const OTHER_PREFIX = /^(kube-vip\.io|purelb\.io|lbipam\.cilium\.io|[a-z-]+\.openelb\.kubesphere\.io)\//
const WRITTEN_BY_OTHERS = /\/(vipHost|hwaddr|requestedIP|active-endpoint.*|pool-type|allocated-.*|announcing-.*)$/
const MAX_HINTS = 10

/** A template writes an empty value as text: Go, JSON and Python do. */
const EMPTY_AS_TEXT = /^(nil|null|none)$/i

export const EXTERNAL_IPS_HINT =
  'field spec.externalIPs requests no address of a pool: annotation metallb.io/loadBalancerIPs does'

export const MOVE_ON_TERMINATION = 'clarion.dev/move-on-termination'

/** Returns undefined for a value that is neither true nor false. */
export function readMoveOnTermination(annotations: Readonly<Record<string, unknown>>): boolean | undefined {
  const word = String(annotations[MOVE_ON_TERMINATION] ?? true)
    .trim()
    .toLowerCase()
  return word === 'true' || word === 'false' ? word === 'true' : undefined
}

interface Written {
  readonly type: unknown
  readonly externalIPs?: unknown
  readonly loadBalancerClass?: unknown
  readonly annotations?: unknown
}

/** `requests`: whether the Service has this request in a form that Clarion reads. */
export function serviceHints(
  { type, externalIPs, loadBalancerClass, annotations }: Written,
  requests: (name: RequestName) => boolean,
): readonly string[] {
  if (type !== 'LoadBalancer') return []
  const hints: string[] = []
  // The field has a use of its own: kube-proxy accepts packets for these addresses on every node.
  if (Array.isArray(externalIPs) && externalIPs.length > 0 && !requests('loadBalancerIPs')) hints.push(EXTERNAL_IPS_HINT)
  if (typeof loadBalancerClass === 'string' && EMPTY_AS_TEXT.test(loadBalancerClass))
    hints.push(`spec.loadBalancerClass is the text ${loadBalancerClass}, which is a class too: remove the field for no class`)
  if (isPlainObject(annotations) && readMoveOnTermination(annotations) === undefined)
    hints.push(`annotation ${MOVE_ON_TERMINATION} has no effect: its value must be "true" or "false"`)
  for (const name of isPlainObject(annotations) ? Object.keys(annotations) : []) {
    const own = OF_OTHERS.get(name)
    if (own !== undefined && !requests(own)) hints.push(`annotation ${name} has no effect: Clarion reads metallb.io/${own}`)
    if (own === undefined && OTHER_PREFIX.test(name) && !WRITTEN_BY_OTHERS.test(name))
      hints.push(`annotation ${name} has no effect: it is for another load balancer`)
  }
  return hints.slice(0, MAX_HINTS)
}
