import type { Server, Socket } from 'node:net'

/**
 * Bounds the connections of a server without refusing a new one, which may be the kubelet's probe. The source with the most connections
 * loses its oldest, so a client that leaks connections displaces only its own.
 */
export function limitConnections(server: Server, max: number): void {
  const open = new Map<Socket, string | undefined>()
  server.on('connection', (socket: Socket) => {
    open.set(socket, socket.remoteAddress)
    socket.once('close', () => open.delete(socket))
    if (open.size <= max) return
    const bySource = Map.groupBy(open.keys(), (socket) => open.get(socket))
    const [oldest = socket] = [...bySource.values()].reduce((a, b) => (b.length > a.length ? b : a))
    open.delete(oldest)
    oldest.destroy()
  })
}
