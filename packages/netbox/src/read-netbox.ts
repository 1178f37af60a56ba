/** Reads all that NetBox knows about the addresses of one tag. NetBox ignores unknown filters, so the rules rely on no filter. */
import { type Span, spanOf, spanOfCidr, spanText } from '@clarion/core'
import { BITS, cidrOf, cidrText, type Ip, ipToInt, parseCidr, parseIp } from '@clarion/inet'
import { isPlainObject } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import * as z from 'zod'
import type { AskNetBox } from './client.ts'

const PAGE_SIZE = 1_000 // the default of NetBox's MAX_PAGE_SIZE
const MAX_OBJECTS = 100_000
const MAX_TAGGED = 200
const LONGEST_NAME = 60

interface NetBoxObject extends Span {
  readonly id: number
  /** Null stands for the global table. */
  readonly vrf: number | null
  readonly tenant: number | null
  readonly status: string
  readonly tags: readonly string[]
  /** It says to a person what the object is, or whose. */
  readonly name: string
}

/** A prefix or an IP range. */
export interface Block extends NetBoxObject {
  readonly kind: 'prefix' | 'IP range'
  /** The mask of its records. */
  readonly length: number
  /** Its first and last address are usable too. */
  readonly isPool: boolean
  /** NetBox refuses records in it. */
  readonly isPopulated: boolean
}

/** The record of one address. */
export interface IpRecord extends NetBoxObject {
  readonly ip: Ip
  readonly description: string
  /** It belongs to an interface. */
  readonly isAttached: boolean
  /** It has comments, a DNS name, NAT, a role, an owner or a second tag, or a tenant or custom field that a person has set. */
  readonly isExtended: boolean
  /** The custom fields that are not empty, with their values as JSON. */
  readonly customFields: readonly (readonly [name: string, value: string])[]
  readonly lastUpdated: string | null
}

export interface NetBoxFacts {
  readonly tag: string
  /** The active prefixes and IP ranges with the tag. */
  readonly grants: readonly Block[]
  /** The other ones that were read. One that got the tag during the pass is among them, because its records were not read. */
  readonly others: readonly Block[]
  /** They are in order of id. */
  readonly records: readonly IpRecord[]
}

const withMask = z.string().transform((text, context) => {
  const [ip, cidr] = [parseIp(text.slice(0, text.indexOf('/'))), parseCidr(text)]
  if (ip !== undefined && cidr !== undefined) return { ip, cidr }
  context.addIssue('it is not an address with a mask')
  return z.NEVER
})
const common = z.object({
  id: z.int(),
  vrf: z.object({ id: z.int() }).nullable(),
  tenant: z.object({ id: z.int(), name: z.string() }).nullable(),
  status: z.object({ value: z.string() }),
  description: z.string(),
  tags: z.array(z.object({ slug: z.string() })),
})

function viewObject({ id, vrf, tenant, status, tags }: z.output<typeof common>, text: string): Omit<NetBoxObject, keyof Span> {
  const whole = `${text}${tenant === null ? '' : ` (${tenant.name})`}`.replaceAll(/[\p{C}\s]+/gu, ' ').trim()
  const name = whole.length > LONGEST_NAME ? `${whole.slice(0, LONGEST_NAME).toWellFormed()}…` : whole
  return { id, vrf: vrf?.id ?? null, tenant: tenant?.id ?? null, status: status.value, tags: tags.map(({ slug }) => slug), name }
}

function viewBlock(object: z.output<typeof common>, span: Span): Omit<Block, 'kind' | 'length' | 'isPool' | 'isPopulated'> {
  return { ...span, ...viewObject(object, object.description || spanText(span)) }
}

const prefix = common.extend({ prefix: withMask, is_pool: z.boolean() }).transform((raw): Block => {
  const { cidr } = raw.prefix
  return { ...viewBlock(raw, spanOfCidr(cidr)), kind: 'prefix', length: cidr.length, isPool: raw.is_pool, isPopulated: false }
})

const range = common
  .extend({ start_address: withMask, end_address: withMask, mark_populated: z.boolean().default(false) })
  .transform((raw): Block => {
    const { ip, cidr } = raw.start_address
    const block = viewBlock(raw, { ...spanOf(ip), last: ipToInt(raw.end_address.ip) })
    return { ...block, kind: 'IP range', length: cidr.length, isPool: true, isPopulated: raw.mark_populated }
  })

/** NetBox's form stores an empty text or list for a field that nobody has touched. */
const isFilled = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : value !== null && value !== '')

/** A record shows a choice with its label and an object with its name, but a default has only the value or the id. */
const valueText = (value: unknown): string =>
  JSON.stringify([value].flat().map((item) => (isPlainObject(item) ? (item.value ?? item.id ?? item) : item)))

