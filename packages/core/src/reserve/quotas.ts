/** AddressQuotas as the rules see them. The CRD refuses most of what is a fault here; a folder of manifests has no CRD. */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import { byText, type ConfigFault, faultAt, namesTwice, type Place } from '../config/fault.ts'
import { matches, readSelectors, type Selector } from '../config/selector.ts'
import type { NamedCondition, QuotaUse, WriteQuotaStatus } from '../effects.ts'
import type { Labels, ServiceKey } from '../facts.ts'
import type { QuotaScope, QuotaView } from './objects.ts'

export interface Quota {
  readonly name: string
  readonly scope: QuotaScope
  readonly namespaces: ReadonlySet<string>
  /** Any of them, or a name above. */
  readonly namespaceSelectors: readonly Selector[]
  /** Undefined: all. */
  readonly pools: ReadonlySet<string> | undefined
  /** Undefined: any number. */
  readonly limit: Readonly<Record<Family, number | undefined>>
  readonly faults: readonly ConfigFault[]
  readonly object: QuotaView
}

/** By name. One with faults holds the parts that could be read: a selector that cannot be read selects no namespace. */
export function readQuotas(objects: readonly QuotaView[]): readonly Quota[] {
  const twice = Map.groupBy(namesTwice(objects, 'AddressQuota', 'NameTwice'), ({ object }) => object)
  return objects
    .toSorted((a, b) => byText(a.name, b.name) || byText(a.uid, b.uid))
    .map((object) => readQuota(object, twice.get(`AddressQuota/${object.name}`) ?? []))
}

function readQuota(object: QuotaView, more: readonly ConfigFault[]): Quota {
  const { name, spec } = object
  const place = (field: string): Place => ({ object: `AddressQuota/${name}`, field })
  const read = readSelectors(spec.namespaceSelectors ?? [], place('spec.namespaceSelectors'))
  const faults = [...more, ...read.faults]
  if (spec.namespaces === undefined && spec.namespaceSelectors === undefined) {
    faults.push(faultAt(place('spec'), 'QuotaForNobody', '', 'needs namespaces or namespaceSelectors; [{}] selects all'))
  }
  if (spec.ipv4 === undefined && spec.ipv6 === undefined) {
    faults.push(faultAt(place('spec'), 'QuotaOfNothing', '', 'needs ipv4 or ipv6'))
  }
  return {
    name,
    scope: spec.scope,
    namespaces: new Set(spec.namespaces),
    namespaceSelectors: read.selectors,
    pools: spec.pools && new Set(spec.pools),
    limit: { ipv4: spec.ipv4, ipv6: spec.ipv6 },
    faults,
    object,
  }
}

/** Whether it is about a namespace; `unknown` while that depends on labels that were not read. */
export function isAbout(quota: Quota, namespace: string, labels: Labels | undefined): boolean | 'unknown' {
  if (quota.namespaces.has(namespace)) return true
  if (labels === undefined) return quota.namespaceSelectors.length > 0 ? 'unknown' : false
  return quota.namespaceSelectors.some((selector) => matches(selector, labels))
}

export function countsPool(quota: Quota, pool: string): boolean {
  return quota.pools === undefined || quota.pools.has(pool)
}

// How many addresses count against each quota: every address once that a Service of its namespaces holds, or that a Static reservation
// has bound there (its autoBind names a Service of such a namespace). Kept by changes; what is bound without being held is summed up
// when reservations or pools change, so that a bound /64 costs no more than one address.

/** Addresses of one pool that are bound to Services of some namespaces. */
export interface Bound {
  readonly namespaces: ReadonlySet<string>
  readonly pool: string
  readonly family: Family
  readonly size: bigint
}

/** An address that a Service gives up for the one that it gains. */
export interface Replaced {
  readonly ip: Ip
  readonly pool: string
  /** The namespaces of the other Services that have it. */
  readonly keptBy: ReadonlySet<string>
}

export interface QuotaFacts {
  readonly quotas: readonly Quota[]
  /** Undefined while the namespace was not read. */
  readonly labelsOf: (namespace: string) => Labels | undefined
  readonly bound: readonly Bound[]
  /** The namespaces of an address; empty for most. */
  readonly boundAt: (ip: Ip) => ReadonlySet<string>
}

