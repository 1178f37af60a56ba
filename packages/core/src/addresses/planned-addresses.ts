/**
 * An address is "planned" from the allocator's decision until a watch event confirms its claim. This class is the only writer of both
 * directions: the addresses of each Service, and `plannedFor` in the record of each address.
 */
import type { Ip } from '@clarion/inet'
import type { ServiceKey } from '../facts.ts'
import type { AddressRecords } from './address-record.ts'
import type { AddressRecord } from './sharing.ts'

export class PlannedAddresses {
  readonly #records: Pick<AddressRecords, 'at' | 'change'>
  readonly #byService = new Map<ServiceKey, readonly Ip[]>()

  constructor(records: Pick<AddressRecords, 'at' | 'change'>) {
    this.#records = records
  }

  of(key: ServiceKey): readonly Ip[] {
    return this.#byService.get(key) ?? []
  }

  /** Replaces the planned addresses of a Service. Returns true if that may help a waiting Service. */
  set(key: ServiceKey, ips: readonly Ip[]): boolean {
    const before = this.of(key)
    this.#store(key, ips)
    let mayHelp = false
    for (const ip of ips) {
      const { plannedFor } = this.#records.at(ip)
      if (plannedFor.includes(key)) continue
      if (this.#records.change(ip, { plannedFor: [...plannedFor, key] })) mayHelp = true
    }
    for (const ip of before) {
      if (ips.includes(ip)) continue
      const plannedFor = this.#records.at(ip).plannedFor.filter((other) => other !== key)
      if (this.#records.change(ip, { plannedFor })) mayHelp = true
    }
    return mayHelp
  }

  /**
   * Keeps an address planned only for the Services that pass `stays`. `change` goes into its record in the same step, so that the address
   * is not free in between. Returns true if that may help a waiting Service.
   */
  keepOnly(ip: Ip, stays: (key: ServiceKey) => boolean, change: Partial<Pick<AddressRecord, 'claim' | 'hidden'>>): boolean {
    const plannedFor: ServiceKey[] = []
    for (const key of this.#records.at(ip).plannedFor) {
      if (stays(key)) plannedFor.push(key)
      else
        this.#store(
          key,
          this.of(key).filter((other) => other !== ip),
        )
    }
    return this.#records.change(ip, { ...change, plannedFor })
  }

  #store(key: ServiceKey, ips: readonly Ip[]): void {
    if (ips.length === 0) this.#byService.delete(key)
    else this.#byService.set(key, ips)
  }
}
