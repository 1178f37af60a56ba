/**
 * Pools that contain addresses which the cluster itself uses: of nodes, of pods, cluster IPs. Some clusters of one node mean it so. Such a
 * pool is valid and warned of, and these addresses are assigned last.
 *
 * Addresses in spec.externalIPs are assigned last too: Envoy Gateway lists a Gateway's address there. Any tenant can write that field, so it
 * must not block a pool, and it is warned of only when another Service has the address.
 */
import {
  BITS,
  type Cidr,
  cidrContains,
  cidrLast,
  cidrOf,
  cidrText,
  type Family,
  familyOf,
  type Ip,
  ipFromInt,
  ipToInt,
  parseCidr,
} from '@clarion/inet'
import type { PoolView, ServiceKey, ServiceView } from '../facts.ts'
import { firstPlace } from '../sorted.ts'
import type { Nodes } from './bgp/local-pref.ts'
import { type ConfigFault, faultAt } from './fault.ts'

const MAX_WARNINGS = 5 // warnings of one pool: a pool that lies over the whole network would name each node

/** The objects of the API that show them. */
export interface ClusterNetworks {
  readonly nodes?: Nodes | undefined
  readonly services?:
    | ReadonlyMap<ServiceKey, Pick<ServiceView, 'clusterIps' | 'externalIps'> & Partial<Pick<ServiceView, 'ips'>>>
    | undefined
  /** Networks of cluster IPs, by the name of their ServiceCIDR. Older clusters have none. */
  readonly serviceCidrs?: ReadonlyMap<string, readonly Cidr[]> | undefined
}

/** RFC 4291, 2.6.1: every router answers for the first address of a network, and so do nodes, because they forward. */
const ANYCAST = 'the subnet-router anycast address of the nodes'
const HOSTS = 2n ** 64n // addresses of an IPv6 network

interface Used {
  readonly cidr: Cidr
  readonly fault: 'AddressOfNode' | 'AddressOfService'
  /** After `is`. It is undefined if the use needs no warning. */
  readonly what: string | undefined
  /** It is a single address of this node. */
  readonly node?: string | undefined
}

interface Block {
  readonly pool: string
  readonly cidr: Cidr
}

export interface PoolsInCluster {
  readonly pools: readonly PoolView[]
  readonly warnings: readonly ConfigFault[]
}

/** O((pools + networks) log pools) */
export function poolsInCluster(pools: readonly PoolView[], networks: ClusterNetworks): PoolsInCluster {
  const byFamily = Map.groupBy(
    pools.flatMap(({ name, cidrs }) => cidrs.map((cidr): Block => ({ pool: name, cidr }))),
    ({ cidr }) => cidr.family,
  )
  for (const blocks of byFamily.values()) blocks.sort((a, b) => (a.cidr.first < b.cidr.first ? -1 : 1))
  const warnings = new Map<string, ConfigFault[]>()
  const used = new Map<string, Cidr[]>()
  const ofNodes = new Map<string, (readonly [Ip, string])[]>()
  for (const one of usedBy(networks)) {
    const { cidr } = one
    const blocks = byFamily.get(cidr.family) ?? []
    let warned: string | undefined
    for (let i = firstPlace(blocks, (block) => cidrLast(block.cidr) < cidr.first); i < blocks.length; i++) {
      const block = blocks[i]
      if (block === undefined || block.cidr.first > cidrLast(cidr)) break
      listOf(used, block.pool).push(block.cidr.length > cidr.length ? block.cidr : cidr) // one lies in the other
      if (one.node !== undefined) listOf(ofNodes, block.pool).push([ipFromInt(cidr.first, cidr.family), one.node])
      if (warned === block.pool || one.what === undefined) continue
      warned = block.pool
      const faults = listOf(warnings, block.pool)
      if (faults.length < MAX_WARNINGS) faults.push(faultOf(block.pool, one))
    }
  }
  return {
    pools: pools.map((pool) => {
      const cidrs = used.get(pool.name)
      if (cidrs === undefined) return pool
      const nodeIps = keepAccidental(pool, new Map(ofNodes.get(pool.name)))
      return { ...pool, usedByCluster: outermost(cidrs), ...(nodeIps.size > 0 && { nodeIps }) }
    }),
    warnings: [...warnings.values()].flat(),
  }
}

