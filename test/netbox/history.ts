/** A random history of NetBox's editors, two clusters, and passes that are disturbed or killed at any request. */
import { DELIBERATE_MS } from '@clarion/core'
import { dice } from '@clarion/lab/sim/dice'
import { expect } from '@jest/globals'
import type { ServiceWords } from '../sim/manifests.ts'
import { covers, endsOf, FakeNetBox, type FakeObject, hostOf, stampsOf } from './fake.ts'
import { type Gate, openSite, type Site, writesOf } from './site.ts'

const TAGS = ['prod', 'test', 'monitored']
const SIZE = 32
const FAMILIES = [
  { at: (n: number) => `192.0.2.${n}`, bits: 32, name: 'IPv4' },
  { at: (n: number) => `2001:db8::${(n + 256).toString(16)}`, bits: 128, name: 'IPv6' },
] as const
export const RANGES = FAMILIES.map(({ at, bits }) => `${at(0)}/${bits - 5}`)
const ALL = FAMILIES.flatMap(({ at }) => Array.from({ length: SIZE }, (_, n) => at(n)))
const NOTES: readonly Partial<FakeObject>[] = [
  { description: 'mine now' },
  { status: 'dhcp' },
  { dns_name: 'shop.example' },
  { comments: 'Partners allow this IP.' },
  { nat_outside: [{ address: '203.0.113.7/32' }] },
  { custom_fields: { ticket: 'CHG-1' } },
]

export interface Cluster {
  site: Site
  /** The id of a lost cluster whose records the next pass adopts. */
  adopt?: string | undefined
  pool: string
  readonly annotations: Readonly<Record<string, string>>
  readonly tag: number
  /** The ids of the records that its passes created. */
  readonly created: Set<number>
  readonly services: Map<string, readonly string[]>
  /** What NetBox had closed at its last pass. */
  closed: readonly string[]
  /** The records that carried a person's data at its last pass. */
  noted: readonly FakeObject[]
  /** The addresses that other machines had at its last pass. */
  ofMachines: readonly string[]
  /** `clarion restore --move` has listed these Services, and is at work. */
  moving: readonly string[]
  /** The addresses that each Service has in the backup. The records of the lost cluster do not close them for it. */
  saved?: ReadonlyMap<string, readonly string[]>
  readonly manifests: Map<string, ServiceWords>
  /** The addresses that `clarion restore` has promised to each Service. */
  readonly promised: Map<string, readonly string[]>
}

const isMarked = ({ site, adopt }: Cluster, one: FakeObject) =>
  [site.id, adopt].some((id) => one.description?.startsWith(`clarion/${id}: `))
const isOfMachine = ({ tag }: Cluster, one: FakeObject) => !one.tags?.includes(tag) || one.assigned_object_id !== undefined
const isForeign = (cluster: Cluster, one: FakeObject) =>
  isOfMachine(cluster, one) || (one.description?.startsWith('clarion/') === true && !isMarked(cluster, one))
const isOwn = (cluster: Cluster, one: FakeObject) =>
  cluster.created.has(one.id) && isMarked(cluster, one) && !isForeign(cluster, one)

/** The rules of docs/netbox.md once more, for one address and by searching through everything. Returns undefined if it is closed. */
function vrfOpening(netbox: FakeNetBox, cluster: Cluster, ip: string, closes = isForeign): number | null | undefined {
  const isGrant = ({ tags, status = 'active' }: FakeObject) => tags?.includes(cluster.tag) && status === 'active'
  const around = [...netbox.lists.prefixes, ...netbox.lists['ip-ranges']].filter((one) => covers(one, ip))
  const [vrf, ...otherVrfs] = new Set(around.filter(isGrant).map((one) => one.vrf ?? null))
  if (vrf === undefined || otherVrfs.length > 0 || netbox.recordsOf(ip, vrf).some((one) => closes(cluster, one))) return undefined
  const blocks = around.filter((one) => (one.vrf ?? null) === vrf)
  const opens = (grant: FakeObject) => {
    const [[first, last], [at]] = [endsOf(grant), endsOf({ address: ip })]
    const isEnd = at === first || (at === last && !ip.includes(':'))
    if (grant.prefix !== undefined && !grant.is_pool && last - first > 1n && isEnd) return false
    return blocks.every((other) => (other.prefix === undefined ? isGrant(other) : covers(other, grant)))
  }
  return blocks.filter(isGrant).some(opens) ? vrf : undefined
}

