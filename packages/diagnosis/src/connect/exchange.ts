/** One exchange with a port. A handshake alone proves little: a stateful router may pass the SYN, and drop all that follows. */
import { readFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { familyOf, type Ip } from '@clarion/inet'
import { VERSION } from '@clarion/program'
import { DIAL_WITHIN_MS, type DialResult, dial, sendDatagram } from '../cluster/dial.ts'
import type { ServicePort } from '../cluster/service-objects.ts'
import { DNS_QUERY, type Heard, type Reply, type Request, readDnsReply, readTcpReply, TELLING_BYTES } from './read-reply.ts'

const REPLY_WITHIN_MS = 3_500
/** The request fills a packet of the usual MTU, so that it gets lost where full packets do. */
const PADDING_BYTES = 1_500

export interface Exchanged extends Partial<Heard> {
  readonly result: DialResult
}

const BY_NAME: readonly (readonly [RegExp, Request])[] = [
  [/(^|[-/])(https|tls|wss|websecure)(-|$)/, 'tls'],
  [/(^|[-/])(http|ws|web)(-|$)/, 'http'],
  [/(^|-)(dns|domain)(-?tcp|-?udp)?$/, 'dns'],
]
const BY_NUMBER: Readonly<Record<number, Request>> = { 53: 'dns', 80: 'http', 443: 'tls', 8080: 'http', 8443: 'tls' }

/** `helm create` gives this name to the port of every chart, so it says nothing about the protocol. */
const DEFAULT_NAME = 'http'
const GUARDED_PORTS = [22, 25, 465, 587, 2222, 3306, 5900, 5901]

/** Servers of SSH, mail, MySQL and VNC often ban a client that connects several times without logging in. */
export const isGuarded = ({ port, name }: Pick<ServicePort, 'port' | 'name'>): boolean =>
  GUARDED_PORTS.includes(port) || /ssh|smtp|mysql|vnc/.test(name)

const findByName = (name: string): Request | undefined => BY_NAME.find(([pattern]) => pattern.test(name.toLowerCase()))?.[1]

function inferRequest(name: string, port: number): Request | undefined {
  if (isGuarded({ name, port })) return undefined
  return name === DEFAULT_NAME ? BY_NUMBER[port] : (findByName(name) ?? BY_NUMBER[port])
}

/** An `appProtocol` has the last word. The result is undefined for a port that cannot be tested. */
export function chooseRequest({ protocol, appProtocol, name, port }: Omit<ServicePort, 'targetPort'>): Request | undefined {
  const request = (appProtocol === undefined ? inferRequest(name, port) : findByName(appProtocol)) ?? 'none'
  return protocol === 'TCP' || (protocol === 'UDP' && request === 'dns') ? request : undefined
}

/** `number` is the port itself or its node port. */
export async function exchange(host: Ip, number: number, port: ServicePort, withinMs = REPLY_WITHIN_MS): Promise<Exchanged> {
  let heard: Heard | undefined
  if (port.protocol === 'UDP') {
    const result = await sendDatagram(host, number, DNS_QUERY, withinMs, (reply) => {
      heard = readDnsReply(reply)
    })
    return { result, ...heard }
  }
  const request = chooseRequest(port) ?? 'none'
  const bytes = await encodeRequest(request, host)
  const result = await dial(host, number, DIAL_WITHIN_MS, async (socket) => {
    const reply = await awaitReply(socket, bytes, withinMs)
    if (typeof reply !== 'string') heard = readTcpReply(request, reply)
    else heard = { reply: bytes === undefined ? await classifyHalfClose(reply, socket) : reply }
  })
  return { result, ...heard }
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

/** Node's own TLS client writes the hello into a stream that leads nowhere. */
function makeClientHello(): Promise<Uint8Array> {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>()
  const client = connectTls({ socket: new Duplex({ read() {}, write: (bytes) => resolve(bytes) }) }).on('error', reject)
  return promise.finally(() => client.destroy())
}

async function awaitReply(socket: Socket, bytes: Uint8Array | undefined, withinMs: number): Promise<Buffer | Reply> {
  if (socket.destroyed) return 'hung up'
  return new Promise((resolve) => {
    let received = Buffer.alloc(0)
    const end = (otherwise: Reply) => resolve(received.length > 0 ? received : otherwise)
    socket.on('data', (piece: Buffer) => {
      received = Buffer.concat([received, piece])
      if (bytes === undefined || received.length >= TELLING_BYTES) resolve(received)
    })
    socket.on('close', () => end('hung up')).setTimeout(withinMs, () => setImmediate(end, 'silent'))
    if (bytes === undefined) socket.end()
    else socket.write(bytes)
  })
}

/** Most servers close their side too. Otherwise the kernel's state FIN_WAIT2, which has the number 5, shows the acknowledgement. */
async function classifyHalfClose(heard: Reply, { localPort = 0, remotePort = 0, remoteFamily }: Socket): Promise<Reply> {
  if (heard !== 'silent') return heard === 'hung up' ? 'acknowledged' : heard
  const table = await readFile(`/proc/net/tcp${remoteFamily === 'IPv6' ? '6' : ''}`, 'utf8').catch(() => '')
  const [local, remote] = [localPort, remotePort].map((port) => port.toString(16).padStart(4, '0'))
  const state = new RegExp(`:${local} \\w+:${remote} (04|05) `, 'i').exec(table)?.[1]
  if (state === undefined) return 'unknown'
  return state === '05' ? 'acknowledged' : 'silent'
}
