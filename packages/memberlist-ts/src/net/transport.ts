/** An address as text, IPv4 dotted or IPv6 without brackets, and a port. */
export interface SocketAddress {
  readonly address: string
  readonly port: number
}

/** One connection, either end. Bytes come in pieces of any size; nothing is reported after `close`. */
export interface Stream {
  write(bytes: Uint8Array): void
  /** Flushes what was written, then ends both directions. */
  close(): void
  /** Registers the handlers. Call it once, as soon as the stream is open, because earlier data may be lost. */
  listen(on: { data(bytes: Uint8Array): void; closed(): void }): void
}

export interface TransportEvents {
  packet(bytes: Uint8Array, from: SocketAddress): void
  stream(stream: Stream, from: SocketAddress): void
  /** Reports an error of a local socket. The transport keeps running. */
  trouble(reason: string): void
}

/** Datagrams and streams on one address and port. `udpTcpTransport` is the real one, `memoryTransport` the simulated. */
export interface Transport {
  readonly local: SocketAddress
  listen(on: TransportEvents): void
  /** `failed` reports an error that this machine notices at once; a packet lost on the way causes none. */
  send(to: SocketAddress, packet: Uint8Array, failed: (reason: string) => void): void
  /** Opens a connection, and calls either `open` or `failed`. The returned function cancels the attempt. */
  dial(to: SocketAddress, on: { open(stream: Stream): void; failed(reason: string): void }): () => void
  close(): Promise<void>
}

/** Binds a transport. Port 0 requests any port that is free for both UDP and TCP. */
export type TransportFactory = (bind: SocketAddress) => Promise<Transport>