/** An address that counts in a quota, although a restore only keeps it for a missing Service. */
export interface AwaitedAddress {
  readonly ip: Ip
  readonly for: ServiceKey
  /** It gives way then, in milliseconds since the epoch. Undefined: it gives way now. */
  readonly until: number | undefined
}

/** Why an address more would be one too many. */
export type QuotaRefusal =
  | {
      readonly why: 'QuotaExceeded'
      readonly quota: string
      readonly family: Family
      /** Rounded past 2^53. */
      readonly used: number
      readonly limit: number
      readonly awaited?: AwaitedAddress
    }
  | { readonly why: 'NamespaceUnknown'; readonly pool: string }

export type Used = Readonly<Record<Family, bigint>>

const NOTHING: Used = { ipv4: 0n, ipv6: 0n }
/** The key under which a quota of scope Together counts; no namespace has this name. */
const TOGETHER = ''

export class QuotaCounts {
  readonly #facts: QuotaFacts
  readonly #about = new Map<string, readonly Quota[] | 'unknown'>()
  readonly #used = new Map<Quota, Map<string, Used>>()

  constructor(facts: QuotaFacts) {
    this.#facts = facts
    for (const { namespaces, pool, family, size } of facts.bound) this.#add(pool, family, namespaces, new Set(), size)
  }

  get quotas(): readonly Quota[] {
    return this.#facts.quotas
  }