/** A pool that has nothing but addresses of nodes in a family is meant so. */
function keepAccidental({ cidrs }: PoolView, nodeIps: ReadonlyMap<Ip, string>): ReadonlyMap<Ip, string> {
  const byFamily = Map.groupBy(nodeIps, ([ip]) => familyOf(ip))
  const sizeOf = (family: Family) =>
    cidrs.reduce((sum, cidr) => (cidr.family === family ? sum + cidrLast(cidr) - cidr.first + 1n : sum), 0n)
  return new Map([...byFamily].flatMap(([family, its]) => (BigInt(its.length) < sizeOf(family) ? its : [])))
}

function* usedBy({ nodes, services, serviceCidrs }: ClusterNetworks): IterableIterator<Used> {
  const anycast = new Map<bigint, Cidr>()
  for (const [node, { networks = [] }] of nodes ?? []) {
    for (const cidr of networks) {
      const what = `${isAddress(cidr) ? 'an address' : 'the pod network'} of node ${node}`
      yield { cidr, fault: 'AddressOfNode', what, node: isAddress(cidr) ? node : undefined }
      if (cidr.family !== 'ipv6' || !isAddress(cidr)) continue
      const first = cidr.first - (cidr.first % HOSTS)
      anycast.set(first, { ...cidr, first })
    }
  }
  for (const cidr of anycast.values()) yield { cidr, fault: 'AddressOfNode', what: ANYCAST }
  const known = [...(serviceCidrs ?? [])].flatMap(([name, cidrs]) => cidrs.map((cidr) => ({ name, cidr })))
  for (const { name, cidr } of known) {
    yield { cidr, fault: 'AddressOfService', what: `the network of cluster IPs of ServiceCIDR ${name}` }
  }
  for (const [key, { clusterIps = [] }] of services ?? []) {
    for (const ip of clusterIps) {
      const cidr = known.some((one) => cidrContains(one.cidr, ip)) ? undefined : parseCidr(`${ip}/${ip.includes(':') ? 128 : 32}`)
      if (cidr !== undefined) yield { cidr, fault: 'AddressOfService', what: `the cluster IP of Service ${key}` }
    }
  }
  yield* externalIpsOf(services ?? new Map())
}

function* externalIpsOf(services: NonNullable<ClusterNetworks['services']>): IterableIterator<Used> {
  const listedBy = new Map<Ip, ServiceKey>()
  for (const [key, { externalIps = [], ips = [] }] of services)
    for (const ip of externalIps) if (!ips.includes(ip)) listedBy.set(ip, key)
  const holders = new Map<Ip, ServiceKey>()
  for (const [key, { ips = [] }] of listedBy.size === 0 ? [] : services) for (const ip of ips) holders.set(ip, key)
  for (const [ip, key] of listedBy) {
    const holder = holders.get(ip)
    const what =
      holder && `in spec.externalIPs of Service ${key}, and assigned to Service ${holder}: on a common port only one gets traffic`
    yield { cidr: cidrOf(familyOf(ip), ipToInt(ip), BITS[familyOf(ip)]), fault: 'AddressOfService', what }
  }
}

function isAddress(cidr: Cidr): boolean {
  return cidr.length === BITS[cidr.family]
}

function listOf<T>(lists: Map<string, T[]>, name: string): T[] {
  const list = lists.get(name) ?? []
  lists.set(name, list)
  return list
}

/** Ascending, IPv4 first; none lies in another. */
function outermost(cidrs: readonly Cidr[]): readonly Cidr[] {
  const sorted = cidrs.toSorted(
    (a, b) => BITS[a.family] - BITS[b.family] || (a.first === b.first ? a.length - b.length : a.first < b.first ? -1 : 1),
  )
  const kept: Cidr[] = []
  for (const cidr of sorted) {
    const before = kept.at(-1)
    if (before === undefined || before.family !== cidr.family || cidrLast(before) < cidr.first) kept.push(cidr)
  }
  return kept
}

function faultOf(pool: string, { cidr, fault, what }: Used): ConfigFault {
  const text = isAddress(cidr) ? ipFromInt(cidr.first, cidr.family) : cidrText(cidr)
  return faultAt({ object: `IPAddressPool/${pool}`, field: 'spec.addresses' }, fault, text, `${text} is ${what}`)
}
