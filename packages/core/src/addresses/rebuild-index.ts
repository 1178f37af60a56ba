/** Builds an AddressIndex from a snapshot of the cluster, for commands, the webhook and other programs that do not follow watch events. */
import type { Ip } from '@clarion/inet'
import type { ClaimView, Configuration, Labels, ServiceKey, ServiceView } from '../facts.ts'
import type { QuotaView, ReservationView } from '../reserve/objects.ts'
import { AddressIndex, type LanReports } from './address-index.ts'

export interface AddressFacts {
  /** The Services by namespace/name. Those that are no LoadBalancer of `lbClass` are ignored. */
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  readonly claims: ReadonlyMap<Ip, ClaimView>
  /** The labels of each namespace, by its name. A missing namespace was not read yet. */
  readonly namespaces: ReadonlyMap<string, Labels>
  /** The reservations by name. Undefined means that there are none. */
  readonly reservations?: ReadonlyMap<string, ReservationView> | undefined
  readonly quotas?: ReadonlyMap<string, QuotaView> | undefined
  /** The speakers' reports. Only the controller passes them, so no prediction replaces a declined address. */
  readonly declines?: LanReports['declines'] | undefined
  readonly announced?: LanReports['announced'] | undefined
  /** The configuration in force. Undefined until a valid one was read. */
  readonly config: Configuration | undefined
  /** The flag --lb-class. Undefined selects the Services without a class. */
  readonly lbClass: string | undefined
  /** Set by the previews of `clarion restore`, which assume that the next sync with NetBox has happened and has changed nothing. */
  readonly assumesSync?: boolean | undefined
}

/** Builds the same index that the watch events of these objects would lead to, before any Service is planned. */
export function rebuildAddressIndex(facts: AddressFacts): AddressIndex {
  const index = new AddressIndex(facts.lbClass, { assumesSync: facts.assumesSync === true })
  index.lan = { declines: facts.declines ?? new Map(), announced: facts.announced ?? new Map() }
  index.useReservations(facts.reservations?.values() ?? [])
  index.useQuotas(facts.quotas?.values() ?? [])
  index.usePools(facts.config)
  for (const [name, labels] of facts.namespaces) index.noteNamespace(name, labels)
  for (const [ip, claim] of facts.claims) index.noteClaim(ip, claim)
  for (const [key, service] of facts.services) index.noteService(key, service)
  return index
}
