/**
 * LZW as in GIF: codes of 9 to 12 bits, least significant bit first, no early change.
 *
 *     | 256 | code | code | ... | 257 | zero bits to the next byte |
 *
 * Codes below 256 are bytes, 256 clears the table, 257 ends, those above name strings seen before.
 */
import type { CompressDrop, Drop } from './drop.ts'

const CLEAR = 256
const END = 257
const FIRST_WIDTH = 9
const LAST_WIDTH = 12
const TABLE_SIZE = 1 << LAST_WIDTH
const RESET_AT = TABLE_SIZE - 1 // the encoder clears before this code would be defined
const GOLDEN = 0x9e3779b1 // 2^32 by the golden ratio: spreads keys over the upper bits
const { imul } = Math

/** Stops as soon as the output exceeds `cap` bytes. Bytes after the end code are ignored. */
export function lzwDecode(b: Uint8Array, cap: number): Uint8Array | Drop<CompressDrop> {
  // Each string of the table occurs in the earlier output, so the table stores only offsets and lengths.
  const tableLength = Math.min(TABLE_SIZE, END + 1 + b.length) // a code takes more than a byte
  const starts = new Int32Array(tableLength)
  const lengths = new Int32Array(tableLength)
  let out = new Uint8Array(Math.min(cap, Math.max(256, 4 * b.length)))
  let size = 0
  let highestCode = END
  let width = FIRST_WIDTH
  let prevStart = 0
  let prevLength = 0 // 0: there is no previous string
  let bits = 0
  let bitCount = 0
  let at = 0
  for (;;) {
    while (bitCount < width) {
      const next = b[at++]
      if (next === undefined) return { drop: 'gossip-compress-unterminated' }
      bits |= next << bitCount
      bitCount += 8
    }
    const code = bits & ((1 << width) - 1)
    bits >>>= width
    bitCount -= width

    if (code === END) return out.subarray(0, size)
    if (code === CLEAR) {
      highestCode = END
      width = FIRST_WIDTH
      prevLength = 0
      continue
    }
    let from = 0
    let length = 1
    if (code > CLEAR) {
      if (code > highestCode) return { drop: 'gossip-compress-corrupt' }
      // A code may be used in the step that defines it. It then stands for the previous string plus that string's first byte.
      const undefinedYet = code === highestCode && prevLength > 0
      from = undefinedYet ? prevStart : (starts[code] ?? 0)
      length = undefinedYet ? prevLength + 1 : (lengths[code] ?? 0)
    }
    if (size + length > cap) return { drop: 'gossip-compress-too-large' }
    if (size + length > out.length) out = grown(out, size, Math.min(cap, Math.max(2 * out.length, size + length)))
    if (code < CLEAR) out[size] = code
    else for (let i = 0; i < length; i++) out[size + i] = out[from + i] ?? 0
    if (prevLength > 0) {
      starts[highestCode] = prevStart
      lengths[highestCode] = prevLength + 1 // its last byte is the first one just written
    }
    prevStart = size
    prevLength = length
    size += length
    if (++highestCode >= 1 << width) {
      if (width < LAST_WIDTH) width++
      else prevLength = 0 // the table is full: nothing is defined until the next clear
    }
  }
}

function grown(b: Uint8Array<ArrayBuffer>, used: number, length: number): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(length)
  larger.set(b.subarray(0, used))
  return larger
}

/** Compresses to exactly the bytes that Go's compress/lzw produces. */
export function lzwEncode(b: Uint8Array): Uint8Array {
  const codes = b.length + Math.ceil(b.length / (RESET_AT - END)) + 3 // one for each byte at worst, clears, end
  const out = new Uint8Array(Math.ceil((codes * LAST_WIDTH) / 8) + 1)
  let size = 0
  let bits = 0
  let bitCount = 0
  const write = (code: number, width: number) => {
    bits |= code << bitCount
    bitCount += width
    for (; bitCount >= 8; bitCount -= 8) {
      out[size++] = bits
      bits >>>= 8
    }
  }

  // The table is a hash map with linear probing. An entry is (prefix code << 8 | next byte) << 12 | code, and 0 is a free slot.
  const slots = new Uint32Array(slotsFor(b.length))
  const mask = slots.length - 1
  let highestCode = END
  let width = FIRST_WIDTH
  write(CLEAR, width)
  let current = b[0]
  for (let at = 1; current !== undefined; at++) {
    const next = b[at]
    if (next !== undefined) {
      const key = (current << 8) | next
      let slot = (imul(key, GOLDEN) >>> 19) & mask // the hash's top 13 bits, enough for the largest map
      let entry = slots[slot] ?? 0
      while (entry !== 0 && entry >>> LAST_WIDTH !== key) {
        slot = (slot + 1) & mask
        entry = slots[slot] ?? 0
      }
      if (entry !== 0) {
        current = entry & (TABLE_SIZE - 1)
        continue
      }
      slots[slot] = (key << LAST_WIDTH) | (highestCode + 1)
    }
    write(current, width)
    if (++highestCode === 1 << width) width++
    if (highestCode === RESET_AT) {
      write(CLEAR, width)
      highestCode = END
      width = FIRST_WIDTH
      slots.fill(0)
    }
    current = next
  }
  write(END, width)
  if (bitCount > 0) out[size++] = bits
  return out.subarray(0, size)
}

/** Returns the size of the hash map: a power of two that is at least twice the number of strings. */
function slotsFor(length: number): number {
  return 1 << Math.min(13, 33 - Math.clz32(length))
}
