/** Finds the BGP connections of other programs. Every kernel has /proc/net/tcp; only the device of a connection needs sock_diag. */
import { open } from 'node:fs/promises'
import type { Family } from '@clarion/inet'
import { errnoOf, type Netlink, openNetlink } from '@clarion/link'
import type { Target } from '../rules/addresses.ts'
import { type BoundConnection, decodeSocketDump, encodeSocketDump, NETLINK_SOCK_DIAG } from '../wire/socket-diag.ts'
import { decodeTcpLine, type TcpConnection } from '../wire/tcp-table.ts'
import type { ForeignSession } from './transport.ts'

const TABLES = { ipv4: '/proc/net/tcp', ipv6: '/proc/net/tcp6' }
const DUMP_TIMEOUT_MS = 2_000

/** Returns other programs' established connections with the target. `ownPorts` lists the local TCP ports of our own. */
export async function findForeignSessions(
  target: Target,
  ownPorts: () => readonly unknown[],
): Promise<readonly ForeignSession[]> {
  const portsBefore = ownPorts() // A connection of ours may close or open while the table is being read.
  const sessions: ForeignSession[] = []
  // An IPv6 socket also accepts connections of IPv4.
  for (const family of ['ipv4', 'ipv6'] as const)
    for (const { local, localPort, remote } of await readConnections(family, target)) {
      const isOwn = [...portsBefore, ...ownPorts()].includes(localPort)
      if (isOwn || (target.source !== undefined && local !== target.source)) continue
      const bound = (await listSockets(family, localPort)).filter((socket) => socket.local === local && socket.remote === remote)
      // If sock_diag does not show the connection, it still counts, with an unknown device.
      sessions.push(...(bound.length > 0 ? bound : [{ deviceIndex: undefined }]))
    }
  return sessions
}

/** Reads the connections with the target from /proc, line by line: a busy node has megabytes. Without IPv6 there is no tcp6. */
async function readConnections(family: Family, { address, port }: Target): Promise<readonly TcpConnection[]> {
  const file = await open(TABLES[family]).catch((error) => (errnoOf(error) === 'ENOENT' ? undefined : Promise.reject(error)))
  const connections: TcpConnection[] = []
  for await (const line of file?.readLines() ?? []) {
    const connection = decodeTcpLine(line, port)
    if (connection?.remote === address) connections.push(connection)
  }
  return connections
}

/**
 * Lists the connections with this local port by sock_diag. After any failure the list is empty, because a partial one could lack
 * the session that conflicts with ours.
 */
async function listSockets(family: Family, localPort: number): Promise<readonly BoundConnection[]> {
  const { promise, resolve } = Promise.withResolvers<readonly BoundConnection[]>()
  const sockets: BoundConnection[] = []
  const onDatagram = (bytes: Uint8Array) => {
    const { connections, isLast } = decodeSocketDump(bytes)
    sockets.push(...connections)
    if (isLast) resolve(sockets)
  }
  const timer = setTimeout(resolve, DUMP_TIMEOUT_MS, [])
  let netlink: Netlink | undefined
  try {
    netlink = openNetlink(0, { onDatagram, onError: () => resolve([]) }, NETLINK_SOCK_DIAG)
    netlink.send(encodeSocketDump(family, localPort))
    return await promise
  } catch {
    return []
  } finally {
    clearTimeout(timer)
    netlink?.close()
  }
}
