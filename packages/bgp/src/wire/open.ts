/**
 * The body of an OPEN, RFC 4271 §4.2, with capabilities (RFC 5492).
 *
 *     0         1    3           5            9        10
 *     | version | AS | hold time | identifier | length | parameters: | 2 | length | capabilities: | code | length | value | … |
 */
import { type Family, type Ip, ipBytes, ipv4At, isDrop, startsWith, u8, u16, u32 } from '@clarion/inet'
import { AFI, bytes16, bytes32, SAFI_UNICAST, twoOctetAs, unicastFamily } from './fields.ts'
import { type Faulty, faulty } from './notification.ts'

export interface Open {
  readonly type: 'open'
  readonly as: number
  readonly holdSeconds: number
  readonly identifier: Ip
  readonly families: readonly Family[]
  readonly routeRefresh: boolean
  readonly fourOctetAs: boolean
  /** IPv4 routes may have IPv6 next hops. */
  readonly extendedNextHop: boolean
  readonly gracefulRestart: { readonly restarted: boolean; readonly seconds: number } | undefined
}

const VERSION = 4
const CAPABILITIES = 2
const EXTENDED_PARAMETERS = 255 // RFC 9072
const MULTIPROTOCOL = 1 // RFC 4760
const ROUTE_REFRESH = 2 // RFC 2918
const EXTENDED_NEXT_HOP = 5 // RFC 8950
const GRACEFUL_RESTART = 64 // RFC 4724
const FOUR_OCTET_AS = 65 // RFC 6793
const IPV4_VIA_IPV6 = [0, 1, 0, 1, 0, 2] // AFI, SAFI, AFI of the next hop
const RESTARTED = 0x8000
const FORWARDING = 0x80

export function encodeOpen(open: Open): Uint8Array {
  const capability = (code: number, value: readonly number[]) => [code, value.length, ...value]
  const capabilities = open.families.flatMap((family) => capability(MULTIPROTOCOL, [...bytes16(AFI[family]), 0, SAFI_UNICAST]))
  if (open.routeRefresh) capabilities.push(...capability(ROUTE_REFRESH, []))
  if (open.extendedNextHop) capabilities.push(...capability(EXTENDED_NEXT_HOP, IPV4_VIA_IPV6))
  if (open.fourOctetAs) capabilities.push(...capability(FOUR_OCTET_AS, bytes32(open.as)))
  if (open.gracefulRestart) capabilities.push(...capability(GRACEFUL_RESTART, encodeRestart(open.gracefulRestart, open.families)))
  const fixed = [VERSION, ...bytes16(twoOctetAs(open.as)), ...bytes16(open.holdSeconds), ...ipBytes(open.identifier)]
  return Uint8Array.from([...fixed, capabilities.length + 2, CAPABILITIES, capabilities.length, ...capabilities])
}

/**
 * Encodes the capability for graceful restart. The Forwarding State bit is set, because the kernel forwards without the speaker.
 * The N bit (RFC 8538) is not: with it FRR takes an expired hold timer for a restart, and keeps the routes of a dead node.
 */
const encodeRestart = ({ restarted, seconds }: NonNullable<Open['gracefulRestart']>, families: readonly Family[]) => [
  ...bytes16((restarted ? RESTARTED : 0) | seconds),
  ...families.flatMap((family) => [...bytes16(AFI[family]), SAFI_UNICAST, FORWARDING]),
]

export function decodeOpen(b: Uint8Array): Open | Faulty {
  if (u8(b, 0) !== VERSION) return faulty('unsupported version number', bytes16(VERSION))
  const capabilities = decodeCapabilities(b.subarray(9))
  if (isDrop(capabilities)) return capabilities
  const valuesOf = (code: number) => capabilities.filter(({ type }) => type === code).map(({ value }) => value)
  const [as] = valuesOf(FOUR_OCTET_AS)
  if (as !== undefined && as.length !== 4) return faulty('OPEN message error')
  const [restart] = valuesOf(GRACEFUL_RESTART)
  const protocols = valuesOf(MULTIPROTOCOL)
  return {
    type: 'open',
    as: as === undefined ? u16(b, 1) : u32(as, 0),
    holdSeconds: u16(b, 3),
    identifier: ipv4At(b, 5),
    families: protocols.length === 0 ? ['ipv4'] : protocols.flatMap((value) => unicastFamily(u16(value, 0), u8(value, 3)) ?? []),
    routeRefresh: valuesOf(ROUTE_REFRESH).length > 0,
    fourOctetAs: as !== undefined,
    extendedNextHop: valuesOf(EXTENDED_NEXT_HOP).some(listsIpv4ViaIpv6),
    gracefulRestart: restart && { restarted: (u16(restart, 0) & RESTARTED) !== 0, seconds: u16(restart, 0) & 0xfff },
  }
}

const listsIpv4ViaIpv6 = (b: Uint8Array): boolean =>
  b.some((_, at) => at % IPV4_VIA_IPV6.length === 0 && startsWith(b.subarray(at), IPV4_VIA_IPV6))

interface Tlv {
  readonly type: number
  readonly value: Uint8Array
}

/** `b` begins with the length of the parameters. */
function decodeCapabilities(b: Uint8Array): readonly Tlv[] | Faulty {
  const isExtended = u8(b, 0) > 0 && u8(b, 1) === EXTENDED_PARAMETERS
  const [start, length] = isExtended ? [4, u16(b, 2)] : [1, u8(b, 0)]
  const parameters = start + length === b.length ? splitTlvs(b.subarray(start), isExtended ? 2 : 1) : undefined
  if (parameters === undefined) return faulty('OPEN message error')
  if (parameters.some(({ type }) => type !== CAPABILITIES)) return faulty('unsupported optional parameter')
  const capabilities = parameters.flatMap(({ value }) => splitTlvs(value, 1))
  return capabilities.every((capability) => capability !== undefined) ? capabilities : faulty('OPEN message error')
}

function splitTlvs(b: Uint8Array, lengthBytes: 1 | 2): Tlv[] | undefined {
  const tlvs: Tlv[] = []
  for (let at = 0; at < b.length; ) {
    const start = at + 1 + lengthBytes
    const end = start + (lengthBytes === 1 ? u8(b, at + 1) : u16(b, at + 1))
    if (end > b.length) return undefined
    tlvs.push({ type: u8(b, at), value: b.subarray(start, end) })
    at = end
  }
  return tlvs
}
