/**
 * Converts PureLB's ServiceGroups. In purelb.io/v2, a group is `local` if it is announced on the LAN, and `remote` if it is
 * routed. In v1 both are `local`, and a group is routed if no node is in its subnet.
 */
import { type Cidr, cidrContains, type Family, parseAddresses, parseCidr, parseIp } from '@clarion/inet'
import { at } from '@clarion/kinds'
import * as z from 'zod'
import {
  named,
  noteLeftOut,
  noteRestriction,
  type ObjectsOfKind,
  type PoolDraft,
  type ReaderResult,
  readPools,
  refuseIf,
} from './conversion.ts'

/** The group for Services that name none. */
const DEFAULT_GROUP = 'default'

const text = z.string().default('')
const flag = z.boolean().optional()
const range = z.strictObject({
  pool: text,
  subnet: text,
  aggregation: text.transform((aggregation) => (aggregation === 'default' ? '' : aggregation)),
})
type Range = z.output<typeof range>

/**
 * Parses `spec.local` or `spec.remote`, and collects its ranges in `all`. It extends `range`, because PureLB had the fields of a
 * single range at this level before it supported dual stack.
 */
const ranges = range
  .extend({
    v4pool: range.optional(),
    v6pool: range.optional(),
    v4pools: z.array(range).default([]),
    v6pools: z.array(range).default([]),
    skipIPv6DAD: flag, // Clarion puts no IP on an interface, so the kernel never checks one for duplicates.
    multiPool: flag,
    balancePools: flag,
  })
  .transform((group) => ({
    ...group,
    all: [group, group.v4pool, group.v6pool, ...group.v4pools, ...group.v6pools].flatMap((candidate): Range[] =>
      candidate?.pool ? [candidate] : [],
    ),
  }))
  .optional()

const serviceGroup = z.object({
  apiVersion: z.string(),
  metadata: named,
  spec: z.strictObject({
    local: ranges,
    remote: ranges,
    netbox: z.unknown().optional(),
    external: z.unknown().optional(),
    namespaces: z.array(z.string()).default([]),
    enforceNamespaces: flag,
    namespaceDefault: flag,
  }),
})

const node = z.object({ status: z.object({ addresses: z.array(z.object({ address: z.string() })) }) })

type ServiceGroup = z.output<typeof serviceGroup>

export const readServiceGroup = (object: unknown, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] =>
  readPools(serviceGroup, object, (group) => convertGroup(group, objectsOfKind))

function convertGroup(group: ServiceGroup, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] {
  const { name } = group.metadata
  const { local, remote, netbox, external, namespaces, enforceNamespaces } = group.spec
  const { all: groupRanges = [], multiPool, balancePools } = remote ?? local ?? {}
  const ipamRefusals = refuseIf(
    (netbox ?? external) !== undefined,
    'ExternalIpam',
    'another system gives its addresses; a pool can follow NetBox instead, see docs/netbox.md',
  )
  if (groupRanges.length === 0)
    return ipamRefusals.length > 0 ? ipamRefusals : [{ why: 'NoAddresses', message: 'it names no addresses' }]
  const isDefaultGroup = name === DEFAULT_GROUP
  // A "bound" pool is restricted to the group's namespaces. The default group serves all, unless it enforces its list.
  const isBound = namespaces.length > 0 && (enforceNamespaces === true || !isDefaultGroup)
  const defaultNamespaces = isBound ? listDefaultNamespaces(group, objectsOfKind) : []
  const draft = {
    name,
    addresses: [...new Set(groupRanges.map(({ pool }) => pool))],
    // `autoAssign` applies to all of a pool's namespaces, so it is on only if each of them got this group without naming it.
    autoAssign: isDefaultGroup || (isBound && defaultNamespaces.length === namespaces.length),
    interfaces: [],
    serviceAllocation: isBound ? { namespaces } : undefined,
  }
  return [
    ...announcePool(draft, groupRanges, group, objectsOfKind),
    ...(isBound ? [noteRestriction(name)] : noteLeftOut(`ServiceGroup/${name} serves every namespace`, { namespaces })),
    ...ipamRefusals,
    ...refuseIf(
      isBound && enforceNamespaces,
      'PinnedOtherwise',
      'enforceNamespaces: its namespaces can also use the pools that are open to all',
    ),
    ...refuseIf(
      !draft.autoAssign && defaultNamespaces.length > 0,
      'PinnedOtherwise',
      `it is the default of only some of its namespaces, so Services in ${defaultNamespaces.join(', ')} must request the pool`,
    ),
    ...refuseIf(multiPool, 'FieldWithoutEquivalent', 'multiPool: a Service gets only one IP of each family'),
    ...refuseIf(balancePools, 'FieldWithoutEquivalent', 'balancePools: a pool fills one range after another'),
  ]
}

