/**
 * The body of an UPDATE, RFC 4271 §4.3, with the multiprotocol attributes of RFC 4760.
 *
 *     | length, 2 | withdrawn prefixes | length, 2 | attributes | announced prefixes |
 *     prefix          | bits | as many bytes as hold them |
 *     attribute       | flags | code | length, 1 or 2 | value |
 *     MP_REACH_NLRI   | AFI, 2 | SAFI | length | next hops | 0 | prefixes |
 *     MP_UNREACH_NLRI | AFI, 2 | SAFI | prefixes |
 */
import { concatBytes, type Family, familyOf, type Ip, ipBytes, u16 } from '@clarion/inet'
import { AFI, bytes16, bytes32, HEADER_BYTES, MAX_MESSAGE_BYTES, SAFI_UNICAST, twoOctetAs } from './fields.ts'
import { type Faulty, faulty } from './notification.ts'

/** An UPDATE whose parts stay undecoded. The speaker ignores received routes, so a bad attribute need not end the session. */
export interface Update {
  readonly type: 'update'
  readonly withdrawn: Uint8Array
  readonly attributes: Uint8Array
  readonly announced: Uint8Array
}

export interface Path {
  readonly family: Family
  /** The next hop, and optionally a second, link-local one (RFC 2545 §3). */
  readonly nextHops: readonly [Ip] | readonly [Ip, Ip]
  readonly asPath: readonly number[]
  readonly fourOctetAs: boolean
  readonly med: number | undefined
  readonly localPref: number | undefined
  /** A community has two numbers, a large one three. */
  readonly communities: readonly (readonly number[])[]
  readonly bandwidth: { readonly as: number; readonly bytesPerSecond: number } | undefined
}

/** Wraps encoded prefixes into an UPDATE that withdraws them, or announces them with fixed attributes. */
export type Envelope = (prefixes: Uint8Array) => Update

type Attribute = readonly [flags: number, code: number]
const EXTENDED_LENGTH = 0x10
const ORIGIN: Attribute = [0x40, 1]
const AS_PATH: Attribute = [0x40, 2]
const NEXT_HOP: Attribute = [0x40, 3]
const MULTI_EXIT_DISC: Attribute = [0x80, 4]
const LOCAL_PREF: Attribute = [0x40, 5]
const COMMUNITIES: Attribute = [0xc0, 8] // RFC 1997
const MP_REACH_NLRI: Attribute = [0x90, 14]
const MP_UNREACH_NLRI: Attribute = [0x90, 15]
const EXTENDED_COMMUNITIES: Attribute = [0xc0, 16] // RFC 4360
const AS4_PATH: Attribute = [0xc0, 17] // RFC 6793
const LARGE_COMMUNITY: Attribute = [0xc0, 32] // RFC 8092
const IGP = 0
const AS_SEQUENCE = 2
const LINK_BANDWIDTH = [0x00, 0x04] // draft-ietf-idr-link-bandwidth, the transitive form
const NONE = new Uint8Array(0)
const EMPTY: Update = { type: 'update', withdrawn: NONE, attributes: NONE, announced: NONE }

export function decodeUpdate(b: Uint8Array): Update | Faulty {
  const withdrawnEnd = 2 + u16(b, 0)
  const attributesEnd = withdrawnEnd + 2 + u16(b, withdrawnEnd)
  if (attributesEnd > b.length) return faulty('malformed attribute list')
  return {
    type: 'update',
    withdrawn: b.subarray(2, withdrawnEnd),
    attributes: b.subarray(withdrawnEnd + 2, attributesEnd),
    announced: b.subarray(attributesEnd),
  }
}

export function encodeUpdate({ withdrawn, attributes, announced }: Update): Uint8Array {
  const lengthOf = (part: Uint8Array) => Uint8Array.from(bytes16(part.length))
  return concatBytes(lengthOf(withdrawn), withdrawn, lengthOf(attributes), attributes, announced)
}

/** Returns the envelope that announces prefixes with this path. An IPv6 next hop needs MP_REACH_NLRI. */
export function announcement(path: Path): Envelope {
  const nextHops = path.nextHops.flatMap((ip) => [...ipBytes(ip)])
  const hasIpv4NextHop = familyOf(path.nextHops[0]) === 'ipv4'
  const attributes = encodeAttributes(path, hasIpv4NextHop ? nextHops : [])
  if (hasIpv4NextHop) return (announced) => ({ ...EMPTY, attributes, announced })
  const head = Uint8Array.of(...bytes16(AFI[path.family]), SAFI_UNICAST, nextHops.length, ...nextHops, 0)
  // RFC 7606 §5.1: the attribute with the prefixes comes first.
  return (prefixes) => ({ ...EMPTY, attributes: concatBytes(attribute(MP_REACH_NLRI, concatBytes(head, prefixes)), attributes) })
}

