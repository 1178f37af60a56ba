import { encodeStream, type Sealing, type StreamMessage } from '../wire/index.ts'
import type { Clock } from './clock.ts'
import { StreamReader } from './stream-reader.ts'
import type { SocketAddress, Stream, Transport } from './transport.ts'

/** The common parts of a node's connections. */
export interface StreamSettings {
  readonly transport: Transport
  readonly clock: Clock
  readonly sealing: Sealing
  readonly compress: boolean
  /** Runs it and catches every exception. */
  readonly safely: (what: string, run: () => void) => void
}

export interface ExchangeTimeout {
  readonly ms: number
  /** Whether the wait for the answer is as long again as that for the connection. */
  readonly renewed: boolean
  /** The wait for the connection has ended, and that for the answer begins. */
  readonly onConnected?: (() => void) | undefined
}

export type StreamAnswer = { readonly message: StreamMessage } | { readonly failed: string }

/**
 * Dials, sends one message and reads the answer.
 * @returns cancels; then nothing is reported any more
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
    stopWaiting()
    stopDialling()
    stream?.close()
    if (answer !== undefined) done(answer)
  }
  const late = () => finish({ failed: 'no answer in time' })
  let stopWaiting = clock.after(timeout.ms, late)
  let stopDialling = () => {}
  const cancelDial = transport.dial(to, {
    failed: (reason) => finish({ failed: reason }),
    open(opened) {
      stream = opened
      stopDialling = () => {}
      if (timeout.renewed) {
        stopWaiting()
        stopWaiting = clock.after(timeout.ms, late)
      }
      if (timeout.onConnected !== undefined) safely('onConnected', timeout.onConnected)
      const reader = new StreamReader(sealing, false)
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
  if (stream === undefined) stopDialling = cancelDial
  return () => finish()
}
