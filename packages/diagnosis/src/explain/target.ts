/** Handles `explain IP:PORT`. kubectl prints a port as `80:30080/TCP`, so people often dial the node port at the external IP. */

import type { ServiceKey } from '@clarion/core'
import { type Ip, parseIp } from '@clarion/inet'
import { serviceKey } from '@clarion/kinds'
import { readObjects } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'
import * as z from 'zod'
import type { ClusterConnection } from '../cluster/connection.ts'
import { ifRead } from '../cluster/reading.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { listNodeIps } from '../connect/vantage.ts'
import type { Explanation } from '../reports/explanation.ts'

export interface Target {
  readonly ip: Ip
  readonly port: number
}

/** Parses `192.0.2.1:80` or `[2001:db8::1]:80`. Returns undefined for other forms. */
export function parseTarget(text: string): Target | undefined {
  const [, ipv6, ipv4, digits] = /^(?:\[(.*)\]|([\d.]+)):(\d+)$/.exec(text) ?? []
  const ip = parseIp(ipv6 ?? ipv4 ?? '')
  const port = Number(digits)
  if (ip !== undefined && (port < 1 || port > 65_535)) throw new CommandRefused(`${digits} is not a port.`)
  return ip && { ip, port }
}

const service = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({ ports: z.array(z.object({ port: z.number(), nodePort: z.number().optional() })) }),
})

/** Finds the Service that has this node port, and the port that belongs to it. */
export async function findNodePort(
  wanted: number,
  { client }: ClusterConnection,
  namespace?: string,
): Promise<{ readonly key: ServiceKey; readonly port: number } | undefined> {
  const path = `/api/v1${namespace === undefined ? '' : `/namespaces/${namespace}`}/services`
  const listed = client && ifRead(await readObjects(client, path, 'spec.type=LoadBalancer'))
  for (const { metadata, spec } of listed?.objects.flatMap((object) => service.safeParse(object).data ?? []) ?? []) {
    const port = spec.ports.find(({ nodePort }) => nodePort === wanted)?.port
    if (port !== undefined) return { key: serviceKey(metadata.namespace, metadata.name), port }
  }
  return undefined
}

/** Replaces the verdict if the target is not a port of the Service, however healthy the Service is. */
export async function evaluateTarget(
  explanation: Explanation,
  { ip, port }: Target,
  connection: ClusterConnection,
): Promise<Explanation> {
  const { service: key, ports, addresses } = explanation
  if (ports.some((servicePort) => servicePort.startsWith(`${port}/`))) return explanation
  const nodePortOwner = await findNodePort(port, connection, key.split('/')[0])
  const isNodePort = nodePortOwner?.key === key
  const message = isNodePort
    ? `${port} is a node port of ${key}, which is meant for the nodes’ own IPs. At its external IP, use port ${nodePortOwner.port}.`
    : `${key} has no port ${port}. Its ports are ${nameSome(ports)}.`
  // A node port does work at a node's IP. An IP that is not the Service's external one may be such an IP.
  const mayWork = isNodePort && (!addresses.includes(ip) || listNodeIps(connection.facts).includes(ip))
  return { ...explanation, verdict: { outcome: mayWork ? 'CannotTell' : 'Fails', message } }
}
