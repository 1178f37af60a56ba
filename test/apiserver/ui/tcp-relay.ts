/** Passes bytes to the API server as a VPN does. Unlike the lane's proxy it leaves TLS alone, so the client gets HTTP/2. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { Lifetime } from '@clarion/lab/machine/lifetime'

export interface TcpRelay {
  readonly url: string
  /** The present connections stay open, and no byte passes on them any more. New ones are as dead until the returned function is called. */
  freeze(): () => void
}

export async function startTcpRelay(port: number, lifetime: Lifetime): Promise<TcpRelay> {
  const sockets: Socket[] = []
  let isFrozen = false
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1')
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}))
    if (!isFrozen) near.pipe(far).pipe(near)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  lifetime.onEnd(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    freeze() {
      isFrozen = true
      for (const socket of sockets) socket.unpipe()
      return () => {
        isFrozen = false
      }
    },
  }
}
