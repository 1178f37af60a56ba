/**
 * One datagram (PROTOCOL.md#packets). Every layer except for the message is optional.
 *
 *     | f4 label header | 01 nonce [ 0c crc32 [ 09 lzw [ 07 compound [ message, message, ... ] ] ] ] tag |
 *
 * The label authenticates as additional data. A packet has no type byte for encryption: with keys, its first byte is the version, which
 * looks like a ping or indirect ping.
 */
import { decodeMessage } from './codec.ts'
import { joinCompound, splitCompound } from './compound.ts'
import { decodeCompress, encodeCompress } from './compress.ts'
import { crc32 } from './crc32.ts'
import type { Drop, PacketDrop } from './drop.ts'
import { labelOverhead, passLabel, putLabel } from './label.ts'
import { MAX_NESTING, MAX_PACKET_DECOMPRESSED, MAX_PACKET_PARTS } from './limits.ts'
import type { PacketMessage } from './message.ts'
import { COMPOUND, COMPRESS, HAS_CRC, LABEL } from './message-type.ts'
import { openSealed, putSealed, sealedLength, sealOverhead, seals } from './seal.ts'
import type { Sealing } from './sealing.ts'

const CRC_HEADER = 5

export interface DecodedPacket {
  readonly messages: readonly PacketMessage[]
  /** One reason per dropped part. */
  readonly drops: readonly PacketDrop[]
}

/** All messages of one datagram. Never throws; one broken part does not affect the others. */
export function decodePacket(bytes: Uint8Array, sealing: Sealing): DecodedPacket {
  const packet = new Unpacking()
  const message = unwrap(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length), sealing)
  if ('drop' in message) packet.drops.push(message.drop)
  else packet.take(message, 0)
  return packet
}

/** Removes the layers around the message as a whole: label, encryption, checksum. */
function unwrap(b: Uint8Array, sealing: Sealing): Uint8Array | Drop<PacketDrop> {
  if (b.length === 0) return { drop: 'gossip-empty' }
  const start = passLabel(b, sealing)
  if (typeof start === 'object') return 'drop' in start ? start : { drop: 'gossip-label-malformed' }
  const plain = decrypt(b.subarray(start), sealing)
  if ('drop' in plain || plain[0] !== HAS_CRC) return plain
  if (plain.length < CRC_HEADER) return { drop: 'gossip-crc-truncated' }
  const sum = new DataView(plain.buffer, plain.byteOffset).getUint32(1)
  return sum === crc32(plain, CRC_HEADER) ? plain.subarray(CRC_HEADER) : { drop: 'gossip-crc-mismatch' }
}

/** If incoming encryption is optional, a packet that no key opens is plaintext. */
function decrypt(b: Uint8Array, sealing: Sealing): Uint8Array | Drop<PacketDrop> {
  if (sealing.keys.length === 0 || b.length === 0) return b
  const plain = openSealed(b, sealing.label, sealing)
  if (!('drop' in plain) || sealing.verifyIncoming) return plain
  // These two faults are found after a key has decrypted the packet, so it cannot be plaintext.
  return plain.drop === 'gossip-padding-bad' || plain.drop === 'gossip-plaintext-empty' ? plain : b
}

/** One packet during decoding, with its remaining budget: a few bytes can unfold into gigabytes. */
class Unpacking implements DecodedPacket {
  readonly messages: PacketMessage[] = []
  readonly drops: PacketDrop[] = []
  #bytesLeft = MAX_PACKET_DECOMPRESSED
  #partsLeft = MAX_PACKET_PARTS

  take(b: Uint8Array, depth: number): void {
    if (b[0] === COMPOUND || b[0] === COMPRESS) {
      if (depth >= MAX_NESTING) this.drops.push('gossip-nested-too-deep')
      else if (b[0] === COMPOUND) this.#takeCompound(b, depth + 1)
      else this.#takeCompressed(b, depth + 1)
      return
    }
    const message = decodeMessage(b, 'packet')
    if (!('drop' in message)) this.messages.push(message)
    else if (b[0] === HAS_CRC) this.drops.push('gossip-crc-not-outermost')
    else this.drops.push(b[0] === LABEL ? 'gossip-label-doubled' : message.drop)
  }

  #takeCompound(b: Uint8Array, depth: number): void {
    const compound = splitCompound(b)
    if ('drop' in compound) {
      this.drops.push(compound.drop)
      return
    }
    for (const part of compound.parts) {
      if (this.#partsLeft-- <= 0) {
        this.drops.push('gossip-too-many-parts')
        return
      }
      this.take(part, depth)
    }
    if (compound.truncated) this.drops.push('gossip-compound-part-truncated')
    else if (compound.parts.length === 0) this.drops.push('gossip-empty')
  }

  #takeCompressed(b: Uint8Array, depth: number): void {
    const inner = decodeCompress(b, this.#bytesLeft)
    if ('drop' in inner) {
      this.drops.push(inner.drop)
      return
    }
    this.#bytesLeft -= inner.length
    this.take(inner, depth)
  }
}

export interface PacketOptions {
  /** Whether to try compression. It is used only if it makes the packet shorter. */
  readonly compress: boolean
  /** Whether to add a checksum. The receiver must understand protocol version 5. */
  readonly crc: boolean
}

/** One datagram of 1..127 encoded messages of at most 65,535 bytes each; throws RangeError for more. */
export function encodePacket(parts: readonly Uint8Array[], sealing: Sealing, { compress, crc }: PacketOptions): Uint8Array {
  const [only] = parts
  if (only === undefined) throw new RangeError('a packet of no parts')
  const message = parts.length === 1 ? only : joinCompound(parts)
  const compressed = compress ? encodeCompress(message) : message
  const body = compressed.length < message.length ? compressed : message
  const plain = crc ? withCrc(body) : body
  const start = labelOverhead(sealing)
  const b = new Uint8Array(start + (seals(sealing) ? sealedLength(plain.length, sealing) : plain.length))
  putLabel(b, sealing)
  if (seals(sealing)) putSealed(b, start, plain, sealing.label, sealing)
  else b.set(plain, start)
  return b
}

function withCrc(message: Uint8Array): Uint8Array {
  const b = new Uint8Array(CRC_HEADER + message.length)
  b[0] = HAS_CRC
  new DataView(b.buffer).setUint32(1, crc32(message))
  b.set(message, CRC_HEADER)
  return b
}

/** Bytes that label and encryption add to a packet. */
export function packetOverhead(sealing: Sealing): number {
  return labelOverhead(sealing) + sealOverhead(sealing)
}
