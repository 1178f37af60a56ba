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
const JUMP_IF_AT_LEAST = 0x35 // jge #k, jt, jf
const JUMP_IF_MORE = 0x25 // jgt #k, jt, jf
const JUMP_IF_ANY_BIT = 0x45 // jset #k, jt, jf
const RETURN = 0x06 // ret #k: passes up to k bytes of the packet, so 0 drops it
const WHOLE_PACKET = 0x4_0000

/** A conditional jump skips `jt` instructions if its test is true, and `jf` if it is false. */
type Instruction = readonly [code: number, jt: number, jf: number, k: number]
const DROP: Instruction = [RETURN, 0, 0, 0]

/** Matches a frame whose 32-bit word at one of `offsets` lies in one of `ranges`. The ranges are inclusive, and ascend. */
export interface WordRanges {
  readonly offsets: readonly number[]
  readonly ranges: readonly (readonly [from: number, to: number])[]
}

/**
 * Accepts the frames of an EtherType, and with `words` only those that match. Of IPv6 it accepts only neighbour solicitations and
 * advertisements (RFC 4861), because reading a node's data traffic would cost half a core. Attach it before the socket is bound,
 * so that no other frame is ever queued.
 */
export const frameFilter = (etherType: number, words?: WordRanges): Uint8Array =>
  assemble([
    [LOAD_HALF, 0, 0, 12],
    ...(etherType === ETHERTYPE_IPV6 ? IS_NEIGHBOR : [[JUMP_IF_EQUAL, 0, 1, etherType] as const]),
    // A frame of the wanted type arrives here, and is accepted or jumps to the tests of `words`. Any other lands on DROP.
    words === undefined ? [RETURN, 0, 0, WHOLE_PACKET] : [JUMP, 0, 0, 1],
    DROP,
    ...(words === undefined ? [] : [...words.offsets.flatMap((offset) => hasWord(offset, words.ranges)), DROP]),
  ])

/** Falls through for a neighbour solicitation or advertisement. For any other frame it skips the instruction after this block. */
const IS_NEIGHBOR: readonly Instruction[] = [
  [JUMP_IF_EQUAL, 0, 6, ETHERTYPE_IPV6],
  [LOAD_BYTE, 0, 0, 20], // next header
  [JUMP_IF_EQUAL, 0, 4, 58],
  [LOAD_BYTE, 0, 0, 54], // type
  [JUMP_IF_AT_LEAST, 0, 2, 135],
  [JUMP_IF_MORE, 1, 0, 136],
]

/** Accepts the frame if the word is in a range, and goes on if it is in none or past the end of the frame. */
function hasWord(offset: number, ranges: WordRanges['ranges']): readonly Instruction[] {
  const instructionsLeft = (i: number) => 2 * (ranges.length - i)
  return [
    [LOAD_LENGTH, 0, 0, 0],
    [JUMP_IF_AT_LEAST, 0, 1 + instructionsLeft(0), offset + 4],
    [LOAD_WORD, 0, 0, offset],
    ...ranges.flatMap(([from, to], i): readonly Instruction[] => [
      [JUMP_IF_AT_LEAST, 0, instructionsLeft(i) - 1, from],
      [JUMP_IF_MORE, 0, instructionsLeft(i) - 1, to],
    ]),
    [JUMP, 0, 0, 1],
    [RETURN, 0, 0, WHOLE_PACKET],
  ]
}

/** Matches a multicast frame that has one of these 32-bit words at the offset. */
export interface GroupFilter {
  readonly offset: number
  readonly words: readonly number[]
}

/** A `GroupFilter` is cut to this many words, because a conditional jump reaches no further than 255 instructions. */
export const MAX_WORDS = 250

/** Accepts the unicast frames of one EtherType, and those multicast frames that match the filter. */
export const groupFilter = (etherType: number, { offset, words }: GroupFilter): Uint8Array => {
  const testedWords = words.slice(0, MAX_WORDS)
  return assemble([
    [LOAD_HALF, 0, 0, 12],
    [JUMP_IF_EQUAL, 0, testedWords.length + 3, etherType],
    [LOAD_BYTE, 0, 0, 0],
    [JUMP_IF_ANY_BIT, 0, testedWords.length + 2, 1], // IEEE 802 §8.2: the I/G bit
    [LOAD_WORD, 0, 0, offset],
    ...testedWords.map((word, i): Instruction => [JUMP_IF_EQUAL, testedWords.length - i, 0, word]),
    DROP,
    [RETURN, 0, 0, WHOLE_PACKET],
  ])
}

/**
 * Drops the netlink events of all routes but default routes, because a router's table may change a thousand times a second. Dumps
 * and other events pass. The constants are byte-swapped, because BPF loads in network order.
 */
export const defaultRoutesFilter = (): Uint8Array =>
  assemble([
    [LOAD_HALF, 0, 0, 6], // flags: NLM_F_MULTI marks a dump
    [JUMP_IF_ANY_BIT, 5, 0, 0x0200],
    [LOAD_HALF, 0, 0, 4], // type
    [JUMP_IF_EQUAL, 1, 0, 0x1800], // RTM_NEWROUTE
    [JUMP_IF_EQUAL, 0, 2, 0x1900], // RTM_DELROUTE
    [LOAD_BYTE, 0, 0, 17], // struct rtmsg: length of the destination's prefix
    [JUMP_IF_EQUAL, 0, 1, 0],
    [RETURN, 0, 0, WHOLE_PACKET],
    DROP,
  ])

/** Offsets from here on count from the IP header, which the filter of a UDP or ICMPv6 socket does not see otherwise. */
const SKF_NET_OFF = 0xfff0_0000

/** Accepts packets with a TTL of at least their sender's entry in `bySource`, or else `min`. IP_MINTTL has no effect on UDP. */
export function ttlFilter(family: Family, min: number, bySource: ReadonlyMap<Ip, number> = new Map()): Uint8Array {
  const [ttlAt, sourceAt, words] = family === 'ipv4' ? [8, 12, [0]] : [7, 8, [0, 1, 2, 3]]
  const requireTtl = (ttl: number): readonly Instruction[] => [
    [LOAD_BYTE, 0, 0, SKF_NET_OFF + ttlAt],
    [JUMP_IF_AT_LEAST, 0, 1, ttl],
    [RETURN, 0, 0, WHOLE_PACKET],
    DROP,
  ]
  const ifFrom = (source: Ip, then: readonly Instruction[]) => [
    ...words.flatMap((i): readonly Instruction[] => [
      [LOAD_WORD, 0, 0, SKF_NET_OFF + sourceAt + 4 * i],
      [JUMP_IF_EQUAL, 0, 2 * (words.length - 1 - i) + then.length, u32(ipBytes(source), 4 * i)],
    ]),
    ...then,
  ]
  return assemble([...[...bySource].flatMap(([source, ttl]) => ifFrom(source, requireTtl(ttl))), ...requireTtl(min)])
}

function assemble(instructions: readonly Instruction[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(instructions.length * 8))
  instructions.forEach(([code, jt, jf, k], i) => {
    view.setUint16(i * 8, code, true)
    view.setUint8(i * 8 + 2, jt)
    view.setUint8(i * 8 + 3, jf)
    view.setUint32(i * 8 + 4, k, true)
  })
  return new Uint8Array(view.buffer)
}
