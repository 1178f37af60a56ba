/**
 * Reads the prefixes, IP ranges and IP records that concern one tag. NetBox silently ignores a filter that it does not know, so a
 * list may have more than was asked for, and tags and VRFs are checked again on our side.
 */
import { type Span, spanOf, spanOfCidr, spanText } from '@clarion/core'
import { BITS, cidrOf, cidrText, type Ip, ipToInt, parseCidr, parseIp } from '@clarion/inet'
import { isPlainObject } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import * as z from 'zod'
import type { AskNetBox } from './client.ts'

const PAGE_SIZE = 1_000 // the default of NetBox's MAX_PAGE_SIZE
const MAX_OBJECTS = 100_000
const MAX_TAGGED_BLOCKS = 200
const MAX_NAME_LENGTH = 60

interface NetBoxObject extends Span {
  readonly id: number
  /** The ID of the VRF, or null for the global table. */
  readonly vrf: number | null
  readonly tenant: number | null
  readonly status: string
  readonly tags: readonly string[]
  /** A short label for messages, usually the description and the tenant. */
  readonly name: string
}

/** A prefix or an IP range. */
export interface Block extends NetBoxObject {
  readonly kind: 'prefix' | 'IP range'
  /** The prefix length that new records in this block get. */
  readonly length: number
  /** Whether the block's first and last IP are usable too. */
  readonly isPool: boolean
  /** The range is marked as populated, so NetBox refuses records in it. */
  readonly isPopulated: boolean
}

/** The record of one address. */
export interface IpRecord extends NetBoxObject {
  readonly ip: Ip
  readonly description: string
  /** The record is assigned to an interface. */
  readonly isAttached: boolean
  /** A person has added data to the record: comments, a DNS name, NAT, a role, an owner, a second tag, a tenant or a custom field. */
  readonly isExtended: boolean
  /** The custom fields that are not empty, with their values as JSON. */
  readonly customFields: readonly (readonly [name: string, value: string])[]
  readonly lastUpdated: string | null
}

export interface NetBoxFacts {
  readonly tag: string
  /** The active prefixes and IP ranges with the tag. */
  readonly grants: readonly Block[]
  /**
   * The blocks that were read, except `grants`. One that got the tag during this sync is here, because its records were not read.
   */
  readonly others: readonly Block[]
  /** The IP records, sorted by ID. */
  readonly records: readonly IpRecord[]
}

const addressWithMask = z.string().transform((text, context) => {
  const ip = parseIp(text.slice(0, text.indexOf('/')))
  const cidr = parseCidr(text)
  if (ip !== undefined && cidr !== undefined) return { ip, cidr }
  context.addIssue('it is not an address with a mask')
  return z.NEVER
})
const commonSchema = z.object({
  id: z.int(),
  vrf: z.object({ id: z.int() }).nullable(),
  tenant: z.object({ id: z.int(), name: z.string() }).nullable(),
  status: z.object({ value: z.string() }),
  description: z.string(),
  tags: z.array(z.object({ slug: z.string() })),
})

function viewObject(
  { id, vrf, tenant, status, tags }: z.output<typeof commonSchema>,
  text: string,
): Omit<NetBoxObject, keyof Span> {
  const fullName = `${text}${tenant === null ? '' : ` (${tenant.name})`}`.replaceAll(/[\p{C}\s]+/gu, ' ').trim()
  const name = fullName.length > MAX_NAME_LENGTH ? `${fullName.slice(0, MAX_NAME_LENGTH).toWellFormed()}…` : fullName
  return { id, vrf: vrf?.id ?? null, tenant: tenant?.id ?? null, status: status.value, tags: tags.map(({ slug }) => slug), name }
}

function viewBlock(object: z.output<typeof commonSchema>, span: Span): Omit<Block, 'kind' | 'length' | 'isPool' | 'isPopulated'> {
  return { ...span, ...viewObject(object, object.description || spanText(span)) }
}

const prefixSchema = commonSchema.extend({ prefix: addressWithMask, is_pool: z.boolean() }).transform((raw): Block => {
  const { cidr } = raw.prefix
  return { ...viewBlock(raw, spanOfCidr(cidr)), kind: 'prefix', length: cidr.length, isPool: raw.is_pool, isPopulated: false }
})