export function withdrawal(family: Family, extendedNextHop: boolean): Envelope {
  if (family === 'ipv4' && !extendedNextHop) return (withdrawn) => ({ ...EMPTY, withdrawn })
  const head = Uint8Array.of(...bytes16(AFI[family]), SAFI_UNICAST)
  return (prefixes) => ({ ...EMPTY, attributes: attribute(MP_UNREACH_NLRI, concatBytes(head, prefixes)) })
}

/** Returns the End-of-RIB marker, which is an empty withdrawal (RFC 4724 §2). */
export const endOfRib = (family: Family): Update => withdrawal(family, false)(NONE)

export const roomForPrefixes = (envelope: Envelope): number =>
  MAX_MESSAGE_BYTES - HEADER_BYTES - encodeUpdate(envelope(NONE)).length

export const prefixFamily = (prefix: string): Family => (prefix.includes(':') ? 'ipv6' : 'ipv4')

/** Packs prefixes, written as by `cidrText`, until the message is full. */
export function packUpdate(envelope: Envelope, prefixes: Iterable<string>): { update: Update; packed: readonly string[] } {
  const b = new Uint8Array(roomForPrefixes(envelope))
  const packed: string[] = []
  let at = 0
  for (const prefix of prefixes) {
    const slash = prefix.indexOf('/')
    const bits = Number(prefix.slice(slash + 1))
    const length = Math.ceil(bits / 8)
    if (at + 1 + length > b.length) break
    b[at] = bits
    b.set(ipBytes(prefix.slice(0, slash) as Ip).slice(0, length), at + 1)
    at += 1 + length
    packed.push(prefix)
  }
  return { update: envelope(b.subarray(0, at)), packed }
}

function encodeAttributes(path: Path, nextHop: readonly number[]): Uint8Array {
  const { asPath, med, localPref, bandwidth } = path
  const sequence = (encodeAs: (as: number) => number[]) =>
    asPath.length === 0 ? [] : [AS_SEQUENCE, asPath.length, ...asPath.flatMap(encodeAs)]
  const communities = (numbers: number) => path.communities.filter(({ length }) => length === numbers).flat()
  const ifAny = (kind: Attribute, value: readonly number[]) => (value.length === 0 ? NONE : attribute(kind, value))
  const needsAs4Path = !path.fourOctetAs && asPath.some((as) => as !== twoOctetAs(as))
  return concatBytes(
    attribute(ORIGIN, [IGP]),
    attribute(AS_PATH, sequence(path.fourOctetAs ? bytes32 : (as) => bytes16(twoOctetAs(as)))),
    ifAny(NEXT_HOP, nextHop),
    ifAny(MULTI_EXIT_DISC, med === undefined ? [] : bytes32(med)),
    ifAny(LOCAL_PREF, localPref === undefined ? [] : bytes32(localPref)),
    ifAny(COMMUNITIES, communities(2).flatMap(bytes16)),
    ifAny(EXTENDED_COMMUNITIES, bandwidth === undefined ? [] : encodeBandwidth(bandwidth)),
    ifAny(AS4_PATH, needsAs4Path ? sequence(bytes32) : []),
    ifAny(LARGE_COMMUNITY, communities(3).flatMap(bytes32)),
  )
}

function encodeBandwidth({ as, bytesPerSecond }: NonNullable<Path['bandwidth']>): number[] {
  const float = new DataView(new ArrayBuffer(4))
  float.setFloat32(0, bytesPerSecond)
  return [...LINK_BANDWIDTH, ...bytes16(twoOctetAs(as)), ...bytes32(float.getUint32(0))]
}

function attribute([flags, code]: Attribute, value: ArrayLike<number>): Uint8Array {
  const isExtended = (flags & EXTENDED_LENGTH) !== 0 || value.length > 0xff
  const head = isExtended ? [flags | EXTENDED_LENGTH, code, ...bytes16(value.length)] : [flags, code, value.length]
  return concatBytes(Uint8Array.from(head), Uint8Array.from(value))
}
