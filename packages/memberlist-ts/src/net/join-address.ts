import { lookup } from 'node:dns'
import { isIP } from 'node:net'
import type { SocketAddress } from './transport.ts'

/** The parts of `[name/]host[:port]`. An IPv6 host has no brackets here. */
export interface JoinAddress {
  readonly name: string // '': not given
  readonly host: string
  readonly port: number
}

/** Returns undefined for invalid text. An IPv6 address needs brackets to have a port. */
export function parseJoinAddress(text: string, defaultPort: number): JoinAddress | undefined {
  const slash = text.indexOf('/')
  const name = slash < 0 ? '' : text.slice(0, slash)
  const hostAndPort = text.slice(slash + 1)
  if (isIP(hostAndPort) !== 0) return { name, host: hostAndPort, port: defaultPort }
  // Matches `[IPv6]` or a host without colons, and then an optional `:port`.
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]\s]+))(?::(\d{1,5}))?$/.exec(hostAndPort) ?? []
  const host = bracketed ?? plain
  const port = digits === undefined ? defaultPort : Number(digits)
  if (host === undefined || (bracketed !== undefined && isIP(bracketed) !== 6)) return undefined
  return port >= 1 && port <= 65_535 ? { name, host, port } : undefined
}

/** Passes all addresses of a host to `done`, or none if DNS fails. For a literal IP, `done` is called synchronously. */
export function resolve({ host, port }: JoinAddress, done: (addresses: readonly SocketAddress[]) => void): void {
  if (isIP(host) !== 0) {
    done([{ address: host, port }])
    return
  }
  lookup(host, { all: true }, (error, found) => done(error === null ? found.map(({ address }) => ({ address, port })) : []))
}
