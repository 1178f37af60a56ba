/** Starts the measuring programs of this folder on a host, and turns their JSON lines into values. */
import { extname, join } from 'node:path'
import { OWN_CPU_SHARE } from '../cluster/programs.ts'
import type { Claim } from '../judges/history.ts'
import type { Summary } from '../judges/measure.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import type { LogLine } from '../machine/log-lines.ts'
import { nodeProgram, type Program, type Start, start } from '../machine/processes.ts'
import type { Host } from '../network/topology.ts'
import type { ConnectionsResult } from './connections.ts'
import type { MeterResult } from './meter-count.ts'

const DEFAULT_WAIT = { within: 10_000 }
/** Returns the command for a program of this folder. It has this file's extension: .ts here, and .mjs in the npm package. */
const program = (name: string, args: readonly (string | number)[]) =>
  nodeProgram(join(import.meta.dirname, `${name}${extname(import.meta.filename)}`), args.map(String))

/** Starts a node's workload: HTTP that answers with the node's name, and a UDP and TCP echo. Resolves when it listens. */
export async function serve(
  host: Host,
  ports: { readonly http: number; readonly udp: number },
  lifetime: Lifetime,
): Promise<Program> {
  const backend = start(
    { name: `backend ${host.name}`, host, urgent: true, ...program('backend', [host.name, ports.http, ports.udp]) },
    lifetime,
  )
  await backend.log.message('serving', DEFAULT_WAIT)
  return backend
}

export interface Metered extends MeterResult {
  /** Answers that arrived but overflowed the meter's receive buffer. They are no loss of the network. */
  readonly unread: number
}

/** A running meter.ts, which counts lost UDP echoes. As on a stopwatch, a lap ends one measuring period and begins the next. */
export interface Meter {
  readonly program: Program
  /** Stops sending, waits for late answers, and returns the result since the last lap. */
  stop(): Promise<Metered>
  /** Returns the result since the last lap, a second later because of late answers; sending continues. */
  lap(): Promise<Metered>
  /** Resolves when this node answers, or has answered since the mark. */
  answeredBy(node: string, within: number, since?: number): Promise<LogLine>
}

/** Starts to send `rate` datagrams a second to a UDP echo. Resolves when the first has been sent. */
export async function startMeter(
  host: Host,
  { address, port, rate }: { readonly address: string; readonly port: number; readonly rate: number },
  lifetime: Lifetime,
): Promise<Meter> {
  const meter = start({ name: `meter to ${address}`, host, urgent: true, ...program('meter', [address, port, rate]) }, lifetime)
  await meter.log.message('sending', DEFAULT_WAIT)
  let laps = 0
  const result = async (command: 'lap' | 'stop') => {
    const lap = laps++
    meter.tell(command)
    const { fields } = await meter.log.message('result', DEFAULT_WAIT, (of) => of.lap === lap)
    if (isMeterResult(fields)) return fields
    throw new Error(`the meter's result cannot be read: ${JSON.stringify(fields)}`)
  }
  return {
    program: meter,
    lap: () => result('lap'),
    async stop() {
      const last = await result('stop')
      await meter.ended
      return last
    },
    answeredBy: (node, within, since = 0) => meter.log.message('answerer', { within, since }, (fields) => fields.node === node),
  }
}

export interface Connections {
  readonly program: Program
  /** Stops opening connections, waits for late answers, and returns the result. */
  stop(): Promise<ConnectionsResult>
}

/** Starts to open `rate` connections a second to a TCP echo, beside `held` that stay open. */
export async function startConnections(
  host: Host,
  {
    address,
    port,
    rate,
    held = 1,
  }: { readonly address: string; readonly port: number; readonly rate: number; readonly held?: number },
  lifetime: Lifetime,
): Promise<Connections> {
  const connections = start(
    { name: `connections to ${address}`, host, urgent: true, ...program('connections', [address, port, rate, held]) },
    lifetime,
  )
  await connections.log.message('sending', DEFAULT_WAIT)
  return {
    program: connections,
    async stop() {
      connections.tell('stop')
      const { fields } = await connections.log.message('result', DEFAULT_WAIT)
      await connections.ended
      if (isConnectionsResult(fields)) return fields
      throw new Error(`the connections' result cannot be read: ${JSON.stringify(fields)}`)
    },
  }
}

export interface ArpWatch {
  readonly program: Program
  /** Returns all records so far. Throws if the watcher has written to stderr, as it does when it misses frames. */
  records(): readonly Claim[]
  /** Sends requests for this address too, from now on. */
  ask(ip: string): void
  /** Resolves with the first matching claim, also an old one. */
  waitFor(wanted: (claim: Claim) => boolean, what: string, within: number): Promise<Claim>
}

/** Starts to record ARP frames, and requests the IPs in `ask` every `every` milliseconds. Resolves when it listens. */
export async function watchArp(host: Host, ask: readonly string[], every: number, lifetime: Lifetime): Promise<ArpWatch> {
  const watcher = start({ name: 'arp-watch', host, urgent: true, ...program('arp-watch', ['eth0', every, ...ask]) }, lifetime)
  await watcher.log.message('watching', DEFAULT_WAIT)
  let read = 0
  const claims: Claim[] = []
  return {
    program: watcher,
    records() {
      const complaint = watcher.complaints.lines[0]
      if (complaint !== undefined) throw new Error(`arp-watch is no witness: ${complaint.text}`)
      for (; read < watcher.log.lines.length; read++) {
        const fields = watcher.log.lines[read]?.fields
        if (fields !== undefined && isClaim(fields)) claims.push(fields)
      }
      return claims
    },
    ask: (ip) => watcher.tell(ip),
    async waitFor(wanted, what, within) {
      const { fields } = await watcher.log.waitFor((line) => isClaim(line.fields) && wanted(line.fields), { what, within })
      if (isClaim(fields)) return fields
      throw new Error('unreachable: the line was a claim')
    },
  }
}

