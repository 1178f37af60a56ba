import type { SocketAddress, Transport, TransportEvents, TransportFactory } from './transport.ts'

/** A transport that can be bound again while it is used. */
export interface MovingTransport extends Transport {
  /**
   * Binds the same port at the new address, and then closes the old sockets. If binding fails, it rejects and changes nothing.
   */
  move(address: string): Promise<void>
}

export async function movingTransport(open: TransportFactory, bind: SocketAddress): Promise<MovingTransport> {
  let current = await open(bind)
  let events: TransportEvents | undefined
  let isClosed = false
  return {
    get local() {
      return current.local
    },
    listen(on) {
      events = on
      current.listen(on)
    },
    send: (to, packet, failed) => current.send(to, packet, failed),
    dial: (to, on) => current.dial(to, on),
    async move(address) {
      const next = await open({ address, port: current.local.port })
      if (isClosed) return next.close()
      if (events !== undefined) next.listen(events)
      const previous = current
      current = next
      await previous.close()
    },
    close() {
      isClosed = true
      return current.close()
    },
  }
}