const record = common
  .extend({
    address: withMask,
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

const LISTS = { prefixes: prefix, 'ip-ranges': range, 'ip-addresses': record }
const page = z.object({ count: z.int(), next: z.string().nullable(), results: z.array(z.unknown()) })
const customFields = z.object({ results: z.array(z.object({ name: z.string(), default: z.unknown() })) })

export const contains = (outer: Span, inner: Span): boolean =>
  outer.family === inner.family && outer.first <= inner.first && inner.last <= outer.last

export async function readNetBox(ask: AskNetBox, tag: string): Promise<NetBoxFacts> {
  const blocks = new Map<string, Block>()
  const records = new Map<number, IpRecord>()
  const keep = (item: Block | IpRecord) => ('ip' in item ? records.set(item.id, item) : blocks.set(keyOf(item), item))
  let objects = 0

  const readPage = async (list: keyof typeof LISTS, query: string) => {
    const answer = await ask({ method: 'GET', path: `${list}/?${query}&fields=${Object.keys(LISTS[list].in.shape)}` })
    return parse(page, 'body' in answer && answer.body, list)
  }
  // An offset skips an object if an earlier one is deleted meanwhile, so each page begins behind the last id.
  const readList = async (list: keyof typeof LISTS, filter: string) => {
    for (let lastId = 0, hasMore = true; hasMore; ) {
      const { next, results } = await readPage(list, `${filter}&ordering=id&id__gt=${lastId}&limit=${PAGE_SIZE}`)
      const read = results.map((result) => parse<Block | IpRecord>(LISTS[list], result, list))
      const id = read.at(-1)?.id ?? lastId
      hasMore = next !== null
      objects += read.length
      if (hasMore && id <= lastId) throw new CommandRefused(`NetBox does not advance to the next page of its ${list}.`)
      if (objects > MAX_OBJECTS) throw new CommandRefused(`The tag ${tag} covers more than ${MAX_OBJECTS} objects in NetBox.`)
      read.forEach(keep)
      lastId = id
    }
  }

  await readList('prefixes', `tag=${tag}`)
  await readList('ip-ranges', `tag=${tag}`)
  const tagged = [...blocks.values()].filter(({ tags }) => tags.includes(tag))
  if (tagged.length === 0)
    throw new CommandRefused(`No prefix and no IP range in NetBox has the tag ${tag}, or a permission hides them.`)
  if (tagged.length > MAX_TAGGED) throw new CommandRefused(`More than ${MAX_TAGGED} prefixes and IP ranges have the tag ${tag}.`)
  const grants = tagged.filter(({ status }) => status === 'active')
  for (const [vrf, own] of Map.groupBy(grants, (grant) => `vrf_id=${grant.vrf}`)) {
    await readList('ip-ranges', vrf) // The filter `parent` would miss a range that lies partly inside.
    for (const network of networksAround(own)) {
      await readList('prefixes', `within=${network}&${vrf}`)
      await readList('ip-addresses', `parent=${network}&${vrf}`)
    }
  }
  // Records stay behind when their range loses the tag. The count shows whether there are any.
  const { count } = await readPage('ip-addresses', `tag=${tag}&limit=1`)
  if (count !== [...records.values()].filter(({ tags }) => tags.includes(tag)).length)
    await readList('ip-addresses', `tag=${tag}`)
  const all = [...blocks.values()]
  for (const grant of grants) blocks.delete(keyOf(grant))
  const sorted = Array.from(records.values(), (record) => validateTenant(record, all, tag)).sort((a, b) => a.id - b.id)
  return { tag, grants, others: [...blocks.values()], records: await validateCustomFields(sorted, ask, tag) }
}

/** A pass gives a record the tenant of its prefix or range. So only another tenant is a person's. */
function validateTenant(record: IpRecord, blocks: readonly Block[], tag: string): IpRecord {
  if (record.tenant === null || !record.tags.includes(tag)) return record
  const isInherited = blocks.some((block) => block.tenant === record.tenant && contains(block, record))
  return isInherited ? record : { ...record, isExtended: true }
}

/** NetBox itself fills in the default of a custom field. So a field counts only if the token can see that its default is another. */
async function validateCustomFields(records: readonly IpRecord[], ask: AskNetBox, tag: string): Promise<readonly IpRecord[]> {
  if (!records.some((record) => record.tags.includes(tag) && record.customFields.length > 0)) return records
  const path = `../extras/custom-fields/?limit=${PAGE_SIZE}&fields=name,default`
  const answer = await ask({ method: 'GET', path, mayBeDenied: true })
  const fields = 'body' in answer ? parse(customFields, answer.body, 'custom-fields').results : []
  const defaults = new Map(fields.map((field) => [field.name, valueText(field.default)]))
  const isSet = ([name, value]: readonly [string, string]) => defaults.has(name) && defaults.get(name) !== value
  return records.map((record) => (record.customFields.some(isSet) ? { ...record, isExtended: true } : record))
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

/** The smallest CIDR around each span, without those that lie in another. The mask of an IP range may be anything. */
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
