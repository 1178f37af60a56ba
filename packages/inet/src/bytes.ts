/**
 * Reads and writes bytes in network order. Decoders must check lengths first. A read past the end still gives zero instead of
 * throwing, so that a forgotten check cannot let a packet crash the program. The codecs' tests find such bugs with cut packets.
 */

export function u8(b: Uint8Array, offset: number): number {
  return b[offset] ?? 0
}

export function u16(b: Uint8Array, offset: number): number {
  return (u8(b, offset) << 8) | u8(b, offset + 1)
}

/** Reads an unsigned value. It multiplies, because a shift would make values from 2^31 on negative. */
export function u32(b: Uint8Array, offset: number): number {
  return u16(b, offset) * 0x1_0000 + u16(b, offset + 2)
}

/** Writes the lower 16 bits. */
export function putU16(b: Uint8Array, offset: number, value: number): void {
  b[offset] = value >>> 8
  b[offset + 1] = value
}

/** Writes the lower 32 bits. */
export function putU32(b: Uint8Array, offset: number, value: number): void {
  putU16(b, offset, value >>> 16)
  putU16(b, offset + 2, value)
}

export function startsWith(b: Uint8Array, prefix: ArrayLike<number>): boolean {
  for (let i = 0; i < prefix.length; i++) if (b[i] !== prefix[i]) return false
  return true
}

/** Do not compare secrets with this: it stops at the first difference, which leaks timing. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && startsWith(a, b)
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const result = new Uint8Array(parts.reduce((length, part) => length + part.length, 0))
  let offset = 0
  for (const part of parts) {
    result.set(part, offset)
    offset += part.length
  }
  return result
}

/** The two hex digits of each byte value, `00` to `ff`. */
export const HEX: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/** Formats bytes as lower-case hex without separators. */
export function toHex(b: Uint8Array): string {
  let text = ''
  for (const byte of b) text += HEX[byte]
  return text
}

/** Parses hex digits, ignoring white space. It throws on anything else, so it is not meant for untrusted input. */
export function fromHex(text: string): Uint8Array {
  const digits = text.replace(/\s+/g, '')
  if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) throw new RangeError(`not hex: ${text}`)
  return Uint8Array.from({ length: digits.length / 2 }, (_, i) => Number.parseInt(digits.slice(2 * i, 2 * i + 2), 16))
}
