/** The ConfigMap of kube-vip's cloud provider: `cidr-NAMESPACE` or `range-NAMESPACE`, and `global` for all other namespaces. */
import * as z from 'zod'
import { noteLeftOut, type PoolRead, type Read, type Refused, refuseIf, withoutEnds } from './conversion.ts'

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

const POOL = /^(cidr|range)-(.+)$/
const KNOWN_KEY = /^(cidr|range|interface|allow-share)-|^(search-order|skip-end-ips-in-cidr)$/
const BY_DHCP = ['0.0.0.0/32', '::/128']

/** Undefined for another ConfigMap; its name can be chosen. */
export function readKubeVip(object: unknown): readonly Read[] | undefined {
  const { data: read } = configMap.safeParse(object)
  if (read === undefined) return undefined
  const { metadata, data } = read
  if (metadata.name !== 'kubevip' && data['cidr-global'] === undefined && data['range-global'] === undefined) return undefined
  const shares = Object.keys(data).filter((key) => key.startsWith('allow-share-') && data[key] === 'true')
  // An advertisement names the interfaces of a pool, and not those of a namespace.
  const lacksPool = (key: string) =>
    /^interface-(?!global$)/.test(key) && !['cidr', 'range'].some((type) => data[key.replace('interface', type)])
  const leftOut = Object.entries(data).filter(([key]) => !KNOWN_KEY.test(key) || lacksPool(key))
  return [
    ...noteLeftOut(`ConfigMap/${metadata.name}`, Object.fromEntries(leftOut)),
    ...Object.keys(data).flatMap((key) => {
      const [, type, namespace] = POOL.exec(key) ?? []
      return type === undefined || namespace === undefined ? [] : poolOf(key, type, namespace, data)
    }),
    ...(data['search-order'] === 'desc' ? [{ note: 'search-order: Clarion assigns the lowest free address first' }] : []),
    ...shares.map((key): PoolRead => {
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
): PoolRead | readonly PoolRead[] {
  const text = data[key] ?? ''
  const before =
    type === 'range' ? [`cidr-${namespace}`, 'cidr-global'].find((cidrKey) => data[cidrKey] !== undefined) : undefined
  if (before !== undefined) return { why: 'NoAddresses', message: `${key}: kube-vip reads ${before} in its place` }
  const all = text.split(/\s*[,\n]\s*/).filter((part) => part !== '')
  if (all.length === 0) return { why: 'NoAddresses', message: `${key}: it is empty` }
  const fixed = all.filter((part) => !BY_DHCP.includes(part))
  const ofDhcp = refuseIf(fixed.length < all.length, 'ExternalIpam', `${key}: DHCP gives its addresses`)
  if (fixed.length === 0) return ofDhcp
  const link = data[`interface-${namespace}`] ?? data['interface-global']
  const wish = {
    name: namespace,
    addresses: data['skip-end-ips-in-cidr'] === 'true' ? fixed.map(withoutEnds) : fixed,
    autoAssign: true,
    avoidBuggyIPs: true, // kube-vip assigns no IP that ends in .0 or .255.
    interfaces: link ? [link] : [],
    serviceAllocation: namespace === 'global' ? undefined : { namespaces: [namespace] },
  }
  return [wish, ...ofDhcp]
}

const variable = z.object({ name: z.string(), value: z.unknown().optional() })
const pod = z.object({ spec: z.object({ containers: z.array(z.object({ env: z.array(variable).default([]) })) }) })
const podOrDaemonSet = pod.or(z.object({ spec: z.object({ template: pod }) }).transform(({ spec }) => spec.template))

/** kube-vip has its BGP settings in variables, and often announces the control plane's address in the same sessions. */
export function readKubeVipPod(object: unknown): Refused | undefined {
  const variables = podOrDaemonSet.safeParse(object).data?.spec.containers.flatMap(({ env }) => env) ?? []
  if (!variables.some(({ name, value }) => name === 'bgp_enable' && String(value) === 'true')) return undefined
  return { why: 'PeersInEnvironment', message: 'write a BGPPeer for each router in its bgp_ variables, and a BGPAdvertisement' }
}
