/** PureLB's ServiceGroup. In purelb.io/v2 a routed group is `remote`; in v1 it is `local` too, and its subnet is that of no node. */
import { type Cidr, cidrContains, type Family, parseAddresses, parseCidr, parseIp } from '@clarion/inet'
import { at } from '@clarion/kinds'
import * as z from 'zod'
import {
  named,
  noteLeftOut,
  noteRestriction,
  type ObjectsOfKind,
  type Read,
  readPools,
  refuseIf,
  type Wish,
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

/** Before dual stack, the fields of the only range stood in the group itself. */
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

export const readServiceGroup = (object: unknown, others: ObjectsOfKind): readonly Read[] =>
  readPools(serviceGroup, object, (group) => convertGroup(group, others))

function convertGroup(group: ServiceGroup, others: ObjectsOfKind): readonly Read[] {
  const { name } = group.metadata
  const { local, remote, netbox, external, namespaces, enforceNamespaces } = group.spec
  const { all = [], multiPool, balancePools } = remote ?? local ?? {}
  const ofIpam = refuseIf(
    (netbox ?? external) !== undefined,
    'ExternalIpam',
    'another system gives its addresses; a pool can follow NetBox instead, see docs/netbox.md',
  )
  if (all.length === 0) return ofIpam.length > 0 ? ofIpam : [{ why: 'NoAddresses', message: 'it names no addresses' }]
  const isDefault = name === DEFAULT_GROUP
  const isBound = namespaces.length > 0 && (enforceNamespaces === true || !isDefault)
  const defaultOf = isBound ? listDefaultNamespaces(group, others) : []
  const wish = {
    name,
    addresses: [...new Set(all.map(({ pool }) => pool))],
    autoAssign: isDefault || (isBound && defaultOf.length === namespaces.length),
    interfaces: [],
    serviceAllocation: isBound ? { namespaces } : undefined,
  }
  return [
    ...announcePool(wish, all, group, others),
    ...(isBound ? [noteRestriction(name)] : noteLeftOut(`ServiceGroup/${name} serves every namespace`, { namespaces })),
    ...ofIpam,
    ...refuseIf(
      isBound && enforceNamespaces,
      'PinnedOtherwise',
      'enforceNamespaces: its namespaces can also use the pools that are open to all',
    ),
    ...refuseIf(
      !wish.autoAssign && defaultOf.length > 0,
      'PinnedOtherwise',
      `it is the default of only some of its namespaces, so Services in ${defaultOf.join(', ')} must request the pool`,
    ),
    ...refuseIf(multiPool, 'FieldWithoutEquivalent', 'multiPool: a Service gets only one IP of each family'),
    ...refuseIf(balancePools, 'FieldWithoutEquivalent', 'balancePools: a pool fills one range after another'),
  ]
}

/** A Service that names no group gets the only one of its namespace, or else the marked one. */
function listDefaultNamespaces({ spec }: ServiceGroup, others: ObjectsOfKind): readonly string[] {
  const served = others('ServiceGroup').flatMap((object) => at(object, 'spec', 'namespaces'))
  return spec.namespaces.filter((name) => spec.namespaceDefault === true || served.indexOf(name) === served.lastIndexOf(name))
}

function announcePool(
  wish: Wish,
  all: readonly Range[],
  { apiVersion, spec: { remote } }: ServiceGroup,
  others: ObjectsOfKind,
): readonly Read[] {
  const { name } = wish
  const isRemote = apiVersion === 'purelb.io/v1' ? isApartFromNodes(all, others('Node')) : remote !== undefined
  const isRouted = isRemote ?? all.some(({ aggregation }) => aggregation !== '')
  const guess = `ServiceGroup/${name} is taken as ${isRouted ? 'routed' : 'on the LAN'}: add the Nodes to the files to be sure`
  const notes = isRemote === undefined ? [{ note: guess }] : []
  if (!isRouted) return [wish, ...notes]
  const [v4, v6] = [aggregationOf(all, 'ipv4'), aggregationOf(all, 'ipv6')]
  if (v4 === null || v6 === null)
    notes.push({ note: `pool ${name} has host routes in place of its aggregate: let the routers accept them` })
  return [{ ...wish, routes: [{ aggregationLength: v4 ?? undefined, aggregationLengthV6: v6 ?? undefined }] }, ...notes]
}

/** Returns undefined if the nodes or the subnets are not known. */
function isApartFromNodes(all: readonly Range[], nodes: readonly unknown[]): boolean | undefined {
  const ips = nodes
    .flatMap((object) => node.safeParse(object).data?.status.addresses ?? [])
    .flatMap(({ address }) => parseIp(address) ?? [])
  const subnets = all.flatMap(({ subnet }) => parseCidr(subnet) ?? [])
  if (ips.length === 0 || subnets.length === 0) return undefined
  return !subnets.some((subnet) => ips.some((ip) => cidrContains(subnet, ip)))
}

/** Returns the length of the routes of a family, or null if they differ or are wider than the pool, which no BGPAdvertisement allows. */
function aggregationOf(all: readonly Range[], family: Family): number | null | undefined {
  const ofFamily = all.filter(({ pool }) => cidrsOf(pool)[0]?.family === family)
  const lengths = new Set(ofFamily.map(({ aggregation, subnet }) => Number((aggregation || subnet).split('/').at(-1))))
  const [length] = lengths
  if (length === undefined) return undefined
  return lengths.size === 1 && ofFamily.every(({ pool }) => cidrsOf(pool).some((cidr) => cidr.length <= length)) ? length : null
}

function cidrsOf(entry: string): readonly Cidr[] {
  const parsed = parseAddresses(entry)
  return Array.isArray(parsed) ? parsed : []
}
