/**
 * A NetBox in memory, which follows the part of NetBox 4.6.8 that exchanges.jsonl has recorded. Tests edit its lists as people would in
 * NetBox. Its tokens have the permissions of docs/netbox.md.
 */
import { BITS, type Cidr, cidrLast, type Ip, ipFromInt, ipToInt, parseCidr, parseIp } from '@clarion/inet'

export const TOKEN = 'nbt_KEY.SECRET'
const ORIGIN = 'http://netbox.example'
const MAX_PAGE_SIZE = 1_000
const NOT_PERMITTED = 'You do not have permission to perform this action.'

/** Ids count from 1 in each list. VRFs, tenants and tags are named by their ids. */
export interface FakeObject {
  id: number
  vrf?: number | null
  tenant?: number | null
  tags?: readonly number[]
  status?: string
  description?: string
  prefix?: string
  is_pool?: boolean
  start_address?: string
  end_address?: string
  mark_populated?: boolean
  address?: string
  role?: string
  owner?: { readonly id: number }
  dns_name?: string
  comments?: string
  custom_fields?: Readonly<Record<string, unknown>>
  nat_outside?: readonly object[]
  /** This object refers to the record, and so prevents its deletion. */
  dependent?: string
  assigned_object_id?: number
  created?: string
  last_updated?: string
}

export type List = 'prefixes' | 'ip-ranges' | 'ip-addresses'
type Fields = Omit<FakeObject, 'id'>

export interface FakePlan extends Partial<Record<List, readonly Fields[]>> {
  readonly tags: readonly string[]
  readonly tenants?: readonly string[]
  /** The custom fields of records, with their defaults. */
  readonly customFields?: Readonly<Record<string, unknown>>
  readonly vrfs?: readonly { readonly name: string; readonly enforce_unique?: boolean }[]
}

export interface FakeRequest {
  readonly method: string
  readonly path: string
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>
  readonly body?: unknown
}

export interface FakeAnswer {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body?: unknown
}

const TOKEN_FAULTS: Readonly<Record<string, string>> = {
  expired: 'Token expired',
  disabled: 'Token disabled',
  'other-source': 'Source IP 127.0.0.1 is not permitted to authenticate using this token.',
  'no-permission': NOT_PERMITTED,
}

type Json = Record<string, unknown>
type Written = Omit<Fields, 'tags'> & { readonly tags?: readonly { readonly slug: string }[] }

export class FakeNetBox {
  readonly lists: Record<List, FakeObject[]> = { prefixes: [], 'ip-ranges': [], 'ip-addresses': [] }
  readonly lastIds: Record<List, number> = { prefixes: 0, 'ip-ranges': 0, 'ip-addresses': 0 }
  /** Each token, and the tag of the records that it may write. */
  readonly tokens = new Map([TOKEN, 'V1TOKEN'].map((token) => [token, 'clarion-prod']))
  /** A key of TOKEN_FAULTS, `narrow-view`, `read-only`, `no-delete`, `tags-hidden`, `fields-hidden`, `redis-down` or `database-down`. */
  trouble: string | undefined
  readonly #plan: FakePlan
  readonly #stamp: () => string

  /** `stamp` returns the time of a change, which never repeats. */
  constructor(plan: FakePlan, stamp: () => string = stampsOf(Date.now)) {
    this.#plan = plan
    this.#stamp = stamp
    for (const list of ['prefixes', 'ip-ranges', 'ip-addresses'] as const) for (const one of plan[list] ?? []) this.add(list, one)
  }

