/**
 * One direction of a connection (PROTOCOL.md#streams). Every layer except for the message is optional.
 *
 *     | f4 label header | 0a length | 01 nonce [ 09 lzw [ message ] ] tag |
 *
 * The header only goes from the dialling end to the accepting one. The length (u32) counts from the version to the end of the
 * tag; additional authenticated data is `0a length` and then the label, in both directions.
 */
import { decodeMessage, encodeMessage } from './codec.ts'
import { decodeCompress, encodeCompress } from './compress.ts'
import type { Drop, StreamDrop } from './drop.ts'
import { labelOverhead, passLabel, putLabel } from './label.ts'
import { MAX_STREAM_BODY, MAX_STREAM_DECOMPRESSED, MAX_STREAM_PLAIN } from './limits.ts'
import type { StreamMessage } from './message.ts'
import { COMPRESS, ENCRYPT } from './message-type.ts'
import { openSealed, putSealed, sealedLength, seals } from './seal.ts'
import type { Sealing } from './sealing.ts'
import { findStreamEnd, type StreamPlace } from './stream-end.ts'

const FRAME_HEADER = 5
const REQUEST_TYPES: readonly StreamMessage['type'][] = ['ping', 'pushPull', 'user']
const RESPONSE_TYPES: readonly StreamMessage['type'][] = ['ack', 'pushPull', 'err']

export type DecodedStream =
  /** At least `atLeast` bytes are needed. Pass `resume` back then, so that complete push/pull entries are not scanned again. */
  | { readonly more: true; readonly atLeast: number; readonly resume: StreamPlace | undefined }
  /** The message is complete, and took the first `length` bytes of the buffer. */
  | { readonly message: StreamMessage; readonly length: number }
  /** The message is refused. `reply` says whether to send an err message before closing, which only the accepting end does. */
  | { readonly drop: StreamDrop; readonly reply: 'err' | 'close' }

export interface StreamReading {
  /** We accepted the connection: the peer's bytes begin with its label. */
  readonly accepting: boolean
  readonly resume?: StreamPlace | undefined
}

/** Decodes a request or a response from the bytes received so far. It never throws. */
export function decodeStream(buffered: Uint8Array, sealing: Sealing, { accepting, resume }: StreamReading): DecodedStream {
  const b = new Uint8Array(buffered.buffer, buffered.byteOffset, buffered.length)
  const refuse = (drop: StreamDrop) => ({ drop, reply: accepting ? 'err' : 'close' }) as const
  const start = accepting ? passLabel(b, sealing) : 0
  if (typeof start === 'object') return 'drop' in start ? { ...start, reply: 'close' } : wait(start.more)
  const type = b[start]
  if (type === undefined) return wait(start + 1)

  if (type === ENCRYPT) {
    const frame = openFrame(b, start, sealing)
    if ('more' in frame) return frame
    if ('drop' in frame) return refuse(frame.drop)
    return finish(frame.plain, frame.end)
  }
  if (sealing.keys.length > 0 && sealing.verifyIncoming) return refuse('gossip-stream-not-encrypted')
  const found = findStreamEnd(b, start, resume)
  if ('more' in found) return found
  // Like the Go library, this answers broken compression with an err message, and closes silently on a broken body.
  if ('drop' in found) return type === COMPRESS ? refuse(found.drop) : { drop: found.drop, reply: 'close' }
  return finish(b.subarray(start, found.end), found.end)

  function finish(plain: Uint8Array, length: number): DecodedStream {
    const inner = plain[0] === COMPRESS ? decodeCompress(plain, MAX_STREAM_DECOMPRESSED) : plain
    if ('drop' in inner) return refuse(inner.drop)
    if (inner.length === 0) return refuse('gossip-plaintext-empty')
    const message = decodeMessage(inner, 'stream')
    if ('drop' in message) return { drop: message.drop, reply: 'close' }
    const expected = (accepting ? REQUEST_TYPES : RESPONSE_TYPES).includes(message.type)
    return expected ? { message, length } : { drop: 'gossip-type-misplaced', reply: 'close' }
  }
}

type Frame = { readonly plain: Uint8Array; readonly end: number } | ReturnType<typeof wait> | Drop<StreamDrop>

/** Decrypts the frame at `start`. An excessive length is refused before its bytes are awaited. */
function openFrame(b: Uint8Array, start: number, sealing: Sealing): Frame {
  if (sealing.keys.length === 0) return { drop: 'gossip-stream-encrypted-without-key' }
  const body = start + FRAME_HEADER
  if (b.length < body) return wait(body)
  const length = new DataView(b.buffer, b.byteOffset + start).getUint32(1)
  if (length > MAX_STREAM_BODY) return { drop: 'gossip-stream-too-long' }
  const end = body + length
  if (b.length < end) return wait(end)
  const plain = openSealed(b.subarray(body, end), additionalData(b.subarray(start, body), sealing), sealing)
  return 'drop' in plain ? plain : { plain, end }
}

/**
 * Encodes a request or a response. With `compress` it is compressed even if that makes it longer. Throws RangeError above about
 * 20 MiB (PROTOCOL.md#limits).
 */
export function encodeStream(
  m: StreamMessage,
  sealing: Sealing,
  { compress, dialling }: { readonly compress: boolean; readonly dialling: boolean },
): Uint8Array {
  const message = encodeMessage(m, 'stream')
  const plain = compress ? encodeCompress(message) : message
  const start = dialling ? labelOverhead(sealing) : 0
  const sealed = seals(sealing)
  const body = sealed ? start + FRAME_HEADER : start
  const length = sealed ? sealedLength(plain.length, sealing) : plain.length
  if (length > (sealed ? MAX_STREAM_BODY : MAX_STREAM_PLAIN)) throw new RangeError(`a stream of ${length} bytes`)
  const b = new Uint8Array(body + length)
  if (dialling) putLabel(b, sealing)
  if (sealed) {
    b[start] = ENCRYPT
    new DataView(b.buffer).setUint32(start + 1, length)
    putSealed(b, body, plain, additionalData(b.subarray(start, body), sealing), sealing)
  } else b.set(plain, start)
  return b
}

/** Builds GCM's additional authenticated data: the frame's header and the label, even in a response, which carries no label. */
function additionalData(header: Uint8Array, { label }: Sealing): Uint8Array {
  const aad = new Uint8Array(FRAME_HEADER + label.length)
  aad.set(header)
  aad.set(label, FRAME_HEADER)
  return aad
}

const wait = (atLeast: number) => ({ more: true, atLeast, resume: undefined }) as const
