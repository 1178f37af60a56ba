/**
 * Classic BPF programs: the kernel drops frames that a socket does not need (Linux Documentation/networking/filter.rst). As struct
 * sock_filter:
 *
 *     0      2    3    4      8      little-endian, as the kernel of x64 and arm64 reads it
 *     | code | jt | jf | k    |
 */
import { type Family, type Ip, ipBytes, u32 } from '@clarion/inet'
import { ETHERTYPE_IPV6 } from './ethernet.ts'

const LOAD_HALF = 0x28 // ldh [k], in network order
const LOAD_BYTE = 0x30 // ldb [k]
const LOAD_WORD = 0x20 // ld [k]
const LOAD_LENGTH = 0x80 // ld len
const JUMP = 0x05 // ja k
const JUMP_IF_EQUAL = 0x15 // jeq #k, jt, jf
const JUMP_IF_LEAST = 0x35 // jge #k, jt, jf
const JUMP_IF_MORE = 0x25 // jgt #k, jt, jf
const JUMP_IF_ANY = 0x45 // jset #k, jt, jf
const RETURN = 0x06 // ret #k: so many bytes pass, none is a drop
const WHOLE = 0x4_0000

type Instruction = readonly [code: number, jt: number, jf: number, k: number]
const NOTHING: Instruction = [RETURN, 0, 0, 0]

/** 32-bit words of a frame: one at `offsets` lies in one of the ranges, which ascend. Both ends belong to a range. */
export interface WordRanges {
  readonly offsets: readonly number[]
  readonly ranges: readonly (readonly [from: number, to: number])[]
}

/**
 * The frames of an EtherType; of IPv6 only neighbour solicitations and advertisements (RFC 4861), because reading a node's data traffic
 * would cost half a core. `words`: only those with one of them. Attached before the socket is bound, so that no foreign frame ever waits
 * in it.
 */
export const frameFilter = (etherType: number, words?: WordRanges): Uint8Array =>
  program([
    [LOAD_HALF, 0, 0, 12],
    ...(etherType === ETHERTYPE_IPV6 ? IS_NEIGHBOR : [[JUMP_IF_EQUAL, 0, 1, etherType] as const]),
    words === undefined ? [RETURN, 0, 0, WHOLE] : [JUMP, 0, 0, 1],
    NOTHING,
    ...(words === undefined ? [] : [...words.offsets.flatMap((offset) => hasWord(offset, words.ranges)), NOTHING]),
  ])

/** Goes on after the next instruction if it is none. */
const IS_NEIGHBOR: readonly Instruction[] = [
  [JUMP_IF_EQUAL, 0, 6, ETHERTYPE_IPV6],
  [LOAD_BYTE, 0, 0, 20], // next header
  [JUMP_IF_EQUAL, 0, 4, 58],
  [LOAD_BYTE, 0, 0, 54], // type
  [JUMP_IF_LEAST, 0, 2, 135],
  [JUMP_IF_MORE, 1, 0, 136],
]

/** Accepts the frame if the word is in a range, and goes on if it is in none or past the end of the frame. */
function hasWord(offset: number, ranges: WordRanges['ranges']): readonly Instruction[] {
  const left = (i: number) => 2 * (ranges.length - i)
  return [
    [LOAD_LENGTH, 0, 0, 0],
    [JUMP_IF_LEAST, 0, 1 + left(0), offset + 4],
    [LOAD_WORD, 0, 0, offset],
    ...ranges.flatMap(([from, to], i): readonly Instruction[] => [
      [JUMP_IF_LEAST, 0, left(i) - 1, from],
      [JUMP_IF_MORE, 0, left(i) - 1, to],
    ]),
    [JUMP, 0, 0, 1],
    [RETURN, 0, 0, WHOLE],
  ]
}

/** The accepted frames to a group: one of these 32-bit words stands at the offset. */
export interface GroupFilter {
  readonly offset: number
  readonly words: readonly number[]
}

/** A jump reaches no further than 255 instructions. */
export const MAX_WORDS = 250

/** Frames of one EtherType that are for this link alone, or for a group with one of the words. */
export const groupFilter = (etherType: number, { offset, words }: GroupFilter): Uint8Array => {
  const some = words.slice(0, MAX_WORDS)
  return program([
    [LOAD_HALF, 0, 0, 12],
    [JUMP_IF_EQUAL, 0, some.length + 3, etherType],
    [LOAD_BYTE, 0, 0, 0],
    [JUMP_IF_ANY, 0, some.length + 2, 1], // IEEE 802 §8.2: the I/G bit
    [LOAD_WORD, 0, 0, offset],
    ...some.map((word, i): Instruction => [JUMP_IF_EQUAL, some.length - i, 0, word]),
    NOTHING,
    [RETURN, 0, 0, WHOLE],
  ])
}

/** Accepts events of default routes only; lists and all other events pass. A router's table may change a thousand times a second. */
export const defaultRoutesFilter = (): Uint8Array =>
  program([
    [LOAD_HALF, 0, 0, 6], // flags: NLM_F_MULTI marks a list
    [JUMP_IF_ANY, 5, 0, 0x0200],
    [LOAD_HALF, 0, 0, 4], // type
    [JUMP_IF_EQUAL, 1, 0, 0x1800], // RTM_NEWROUTE
    [JUMP_IF_EQUAL, 0, 2, 0x1900], // RTM_DELROUTE
    [LOAD_BYTE, 0, 0, 17], // struct rtmsg: length of the destination's prefix
    [JUMP_IF_EQUAL, 0, 1, 0],
    [RETURN, 0, 0, WHOLE],
    NOTHING,
  ])

/** Offsets from here on count from the IP header, which the filter of a UDP or ICMPv6 socket does not see otherwise. */
const SKF_NET_OFF = 0xfff0_0000

/** The packets with a TTL of at least `least`, or of at least their sender's entry in `bySource`. IP_MINTTL has no effect on UDP. */
export function ttlFilter(family: Family, min: number, bySource: ReadonlyMap<Ip, number> = new Map()): Uint8Array {
  const [ttlAt, sourceAt, words] = family === 'ipv4' ? [8, 12, [0]] : [7, 8, [0, 1, 2, 3]]
  const requireTtl = (ttl: number): readonly Instruction[] => [
    [LOAD_BYTE, 0, 0, SKF_NET_OFF + ttlAt],
    [JUMP_IF_LEAST, 0, 1, ttl],
    [RETURN, 0, 0, WHOLE],
    NOTHING,
  ]
  const ifFrom = (source: Ip, then: readonly Instruction[]) => [
    ...words.flatMap((i): readonly Instruction[] => [
      [LOAD_WORD, 0, 0, SKF_NET_OFF + sourceAt + 4 * i],
      [JUMP_IF_EQUAL, 0, 2 * (words.length - 1 - i) + then.length, u32(ipBytes(source), 4 * i)],
    ]),
    ...then,
  ]
  return program([...[...bySource].flatMap(([source, ttl]) => ifFrom(source, requireTtl(ttl))), ...requireTtl(min)])
}

function program(instructions: readonly Instruction[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(instructions.length * 8))
  instructions.forEach(([code, jt, jf, k], i) => {
    view.setUint16(i * 8, code, true)
    view.setUint8(i * 8 + 2, jt)
    view.setUint8(i * 8 + 3, jf)
    view.setUint32(i * 8 + 4, k, true)
  })
  return new Uint8Array(view.buffer)
}