const rangeSchema = commonSchema
  .extend({ start_address: addressWithMask, end_address: addressWithMask, mark_populated: z.boolean().default(false) })
  .transform((raw): Block => {
    const { ip, cidr } = raw.start_address
    const block = viewBlock(raw, { ...spanOf(ip), last: ipToInt(raw.end_address.ip) })
    return { ...block, kind: 'IP range', length: cidr.length, isPool: true, isPopulated: raw.mark_populated }
  })

/** NetBox's form stores an empty text or list for a field that nobody has touched. */
const isFilled = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : value !== null && value !== '')

/**
 * Normalizes a custom field's value for comparison. A record has whole objects and choices, where a default has only their ID or
 * value.
 */
const valueText = (value: unknown): string =>
  JSON.stringify([value].flat().map((item) => (isPlainObject(item) ? (item.value ?? item.id ?? item) : item)))

const recordSchema = commonSchema
  .extend({
    address: addressWithMask,
    dns_name: z.string(),
    comments: z.string().default(''),
    role: z.unknown().default(null),
    owner: z.unknown().default(null),
    custom_fields: z.record(z.string(), z.unknown()).default({}),
    assigned_object_id: z.int().nullable(),
    nat_inside: z.unknown(),
    nat_outside: z.array(z.unknown()),
    last_updated: z.iso.datetime({ offset: true }).nullable(),
  })
  .transform(
    (raw): IpRecord => ({
      ...spanOf(raw.address.ip),
      ...viewObject(raw, raw.description || raw.dns_name || `record ${raw.id}`),
      ip: raw.address.ip,
      description: raw.description,
      isAttached: raw.assigned_object_id !== null,
      isExtended: [raw.comments, raw.dns_name, raw.role, raw.owner, raw.nat_inside, raw.nat_outside, raw.tags.slice(1)].some(
        isFilled,
      ),
      customFields: Object.entries(raw.custom_fields).flatMap(([name, value]) =>
        isFilled(value) ? [[name, valueText(value)] as const] : [],
      ),
      lastUpdated: raw.last_updated,
    }),
  )

const SCHEMAS_BY_LIST = { prefixes: prefixSchema, 'ip-ranges': rangeSchema, 'ip-addresses': recordSchema }
const pageSchema = z.object({ count: z.int(), next: z.string().nullable(), results: z.array(z.unknown()) })
const customFieldsSchema = z.object({ results: z.array(z.object({ name: z.string(), default: z.unknown() })) })

export const contains = (outer: Span, inner: Span): boolean =>
  outer.family === inner.family && outer.first <= inner.first && inner.last <= outer.last

