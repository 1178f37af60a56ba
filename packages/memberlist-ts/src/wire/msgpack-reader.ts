/**
 * Reader of the maps in memberlist's messages: tolerant in form, strict in limits.
 *
 *     80-8f | de c c | df c c c c      map of c pairs           c0       null: the zero value of any field
 *     90-9f | dc c c | dd c c c c      array of c values        c2 c3    false, true
 *     a0-bf | d9 n | da n n | db n4    string of n bytes        00-7f e0-ff cc-cf d0-d3   integers
 *     c4 n | c5 n n | c6 n4            bytes, the same to us    c1       never valid
 *     c7-c9 d4-d8 ca cb                extensions and floats: only skipped
 *
 * After the first fault every read gives a zero value and every map ends, so a caller checks `fault` once, at the end.
 */
import { byteString } from './byte-string.ts'
import type { MsgpackDrop } from './drop.ts'
import { MAX_MSGPACK_DEPTH, MAX_MSGPACK_ITEMS } from './limits.ts'

export const U16_MAX = 0xffff
export const U32_MAX = 0xffff_ffff
export const INT64_MAX = 2 ** 63 // rounded up: 2^63 - 1 is no double, and nothing near it is used
const NOTHING = new Uint8Array(0)

export class MsgpackReader {
  readonly bytes: Uint8Array
  at: number
  fault: MsgpackDrop | undefined = undefined
  /** After the fault 'gossip-msgpack-truncated', the length that the buffer needs before another try makes sense. */
  needed = 0
  #items = 0
  #left = 0 // pairs or values of the open struct
  #asArray = false
  #position = 0

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes
    this.at = at
  }

  /** Enters a struct. That is a map, or an array of the fields in their declared order, which the Go library accepts too. */
  open(): void {
    this.#items = 0
    this.#position = 0
    const head = this.#readHead()
    this.#asArray = isArray(head)
    if (this.#asArray) this.#left = this.#arrayCount(head)
    else if (isMap(head)) this.#left = this.#mapCount(head)
    else this.#left = this.#failWrongType()
  }

  /**
   * Advances to the next field that is in `names`, and returns undefined at the struct's end. `names` has Go's order of fields.
   */
  field<F extends string>(names: readonly F[]): F | undefined {
    while (this.#left > 0 && this.fault === undefined) {
      this.#left--
      const name = this.#asArray ? names[this.#position++] : this.#key(names)
      if (this.fault !== undefined) return undefined
      if (name !== undefined) return name
      this.skip()
    }
    return undefined
  }

  uint(max: number): number {
    const n = this.#integer(this.#readHead())
    return n < 0 || n > max ? this.#fail('gossip-msgpack-out-of-range') : n
  }

  /** Any signed 64-bit integer; beyond 2^53 it is only approximate. */
  int(): number {
    const n = this.#integer(this.#readHead())
    return n >= INT64_MAX ? this.#fail('gossip-msgpack-out-of-range') : n
  }

  bool(): boolean {
    const head = this.#readHead()
    if (head === 0xc2 || head === 0xc3) return head === 0xc3
    const n = this.#integer(head)
    if (n !== 0 && n !== 1) this.#failWrongType()
    return n === 1
  }

  /** A byte string of one character per byte. */
  text(): string {
    return byteString(this.view())
  }

  /** Reads a byte string or null. It copies, so that a few stored bytes do not keep the whole packet in memory. */
  bytesOrNull(): Uint8Array | null {
    const head = this.#readHead()
    if (head === 0xc0) return null
    const length = this.#rawLength(head)
    if (length === 0) return NOTHING
    this.at += length
    return new Uint8Array(this.bytes.subarray(this.at - length, this.at))
  }

  bytesOrEmpty(): Uint8Array {
    return this.bytesOrNull() ?? NOTHING
  }

  /** Reads a byte string without copying it. */
  view(): Uint8Array {
    const head = this.#readHead()
    const length = head === 0xc0 ? 0 : this.#rawLength(head)
    this.at += length
    return this.bytes.subarray(this.at - length, this.at)
  }

  /** Skips one value of any type. `depth` counts the maps and arrays around it. */
  skip(depth = 1): void {
    const head = this.#readHead()
    if (head <= 0x7f || head >= 0xe0 || head === 0xc0 || head === 0xc2 || head === 0xc3) return
    if (isRaw(head)) {
      const length = this.#rawLength(head) // moves `at` itself, so not in one statement with +=
      this.at += length
    } else if (isMap(head) || isArray(head)) {
      if (depth >= MAX_MSGPACK_DEPTH) this.#fail('gossip-msgpack-too-deep')
      const values = isMap(head) ? 2 * this.#mapCount(head) : this.#arrayCount(head)
      for (let n = values; n > 0 && this.fault === undefined; n--) this.skip(depth + 1)
    } else {
      this.#skipFixed(head)
    }
  }

  /** Skips one struct, which gets a fresh budget of MAX_MSGPACK_ITEMS. */
  skipStruct(): void {
    this.#items = 0
    const head = this.bytes[this.at]
    if (head !== undefined && !isMap(head) && !isArray(head)) this.#failWrongType()
    else this.skip(0)
  }

  #skipFixed(head: number): void {
    if (head >= 0xc7 && head <= 0xc9)
      this.#skipBytes(1 + this.#readBigEndian(1 << (head - 0xc7))) // ext: length, type, data
    else if (head >= 0xd4 && head <= 0xd8)
      this.#skipBytes(1 + (1 << (head - 0xd4))) // fixext: type, 1..16 bytes
    else if (head === 0xca || head === 0xcb) this.#skipBytes(head === 0xca ? 4 : 8)
    else if (head >= 0xcc && head <= 0xcf) this.#skipBytes(1 << (head - 0xcc))
    else if (head >= 0xd0 && head <= 0xd3) this.#skipBytes(1 << (head - 0xd0))
    else this.#failWrongType()
  }

  /** Reads a map key, and finds it in `names`. It compares bytes, so that text from the wire never indexes an object. */
  #key<F extends string>(names: readonly F[]): F | undefined {
    const length = this.#rawLength(this.#readHead())
    const start = this.at
    this.at += length
    for (const name of names) if (name.length === length && this.#equals(name, start)) return name
    return undefined
  }

  #equals(name: string, start: number): boolean {
    for (let i = 0; i < name.length; i++) if (this.bytes[start + i] !== name.charCodeAt(i)) return false
    return true
  }

  #integer(head: number): number {
    if (head <= 0x7f) return head
    if (head >= 0xe0) return head - 0x100
    if (head >= 0xcc && head <= 0xcf) return this.#readBigEndian(1 << (head - 0xcc))
    if (head === 0xd0) return (this.#readBigEndian(1) << 24) >> 24
    if (head === 0xd1) return (this.#readBigEndian(2) << 16) >> 16
    if (head === 0xd2) return this.#readBigEndian(4) | 0
    if (head === 0xd3) return (this.#readBigEndian(4) | 0) * 2 ** 32 + this.#readBigEndian(4) // in halves: -1 must not round to 0
    return head === 0xc0 ? 0 : this.#failWrongType()
  }

  #rawLength(head: number): number {
    if (head >= 0xa0 && head <= 0xbf) return this.#available(head & 0x1f)
    if (head >= 0xd9 && head <= 0xdb) return this.#available(this.#readBigEndian(1 << (head - 0xd9)))
    if (head >= 0xc4 && head <= 0xc6) return this.#available(this.#readBigEndian(1 << (head - 0xc4)))
    return this.#failWrongType()
  }

  #mapCount(head: number): number {
    return this.#count(head <= 0x8f ? head & 0x0f : this.#readBigEndian(head === 0xde ? 2 : 4), 2)
  }

  #arrayCount(head: number): number {
    return this.#count(head <= 0x9f ? head & 0x0f : this.#readBigEndian(head === 0xdc ? 2 : 4), 1)
  }

  /** Checks the announced size of a map or an array against the limit, and against the bytes left: a value needs at least one. */
  #count(count: number, valuesEach: number): number {
    if (count * valuesEach > MAX_MSGPACK_ITEMS) return this.#fail('gossip-msgpack-too-many-items')
    this.#available(count * valuesEach)
    return this.fault === undefined ? count : 0
  }

  #readHead(): number {
    if (++this.#items > MAX_MSGPACK_ITEMS) this.#fail('gossip-msgpack-too-many-items')
    return this.#readBigEndian(1)
  }

  #readBigEndian(size: number): number {
    if (this.#available(size) === 0) return 0
    let n = 0
    for (let i = 0; i < size; i++) n = n * 0x100 + (this.bytes[this.at++] ?? 0)
    return n
  }

  #skipBytes(length: number): void {
    this.at += this.#available(length)
  }

  /** Returns `length` if so many bytes are left and there is no fault yet. Otherwise it returns 0, and records the first fault. */
  #available(length: number): number {
    if (this.fault !== undefined) return 0
    if (length <= this.bytes.length - this.at) return length
    this.needed = this.at + length
    return this.#fail('gossip-msgpack-truncated')
  }

  #failWrongType(): number {
    return this.#fail('gossip-msgpack-wrong-type')
  }

  #fail(why: MsgpackDrop): number {
    this.fault ??= why
    return 0
  }
}

const isMap = (head: number) => (head >= 0x80 && head <= 0x8f) || head === 0xde || head === 0xdf
const isArray = (head: number) => (head >= 0x90 && head <= 0x9f) || head === 0xdc || head === 0xdd
const isRaw = (head: number) => (head >= 0xa0 && head <= 0xbf) || (head >= 0xd9 && head <= 0xdb) || (head >= 0xc4 && head <= 0xc6)
