/**
 * A heartbeat, the payload of an Ethernet frame of EtherType 0x88B5 (IEEE 802: local experimental) to the group 03:43:4c:41:00:01.
 *
 *     0         1      2       3       4        6          8         16     24     32         38     42         50      54       58      66        67      68
 *     | version | kind | flags | codes | length | interval | cluster | node | boot | sequence | link | revision | holds | digest | nonce | reports | holds | … |
 *
 *     a report: | node, 8 | link, 4 | arrives, heard, suspect: 3 bits; age in ms: 13 bits |
 *     a hold:   | IPv6, prefix as before, declined, stopped: 4 bits; term: 28 bits | address: 4, 16 or the last 8 |
 *
 * Optional parts follow the holds (parts.ts). `length` counts from the version to the first code. Later releases add fields before the
 * codes, and readers skip unknown ones; `version` changes only if that is not enough. One code follows for each key that the sender
 * accepts, so that keys can be changed while speakers run: the first 16 bytes of HMAC-SHA-256 (RFC 2104 §5) over all before them. Padding
 * may follow.
 */
import { type Drop, drop, type Ip, ipBytes, ipFromBytes, type Mac, putU16, putU32, startsWith, u8, u16, u32 } from '@clarion/inet'
import { ETHERNET_HEADER } from '@clarion/link/wire'
import type { Heartbeat, HeartbeatKind, HeartbeatWireDrop, Hold, MemberReport } from './heartbeat.ts'
import { idAt, putId } from './ids.ts'
import { decodeParts, encodeParts } from './parts.ts'

export const ETHERTYPE_HEARTBEAT = 0x88b5
/** A group address that is locally administered: it has the letters C, L and A. */
export const HEARTBEAT_GROUP = '03:43:4c:41:00:01' as Mac
export const MOST_REPORTS = 32
const MOST_HOLDS = 40
/** The limit of a frame, with its Ethernet header. */
export const MOST_BYTES = 1_200

const VERSION = 1
const HEADER = 68
const REPORT = 14
/** The place of the sender's node id, for filters of frames. */
export const NODE_OFFSET = 16
const CODE = 16
/** An old key, a new one, and the one after it. */
const MOST_CODES = 3

const KINDS: readonly HeartbeatKind[] = ['beat', 'ask', 'echo', 'list']
const READY = 1
const LEAVING = 2
const ISOLATED = 4
const HAS_NONCE = 8
const LACKS_IPV6 = 16
const GOSSIPS = 32
const SICK = 64

const ARRIVES = 0x8000
const HEARD = 0x4000
const SUSPECT = 0x2000
const MOST_AGE = 0x1fff

const IS_IPV6 = 0x8000_0000
const SAME_PREFIX = 0x4000_0000
const DECLINED = 0x2000_0000
const STOPPED = 0x1000_0000
const MOST_TERM = 0x0fff_ffff

/** HMAC-SHA-256 (RFC 2104): 32 bytes. */
export type Hmac<Key = Uint8Array> = (key: Key, bytes: Uint8Array) => Uint8Array

export interface Authentication<Key = Uint8Array> {
  /** The accepted ones, at most three. */
  readonly keys: readonly Key[]
  readonly hmac: Hmac<Key>
}

