import type { Server, Socket } from 'node:net'

/**
 * Bounds the connections of a server without refusing a new one, which may be the kubelet's probe. The source with the most connections
 * loses its oldest, so a client that leaks connections displaces only its own.
 */
export function limitConnections(server: Server, max: number): void {
  const sourceBySocket = new Map<Socket, string | undefined>()
  server.on('connection', (socket: Socket) => {
    sourceBySocket.set(socket, socket.remoteAddress)
    socket.once('close', () => sourceBySocket.delete(socket))
    if (sourceBySocket.size <= max) return
    const bySource = Map.groupBy(sourceBySocket.keys(), (socket) => sourceBySocket.get(socket))
    const busiestSource = [...bySource.values()].reduce((a, b) => (b.length > a.length ? b : a))
    const [oldest = socket] = busiestSource
    sourceBySocket.delete(oldest)
    oldest.destroy()
  })
}
