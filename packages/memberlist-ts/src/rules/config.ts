import { UDP_BUFFER_SIZE } from '../wire/limits.ts'

/** Every setting (PROTOCOL.md#configuration), durations in milliseconds. An interval of 0 switches its activity off. */
export interface Config {
  readonly protocolVersion: number // 1..5
  readonly tcpTimeout: number // for dialling, reading and writing a stream
  readonly indirectChecks: number // how many members are asked to ping a target that has not answered
  readonly retransmitMult: number // scales how often a broadcast is sent (timing.ts)
  readonly suspicionMult: number // scales the shortest time from suspect to dead (timing.ts)
  readonly suspicionMaxTimeoutMult: number // the longest time from suspect to dead, as a multiple of the shortest
  readonly pushPullInterval: number
  readonly probeTimeout: number
  readonly probeInterval: number
  readonly disableTcpPings: boolean
  readonly awarenessMaxMultiplier: number // a bad health score stretches a probe to at most so many intervals
  readonly gossipNodes: number // how many members get the queued broadcasts in each gossip interval
  readonly gossipInterval: number
  readonly gossipToTheDeadTime: number // how long a dead node still gets gossip, and at least stays in the table
  readonly gossipVerifyIncoming: boolean // whether a node with keys refuses plaintext
  readonly gossipVerifyOutgoing: boolean // whether a node with keys encrypts what it sends
  readonly enableCompression: boolean
  readonly handoffQueueDepth: number // limits the messages that are handled from one packet (handoff.ts)
  readonly udpBufferSize: number
  readonly deadNodeReclaimTime: number // how long a node must be dead before another address may take its name; 0: never
  readonly requireNodeNames: boolean
  readonly allowedNetworks: readonly string[] | undefined // CIDRs; undefined: all
  readonly queueCheckInterval: number // a metric in other implementations; unused here
  readonly skipInboundLabelCheck: boolean
  readonly maxNodes: number // further nodes are refused; the Go library has no such limit
}

const LAN: Config = {
  protocolVersion: 2,
  tcpTimeout: 10_000,
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  pushPullInterval: 30_000,
  probeTimeout: 500,
  probeInterval: 1000,
  disableTcpPings: false,
  awarenessMaxMultiplier: 8,
  gossipNodes: 3,
  gossipInterval: 200,
  gossipToTheDeadTime: 30_000,
  gossipVerifyIncoming: true,
  gossipVerifyOutgoing: true,
  enableCompression: true,
  handoffQueueDepth: 1024,
  udpBufferSize: UDP_BUFFER_SIZE,
  deadNodeReclaimTime: 0,
  requireNodeNames: false,
  allowedNetworks: undefined,
  queueCheckInterval: 30_000,
  skipInboundLabelCheck: false,
  maxNodes: 10_000,
}

/** One local network: the profile of MetalLB's speakers. */
export function lanConfig(): Config {
  return { ...LAN }
}

/** The profile for slow links, with longer timeouts. MetalLB selects it with `--ml-wan-config`. */
export function wanConfig(): Config {
  return {
    ...LAN,
    tcpTimeout: 30_000,
    suspicionMult: 6,
    pushPullInterval: 60_000,
    probeTimeout: 3000,
    probeInterval: 5000,
    gossipNodes: 4,
    gossipInterval: 500,
    gossipToTheDeadTime: 60_000,
  }
}

/** The profile for nodes on one machine, with short timeouts for fast tests. */
export function localConfig(): Config {
  return {
    ...LAN,
    tcpTimeout: 1000,
    indirectChecks: 1,
    retransmitMult: 2,
    suspicionMult: 3,
    pushPullInterval: 15_000,
    probeTimeout: 200,
    gossipInterval: 100,
    gossipToTheDeadTime: 15_000,
  }
}
