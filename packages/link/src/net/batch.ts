/**
 * The memory that the addon fills for one batch: nine numbers for each message, then the messages in slots (native/reader.c).
 *
 *     | offset | length | truncated | link index | packet type | VLAN id or -1 | age, microseconds | length of sender | answered |
 */
import type { NativeSocket } from './native.ts'

const FIELDS_PER_MESSAGE = 9
/** The room for the sender's sockaddr before each message. It must equal SENDER_BYTES in native/reader.c. */
const SENDER_BYTES = 32

/** One message of the batch being read. `bytes` and `sender` are views into memory that the next batch overwrites. */
export interface Message {
  /** The message's index in the batch. */
  readonly number: number
  readonly bytes: Uint8Array
  readonly sender: Uint8Array
  readonly truncated: boolean
  /** The interface on which a packet socket received the message. It is 0 on other sockets. */
  readonly linkIndex: number
  /** The sll_pkttype of packet(7), such as PACKET_HOST. It is 0 on other sockets. */
  readonly packetType: number
  /** The VLAN ID from PACKET_AUXDATA, or undefined for an untagged frame. */
  readonly vlan: number | undefined
  /** How long the message has waited, capped at the time since the socket was last empty. It is 0 without SO_TIMESTAMPNS. */
  readonly ageMicros: number
  /** The addon has already answered the message from its cache (native/answers.c). */
  readonly answered: boolean
}

export interface MessageHandlers {
  onMessage(message: Message): void
  /** Reports how many messages the filter of `NativeSocket.match` has dropped. */
  onUnmatched(count: number): void
  /** Reading has failed with this errno, such as ENETDOWN or ENOBUFS. */
  onError(errno: string): void
  /** Called after each batch, with the number of its messages. */
  onRead?(messages: number): void
}

/**
 * Passes each received message to the handlers, in order. The returned function closes the socket, even in the middle of a batch.
 */
export function readMessages(socket: NativeSocket, maxBytes: number, handlers: MessageHandlers): () => void {
  let isOpen = true
  const { memory, firstSlot } = socket.read(maxBytes, (count, unmatched, errno) => {
    for (let i = 0; i < count && isOpen; i++) handlers.onMessage(messageAt(i))
    if (unmatched > 0 && isOpen) handlers.onUnmatched(unmatched)
    if (errno !== undefined && isOpen) handlers.onError(errno)
    if (isOpen) handlers.onRead?.(count)
  })
  const meta = new Int32Array(memory, 0, firstSlot / 4)
  const slots = new Uint8Array(memory, firstSlot)
  const field = (i: number, column: number) => meta[i * FIELDS_PER_MESSAGE + column] ?? 0
  const messageAt = (i: number): Message => {
    const offset = field(i, 0)
    const vlan = field(i, 5)
    return {
      number: i,
      bytes: slots.subarray(offset, offset + field(i, 1)),
      sender: slots.subarray(offset - SENDER_BYTES, offset - SENDER_BYTES + field(i, 7)),
      truncated: field(i, 2) !== 0,
      linkIndex: field(i, 3),
      packetType: field(i, 4),
      vlan: vlan < 0 ? undefined : vlan,
      ageMicros: field(i, 6),
      answered: field(i, 8) !== 0,
    }
  }
  return () => {
    isOpen = false
    socket.close()
  }
}
