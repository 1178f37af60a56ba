import type { LinkAddress } from '../wire/address-message.ts'
import type { IpSettings, Link } from './link.ts'

export interface LinkChange {
  readonly before: Link
  readonly after: Link
}

export interface LinksDiff {
  readonly added: readonly Link[]
  readonly removed: readonly Link[]
  /** The links that kept their index, but differ in something else, such as MAC, carrier or name. */
  readonly changed: readonly LinkChange[]
}

/** Compares links by index, because names and addresses can change. An index that the kernel has reused shows as a change. */
export function diffLinks(before: ReadonlyMap<number, Link>, after: ReadonlyMap<number, Link>): LinksDiff {
  const added: Link[] = []
  const changed: LinkChange[] = []
  for (const link of after.values()) {
    const old = before.get(link.index)
    if (old === undefined) added.push(link)
    else if (!sameLink(old, link)) changed.push({ before: old, after: link })
  }
  return { added, removed: [...before.values()].filter((link) => !after.has(link.index)), changed }
}

function sameLink(a: Link, b: Link): boolean {
  return (
    a.index === b.index &&
    a.name === b.name &&
    a.mac === b.mac &&
    a.up === b.up &&
    a.carrier === b.carrier &&
    a.broadcast === b.broadcast &&
    a.loopback === b.loopback &&
    a.noArp === b.noArp &&
    a.master === b.master &&
    a.parent === b.parent &&
    a.kind === b.kind &&
    a.mtu === b.mtu &&
    a.bondDelayMs === b.bondDelayMs &&
    a.vrfTable === b.vrfTable &&
    sameIpSettings(a, b)
  )
}

/** The same addresses, gateways and routes, in the same order. */
export function sameIpSettings(a: IpSettings, b: IpSettings): boolean {
  return (
    a.gateways.length === b.gateways.length &&
    a.gateways.every((ip, i) => ip === b.gateways[i]) &&
    JSON.stringify(a.defaultRoutes) === JSON.stringify(b.defaultRoutes) &&
    sameAddresses(a.addresses, b.addresses) &&
    sameAddresses(a.routed ?? [], b.routed ?? [])
  )
}

const sameAddresses = (a: readonly LinkAddress[], b: readonly LinkAddress[]): boolean =>
  a.length === b.length && a.every((address, i) => sameAddress(address, b[i]))

const sameAddress = (a: LinkAddress, b: LinkAddress | undefined): boolean =>
  a.ip === b?.ip && a.prefixLength === b.prefixLength && a.isTransient === b.isTransient