/** Reads the blocks with the tag, then the blocks and records within them, and then any tagged records that lie elsewhere. */
export async function readNetBox(ask: AskNetBox, tag: string): Promise<NetBoxFacts> {
  const blocks = new Map<string, Block>()
  const records = new Map<number, IpRecord>()
  const collect = (item: Block | IpRecord) => ('ip' in item ? records.set(item.id, item) : blocks.set(keyOf(item), item))
  let objectCount = 0

  const readPage = async (list: keyof typeof SCHEMAS_BY_LIST, query: string) => {
    const answer = await ask({ method: 'GET', path: `${list}/?${query}&fields=${Object.keys(SCHEMAS_BY_LIST[list].in.shape)}` })
    return parse(pageSchema, 'body' in answer && answer.body, list)
  }
  // An offset skips an object if an earlier one is deleted meanwhile, so each page begins behind the last id.
  const readList = async (list: keyof typeof SCHEMAS_BY_LIST, filter: string) => {
    for (let lastId = 0, hasMore = true; hasMore; ) {
      const { next, results } = await readPage(list, `${filter}&ordering=id&id__gt=${lastId}&limit=${PAGE_SIZE}`)
      const items = results.map((result) => parse<Block | IpRecord>(SCHEMAS_BY_LIST[list], result, list))
      const id = items.at(-1)?.id ?? lastId
      hasMore = next !== null
      objectCount += items.length
      if (hasMore && id <= lastId) throw new CommandRefused(`NetBox does not advance to the next page of its ${list}.`)
      if (objectCount > MAX_OBJECTS) throw new CommandRefused(`The tag ${tag} covers more than ${MAX_OBJECTS} objects in NetBox.`)
      items.forEach(collect)
      lastId = id
    }
  }

  await readList('prefixes', `tag=${tag}`)
  await readList('ip-ranges', `tag=${tag}`)
  const tagged = [...blocks.values()].filter(({ tags }) => tags.includes(tag))
  if (tagged.length === 0)
    throw new CommandRefused(`No prefix and no IP range in NetBox has the tag ${tag}, or a permission hides them.`)
  if (tagged.length > MAX_TAGGED_BLOCKS)
    throw new CommandRefused(`More than ${MAX_TAGGED_BLOCKS} prefixes and IP ranges have the tag ${tag}.`)
  const grants = tagged.filter(({ status }) => status === 'active')
  for (const [vrfFilter, vrfGrants] of Map.groupBy(grants, (grant) => `vrf_id=${grant.vrf}`)) {
    await readList('ip-ranges', vrfFilter) // The filter `parent` would miss a range that lies partly inside.
    for (const network of networksAround(vrfGrants)) {
      await readList('prefixes', `within=${network}&${vrfFilter}`)
      await readList('ip-addresses', `parent=${network}&${vrfFilter}`)
    }
  }
  // Tagged records remain when their range loses the tag. If NetBox counts other tagged records than we have read, fetch them
  // all.
  const { count } = await readPage('ip-addresses', `tag=${tag}&limit=1`)
  if (count !== [...records.values()].filter(({ tags }) => tags.includes(tag)).length)
    await readList('ip-addresses', `tag=${tag}`)
  const allBlocks = [...blocks.values()]
  for (const grant of grants) blocks.delete(keyOf(grant))
  const sorted = Array.from(records.values(), (record) => markEditedTenant(record, allBlocks, tag)).sort((a, b) => a.id - b.id)
  return { tag, grants, others: [...blocks.values()], records: await markEditedCustomFields(sorted, ask, tag) }
}

/** Sets `isExtended` if a person has chosen the record's tenant. The sync itself copies the tenant of the prefix or range. */
function markEditedTenant(record: IpRecord, blocks: readonly Block[], tag: string): IpRecord {
  if (record.tenant === null || !record.tags.includes(tag)) return record
  const isInherited = blocks.some((block) => block.tenant === record.tenant && contains(block, record))
  return isInherited ? record : { ...record, isExtended: true }
}

/**
 * Sets `isExtended` where a custom field differs from its default, which NetBox fills in. A field whose default we may not read
 * is ignored.
 */
async function markEditedCustomFields(records: readonly IpRecord[], ask: AskNetBox, tag: string): Promise<readonly IpRecord[]> {
  if (!records.some((record) => record.tags.includes(tag) && record.customFields.length > 0)) return records
  const path = `../extras/custom-fields/?limit=${PAGE_SIZE}&fields=name,default`
  const answer = await ask({ method: 'GET', path, mayBeDenied: true })
  const fields = 'body' in answer ? parse(customFieldsSchema, answer.body, 'custom-fields').results : []
  const defaults = new Map(fields.map((field) => [field.name, valueText(field.default)]))
  const differsFromDefault = ([name, value]: readonly [string, string]) => defaults.has(name) && defaults.get(name) !== value
  return records.map((record) => (record.customFields.some(differsFromDefault) ? { ...record, isExtended: true } : record))
}

const keyOf = ({ kind, id }: Block): string => `${kind} ${id}`

function parse<T>(schema: z.ZodType<T>, value: unknown, list: string): T {
  const { data, error } = schema.safeParse(value)
  if (error === undefined) return data
  const [issue] = error.issues
  throw new CommandRefused(
    `NetBox's list of ${list} cannot be read: ${issue?.path.join('.') || 'the answer'}: ${issue?.message}.`,
  )
}

/**
 * Returns the smallest CIDR around each span, except those within another. An IP range's own mask is no help, because it may be
 * anything.
 */
function networksAround(spans: readonly Span[]): ReadonlySet<string> {
  const networks = spans.map(({ family, first, last }) => {
    const hostBits = first === last ? 0 : (first ^ last).toString(2).length
    return cidrOf(family, first, BITS[family] - hostBits)
  })
  const outermost = networks.filter(
    (network) => !networks.some((other) => other.length < network.length && contains(spanOfCidr(other), spanOfCidr(network))),
  )
  return new Set(outermost.map(cidrText))
}
