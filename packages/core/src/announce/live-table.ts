/**
 * Turns the layer 2 decisions about Services into one entry for each address. The speaker's main thread keeps this table, and sends the
 * changes to its worker thread, which elects the owners and answers ARP and NDP.
 */
import type { Ip } from '@clarion/inet'
import type { NodeView, ServiceKey } from '../facts.ts'
import type { Announcement, NotAnnounced } from './announce.ts'
import { sameEntry, type TableDelta, type TableEntry, tableEntry } from './table-entry.ts'

/** The nodes that may announce a Service, or with the field `why` the reason why none does. */
type Decision = Announcement | NotAnnounced

/** The input for one update of the table. */
export interface TableChange {
  /** The Services that were just decided again, each with its new decision (`now`) and its previous one. */
  readonly decided: readonly { readonly now: Decision; readonly before: Decision | undefined }[]
  /** The current decisions of all Services. They must already include the new ones in `decided`. */
  readonly decisions: ReadonlyMap<ServiceKey, Decision>
  /** The node whose table this is. */
  readonly self: NodeView
  /** The node or the configuration has changed, so every entry must be computed again. */
  readonly affectsAll: boolean
}

/**
 * The table of one node: for each announced address, the entry that the speaker's worker thread needs to elect its owner. An update costs
 * time only for the addresses that it concerns. An address has one entry, and so one owner: if several Services share it, the Service
 * whose key sorts first decides.
 */
export class LiveTable {
  readonly #table = new Map<Ip, TableEntry>()
  /** The Services of each address that several Services show. For any other address, its entry names the only Service. */
  readonly #sharers = new Map<Ip, ReadonlySet<ServiceKey>>()

  /** The current entries. */
  get now(): ReadonlyMap<Ip, TableEntry> {
    return this.#table
  }

  /** Updates the table, and returns one delta for each address whose entry has changed. */
  change({ decided, decisions, self, affectsAll }: TableChange): readonly TableDelta[] {
    const servicesByDirtyIp = new Map<Ip, Set<ServiceKey>>()
    const markDirty = (ip: Ip) => {
      const services = servicesByDirtyIp.get(ip) ?? new Set(this.#servicesOf(ip))
      servicesByDirtyIp.set(ip, services)
      return services
    }
    for (const { now, before } of decided) {
      for (const ip of shownBy(before)) markDirty(ip).delete(now.service)
      for (const ip of shownBy(now)) markDirty(ip).add(now.service)
    }
    const otherEntries = affectsAll ? [...this.#table.values()].filter(({ address }) => !servicesByDirtyIp.has(address)) : []
    for (const [ip, services] of servicesByDirtyIp) {
      if (services.size > 1) this.#sharers.set(ip, services)
      else this.#sharers.delete(ip)
    }
    const update = (ip: Ip, decider: ServiceKey | undefined) =>
      this.#updateEntry(ip, decider === undefined ? undefined : decisions.get(decider), self) ?? []
    return [
      ...[...servicesByDirtyIp].flatMap(([ip, services]) => update(ip, [...services].sort()[0])),
      ...otherEntries.flatMap(({ address, service }) => update(address, service)),
    ]
  }

  #servicesOf(ip: Ip): Iterable<ServiceKey> {
    const only = this.#table.get(ip)?.service
    return this.#sharers.get(ip) ?? (only === undefined ? [] : [only])
  }

  #updateEntry(address: Ip, decision: Decision | undefined, self: NodeView): TableDelta | undefined {
    if (decision === undefined || 'why' in decision) return this.#table.delete(address) ? { do: 'delete', address } : undefined
    const known = this.#table.get(address)
    const entry = tableEntry(decision, address, self)
    if (known !== undefined && sameEntry(known, entry)) return undefined
    this.#table.set(address, entry)
    return { do: 'set', entry }
  }
}

/** Returns the addresses that a decision announces. */
function shownBy(decision: Decision | undefined): readonly Ip[] {
  return decision === undefined || 'why' in decision ? [] : decision.ips
}
