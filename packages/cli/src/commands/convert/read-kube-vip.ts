/**
 * Converts the ConfigMap of kube-vip's cloud provider. Each key `cidr-NAMESPACE` or `range-NAMESPACE` defines the pool of a
 * namespace. The pool `global` serves all other namespaces.
 */
import * as z from 'zod'
import { noteLeftOut, type PoolOrRefusal, type ReaderResult, type Refused, refuseIf, withoutEnds } from './conversion.ts'

const configMap = z.object({
  metadata: z.object({ name: z.string() }),
  // kube-vip's own examples have `true` without quotes, and Helm writes an empty value as null.
  data: z
    .record(
      z.string(),
      z.union([z.string(), z.boolean(), z.number(), z.null()]).transform((value) => String(value ?? '').trim()),
    )
    .default({}),
})

const POOL_KEY = /^(cidr|range)-(.+)$/
const KNOWN_KEY = /^(cidr|range|interface|allow-share)-|^(search-order|skip-end-ips-in-cidr)$/
const DHCP_PLACEHOLDERS = ['0.0.0.0/32', '::/128']

/** Returns undefined if the ConfigMap is not kube-vip's. Its name is configurable, so a global pool identifies it too. */
export function readKubeVip(object: unknown): readonly ReaderResult[] | undefined {
  const { data: parsed } = configMap.safeParse(object)
  if (parsed === undefined) return undefined
  const { metadata, data } = parsed
  if (metadata.name !== 'kubevip' && data['cidr-global'] === undefined && data['range-global'] === undefined) return undefined
  const sharingKeys = Object.keys(data).filter((key) => key.startsWith('allow-share-') && data[key] === 'true')
  // An L2Advertisement sets interfaces per pool, so `interface-NAMESPACE` is lost if that namespace has no pool of its own.
  const isInterfaceWithoutPool = (key: string) =>
    /^interface-(?!global$)/.test(key) && !['cidr', 'range'].some((type) => data[key.replace('interface', type)])
  const leftOut = Object.entries(data).filter(([key]) => !KNOWN_KEY.test(key) || isInterfaceWithoutPool(key))
  return [
    ...noteLeftOut(`ConfigMap/${metadata.name}`, Object.fromEntries(leftOut)),
    ...Object.keys(data).flatMap((key) => {
      const [, type, namespace] = POOL_KEY.exec(key) ?? []
      return type === undefined || namespace === undefined ? [] : poolOf(key, type, namespace, data)
    }),
    ...(data['search-order'] === 'desc' ? [{ note: 'search-order: Clarion assigns the lowest free address first' }] : []),
    ...sharingKeys.map((key): PoolOrRefusal => {
      return {
        why: 'SharingByKey',
        message: `${key}: Services share an address if they have the same metallb.io/allow-shared-ip`,
      }
    }),
  ]
}

function poolOf(
  key: string,
  type: string,
  namespace: string,
  data: Readonly<Record<string, string>>,
): PoolOrRefusal | readonly PoolOrRefusal[] {
  const text = data[key] ?? ''
  const overridingKey =
    type === 'range' ? [`cidr-${namespace}`, 'cidr-global'].find((cidrKey) => data[cidrKey] !== undefined) : undefined
  if (overridingKey !== undefined) return { why: 'NoAddresses', message: `${key}: kube-vip reads ${overridingKey} in its place` }
  const entries = text.split(/\s*[,\n]\s*/).filter((part) => part !== '')
  if (entries.length === 0) return { why: 'NoAddresses', message: `${key}: it is empty` }
  const staticEntries = entries.filter((part) => !DHCP_PLACEHOLDERS.includes(part))
  const dhcpRefusals = refuseIf(staticEntries.length < entries.length, 'ExternalIpam', `${key}: DHCP gives its addresses`)
  if (staticEntries.length === 0) return dhcpRefusals
  const interfaceName = data[`interface-${namespace}`] ?? data['interface-global']
  const pool = {
    name: namespace,
    addresses: data['skip-end-ips-in-cidr'] === 'true' ? staticEntries.map(withoutEnds) : staticEntries,
    autoAssign: true,
    avoidBuggyIPs: true, // kube-vip assigns no IP that ends in .0 or .255.
    interfaces: interfaceName ? [interfaceName] : [],
    serviceAllocation: namespace === 'global' ? undefined : { namespaces: [namespace] },
  }
  return [pool, ...dhcpRefusals]
}

const variable = z.object({ name: z.string(), value: z.unknown().optional() })
const pod = z.object({ spec: z.object({ containers: z.array(z.object({ env: z.array(variable).default([]) })) }) })
const podOrDaemonSet = pod.or(z.object({ spec: z.object({ template: pod }) }).transform(({ spec }) => spec.template))

/**
 * Reports a kube-vip pod that speaks BGP. Its peers are not converted: they are set in environment variables, and the same
 * sessions often announce the control plane's address.
 */
export function readKubeVipPod(object: unknown): Refused | undefined {
  const variables = podOrDaemonSet.safeParse(object).data?.spec.containers.flatMap(({ env }) => env) ?? []
  if (!variables.some(({ name, value }) => name === 'bgp_enable' && String(value) === 'true')) return undefined
  return { why: 'PeersInEnvironment', message: 'write a BGPPeer for each router in its bgp_ variables, and a BGPAdvertisement' }
}