/** The longest silence of a speaker. It began at `from`, and lasted so many of that speaker's heartbeat intervals. */
export interface HeartbeatGap {
  readonly intervals: number
  readonly from: number
}

/** The longest silences since the last lap, by MAC, of all speakers that the machine hears. */
export type HeartbeatLap = () => Promise<{ readonly gaps: ReadonlyMap<string, HeartbeatGap>; readonly lateMs: number }>

/**
 * Starts to record gaps between heartbeats. The listener gets no real-time priority: the kernel timestamps the frames anyway, and
 * several such listeners would delay the speakers while they start.
 */
export async function listenToHeartbeats(host: Host, lifetime: Lifetime): Promise<HeartbeatLap> {
  const listener = start(
    { name: `heartbeats at ${host.name}`, host, inside: OWN_CPU_SHARE, ...program('heartbeat-gaps', ['eth0']) },
    lifetime,
  )
  await listener.log.message('listening', { within: 60_000 })
  let laps = 0
  return async () => {
    const lap = laps++
    listener.tell('lap')
    const { fields } = await listener.log.message('gaps', DEFAULT_WAIT, (of) => of.lap === lap)
    const complaint = listener.complaints.lines[0]
    if (complaint !== undefined) throw new Error(`${listener.name}: ${complaint.text}`)
    if (isGaps(fields.gaps)) return { gaps: new Map(Object.entries(fields.gaps)), lateMs: Number(fields.lateMs) }
    throw new Error(`the gaps cannot be read: ${JSON.stringify(fields)}`)
  }
}

/** How fast one address was answered. `micros` is missing if no answer came. */
export interface AnswerTimes {
  readonly asked: number
  readonly unanswered: number
  readonly micros?: Summary
}

/** Sends `count` requests for each of two addresses in turn, `pause` milliseconds apart. */
export async function compareAnswerTimes(
  host: Host,
  {
    vip,
    kernel,
    count,
    pause,
  }: { readonly vip: string; readonly kernel: string; readonly count: number; readonly pause: number },
  lifetime: Lifetime,
): Promise<{ readonly vip: AnswerTimes; readonly kernel: AnswerTimes }> {
  const prober = start(
    { name: 'arp-latency', host, urgent: true, ...program('arp-latency', ['eth0', count, pause, vip, kernel]) },
    lifetime,
  )
  const worstCaseMs = count * 2 * (pause + 200) + DEFAULT_WAIT.within // every question unanswered
  const { fields } = await prober.log.message('result', { within: worstCaseMs })
  await prober.ended
  const { of } = fields
  const times = isTimes(of) ? { vip: of[vip], kernel: of[kernel] } : {}
  if (times.vip !== undefined && times.kernel !== undefined) return { vip: times.vip, kernel: times.kernel }
  throw new Error(`the answer times cannot be read: ${JSON.stringify(fields)}`)
}

export interface HttpAnswer {
  readonly status: number
  readonly body: string
  readonly micros: number
}

/** Sends one GET on a new connection, from the host or else from our own network namespace. Rejects without an answer. */
export async function getHttp(host: Host | undefined, url: string, lifetime: Lifetime, token?: string): Promise<HttpAnswer> {
  const args = token === undefined ? [url] : [url, token]
  const where = host === undefined ? {} : { host }
  const client = start({ name: `GET ${url}`, ...where, ...program('ask-http', args) }, lifetime)
  const { fields } = await client.log.waitFor((line) => line.fields.msg === 'answer', { what: 'an answer', ...DEFAULT_WAIT })
  await client.ended
  if (isHttpAnswer(fields)) return fields
  throw new Error(`the answer cannot be read: ${JSON.stringify(fields)}`)
}

// The lab's own programs print these lines, so the guards only recognise the kind of line and do not validate it.
type Fields = Readonly<Record<string, unknown>>
const isMeterResult = (f: Fields): f is Fields & Metered => typeof f.sent === 'number' && typeof f.longestGap === 'object'
const isConnectionsResult = (f: Fields): f is Fields & ConnectionsResult =>
  typeof f.opened === 'number' && typeof f.failed === 'object'
const isClaim = (f: Fields): f is Fields & Claim => f.msg === 'claim' && typeof f.at === 'number'
const isHttpAnswer = (f: Fields): f is Fields & HttpAnswer => typeof f.status === 'number' && typeof f.body === 'string'
const isGaps = (of: unknown): of is Record<string, HeartbeatGap> => typeof of === 'object' && of !== null
const isTimes = (of: unknown): of is Record<string, AnswerTimes> => typeof of === 'object' && of !== null

const HEALTH_PORT = 17_472

/** Makes `folder/NAME.sock`, which leads to the health port of the host's speaker, also while its cable is out. */
export function relayHealthPort(host: Pick<Host, 'name' | 'ns'>, folder: string, lifetime: Lifetime): Promise<Program> {
  return relayPort({ name: `relay ${host.name}`, host }, join(folder, `${host.name}.sock`), HEALTH_PORT, lifetime)
}

/** Makes a port of 127.0.0.1 in another network namespace reachable by a Unix socket. */
export async function relayPort(
  where: Pick<Start, 'name' | 'host' | 'inside'>,
  socket: string,
  port: number,
  lifetime: Lifetime,
): Promise<Program> {
  const relay = start({ ...where, ...program('relay', [socket, port]) }, lifetime)
  await relay.log.message('relaying', { within: 30_000 })
  return relay
}
