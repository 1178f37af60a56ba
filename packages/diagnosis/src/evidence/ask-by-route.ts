/** Pings IPs through a raw socket. The kernel routes these packets like those of any client. */
import { type Family, familyOf, type Ip, isDrop, parseIp } from '@clarion/inet'
import { decodeEcho, decodeEchoMessage, encodeEchoMessage } from '@clarion/l2'
import type { Socket } from 'raw-socket'
import type { Reading } from '../cluster/reading.ts'

const LISTEN_MS = 1_000
const MAX_PINGS = 2

export interface RoutedAnswers {
  readonly asked: readonly Ip[]
  readonly answered: ReadonlySet<Ip>
  /** The kernel's error message for each IP to which it refused to send. */
  readonly refused: ReadonlyMap<Ip, string>
}

export type RawSocket = typeof import('raw-socket')['default']

/**
 * Pings the IPs for up to a second, and repeats an unanswered ping once. Returns a result or failure for each IP family, or a
 * single failure if raw-socket does not load.
 */
export async function askByRoute(
  addresses: readonly Ip[],
  load: () => Promise<RawSocket> = async () => (await import('raw-socket')).default,
): Promise<readonly Reading<RoutedAnswers>[]> {
  if (addresses.length === 0) return []
  let rawSocket: RawSocket
  try {
    rawSocket = await load()
  } catch (error) {
    return [{ failure: describeLoadFailure(error) }]
  }
  const families = (['ipv4', 'ipv6'] as const).map((family) => addresses.filter((address) => familyOf(address) === family))
  return Promise.all(families.filter((ips) => ips.length > 0).map((ips) => pingFamily(rawSocket, ips)))
}

/** raw-socket can fail to load because it is an optional package, and its addon fits only one version of Node's ABI. */
function describeLoadFailure(error: unknown): string {
  const { code } = error as NodeJS.ErrnoException
  if (code === 'MODULE_NOT_FOUND' || code === 'ERR_MODULE_NOT_FOUND') return 'the optional package raw-socket is not here'
  const why = error instanceof Error ? error.message.replaceAll('\n', ' ') : String(error)
  if (why.includes('NODE_MODULE_VERSION')) return `the addon of raw-socket needs Node 24, and this is ${process.versions.node}`
  return `the addon of raw-socket does not load: ${why}`
}

async function pingFamily(rawSocket: RawSocket, asked: readonly Ip[]): Promise<Reading<RoutedAnswers>> {
  const family = familyOf(asked[0] as Ip)
  const { AddressFamily, Protocol } = rawSocket
  let socket: Socket
  try {
    socket = rawSocket.createSocket(
      family === 'ipv4'
        ? { addressFamily: AddressFamily.IPv4, protocol: Protocol.ICMP }
        : { addressFamily: AddressFamily.IPv6, protocol: Protocol.ICMPv6 },
    )
  } catch (error) {
    return { failure: describeSocketFailure(error, family) }
  }
  try {
    return await pingAddresses(socket, family, asked)
  } finally {
    socket.close()
  }
}

function describeSocketFailure(error: unknown, family: Family): string {
  const why = error instanceof Error ? error.message : String(error)
  if (why === 'Operation not permitted') return 'raw sockets need CAP_NET_RAW, which this process does not have'
  return `no raw socket for ${family === 'ipv4' ? 'IPv4' : 'IPv6'}: ${why}`
}

/** Resolves after LISTEN_MS, or as soon as every IP has answered or was refused. */
function pingAddresses(socket: Socket, family: Family, asked: readonly Ip[]): Promise<Reading<RoutedAnswers>> {
  const id = process.pid & 0xffff
  const pending = new Set(asked)
  const answered = new Set<Ip>()
  const refused = new Map<Ip, string>()
  return new Promise((resolve) => {
    const end = (failure?: string) => {
      clearInterval(timer)
      // The addon calls us outside Node's callback scope, where microtasks do not run. A direct `resolve` would not wake the
      // caller.
      setImmediate(() => resolve(failure === undefined ? { asked, answered, refused } : { failure }))
    }
    const settle = (address: Ip) => {
      if (pending.delete(address) && pending.size === 0) end()
    }
    socket.on('error', (error) => end(error?.message ?? 'the raw socket failed'))
    socket.on('message', (bytes, source) => {
      const echo = family === 'ipv4' ? decodeEcho(bytes) : decodeEchoMessage(bytes, family)
      const address = parseIp(source)
      if (isDrop(echo) || echo.kind !== 'reply' || echo.id !== id || address === undefined || !pending.has(address)) return
      answered.add(address)
      settle(address)
    })
    let sequence = 0
    const pingPending = () => {
      if (sequence === MAX_PINGS) return end()
      sequence++
      const request = Buffer.from(encodeEchoMessage({ family, kind: 'request', id, sequence }))
      for (const address of pending) {
        socket.send(request, 0, request.length, address, (error) => {
          if (error === null) return
          refused.set(address, error.message)
          settle(address)
        })
      }
    }
    const timer = setInterval(pingPending, LISTEN_MS / MAX_PINGS)
    pingPending()
  })
}