  /** The namespaces whose Services hold an address, as they were and as they are. */
  change(ip: Ip, pool: string, before: ReadonlySet<string>, after: ReadonlySet<string>): void {
    if (this.#facts.quotas.length === 0) return
    const bound = this.#facts.boundAt(ip)
    const family = familyOf(ip)
    this.#add(pool, family, after, union(before, bound), 1n)
    this.#add(pool, family, before, union(after, bound), -1n)
  }

  /** Why a namespace may not gain an address; `held`: the namespaces that hold it already. */
  against(
    ip: Ip,
    pool: string,
    namespace: string,
    held: ReadonlySet<string>,
    replaced: readonly Replaced[] = [],
  ): QuotaRefusal | undefined {
    const { quotas, boundAt } = this.#facts
    return quotas.length === 0 ? undefined : this.#against(pool, familyOf(ip), namespace, union(held, boundAt(ip)), replaced)
  }

  /** Why it may gain none of those that are nobody's. */
  againstAny(pool: string, family: Family, namespace: string, replaced: readonly Replaced[] = []): QuotaRefusal | undefined {
    return this.#facts.quotas.length === 0 ? undefined : this.#against(pool, family, namespace, new Set(), replaced)
  }

  /** Whether the named quota has more room for the namespace once that gives up the address. */
  makesRoom(replaced: Replaced, name: string, namespace: string): boolean {
    return this.quotas.some((quota) => quota.name === name && this.#makesRoom(replaced, quota, this.#under(quota, namespace)))
  }

  /** By namespace, or under '' for all together. */
  usedOf(quota: Quota): ReadonlyMap<string, Used> {
    return this.#used.get(quota) ?? new Map()
  }

  #against(
    pool: string,
    family: Family,
    namespace: string,
    counted: ReadonlySet<string>,
    replaced: readonly Replaced[],
  ): QuotaRefusal | undefined {
    const about = this.#quotasOf(namespace)
    if (about === 'unknown') return { why: 'NamespaceUnknown', pool }
    for (const quota of about) {
      const limit = quota.limit[family]
      if (limit === undefined || !countsPool(quota, pool)) continue
      const under = this.#under(quota, namespace)
      if (this.#underAll(quota, counted).has(under)) continue
      if (replaced.some((old) => this.#makesRoom(old, quota, under))) continue
      const used = (this.#used.get(quota)?.get(under) ?? NOTHING)[family]
      if (used >= BigInt(limit)) return { why: 'QuotaExceeded', quota: quota.name, family, used: Number(used), limit }
    }
    return undefined
  }

  #makesRoom({ ip, pool, keptBy }: Replaced, quota: Quota, under: string): boolean {
    return countsPool(quota, pool) && !this.#underAll(quota, union(keptBy, this.#facts.boundAt(ip))).has(under)
  }

  /** Counts addresses for namespaces, but not where they count for others already. */
  #add(pool: string, family: Family, namespaces: ReadonlySet<string>, counted: ReadonlySet<string>, by: bigint): void {
    const quotas = new Set([...namespaces].flatMap((namespace) => this.#known(namespace)))
    for (const quota of quotas) {
      if (!countsPool(quota, pool)) continue
      const already = this.#underAll(quota, counted)
      for (const under of this.#underAll(quota, namespaces)) if (!already.has(under)) this.#count(quota, under, family, by)
    }
  }

  #count(quota: Quota, under: string, family: Family, by: bigint): void {
    const all = this.#used.get(quota) ?? new Map<string, Used>()
    const before = all.get(under) ?? NOTHING
    const after = { ...before, [family]: before[family] + by }
    if (after.ipv4 === 0n && after.ipv6 === 0n) all.delete(under)
    else all.set(under, after)
    this.#used.set(quota, all)
  }

  #under({ scope }: Quota, namespace: string): string {
    return scope === 'Together' ? TOGETHER : namespace
  }

  /** Under what a quota counts an address of some namespaces. */
  #underAll(quota: Quota, namespaces: ReadonlySet<string>): ReadonlySet<string> {
    const all = new Set<string>()
    for (const namespace of namespaces) if (this.#known(namespace).includes(quota)) all.add(this.#under(quota, namespace))
    return all
  }

  #known(namespace: string): readonly Quota[] {
    const about = this.#quotasOf(namespace)
    return about === 'unknown' ? [] : about
  }

  /** The quotas about a namespace; its labels do not change while these counts are in use. */
  #quotasOf(namespace: string): readonly Quota[] | 'unknown' {
    const there = this.#about.get(namespace)
    if (there !== undefined) return there
    const { quotas, labelsOf } = this.#facts
    const labels = labelsOf(namespace)
    const answers = quotas.map((quota) => [quota, isAbout(quota, namespace, labels)] as const)
    const about = answers.some(([, is]) => is === 'unknown')
      ? ('unknown' as const)
      : answers.flatMap(([quota, is]) => (is === true ? quota : []))
    this.#about.set(namespace, about)
    return about
  }
}

function union(a: ReadonlySet<string>, b: ReadonlySet<string>): ReadonlySet<string> {
  return b.size === 0 ? a : new Set([...a, ...b])
}

// The status of an AddressQuota: the namespaces in use, the fullest first.

/** More nobody reads. */
const MAX_ROWS = 100
const MAX_INT32 = 2n ** 31n - 1n // an int32

/** `remark` is the message of a quota that is ready. */
export function quotaStatus(quota: Quota, usedOf: ReadonlyMap<string, Used>, remark = ''): WriteQuotaStatus {
  const { name, object } = quota
  const used = [...usedOf].map(([namespace, { ipv4, ipv6 }]): QuotaUse => ({ namespace, ipv4: int32(ipv4), ipv6: int32(ipv6) }))
  used.sort((a, b) => b.ipv4 + b.ipv6 - a.ipv4 - a.ipv6 || byText(a.namespace, b.namespace))
  return {
    do: 'write-quota-status',
    name,
    uid: object.uid,
    generation: object.generation,
    used: used.slice(0, MAX_ROWS),
    conditions: [readyCondition(quota, remark), exceededCondition(quota, used)],
  }
}

function int32(n: bigint): number {
  return Number(n < MAX_INT32 ? n : MAX_INT32)
}

function readyCondition({ faults }: Quota, remark: string): NamedCondition {
  const [fault] = faults
  if (fault === undefined) return { type: 'Ready', status: 'True', reason: 'InForce', message: remark }
  return { type: 'Ready', status: 'False', reason: fault.fault, message: faults.map(({ message }) => message).join('\n') }
}

function exceededCondition({ limit }: Quota, used: readonly QuotaUse[]): NamedCondition {
  const over = used.filter(({ ipv4, ipv6 }) => ipv4 > (limit.ipv4 ?? ipv4) || ipv6 > (limit.ipv6 ?? ipv6))
  if (over.length === 0) return { type: 'Exceeded', status: 'False', reason: 'WithinLimit', message: '' }
  const names = over.slice(0, 10).map(({ namespace }) => namespace || 'all together')
  const message = `${names.join(', ')}${over.length > 10 ? ` and ${over.length - 10} more` : ''}: more addresses in use than allowed; Services keep theirs, and no more are assigned`
  return { type: 'Exceeded', status: 'True', reason: 'LimitPassed', message }
}
