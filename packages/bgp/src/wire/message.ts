/**
 * BGP messages in a byte stream, RFC 4271 §4.1. The body of a ROUTE-REFRESH is AFI (2 bytes), subtype and SAFI (RFC 2918, 7313).
 *
 *     0           16       18     19
 *     | 16 × 0xff | length | type | body … |
 */
import { concatBytes, type Drop, drop, type Family, isDrop, putU16, startsWith, u8, u16 } from '@clarion/inet'
import { AFI, bytes16, HEADER_BYTES, MAX_MESSAGE_BYTES, SAFI_UNICAST, unicastFamily } from './fields.ts'
import { type Faulty, faulty, type Notification } from './notification.ts'
import { decodeOpen, encodeOpen, type Open } from './open.ts'
import { decodeUpdate, encodeUpdate, type Update } from './update.ts'

export type Message =
  | Open
  | Update
  | Notification
  | { readonly type: 'keepalive' }
  /** The family is undefined if the message asks for nothing that this speaker could send. */
  | { readonly type: 'routeRefresh'; readonly family: Family | undefined }

const TYPES = { open: 1, update: 2, notification: 3, keepalive: 4, routeRefresh: 5 } as const
const MARKER = new Uint8Array(16).fill(0xff)

export function encodeMessage(message: Message): Uint8Array {
  const body = encodeBody(message)
  const b = new Uint8Array(HEADER_BYTES + body.length)
  b.set(MARKER)
  putU16(b, 16, b.length)
  b[18] = TYPES[message.type]
  b.set(body, HEADER_BYTES)
  return b
}

function encodeBody(message: Message): ArrayLike<number> {
  switch (message.type) {
    case 'open':
      return encodeOpen(message)
    case 'update':
      return encodeUpdate(message)
    case 'notification':
      return [message.code, message.subcode, ...message.data]
    case 'keepalive':
      return []
    case 'routeRefresh':
      return [...bytes16(message.family === undefined ? 0 : AFI[message.family]), 0, SAFI_UNICAST]
  }
}

/** Decodes the first message of `b`. Byte fields of the result are views into `b`. */
export function decodeMessage(b: Uint8Array): Message | Faulty | Drop<'bgp-incomplete'> {
  if (b.length < HEADER_BYTES) return drop('bgp-incomplete')
  if (!startsWith(b, MARKER)) return faulty('connection not synchronized')
  const length = u16(b, 16)
  if (length < HEADER_BYTES || length > MAX_MESSAGE_BYTES) return badLength(length)
  if (b.length < length) return drop('bgp-incomplete')
  const body = b.subarray(HEADER_BYTES, length)
  switch (u8(b, 18)) {
    case TYPES.open:
      return body.length < 10 ? badLength(length) : decodeOpen(body)
    case TYPES.update:
      return body.length < 4 ? badLength(length) : decodeUpdate(body)
    case TYPES.notification: // RFC 4271 §6.4: a faulty NOTIFICATION gets no answer, so a short one is read as it is.
      return { type: 'notification', code: u8(body, 0), subcode: u8(body, 1), data: body.subarray(2) }
    case TYPES.keepalive:
      return body.length > 0 ? badLength(length) : { type: 'keepalive' }
    case TYPES.routeRefresh:
      if (body.length !== 4) return faulty('invalid ROUTE-REFRESH length')
      return { type: 'routeRefresh', family: u8(body, 2) === 0 ? unicastFamily(u16(body, 0), u8(body, 3)) : undefined }
    default:
      return faulty('bad message type', [u8(b, 18)])
  }
}

const badLength = (length: number): Faulty => faulty('bad message length', bytes16(length))

/** Cuts a stream into messages. Between two calls it keeps less than one message. */
export class MessageReader {
  #partialMessage = new Uint8Array(0);

  /** Yields the messages that this chunk completes. It stops after a faulty one, and the session must then end. */
  *read(chunk: Uint8Array): Generator<Message | Faulty> {
    let b = this.#partialMessage.length === 0 ? chunk : concatBytes(this.#partialMessage, chunk)
    let message = decodeMessage(b)
    while (!isDrop(message)) {
      yield message
      b = b.subarray(u16(b, 16))
      message = decodeMessage(b)
    }
    if (message.drop === 'bgp-faulty') yield message
    else this.#partialMessage = new Uint8Array(b)
  }
}
