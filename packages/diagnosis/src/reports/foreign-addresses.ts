/**
 * Recognises external IPs that another load balancer has probably written, such as those of nodes. The usual fix, to add them to
 * a pool, would be wrong.
 */
import type { NodeView, Refusal } from '@clarion/core'
import { cidrContains, type Ip } from '@clarion/inet'

export type Nodes = ReadonlyMap<string, NodeView>

export const STOP_OTHER_LOAD_BALANCER =
  'stop the other load balancer that writes the Service’s external IPs (ServiceLB of K3s: --disable=servicelb)'

export const nodeOf = (ip: Ip, nodes: Nodes): NodeView | undefined =>
  [...nodes.values()].find(({ networks = [] }) => networks.some((cidr) => cidrContains(cidr, ip)))

/** Whether a Service cannot keep the addresses of its status because another load balancer has written them. */
export function areForeign(lost: Refusal, nodes: Nodes): boolean {
  if (lost.why === 'SameFamilyTwice' || lost.why === 'TooManyAddresses') return true
  return lost.why === 'OutsideEveryPool' && lost.ips.some((ip) => nodeOf(ip, nodes) !== undefined)
}

/** Returns the fix for a Service that requests the IP of a node, or undefined for any other refusal. */
export function remedyForRequest(refusal: Refusal, nodes: Nodes): string | undefined {
  if (refusal.why !== 'OutsideEveryPool') return undefined
  const ip = refusal.ips.find((candidate) => nodeOf(candidate, nodes) !== undefined)
  return ip && `request an address that is in an IPAddressPool: ${ip} belongs to node ${nodeOf(ip, nodes)?.name}`
}
