/**
 * A speaker's verdict on the health of its own node. The layer 2 election and the node's BGP routes follow the verdict, and all other
 * programs read it from the speaker's reports. A healthy node has no verdict.
 */

/** The reasons for a verdict. `HEALTH_WORDS` below explains each. */
export const HEALTH_REASONS = [
  'Isolated',
  'WaitsForCNIAgent',
  'WaitsForProxy',
  'ForwardingOff',
  'ProxyUnhealthy',
  'ClusterViewStale',
] as const
export type HealthReason = (typeof HEALTH_REASONS)[number]

/** What a verdict does to the node's traffic. `CONSEQUENCES` below explains each value. */
export const HEALTH_EFFECTS = ['RanksLast', 'NoBetterNode', 'ReportOnly'] as const
export type HealthEffect = (typeof HEALTH_EFFECTS)[number]

export interface NodeHealth {
  readonly reason: HealthReason
  readonly effect: HealthEffect
}

export type HealthByNode = ReadonlyMap<string, NodeHealth>

/** The reasons that mean that the speaker waits for another program after a boot. A short wait is normal. */
export type BootWait = Extract<HealthReason, `WaitsFor${string}`>

export const isBootWait = (reason: string | undefined): reason is BootWait =>
  reason === 'WaitsForCNIAgent' || reason === 'WaitsForProxy'

export const HEALTH_WORDS: Readonly<Record<HealthReason, readonly [message: string, remedy: string]>> = {
  Isolated: [
    'the node does not reach the other nodes on the cluster network',
    'check the cable, the interface, the routes and the firewall of the node’s own IP',
  ],
  WaitsForCNIAgent: [
    'the node has had Cilium’s taint since its boot, so it gets traffic only if no other node can',
    'check Cilium’s agent on the node, and its operator; without Cilium, remove the taint node.cilium.io/agent-not-ready',
  ],
  WaitsForProxy: [
    'the node has just booted, and its service proxy is not ready',
    'nothing: the speaker waits for the service proxy for at most 30 s',
  ],
  ForwardingOff: [
    'IP forwarding is turned off on the node',
    'set net.ipv4.ip_forward to 1, and for IPv6 net.ipv6.conf.all.forwarding; then look in /etc/sysctl.d for what turned it off',
  ],
  ProxyUnhealthy: [
    'the service proxy of the node fails its health check on port 10256',
    'check kube-proxy on the node, or the service k3s; if you have removed kube-proxy from all nodes, restart the speakers',
  ],
  ClusterViewStale: [
    'the speaker does not reach the API server, so the rules of the node’s service proxy may be outdated too',
    'check the node’s connection to the API server; if clients fail meanwhile, label the node node.kubernetes.io/exclude-from-external-load-balancers=true',
  ],
}

const CONSEQUENCES: Readonly<Record<HealthEffect, string>> = {
  RanksLast: 'the node gets traffic only if no healthy node can take it',
  NoBetterNode: 'no other node is known to do better, so its IPs and routes stay',
  ReportOnly: 'this is only reported, so its IPs and routes stay',
}

const PROXY_MAY_RESTART =
  'its rules go on serving, so its IPs and routes move only after three minutes, and never with speaker.moveWhenUnhealthy=false'
const IF_IPS_GATHER =
  'if the node serves anyway, set speaker.moveWhenUnhealthy=false, so that IPs do not gather on the other nodes'

/** Returns the texts for a verdict. The message of a wait after a boot already says what follows from it. */
export function describeHealth({ reason, effect }: NodeHealth): { readonly message: string; readonly remedy: string } {
  const [fault, remedy] = HEALTH_WORDS[reason]
  if (isBootWait(reason)) return { message: fault, remedy }
  const consequence = reason === 'ProxyUnhealthy' && effect === 'ReportOnly' ? PROXY_MAY_RESTART : CONSEQUENCES[effect]
  const isMovedByCheck = effect === 'RanksLast' && reason !== 'Isolated'
  return { message: `${fault}; ${consequence}`, remedy: isMovedByCheck ? `${remedy}; ${IF_IPS_GATHER}` : remedy }
}