/** Holds without room are left out: count and digest show that there are more. */
export function encodeHeartbeat<Key>(heartbeat: Heartbeat, { keys, hmac }: Authentication<Key>): Uint8Array {
  const signing = keys.slice(0, MOST_CODES)
  const parts = encodeParts(heartbeat)
  const most = MOST_BYTES - ETHERNET_HEADER - signing.length * CODE - parts.length
  const reports = heartbeat.reports.slice(0, MOST_REPORTS)
  const b = new Uint8Array(MOST_BYTES - ETHERNET_HEADER)
  b[0] = VERSION
  b[1] = KINDS.indexOf(heartbeat.kind)
  b[2] =
    (heartbeat.ready ? READY : 0) |
    (heartbeat.leaving ? LEAVING : 0) |
    (heartbeat.isolated ? ISOLATED : 0) |
    (heartbeat.lacksIpv6 ? LACKS_IPV6 : 0) |
    (heartbeat.gossips ? GOSSIPS : 0) |
    (heartbeat.sick ? SICK : 0) |
    (heartbeat.nonce === undefined ? 0 : HAS_NONCE)
  b[3] = signing.length
  putU16(b, 6, heartbeat.intervalMs)
  putId(b, 8, heartbeat.cluster)
  putId(b, NODE_OFFSET, heartbeat.node)
  putId(b, 24, heartbeat.boot)
  putU16(b, 32, heartbeat.sequence / 2 ** 32)
  putU32(b, 34, heartbeat.sequence)
  putU32(b, 38, heartbeat.linkIndex)
  putU32(b, 42, Number(heartbeat.revision >> 32n))
  putU32(b, 46, Number(heartbeat.revision & 0xffff_ffffn))
  putU32(b, 50, heartbeat.holdCount)
  putU32(b, 54, heartbeat.holdDigest)
  if (heartbeat.nonce !== undefined) putId(b, 58, heartbeat.nonce)
  b[66] = reports.length
  let at = HEADER
  for (const report of reports) {
    putReport(b, at, report)
    at += REPORT
  }
  let before: Uint8Array | undefined
  let holds = 0
  for (const hold of heartbeat.holds.slice(0, MOST_HOLDS)) {
    const address = ipBytes(hold.address)
    const isSame = address.length === 16 && before !== undefined && startsWith(address, before.subarray(0, 8))
    const written = isSame ? address.subarray(8) : address
    if (at + 4 + written.length > most) break
    putU32(b, at, holdFlags(hold, address.length === 16, isSame) + Math.min(hold.term, MOST_TERM))
    b.set(written, at + 4)
    at += 4 + written.length
    if (address.length === 16) before = address
    holds++
  }
  b[67] = holds
  b.set(parts, at)
  at += parts.length
  putU16(b, 4, at)
  const signed = b.subarray(0, at)
  for (const key of signing) {
    b.set(hmac(key, signed).subarray(0, CODE), at)
    at += CODE
  }
  return b.subarray(0, at)
}

/** A foreign frame costs no hash; an unauthentic one is not decoded. */
export function decodeHeartbeat<Key>(
  b: Uint8Array,
  cluster: string,
  { keys, hmac }: Authentication<Key>,
): Heartbeat | Drop<HeartbeatWireDrop> {
  if (b.length < HEADER) return drop('heartbeat-truncated')
  if (u8(b, 0) !== VERSION) return drop('heartbeat-other-version')
  const length = u16(b, 4)
  const codes = u8(b, 3)
  if (length < HEADER || codes > MOST_CODES) return drop('heartbeat-malformed')
  if (b.length < length + codes * CODE) return drop('heartbeat-truncated')
  if (idAt(b, 8) !== cluster) return drop('heartbeat-foreign-cluster')
  const signed = b.subarray(0, length)
  const given = b.subarray(length, length + codes * CODE)
  if (!keys.some((key) => holdsCode(given, hmac(key, signed)))) return drop('heartbeat-not-authentic')
  return decodeBody(signed, cluster) ?? drop('heartbeat-malformed')
}