/** Lists the namespaces whose Services get this group without naming it: it is their only group, or has `namespaceDefault`. */
function listDefaultNamespaces({ spec }: ServiceGroup, objectsOfKind: ObjectsOfKind): readonly string[] {
  const namespacesOfAllGroups = objectsOfKind('ServiceGroup').flatMap((object) => at(object, 'spec', 'namespaces'))
  return spec.namespaces.filter(
    (name) => spec.namespaceDefault === true || namespacesOfAllGroups.indexOf(name) === namespacesOfAllGroups.lastIndexOf(name),
  )
}

/**
 * Chooses between layer 2 and BGP for the pool. For a v1 group without Nodes to compare, it guesses BGP if an aggregation is set.
 */
function announcePool(
  draft: PoolDraft,
  groupRanges: readonly Range[],
  { apiVersion, spec: { remote } }: ServiceGroup,
  objectsOfKind: ObjectsOfKind,
): readonly ReaderResult[] {
  const { name } = draft
  // `isRemote` is undefined if the files do not tell.
  const isRemote = apiVersion === 'purelb.io/v1' ? isApartFromNodes(groupRanges, objectsOfKind('Node')) : remote !== undefined
  const isRouted = isRemote ?? groupRanges.some(({ aggregation }) => aggregation !== '')
  const guess = `ServiceGroup/${name} is taken as ${isRouted ? 'routed' : 'on the LAN'}: add the Nodes to the files to be sure`
  const notes = isRemote === undefined ? [{ note: guess }] : []
  if (!isRouted) return [draft, ...notes]
  const [v4, v6] = [aggregationOf(groupRanges, 'ipv4'), aggregationOf(groupRanges, 'ipv6')]
  if (v4 === null || v6 === null)
    notes.push({ note: `pool ${name} has host routes in place of its aggregate: let the routers accept them` })
  return [{ ...draft, routes: [{ aggregationLength: v4 ?? undefined, aggregationLengthV6: v6 ?? undefined }] }, ...notes]
}

/** Whether no node has an address in the group's subnets. Returns undefined if the nodes or the subnets are unknown. */
function isApartFromNodes(groupRanges: readonly Range[], nodes: readonly unknown[]): boolean | undefined {
  const ips = nodes
    .flatMap((object) => node.safeParse(object).data?.status.addresses ?? [])
    .flatMap(({ address }) => parseIp(address) ?? [])
  const subnets = groupRanges.flatMap(({ subnet }) => parseCidr(subnet) ?? [])
  if (ips.length === 0 || subnets.length === 0) return undefined
  return !subnets.some((subnet) => ips.some((ip) => cidrContains(subnet, ip)))
}

/**
 * Returns the prefix length of a family's routes, or undefined if the group has no range of that family. Returns null if the
 * lengths differ or a route is wider than the pool, which no BGPAdvertisement allows.
 */
function aggregationOf(groupRanges: readonly Range[], family: Family): number | null | undefined {
  const ofFamily = groupRanges.filter(({ pool }) => cidrsOf(pool)[0]?.family === family)
  const lengths = new Set(ofFamily.map(({ aggregation, subnet }) => Number((aggregation || subnet).split('/').at(-1))))
  const [length] = lengths
  if (length === undefined) return undefined
  return lengths.size === 1 && ofFamily.every(({ pool }) => cidrsOf(pool).some((cidr) => cidr.length <= length)) ? length : null
}

function cidrsOf(entry: string): readonly Cidr[] {
  const parsed = parseAddresses(entry)
  return Array.isArray(parsed) ? parsed : []
}
