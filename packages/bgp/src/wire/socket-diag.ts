/**
 * Encodes and decodes a netlink dump of TCP sockets, sock_diag(7). Unlike /proc/net/tcp, it names the device that a socket is
 * bound to. Each message has the header of netlink(7). Ports are in network order, and other numbers little-endian.
 *
 *              16       17         18    20       24
 *     request  | family | protocol | 0 0 | states | ID |
 *              16       17      18    20
 *     answer   | family | state | … … | ID | …
 *              0            2             4       20       36       40       48
 *     ID       | local port | remote port | local | remote | device | cookie |
 */
import { type Family, ipFromBytes } from '@clarion/inet'
import type { TcpConnection } from './tcp-table.ts'

export const NETLINK_SOCK_DIAG = 4
const SOCK_DIAG_BY_FAMILY = 20
const DUMP_REQUEST_FLAGS = 0x301 // NLM_F_REQUEST, NLM_F_DUMP
const ADDRESS_FAMILIES = { ipv4: 2, ipv6: 10 }
const IPPROTO_TCP = 6
const ONLY_ESTABLISHED = 1 << 1
const REQUEST_ID_OFFSET = 24
const ANSWER_ID_OFFSET = 20
const ID_BYTES = 48

export interface BoundConnection extends TcpConnection {
  /** The index of the interface or VRF to which the socket is bound, or 0 for none. */
  readonly deviceIndex: number
}

/** Requests the established connections that have this local port. */
export function encodeSocketDump(family: Family, localPort: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(REQUEST_ID_OFFSET + ID_BYTES))
  view.setUint32(0, view.byteLength, true)
  view.setUint16(4, SOCK_DIAG_BY_FAMILY, true)
  view.setUint16(6, DUMP_REQUEST_FLAGS, true)
  view.setUint8(16, ADDRESS_FAMILIES[family])
  view.setUint8(17, IPPROTO_TCP)
  view.setUint32(20, ONLY_ESTABLISHED, true)
  view.setUint16(REQUEST_ID_OFFSET, localPort)
  return new Uint8Array(view.buffer)
}

/** Decodes one datagram of the dump. Any message but a socket ends the dump: NLMSG_DONE, or an error. */
export function decodeSocketDump(b: Uint8Array): { readonly connections: readonly BoundConnection[]; readonly isLast: boolean } {
  const view = new DataView(b.buffer, b.byteOffset, b.length)
  const connections: BoundConnection[] = []
  for (let at = 0; at < b.length; ) {
    const id = at + ANSWER_ID_OFFSET
    const isSocket = id + ID_BYTES <= b.length && view.getUint16(at + 4, true) === SOCK_DIAG_BY_FAMILY
    if (!isSocket) return { connections, isLast: true }
    const addressBytes = b[at + 16] === ADDRESS_FAMILIES.ipv4 ? 4 : 16
    const [local, remote] = [id + 4, id + 20].map((start) => ipFromBytes(b.subarray(start, start + addressBytes)))
    if (local && remote)
      connections.push({ local, localPort: view.getUint16(id), remote, deviceIndex: view.getUint32(id + 36, true) })
    // Messages are aligned to four bytes. The minimum keeps a faulty length of 0 from looping forever.
    at += Math.max(ANSWER_ID_OFFSET + ID_BYTES, (view.getUint32(at, true) + 3) & ~3)
  }
  return { connections, isLast: false }
}