export class History {
  readonly steps: string[] = []
  readonly netbox: FakeNetBox
  readonly clusters: readonly [Cluster, Cluster]
  readonly #random: () => number
  readonly #seen: Map<string, number>
  /** Both clusters have all addresses, and use spares. Otherwise each begins with one half. */
  readonly isShared: boolean
  /** A person has changed a record of these addresses, or their VRF, so two clusters may get them. */
  readonly #tampered = new Set<string>()
  /** What people have written into each record. */
  readonly #notes = new Map<FakeObject, Partial<FakeObject>>()
  /** The status that each record had before a person changed it. */
  readonly #statuses = new Map<FakeObject, string | undefined>()
  #now = Date.parse('2026-05-01T10:00:00Z')
  #names = 0

  constructor(seed: number, seen: Map<string, number>) {
    this.#random = dice(seed)
    this.#seen = seen
    this.isShared = seed % 2 === 0
    const vrfs = [{ name: 'dmz' }, { name: 'lab', enforce_unique: false }]
    this.netbox = new FakeNetBox(
      { tags: TAGS, vrfs, customFields: { ticket: 'none' } },
      stampsOf(() => this.#now),
    )
    const vrf = this.pick([null, 1, 2])
    for (const { at, bits } of FAMILIES)
      for (const half of [0, 1])
        this.netbox.add('prefixes', { prefix: `${at(16 * half)}/${bits - 4}`, vrf, tags: this.isShared ? [1, 2] : [half + 1] })
    this.clusters = [this.#openCluster(1), this.#openCluster(2)]
  }

  async play(steps: number, ...more: readonly (() => unknown)[]): Promise<void> {
    for (const cluster of this.clusters) await this.pass(cluster)
    for (let i = 0; i < steps; i++) {
      const [cluster, other] = this.pick([this.clusters, this.clusters.toReversed()]) as [Cluster, Cluster]
      await this.pick([
        () => this.edit(),
        () => this.edit(),
        () => this.useCluster(cluster),
        () => this.useCluster(cluster),
        () => this.useCluster(cluster),
        () => this.pass(cluster, this.pick([() => this.edit(), () => this.useCluster(cluster), () => this.pass(other)])),
        () => this.pass(cluster, this.pick(['kill before', 'kill after', 'outage'] as const)),
        () => this.settle(cluster),
        () => this.annotate(cluster),
        ...more,
      ])()
      if (this.below(15) === 0) this.#now += 25 * 3_600_000
    }
    for (const cluster of this.clusters) await this.settle(cluster)
  }

  below = (n: number): number => Math.floor(this.#random() * n)
  pick = <T>(some: readonly T[]): T => some[this.below(some.length)] as T
  count = (what: string) => this.#seen.set(what, (this.#seen.get(what) ?? 0) + 1)

  openSite(id: string, tag: number): Site {
    this.netbox.tokens.set(`nbt_${id}.SECRET`, TAGS[tag - 1] ?? '')
    return openSite(this.netbox, { id, token: `nbt_${id}.SECRET`, now: () => this.#now })
  }

  #openCluster(tag: number): Cluster {
    const site = this.openSite(String(tag).repeat(8), tag)
    const annotations = {
      'clarion.dev/netbox-tag': TAGS[tag - 1] ?? '',
      ...(this.isShared && { 'clarion.dev/netbox-spare': '2' }),
      ...(this.below(2) === 0 && { 'clarion.dev/rest-released': '24h' }),
    }
    site.pool('lan', RANGES, annotations)
    site.reserve('team', { mode: 'Static', addresses: [`192.0.2.${16 * tag - 6}/31`], allow: [{ namespaces: ['shop'] }] })
    const empty = {
      services: new Map(),
      manifests: new Map(),
      promised: new Map(),
      closed: [],
      noted: [],
      ofMachines: [],
      moving: [],
    }
    return { site, tag, pool: 'lan', annotations, created: new Set(), ...empty }
  }

  /** A person writes into a record of the cluster. */
  annotate({ created }: Cluster): void {
    const record = this.pick(this.netbox.lists['ip-addresses'].filter(({ id }) => created.has(id)))
    if (record === undefined) return
    const note = this.pick(NOTES)
    this.steps.push(`${record.address}: ${JSON.stringify(note)}`)
    this.#write(record, note)
  }

  #write(record: FakeObject, change: Partial<FakeObject>): void {
    const before = this.#notes.get(record)
    if (before?.status === undefined) this.#statuses.set(record, record.status)
    const { tags, assigned_object_id, ...note } = { ...before, ...change }
    if (note.status === this.#statuses.get(record)) delete note.status
    if (record.address !== undefined && Object.keys(note).length > 0) this.#notes.set(record, note)
    else this.#notes.delete(record)
    for (const cluster of this.clusters) cluster.noted = cluster.noted.filter((one) => this.#notes.has(one))
    this.netbox.edit(record, change)
  }

  #judgeNotes(): void {
    for (const [{ id }, note] of this.#notes)
      expect(this.netbox.lists['ip-addresses'].find((one) => one.id === id)).toMatchObject(note)
  }

  edit(): void {
    const { netbox } = this
    const { at, bits } = this.pick(FAMILIES)
    const [n, hostBits] = [this.below(SIZE), 1 + this.below(4)]
    const vrf = this.pick([netbox.lists.prefixes[0]?.vrf ?? null, netbox.lists.prefixes[0]?.vrf ?? null, null, 1])
    const tags = this.pick([[], [], [1], [2]])
    const list = this.pick(['prefixes', 'ip-ranges', 'ip-addresses', 'ip-addresses', 'ip-addresses'] as const)
    const old = this.below(2) === 0 ? this.pick(netbox.lists[list]) : undefined
    const fresh = {
      prefixes: { prefix: `${at((n >> hostBits) << hostBits)}/${bits - hostBits}`, is_pool: n % 2 === 0 },
      'ip-ranges': { start_address: `${at(n)}/24`, end_address: `${at(n + hostBits)}/24` },
      'ip-addresses': { address: `${at(n)}/24`, description: 'printer' },
    }[list]
    const ofRecord = [{ description: 'mine now' }, { dns_name: 'shop.example' }, { assigned_object_id: 1 }]
    const change = this.pick([
      undefined,
      { tags },
      { status: this.pick(['active', 'reserved']) },
      ...(old?.address ? ofRecord : []),
    ])
    this.steps.push(`${list}: ${JSON.stringify(old === undefined ? { ...fresh, vrf, tags } : [old, change ?? 'deleted'])}`)
    const touched = old ?? { ...fresh, vrf }
    if (
      list === 'ip-addresses' ||
      (touched.vrf ?? null) !== netbox.lists.prefixes[0]?.vrf ||
      touched === netbox.lists.prefixes[0]
    )
      for (const ip of ALL) if (covers(touched, ip)) this.#tampered.add(ip)
    if (old === undefined) netbox.add(list, { ...fresh, vrf, tags })
    else if (change !== undefined) this.#write(old, change)
    else {
      netbox.remove(list, old.id)
      this.#notes.delete(old)
    }
  }

  async useCluster(cluster: Cluster): Promise<void> {
    const { site, services } = cluster
    const gone = this.below(3) === 0 ? this.pick([...services.keys()]) : undefined
    const ip = this.pick(ALL)
    const requests = [{}, {}, { 'metallb.io/loadBalancerIPs': ip }, { 'clarion.dev/reservation': 'team' }]
    const words = { annotations: this.pick(requests), spec: { ipFamilies: [ip.includes(':') ? 'IPv6' : 'IPv4'] } }
    if (gone === undefined) return this.create(cluster, words)
    this.steps.push(`${site.id}: ${gone} deleted`)
    services.delete(gone)
    await site.remove(gone)
    this.judgeServices(cluster)
  }

  async create(cluster: Cluster, words: ServiceWords, name = `s${this.#names++}`): Promise<void> {
    cluster.services.set(name, [])
    cluster.manifests.set(name, words)
    this.steps.push(`${cluster.site.id}: ${name} ${JSON.stringify(words)} gets [${await cluster.site.create(name, words)}]`)
    this.judgeServices(cluster)
  }

  judgeServices(cluster: Cluster): void {
    const inUse = [...cluster.services.values()].flat()
    const gained = [...cluster.services].flatMap(([name, before]) => {
      const ips = cluster.site.addressesOf(name)
      if (before.length > 0 && !cluster.moving.includes(name)) expect([name, 'keeps', ips]).toEqual([name, 'keeps', before])
      cluster.services.set(name, ips)
      return ips.filter((ip) => !before.includes(ip)).map((ip) => ({ name, ip }))
    })
    const regained = [...cluster.services].flatMap(([name, ips]) => ips.filter((ip) => cluster.saved?.get(name)?.includes(ip)))
    const elsewhere = this.clusters.flatMap((other) => (other === cluster ? [] : [...other.services.values()].flat()))
    for (const { name, ip } of gained) {
      this.count('assigned')
      if (this.isShared && !this.#tampered.has(ip)) expect(elsewhere).not.toContain(ip)
      const annotations = cluster.manifests.get(name)?.annotations ?? {}
      const mayShare = 'metallb.io/allow-shared-ip' in annotations
      if (!mayShare) expect([...cluster.services].flatMap(([user, ips]) => (ips.includes(ip) ? user : []))).toEqual([name])
      expect(cluster.ofMachines.filter((one) => cluster.closed.includes(one))).not.toContain(ip)
      if (cluster.saved?.get(name)?.includes(ip)) continue
      // A Service may share a regained address, which only the lost cluster's record has closed.
      if (regained.includes(ip) && !this.isClosedForRestore(cluster, ip)) continue
      expect(cluster.closed).not.toContain(ip)
      if ((mayShare && inUse.includes(ip)) || 'metallb.io/loadBalancerIPs' in annotations) continue
      expect([name, this.#stillNoted(cluster, cluster.noted).filter((one) => covers(one, ip))]).toEqual([name, []])
    }
  }

  /** Prefixes and ranges close the address, whatever its records. */
  isBlocked = (cluster: Cluster, ip: string): boolean => vrfOpening(this.netbox, cluster, ip, () => false) === undefined
  /** It is closed even without the records of the cluster's former self. */
  isClosedForRestore = (cluster: Cluster, ip: string): boolean => vrfOpening(this.netbox, cluster, ip, isOfMachine) === undefined
  hasMachine = (cluster: Cluster, ip: string): boolean =>
    this.netbox.lists['ip-addresses'].some((one) => covers(one, ip) && isOfMachine(cluster, one))

  #stillNoted(cluster: Cluster, records: readonly FakeObject[]): readonly FakeObject[] {
    return records.filter(
      (one) => this.#notes.has(one) && vrfOpening(this.netbox, cluster, hostOf(one.address)) === (one.vrf ?? null),
    )
  }

  /** Resolves with whether the pass ended well. */
  async pass(cluster: Cluster, fault?: 'kill before' | 'kill after' | 'outage' | (() => unknown)): Promise<boolean> {
    const { netbox } = this
    const stillClosed = (ips: readonly string[]) => ips.filter((ip) => vrfOpening(netbox, cluster, ip) === undefined)
    const othersRecords = () => JSON.stringify(netbox.lists['ip-addresses'].filter((one) => !isOwn(cluster, one)))
    // An address that NetBox opens or closes during the pass may count as either.
    let closed = stillClosed(ALL)
    const noted = this.#stillNoted(cluster, [...this.#notes.keys()])
    cluster.noted = this.#stillNoted(cluster, cluster.noted)
    cluster.closed = stillClosed(cluster.closed)
    // Most requests are reads, so half of the faults wait for a write.
    const awaitsWrite = this.below(2) === 0
    let untilFault = this.below(awaitsWrite ? 3 : cluster.site.requests.length + 3)
    this.steps.push(
      `${cluster.site.id}: pass${cluster.adopt ? ' --adopt' : ''}${fault ? `, at ${awaitsWrite ? 'write' : 'request'} ${untilFault}: ${typeof fault === 'string' ? fault : 'the next step'}` : ''}`,
    )
    const killed = Promise.withResolvers<undefined>()
    const kill = (what: string) => {
      this.count(`killed at ${what.split(' ')[0]}`)
      killed.resolve(undefined)
      return new Promise<never>(() => {})
    }
    const gate: Gate = async (what, request) => {
      const strikes = !(awaitsWrite && what.startsWith('GET')) && untilFault-- === 0 ? fault : undefined
      if (strikes === 'kill before') return kill(what)
      if (typeof strikes === 'function') {
        await strikes()
        closed = stillClosed(closed)
        cluster.closed = stillClosed(cluster.closed)
      }
      netbox.trouble = strikes === 'outage' ? 'database-down' : undefined
      const [before, lastId] = [othersRecords(), netbox.lastIds['ip-addresses']]
      const answer = await request()
      if (netbox.lastIds['ip-addresses'] > lastId) cluster.created.add(lastId + 1)
      if (othersRecords() !== before) killed.reject(new Error(`${what} changed a record that is not the cluster's own`))
      this.count(what.split(' ')[0] ?? '')
      return strikes === 'kill after' ? kill(what) : answer
    }
    const result = await Promise.race([cluster.site.pass({ gate, adopt: cluster.adopt }), killed.promise])
    netbox.trouble = undefined
    this.#judgeNotes()
    this.judgeServices(cluster)
    for (const { reason } of result?.conflicts ?? []) this.count(reason)
    if (result === undefined || result.failures.length > 0) return false
    cluster.closed = closed
    cluster.ofMachines = closed.filter((ip) => !this.isBlocked(cluster, ip) && this.isClosedForRestore(cluster, ip))
    cluster.noted = this.#stillNoted(cluster, noted)
    return true
  }

  /**
   * A new exclusion can give a waiting Service an address, or end a cool-down. After a pass that did neither, NetBox tells the truth, and a
   * second pass writes nothing.
   */
  async settle(cluster: Cluster): Promise<void> {
    const { site, services } = cluster
    const claims = () =>
      JSON.stringify([...site.sim.facts.claims.values()].map(({ address, phase, holders }) => [address, phase, holders]))
    const isTagged = [...this.netbox.lists.prefixes, ...this.netbox.lists['ip-ranges']].some(({ tags }) =>
      tags?.includes(cluster.tag),
    )
    await site.sim.after(DELIBERATE_MS) // For so long after a change of pools, the controller ends no cool-down.
    this.judgeServices(cluster)
    for (let passes = 0, before = ''; before !== claims(); passes++) {
      expect(passes).toBeLessThanOrEqual(services.size + 1)
      before = claims()
      expect(await this.pass(cluster)).toBe(isTagged)
    }
    if (!isTagged) return
    const settled = claims()
    await this.pass(cluster)
    if (claims() !== settled) return this.settle(cluster) // A restarted controller has ended a cool-down meanwhile.
    expect(writesOf(site)).toEqual([])
    this.count('quiet')
    const users = Map.groupBy(
      [...services].flatMap(([name, ips]) => ips.map((ip) => ({ ip, name }))),
      ({ ip }) => ip,
    )
    const isKeptCurrent = (one: FakeObject) => isOwn(cluster, one) && this.#notes.get(one)?.status === undefined
    for (const one of this.netbox.lists['ip-addresses'].filter((its) => isKeptCurrent(its) && its.status === 'active')) {
      const named = one.description?.replace(`clarion/${site.id}: `, '').split(', ')
      expect(named?.sort()).toEqual(
        users
          .get(hostOf(one.address))
          ?.map(({ name }) => `shop/${name}`)
          .sort(),
      )
    }
    for (const ip of users.keys()) {
      const vrf = vrfOpening(this.netbox, cluster, ip)
      if (vrf === undefined) continue
      const records = this.netbox.recordsOf(ip, vrf)
      expect([ip, records.some((one) => !isKeptCurrent(one) || one.status === 'active')]).toEqual([ip, true])
    }
    if (this.isShared) return
    const entries = site.sim.facts.reservations.get(`netbox-${cluster.pool}`)?.spec.addresses ?? []
    const blockOf = (entry: string) =>
      entry.includes('/')
        ? { prefix: entry }
        : { start_address: entry.split('-')[0] ?? '', end_address: entry.split('-').at(-1) ?? '' }
    expect(ALL.filter((ip) => entries.some((entry) => covers(blockOf(entry), ip)))).toEqual(cluster.closed)
  }
}
