import { u8, u16 } from '@clarion/inet'

/**
 * Computes the Internet checksum (RFC 1071): the one's complement of the sum of 16-bit words, with an odd last byte padded to a word. The
 * result is 0 if the bytes include a correct checksum. `more` is the sum of further words, such as a pseudo-header (RFC 8200 §8.1).
 */
export function checksum(b: Uint8Array, from = 0, to = b.length, more = 0): number {
  let sum = more
  for (let i = from; i < to; i += 2) sum += i + 1 < to ? u16(b, i) : u8(b, i) << 8
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16)
  return ~sum & 0xffff
}