  add(list: List, fields: Fields): FakeObject {
    const object = { id: ++this.lastIds[list], created: this.#stamp(), last_updated: this.#stamp(), ...fields }
    this.lists[list].push(object)
    return object
  }

  edit(object: FakeObject, fields: Fields): void {
    Object.assign(object, { last_updated: this.#stamp() }, fields)
  }

  remove(list: List, id: number): void {
    this.lists[list] = this.lists[list].filter((one) => one.id !== id)
  }

  answer({ method, path, headers, body }: FakeRequest): FakeAnswer {
    const url = new URL(path, ORIGIN)
    if (headers.host === 'other.example') return html(400, '<!doctype html>…')
    if (!url.pathname.startsWith('/api/')) return html(302, undefined, { Location: `/login/?next=${url.pathname}` })
    if (!url.pathname.endsWith('/')) return html(301, undefined, { Location: `${url.pathname}/${url.search}` })
    if (this.trouble === 'redis-down') return html(500, '<!DOCTYPE html>…', { 'API-Version': '4.6' })
    if (this.trouble === 'database-down') return json(500, DATABASE_DOWN)
    const token = headers.authorization?.split(' ')[1]
    if (token === undefined) return json(403, { detail: 'Authentication credentials were not provided.' })
    const tag = this.#plan.tags.indexOf(this.tokens.get(token) ?? '') + 1
    if (tag === 0) return json(403, { detail: `Invalid ${token.startsWith('nbt_') ? 'v2' : 'v1'} token` })
    const fault = this.trouble === 'read-only' && method !== 'GET' ? NOT_PERMITTED : TOKEN_FAULTS[this.trouble ?? '']
    if (fault !== undefined) return json(403, { detail: fault })

    if (url.pathname === '/api/extras/custom-fields/') return this.#listCustomFields()
    const [, list, id, available] = /^\/api\/ipam\/([a-z-]+)\/(?:(\d+)\/(available-ips\/)?)?$/.exec(url.pathname) ?? []
    if (list === undefined || !(list in this.lists)) return html(404, '<!DOCTYPE html>…')
    const fields = url.searchParams.get('fields')?.split(',')
    if (id === undefined) return method === 'GET' ? this.#list(list as List, url) : this.#create(body, fields, tag)
    const object = this.lists[list as List].find((one) => one.id === Number(id) && (method === 'GET' || one.tags?.includes(tag)))
    if (object === undefined) return json(404, { detail: 'No IPAddress matches the given query.' })
    if (available !== undefined) return this.#createAvailable(object, body as Written)
    if (method === 'GET') return json(200, pick(this.#render(object), fields), entityTag(object))
    if (![undefined, entityTag(object).ETag].includes(headers['if-match']))
      return json(412, { detail: 'Precondition failed.' }, entityTag(object))
    if (method === 'DELETE') {
      if (this.trouble === 'no-delete') return json(403, { detail: NOT_PERMITTED })
      if (object.dependent !== undefined)
        return json(409, { detail: `Unable to delete object. 1 dependent objects were found: ${object.dependent}` })
      this.remove('ip-addresses', object.id)
      return { status: 204, headers: { 'API-Version': '4.6' } }
    }
    const faults = descriptionFault(body as Written)
    if (faults !== undefined) return json(400, faults)
    this.edit(object, this.#stored(body as Written))
    return json(200, this.#render(object), entityTag(object))
  }

  /** No recording has this list. */
  #listCustomFields(): FakeAnswer {
    if (this.trouble === 'fields-hidden') return json(403, { detail: NOT_PERMITTED })
    const results = Object.entries(this.#plan.customFields ?? {}).map(([name, value]) => ({ name, default: value }))
    return json(200, { count: results.length, next: null, previous: null, results })
  }

  #list(list: List, url: URL): FakeAnswer {
    const query = Object.fromEntries(url.searchParams)
    const invalid = (name: string) =>
      json(400, { [name]: [`Select a valid choice. ${query[name]} is not one of the available choices.`] })
    const tag = this.#plan.tags.indexOf(query.tag ?? '') + 1
    const vrf = query.vrf_id === 'null' ? null : Number(query.vrf_id)
    if (query.tag !== undefined && tag === 0) return invalid('tag')
    if (vrf && this.#plan.vrfs?.[vrf - 1] === undefined) return invalid('vrf_id')
    const network = query.parent ?? query.within
    const isInside = (one: FakeObject, prefix: string) =>
      parseCidr(prefix) !== undefined && covers({ prefix }, one) && one.prefix !== prefix
    const found = this.lists[list].filter(
      (one) =>
        this.trouble !== 'narrow-view' &&
        one.id > Number(query.id__gt ?? 0) &&
        (tag === 0 || one.tags?.includes(tag)) &&
        (query.vrf_id === undefined || (one.vrf ?? null) === vrf) &&
        (network === undefined || isInside(one, network)),
    )
    const [limit, offset] = [Math.min(Number(query.limit ?? 50), MAX_PAGE_SIZE), Number(query.offset ?? 0)]
    const link = (at: number) => {
      const other = new URL(url)
      other.searchParams.set('limit', String(limit))
      if (at > 0) other.searchParams.set('offset', String(at))
      else other.searchParams.delete('offset')
      other.searchParams.sort()
      return other.href
    }
    return json(200, {
      count: found.length,
      next: offset + limit < found.length ? link(offset + limit) : null,
      previous: offset > 0 ? link(offset - limit) : null,
      results: found.slice(offset, offset + limit).map((one) => pick(this.#render(one), query.fields?.split(','))),
    })
  }

  #create(body: unknown, fields: readonly string[] | undefined, tag: number): FakeAnswer {
    const all = [body].flat().map((one) => pick(one as Json, fields) as Written)
    const faults = all.map((one) => this.#faultsOf(one))
    if (faults.some(Boolean)) return json(400, Array.isArray(body) ? faults.map((one) => one ?? {}) : faults[0])
    const stored = all.map((one) => this.#stored(one))
    // NetBox checks the constraint of a permission after the insert, so a refused record uses up its id.
    if (stored.some(({ tags }) => !tags?.includes(tag))) {
      this.lastIds['ip-addresses'] += stored.length
      return json(403, { detail: NOT_PERMITTED })
    }
    const made = stored.map((one) => this.add('ip-addresses', one))
    const [first] = made
    if (Array.isArray(body) || first === undefined)
      return json(
        201,
        made.map((one) => this.#render(one)),
      )
    return json(201, this.#render(first), { ...entityTag(first), Location: `${ORIGIN}/api/ipam/ip-addresses/${first.id}/` })
  }

  #createAvailable({ prefix = '', vrf = null }: FakeObject, body: Written): FakeAnswer {
    const { family, first, length } = cidrOf(prefix)
    let at = first + 1n
    while (this.recordsOf(ipFromInt(at, family), vrf).length > 0) at++
    const address = `${ipFromInt(at, family)}/${length}`
    return json(201, this.#render(this.add('ip-addresses', this.#stored({ ...body, address, vrf }))))
  }

  recordsOf(ip: string, vrf: number | null = null): readonly FakeObject[] {
    return this.lists['ip-addresses'].filter((one) => one.address?.startsWith(`${ip}/`) && (one.vrf ?? null) === vrf)
  }

  #faultsOf(written: Written): Json | undefined {
    const { address = '', vrf = null, role, tags = [] } = written
    const unknown = tags.find(({ slug }) => this.trouble === 'tags-hidden' || !this.#plan.tags.includes(slug))
    if (unknown !== undefined)
      return { tags: [`Related object not found using the provided attributes: {'slug': '${unknown.slug}'}`] }
    const table = this.#plan.vrfs?.[(vrf ?? 0) - 1]
    const twin = this.recordsOf(hostOf(address), vrf).find((one) => !(one.role === 'vip' && role === 'vip'))
    if (twin !== undefined && table?.enforce_unique !== false)
      return { address: [`Duplicate IP address found in ${table ? `VRF ${table.name}` : 'global table'}: ${twin.address}`] }
    const range = this.lists['ip-ranges'].find(
      (one) => one.mark_populated && (one.vrf ?? null) === vrf && covers(one, hostOf(address)),
    )
    if (range === undefined) return descriptionFault(written)
    const ends = `${hostOf(range.start_address)}-${range.end_address?.split('.').at(-1)}`
    return { address: [`Cannot create IP address ${address} inside range ${ends}.`] }
  }

  #stored({ tags, address, ...rest }: Written): Fields {
    return {
      ...rest,
      ...(address && { address: `${hostOf(address)}/${cidrOf(address).length}` }),
      ...(tags && { tags: tags.map(({ slug }) => this.#plan.tags.indexOf(slug) + 1) }),
    }
  }

  #render(object: FakeObject): Json {
    const { id, vrf, tenant, tags = [], status = 'active', description = '', address, role, created, last_updated } = object
    const named = (path: string, at: number, name = '') => ({ id: at, url: `${ORIGIN}/api/${path}/${at}/`, display: name, name })
    const tenantName = this.#plan.tenants?.[(tenant ?? 0) - 1]
    const common = {
      id,
      vrf: vrf ? { ...named('ipam/vrfs', vrf, this.#plan.vrfs?.[vrf - 1]?.name), rd: null, description: '' } : null,
      tenant: tenant ? { ...named('tenancy/tenants', tenant, tenantName), slug: tenantName, description: '' } : null,
      status: { value: status, label: status.replace(/^./, (first) => first.toUpperCase()) },
      description,
      tags: tags.map((tag) => {
        const slug = this.#plan.tags[tag - 1]
        return { ...named('extras/tags', tag, slug), display_url: `${ORIGIN}/extras/tags/${tag}/`, slug, color: '9e9e9e' }
      }),
    }
    const { prefix, is_pool = false, start_address, end_address, mark_populated = false } = object
    if (address === undefined)
      return { ...common, ...(prefix ? { prefix, is_pool } : { start_address, end_address, mark_populated }) }
    const version = address.includes(':') ? 6 : 4
    return {
      ...common,
      url: `${ORIGIN}/api/ipam/ip-addresses/${id}/`,
      display_url: `${ORIGIN}/ipam/ip-addresses/${id}/`,
      display: address,
      family: { value: version, label: `IPv${version}` },
      address,
      role: role ? { value: role, label: role.toUpperCase() } : null,
      assigned_object_type: null,
      assigned_object_id: object.assigned_object_id ?? null,
      assigned_object: null,
      nat_inside: null,
      nat_outside: object.nat_outside ?? [],
      dns_name: object.dns_name ?? '',
      owner: object.owner ?? null,
      comments: object.comments ?? '',
      custom_fields: { ...this.#plan.customFields, ...object.custom_fields },
      created,
      last_updated,
    }
  }
}

/** Times with microseconds, as NetBox writes them. */
export function stampsOf(now: () => number): () => string {
  let last = 0
  return () => {
    last = Math.max(last + 1, Math.floor(now()) * 1_000)
    return new Date(Math.floor(last / 1_000)).toISOString().replace('Z', `${String(last % 1_000).padStart(3, '0')}Z`)
  }
}

export function hostOf(address = ''): Ip {
  const ip = parseIp(address.split('/')[0] ?? '')
  if (ip === undefined) throw new Error(`${address} is no address`)
  return ip
}

function cidrOf(text: string): Cidr {
  const cidr = parseCidr(text)
  if (cidr === undefined) throw new Error(`${text} is no prefix`)
  return cidr
}

/** The first and the last address as numbers. IPv6 lies above IPv4. */
export function endsOf({ prefix, address, start_address = address, end_address = address }: Fields): readonly [bigint, bigint] {
  const key = prefix ?? `${start_address}-${end_address}`
  const known = ENDS.get(key)
  if (known !== undefined) return known
  const base = key.includes(':') ? 1n << BigInt(BITS.ipv6) : 0n
  const first = prefix === undefined ? ipToInt(hostOf(start_address)) : cidrOf(prefix).first
  const last = prefix === undefined ? ipToInt(hostOf(end_address)) : cidrLast(cidrOf(prefix))
  ENDS.set(key, [base + first, base + last])
  return [base + first, base + last]
}

/** Without it, parsing takes most of the time of a history. */
const ENDS = new Map<string, readonly [bigint, bigint]>()

export function covers(object: Fields, inner: Fields | string): boolean {
  const [[first, last], [low, high]] = [endsOf(object), endsOf(typeof inner === 'string' ? { address: inner } : inner)]
  return first <= low && high <= last
}

const descriptionFault = ({ description = '' }: Written): Json | undefined =>
  description.length > 200 ? { description: ['Ensure this field has no more than 200 characters.'] } : undefined

const pick = (object: Json, fields: readonly string[] | undefined): Json =>
  Object.fromEntries(Object.entries(object).filter(([name]) => fields?.includes(name) ?? true))

const entityTag = ({ last_updated = '' }: FakeObject) => ({ ETag: `W/"${last_updated.replace('Z', '+00:00')}"` })

const json = (status: number, body: unknown, more: FakeAnswer['headers'] = {}): FakeAnswer => ({
  status,
  headers: { 'Content-Type': 'application/json', 'API-Version': '4.6', ...more },
  body,
})

const html = (status: number, body: string | undefined, more: FakeAnswer['headers'] = {}): FakeAnswer => ({
  status,
  headers: { 'Content-Type': 'text/html; charset=utf-8', ...more },
  body,
})

export const textOf = ({ body }: FakeAnswer): string => (typeof body === 'string' ? body : (JSON.stringify(body) ?? ''))

const DATABASE_DOWN = {
  error:
    'connection failed: connection to server at "127.0.0.1", port 5432 failed: Connection refused\n\tIs the server running on that host and accepting TCP/IP connections?',
  exception: 'OperationalError',
  netbox_version: '4.6.8',
  python_version: '3.12.15',
}
