/** Resolves the arguments of `explain`, which name a Service or an IP. */
import { lookUpAddress, type ServiceKey, type ServiceView } from '@clarion/core'
import { type Ip, parseIp } from '@clarion/inet'
import { CommandRefused } from '@clarion/program'
import { type ClusterConnection, findContextNamespace } from '../cluster/connection.ts'
import type { ClusterOptions } from '../cluster/settings.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { listNodeIps } from '../connect/vantage.ts'
import { type AddressRow, toAddressRow } from '../reports/address-words.ts'
import { surveyPools } from '../reports/survey-pools.ts'
import { findNodePort, parseTarget, type Target } from './target.ts'

/** A Service with the other Services that share its IP, or else an IP without a Service, as `clarion addresses` shows it. */
export type ExplainedSubject =
  { readonly key: ServiceKey; readonly sharers: readonly ServiceKey[] } | { readonly address: AddressRow }

/** Matches kubectl's names for the kind Service. */
export const KIND = /^(svc|services?)$/i

/** Parses `web`, `shop/web`, `svc/web`, `service web`, or an IP with or without a port. `prefix` is the part before the slash. */
export function parseSubject(words: readonly string[]): {
  readonly prefix: string | undefined
  readonly name: string
  readonly target?: Target
} {
  const text = (words.length > 1 && KIND.test(words[0] ?? '') ? words.slice(1) : words).join(' ')
  const [, prefix, name] = /^(?:([^/\s]+)\/)?([^/\s]+)$/.exec(text) ?? []
  if (name === undefined) throw new CommandRefused(`${JSON.stringify(text)} is neither NAMESPACE/NAME nor an address.`)
  const target = parseTarget(text)
  return target ? { prefix, name: target.ip, target } : { prefix, name }
}

export async function findSubject(
  words: readonly string[],
  connection: ClusterConnection,
  options: ClusterOptions,
): Promise<ExplainedSubject> {
  const { prefix, name, target } = parseSubject(words)
  const ip = prefix === undefined ? parseIp(name) : undefined
  if (ip !== undefined) return findByAddress(ip, connection, target?.port)
  const { services } = connection.facts
  const key = `${prefix}/${name}`
  // In `svc/web` the prefix is the kind, unless a namespace `svc` really has that Service.
  if (prefix !== undefined && (!KIND.test(prefix) || services.has(key))) return { key, sharers: [] }
  const namesakes = options.allNamespaces ? [...services.keys()].filter((serviceKey) => serviceKey.endsWith(`/${name}`)) : []
  if (namesakes.length > 1) throw new CommandRefused(`Several Services have this name. Choose one: ${nameSome(namesakes)}.`)
  if (namesakes[0] !== undefined) return { key: namesakes[0], sharers: [] }
  const keys = listNamespacesToSearch(connection, options).map((namespace) => `${namespace}/${name}`)
  // If no such Service exists, the first key is returned, so that the error can name it.
  return { key: keys.find((serviceKey) => services.has(serviceKey)) ?? keys[0] ?? key, sharers: [] }
}

/** Returns the namespaces in which a Service's bare name is looked up, in this order. */
function listNamespacesToSearch(connection: ClusterConnection, options: ClusterOptions): readonly string[] {
  if (options.serviceNamespace !== undefined) return [options.serviceNamespace, options.namespace]
  // If -n names Clarion's own namespace, it selects the installation, so the Service can be elsewhere.
  return [findContextNamespace(connection), 'default', ...(options.given.has('namespace') ? [options.namespace] : [])]
}

/** Lists the Services that have the IP. If several share it, the one with the port comes first. */
export function listHolders(
  services: Iterable<ServiceView>,
  ip: Ip | undefined,
  port: number | undefined,
): readonly ServiceView[] {
  const hasPort = ({ ports }: ServiceView) => Number(ports.some((servicePort) => servicePort.endsWith(`/${port}`)))
  return [...services]
    .filter(({ ips }) => ip && ips.includes(ip))
    .sort((a, b) => hasPort(b) - hasPort(a) || (a.key < b.key ? -1 : 1))
}

/** Looks for a Service with that node port, then with that external IP, then with it in spec.externalIPs, and last for a pool. */
async function findByAddress(ip: Ip, connection: ClusterConnection, port: number | undefined): Promise<ExplainedSubject> {
  const holders = listHolders(connection.facts.services.values(), ip, port)
  const [key, ...sharers] = holders.map((service) => service.key)
  const mayBeNodePort = port !== undefined && !holders[0]?.ports.some((servicePort) => servicePort.endsWith(`/${port}`))
  const nodePortService = mayBeNodePort ? (await findNodePort(port, connection))?.key : undefined
  if (nodePortService !== undefined && (sharers.includes(nodePortService) || listNodeIps(connection.facts).includes(ip)))
    return { key: nodePortService, sharers: [] }
  if (key !== undefined) return { key, sharers }
  const withExternalIp = connection.facts.services.values().find(({ externalIps }) => externalIps?.includes(ip))
  if (withExternalIp !== undefined) return { key: withExternalIp.key, sharers: [] }
  const poolEntry = lookUpAddress(surveyPools(connection).plan, ip)
  if (poolEntry === undefined) throw new CommandRefused(`No Service and no pool has ${ip} in ${connection.name}.`)
  return { address: toAddressRow(poolEntry) }
}
