/**
 * Connects to a port, sends a request if it knows the protocol, and waits for the reply. A handshake alone proves little: a
 * stateful router may pass the SYN, and drop all that follows.
 */
import { readFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { familyOf, type Ip } from '@clarion/inet'
import { VERSION } from '@clarion/program'
import { DIAL_WITHIN_MS, type DialResult, dial, sendDatagram } from '../cluster/dial.ts'
import type { ServicePort } from '../cluster/service-objects.ts'
import {
  DNS_QUERY,
  type ParsedReply,
  PROTOCOL_PREFIX_BYTES,
  type Reply,
  type Request,
  readDnsReply,
  readTcpReply,
} from './read-reply.ts'

const REPLY_WITHIN_MS = 3_500
/** An HTTP request is padded to fill a packet of the usual MTU, so that a path which drops full packets fails the test. */
const PADDING_BYTES = 1_500

export interface ExchangeResult extends Partial<ParsedReply> {
  readonly result: DialResult
}

/** The patterns match a word in a port's name or appProtocol, as in `https-admin`, `kubernetes.io/ws` or `dns-tcp`. */
const REQUEST_BY_NAME: readonly (readonly [RegExp, Request])[] = [
  [/(^|[-/])(https|tls|wss|websecure)(-|$)/, 'tls'],
  [/(^|[-/])(http|ws|web)(-|$)/, 'http'],
  [/(^|-)(dns|domain)(-?tcp|-?udp)?$/, 'dns'],
]
const REQUEST_BY_PORT: Readonly<Record<number, Request>> = { 53: 'dns', 80: 'http', 443: 'tls', 8080: 'http', 8443: 'tls' }

/** `helm create` gives this name to the port of every chart, so it says nothing about the protocol. */
const HELM_DEFAULT_PORT_NAME = 'http'
const BANNING_PORTS = [22, 25, 465, 587, 2222, 3306, 5900, 5901]

/** Whether the port seems to be SSH, mail, MySQL or VNC. Those servers often ban a client that connects without logging in. */
export const mayBanClients = ({ port, name }: Pick<ServicePort, 'port' | 'name'>): boolean =>
  BANNING_PORTS.includes(port) || /ssh|smtp|mysql|vnc/.test(name)

const findByName = (name: string): Request | undefined =>
  REQUEST_BY_NAME.find(([pattern]) => pattern.test(name.toLowerCase()))?.[1]

function inferRequest(name: string, port: number): Request | undefined {
  if (mayBanClients({ name, port })) return undefined
  return name === HELM_DEFAULT_PORT_NAME ? REQUEST_BY_PORT[port] : (findByName(name) ?? REQUEST_BY_PORT[port])
}

/**
 * Chooses the protocol to speak: by `appProtocol`, or else by the port's name and number. An unknown TCP protocol gives `none`.
 * Returns undefined for a port that cannot be tested: SCTP, or UDP other than DNS.
 */
export function chooseRequest({ protocol, appProtocol, name, port }: Omit<ServicePort, 'targetPort'>): Request | undefined {
  const request = (appProtocol === undefined ? inferRequest(name, port) : findByName(appProtocol)) ?? 'none'
  return protocol === 'TCP' || (protocol === 'UDP' && request === 'dns') ? request : undefined
}

/** Tests one connection. `number` is the port to dial: that of the Service, or its node port. */
export async function exchange(host: Ip, number: number, port: ServicePort, withinMs = REPLY_WITHIN_MS): Promise<ExchangeResult> {
  let outcome: ParsedReply | undefined
  if (port.protocol === 'UDP') {
    const result = await sendDatagram(host, number, DNS_QUERY, withinMs, (reply) => {
      outcome = readDnsReply(reply)
    })
    return { result, ...outcome }
  }
  const request = chooseRequest(port) ?? 'none'
  const bytes = await encodeRequest(request, host)
  const result = await dial(host, number, DIAL_WITHIN_MS, async (socket) => {
    const reply = await awaitReply(socket, bytes, withinMs)
    if (typeof reply !== 'string') outcome = readTcpReply(request, reply)
    else outcome = { reply: bytes === undefined ? await classifyHalfClose(reply, socket) : reply }
  })
  return { result, ...outcome }
}

async function encodeRequest(request: Request, host: Ip): Promise<Uint8Array | undefined> {
  if (request === 'tls') return makeClientHello()
  if (request === 'dns') return Buffer.concat([Buffer.of(0, DNS_QUERY.length), DNS_QUERY])
  if (request !== 'http') return undefined
  const headers = [
    `Host: ${familyOf(host) === 'ipv6' ? `[${host}]` : host}`,
    `User-Agent: clarion/${VERSION}`,
    'Connection: close',
  ]
  return Buffer.from(['HEAD / HTTP/1.1', ...headers, `X-Padding: ${'0'.repeat(PADDING_BYTES)}`, '', ''].join('\r\n'))
}

/** Captures a ClientHello, by letting Node's TLS client write it into a stream that leads nowhere. */
function makeClientHello(): Promise<Uint8Array> {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>()
  const client = connectTls({ socket: new Duplex({ read() {}, write: (bytes) => resolve(bytes) }) }).on('error', reject)
  return promise.finally(() => client.destroy())
}

/** Sends `bytes`, or without them half-closes the connection. Returns the first bytes of the reply, or why none came. */
async function awaitReply(socket: Socket, bytes: Uint8Array | undefined, withinMs: number): Promise<Buffer | Reply> {
  if (socket.destroyed) return 'hung up'
  return new Promise((resolve) => {
    let received = Buffer.alloc(0)
    const end = (otherwise: Reply) => resolve(received.length > 0 ? received : otherwise)
    socket.on('data', (piece: Buffer) => {
      received = Buffer.concat([received, piece])
      if (bytes === undefined || received.length >= PROTOCOL_PREFIX_BYTES) resolve(received)
    })
    socket.on('close', () => end('hung up')).setTimeout(withinMs, () => setImmediate(end, 'silent'))
    if (bytes === undefined) socket.end()
    else socket.write(bytes)
  })
}

/**
 * Tells whether the server has received our FIN. Most servers then close their side too. Otherwise /proc/net/tcp shows it: the
 * state is 04 (FIN_WAIT1) before the acknowledgement, and 05 (FIN_WAIT2) after it.
 */
async function classifyHalfClose(outcome: Reply, { localPort = 0, remotePort = 0, remoteFamily }: Socket): Promise<Reply> {
  if (outcome !== 'silent') return outcome === 'hung up' ? 'acknowledged' : outcome
  const table = await readFile(`/proc/net/tcp${remoteFamily === 'IPv6' ? '6' : ''}`, 'utf8').catch(() => '')
  const [local, remote] = [localPort, remotePort].map((port) => port.toString(16).padStart(4, '0'))
  const state = new RegExp(`:${local} \\w+:${remote} (04|05) `, 'i').exec(table)?.[1]
  if (state === undefined) return 'unknown'
  return state === '05' ? 'acknowledged' : 'silent'
}
