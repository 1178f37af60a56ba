import { encodeStream, type Sealing, type StreamMessage } from '../wire/index.ts'
import type { Clock } from './clock.ts'
import { StreamReader } from './stream-reader.ts'
import type { SocketAddress, Stream, Transport } from './transport.ts'

/** The settings that all TCP connections of a node share. */
export interface StreamSettings {
  readonly transport: Transport
  readonly clock: Clock
  readonly sealing: Sealing
  readonly compress: boolean
  /** Calls `run` unless the node is closed. An exception is logged under the name `what` instead of being thrown. */
  readonly safely: (what: string, run: () => void) => void
}

export interface ExchangeTimeout {
  readonly ms: number
  /** Whether the timeout restarts once the connection is open. Otherwise `ms` covers connecting and the answer together. */
  readonly renewed: boolean
  /** Called when the connection is open, before the request is written. */
  readonly onConnected?: (() => void) | undefined
}

export type StreamAnswer = { readonly message: StreamMessage } | { readonly failed: string }

/**
 * Connects, sends one message, and passes the answer or the failure to `done`.
 * @returns a function that cancels the exchange without calling `done`
 */
export function exchange(
  { transport, clock, sealing, compress, safely }: StreamSettings,
  to: SocketAddress,
  message: StreamMessage,
  timeout: ExchangeTimeout,
  done: (answer: StreamAnswer) => void,
): () => void {
  let stream: Stream | undefined
  let isOver = false
  const finish = (answer?: StreamAnswer) => {
    if (isOver) return
    isOver = true
    cancelTimeout()
    stopDialling()
    stream?.close()
    if (answer !== undefined) done(answer)
  }
  const onTimeout = () => finish({ failed: 'no answer in time' })
  let cancelTimeout = clock.after(timeout.ms, onTimeout)
  let stopDialling = () => {}
  const cancelDial = transport.dial(to, {
    failed: (reason) => finish({ failed: reason }),
    open(opened) {
      stream = opened
      stopDialling = () => {}
      if (timeout.renewed) {
        cancelTimeout()
        cancelTimeout = clock.after(timeout.ms, onTimeout)
      }
      if (timeout.onConnected !== undefined) safely('onConnected', timeout.onConnected)
      const reader = new StreamReader(sealing, { accepting: false })
      opened.listen({
        data: (bytes) =>
          safely('an answer', () => {
            const read = isOver ? undefined : reader.push(bytes)
            if (read !== undefined) finish('drop' in read ? { failed: read.drop } : { message: read.message })
          }),
        closed: () => finish({ failed: 'closed without an answer' }),
      })
      opened.write(encodeStream(message, sealing, { compress, dialling: true }))
    },
  })
  // A transport may have opened the connection already, and then there is no dial left to cancel.
  if (stream === undefined) stopDialling = cancelDial
  return () => finish()
}
