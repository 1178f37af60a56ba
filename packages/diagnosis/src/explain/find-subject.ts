/** Finds what the words after `explain` mean: a Service as kubectl or Clarion writes it, or an address from a ticket. */
import { lookUpAddress, type ServiceKey } from '@clarion/core'
import { type Ip, parseIp } from '@clarion/inet'
import { CommandRefused } from '@clarion/program'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { ClusterOptions } from '../cluster/settings.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { type AddressRow, toAddressRow } from '../reports/address-words.ts'
import { surveyPools } from '../reports/survey-pools.ts'

/** `sharers` are further Services with the address. An address without a Service has only its row of the address plan. */
export type ExplainedSubject =
  { readonly key: ServiceKey; readonly sharers: readonly ServiceKey[] } | { readonly address: AddressRow }

export const KIND = /^(svc|services?)$/i

/** `web`, `shop/web`, `svc/web`, `service web` or an address. */
export function parseSubject(words: readonly string[]): { readonly prefix: string | undefined; readonly name: string } {
  const text = (words.length > 1 && KIND.test(words[0] ?? '') ? words.slice(1) : words).join(' ')
  const [, prefix, name] = /^(?:([^/\s]+)\/)?([^/\s]+)$/.exec(text) ?? []
  if (name === undefined) throw new CommandRefused(`${JSON.stringify(text)} is neither NAMESPACE/NAME nor an address.`)
  return { prefix, name }
}

export function findSubject(words: readonly string[], connection: ClusterConnection, options: ClusterOptions): ExplainedSubject {
  const { prefix, name } = parseSubject(words)
  const ip = prefix === undefined ? parseIp(name) : undefined
  if (ip !== undefined) return findByAddress(ip, connection)
  const { services } = connection.facts
  const key = `${prefix}/${name}`
  if (prefix !== undefined && (!KIND.test(prefix) || services.has(key))) return { key, sharers: [] }
  const namesakes = options.allNamespaces ? [...services.keys()].filter((one) => one.endsWith(`/${name}`)) : []
  if (namesakes.length > 1) throw new CommandRefused(`Several Services have this name. Choose one: ${nameSome(namesakes)}.`)
  if (namesakes[0] !== undefined) return { key: namesakes[0], sharers: [] }
  // Clarion's own namespace behind -n has always left the Service in `default`.
  const usual = `${options.serviceNamespace ?? 'default'}/${name}`
  const named = `${options.namespace}/${name}`
  const isNamed = options.given.has('namespace') && !services.has(usual) && services.has(named)
  return { key: isNamed ? named : usual, sharers: [] }
}

function findByAddress(ip: Ip, connection: ClusterConnection): ExplainedSubject {
  const holders = [...connection.facts.services.values()].filter(({ ips }) => ips.includes(ip))
  const [key, ...sharers] = holders.map((view) => view.key).sort()
  if (key !== undefined) return { key, sharers }
  const listing = connection.facts.services.values().find(({ externalIps }) => externalIps?.includes(ip))
  if (listing !== undefined) return { key: listing.key, sharers: [] }
  const found = lookUpAddress(surveyPools(connection).plan, ip)
  if (found === undefined) throw new CommandRefused(`No Service and no pool has ${ip} in ${connection.name}.`)
  return { address: toAddressRow(found) }
}