function decodeBody(b: Uint8Array, cluster: string): Heartbeat | undefined {
  const kind = KINDS[u8(b, 1)]
  const intervalMs = u16(b, 6)
  const holdsFrom = HEADER + u8(b, 66) * REPORT
  if (kind === undefined || intervalMs === 0 || holdsFrom > b.length) return undefined
  const named = holdsAt(b, holdsFrom, u8(b, 67))
  const parts = named && decodeParts(b.subarray(named.end), named.holds)
  if (parts === undefined) return undefined
  const flags = u8(b, 2)
  return {
    kind,
    ready: (flags & READY) !== 0,
    leaving: (flags & LEAVING) !== 0,
    isolated: (flags & ISOLATED) !== 0,
    cluster,
    node: idAt(b, NODE_OFFSET),
    linkIndex: u32(b, 38),
    boot: idAt(b, 24),
    sequence: u16(b, 32) * 2 ** 32 + u32(b, 34),
    intervalMs,
    revision: (BigInt(u32(b, 42)) << 32n) | BigInt(u32(b, 46)),
    holdCount: u32(b, 50),
    holdDigest: u32(b, 54),
    reports: reportsAt(b, u8(b, 66)),
    nonce: (flags & HAS_NONCE) === 0 ? undefined : idAt(b, 58),
    // V8 adds each field that follows a spread by a slow path.
    ...parts,
    ...((flags & LACKS_IPV6) !== 0 && { lacksIpv6: true }),
    ...((flags & GOSSIPS) !== 0 && { gossips: true }),
    ...((flags & SICK) !== 0 && { sick: true }),
  }
}

function putReport(b: Uint8Array, at: number, { node, linkIndex, ageMs, arrives, heard, suspect }: MemberReport): void {
  const age = Math.min(Math.max(0, Math.round(ageMs)), MOST_AGE)
  putId(b, at, node)
  putU32(b, at + 8, linkIndex)
  putU16(b, at + 12, (arrives ? ARRIVES : 0) | (heard ? HEARD : 0) | (suspect ? SUSPECT : 0) | age)
}

/** In a loop: most of what a heartbeat costs its readers. */
function reportsAt(b: Uint8Array, count: number): readonly MemberReport[] {
  const reports: MemberReport[] = []
  for (let i = 0; i < count; i++) reports.push(reportAt(b, HEADER + i * REPORT))
  return reports
}

function reportAt(b: Uint8Array, at: number): MemberReport {
  const state = u16(b, at + 12)
  return {
    node: idAt(b, at),
    linkIndex: u32(b, at + 8),
    ageMs: state & MOST_AGE,
    arrives: (state & ARRIVES) !== 0,
    heard: (state & HEARD) !== 0,
    suspect: (state & SUSPECT) !== 0,
  }
}

function holdFlags({ declined, stopped }: Hold, isIpv6: boolean, isSame: boolean): number {
  return (isIpv6 ? IS_IPV6 : 0) + (isSame ? SAME_PREFIX : 0) + (declined ? DECLINED : 0) + (stopped ? STOPPED : 0)
}

/** undefined: they do not fit. */
function holdsAt(
  b: Uint8Array,
  from: number,
  count: number,
): { readonly holds: readonly Hold[]; readonly end: number } | undefined {
  const holds: Hold[] = []
  let prefix: Uint8Array | undefined
  let at = from
  while (holds.length < count) {
    const word = u32(b, at)
    const isIpv6 = word >= IS_IPV6
    const isSame = isIpv6 && (word & SAME_PREFIX) !== 0
    const width = isIpv6 && !isSame ? 16 : isIpv6 ? 8 : 4
    const written = b.subarray(at + 4, at + 4 + width)
    const address = addressOf(written, width, isSame ? prefix : undefined)
    if (address === undefined || (isSame && prefix === undefined)) return undefined
    if (width === 16) prefix = written.subarray(0, 8)
    holds.push({ address, term: word & MOST_TERM, declined: (word & DECLINED) !== 0, stopped: (word & STOPPED) !== 0 })
    at += 4 + width
  }
  return { holds, end: at }
}

function addressOf(written: Uint8Array, width: number, prefix: Uint8Array | undefined): Ip | undefined {
  if (written.length !== width) return undefined
  if (prefix === undefined) return ipFromBytes(written)
  const whole = new Uint8Array(16)
  whole.set(prefix)
  whole.set(written, 8)
  return ipFromBytes(whole)
}

/** In constant time, wherever they differ. */
function holdsCode(codes: Uint8Array, expected: Uint8Array): boolean {
  let found = false
  for (let from = 0; from < codes.length; from += CODE) {
    let difference = 0
    for (let i = 0; i < CODE; i++) difference |= u8(codes, from + i) ^ u8(expected, i)
    if (difference === 0) found = true
  }
  return found
}
