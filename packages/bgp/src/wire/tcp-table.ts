/**
 * The lines of /proc/net/tcp and tcp6. Addresses are 32-bit words in little-endian order, and state 01 is ESTABLISHED.
 *
 *     sl  local_address rem_address   st …
 *      0: 0B0200C0:9C40 010200C0:00B3 01 …
 */
import { fromHex, type Ip, ipFromBytes } from '@clarion/inet'

export interface TcpConnection {
  readonly local: Ip
  readonly localPort: number
  readonly remote: Ip
}

/** Captures the local address and port, and the remote address and port, of an established connection. */
const ESTABLISHED = /^ *\d+: ((?:[\dA-F]{8})+):([\dA-F]{4}) ((?:[\dA-F]{8})+):([\dA-F]{4}) 01 /

/** Returns the line's connection if it is established and has `port` at either end. */
export function decodeTcpLine(line: string, port: number): TcpConnection | undefined {
  const [, localHex = '', localPortHex = '', remoteHex = '', remotePortHex = ''] = ESTABLISHED.exec(line) ?? []
  const localPort = Number.parseInt(localPortHex, 16)
  if (localPort !== port && Number.parseInt(remotePortHex, 16) !== port) return undefined
  const [local, remote] = [localHex, remoteHex].map((hex) =>
    ipFromBytes(fromHex(hex.replaceAll(/(..)(..)(..)(..)/g, '$4$3$2$1'))),
  )
  return local && remote && { local, localPort, remote }
}
