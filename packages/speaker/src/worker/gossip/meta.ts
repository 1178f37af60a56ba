/**
 * A speaker's metadata in gossip. MetalLB's speakers and release 0.1 have none, and release 0.2 has the first byte. Readers skip bytes
 * that they do not know. Go members process all Services when it changes, so it leaves out what changes often, such as carriers.
 *
 *     0       1       2        8           12
 *     | flags | cards | MAC, 6 | subnet, 4 | MAC, 6 | subnet, 4 | … | a bit for each card without IPv6, 2 |
 */
import { createHash } from 'node:crypto'
import { cidrOf, familyOf, ipToInt, MAC_LENGTH, type Mac, macAt, macBytes, putU16, putU32, u16, u32 } from '@clarion/inet'
import { type Link, lacksIpv6 } from '@clarion/link/rules'

const SENDS_HEARTBEATS = 1
const KNOWS_PREFERENCES = 2
const KNOWS_TERMINATING = 4
const HEADER = 2
const NIC_BYTES = MAC_LENGTH + 4
const BITS = 2
const MAX_NICS = 8 * BITS
export const NO_SUBNET = 0

export interface SpeakerMeta {
  readonly sendsHeartbeats: boolean
  /** It follows preferredNodeSelectors while all members do. */
  readonly knowsPreferences: boolean
  /** It prefers nodes with a ready pod while all members with heartbeats do. */
  readonly knowsTerminating: boolean
  readonly nics: readonly Nic[]
}

/** A link on which the speaker may answer. */
export interface Nic {
  readonly mac: Mac
  /** A hash of the network of its first address. */
  readonly subnet: number
  /** Releases before 0.5 do not say it. */
  readonly lacksIpv6: boolean
}

export function encodeMeta({ sendsHeartbeats, nics }: Pick<SpeakerMeta, 'sendsHeartbeats' | 'nics'>): Uint8Array {
  const b = new Uint8Array(HEADER + nics.length * NIC_BYTES + BITS)
  b.set([KNOWS_PREFERENCES | KNOWS_TERMINATING | (sendsHeartbeats ? SENDS_HEARTBEATS : 0), nics.length])
  for (const [i, { mac, subnet }] of nics.entries()) {
    b.set(macBytes(mac), HEADER + i * NIC_BYTES)
    putU32(b, HEADER + i * NIC_BYTES + MAC_LENGTH, subnet)
  }
  const bits = nics.reduce((sum, nic, i) => sum | (Number(nic.lacksIpv6) << i), 0)
  putU16(b, b.length - BITS, bits)
  return b
}

export function decodeMeta(b: Uint8Array): SpeakerMeta {
  const [flags = 0, count = 0] = b
  const nics: Nic[] = []
  const bits = u16(b, HEADER + count * NIC_BYTES)
  for (let at = HEADER; nics.length < count && at + NIC_BYTES <= b.length; at += NIC_BYTES)
    nics.push({ mac: macAt(b, at), subnet: u32(b, at + MAC_LENGTH), lacksIpv6: ((bits >> nics.length) & 1) === 1 })
  return {
    sendsHeartbeats: (flags & SENDS_HEARTBEATS) !== 0,
    knowsPreferences: (flags & KNOWS_PREFERENCES) !== 0,
    knowsTerminating: (flags & KNOWS_TERMINATING) !== 0,
    nics,
  }
}

/** Links with an address come first: the others may be devices of pods, which come and go. */
export function nicsOf(links: readonly Link[]): readonly Nic[] {
  const nics = links.map((link) => ({ mac: link.mac, subnet: subnetOf(link), lacksIpv6: lacksIpv6(link) }))
  return nics.sort((a, b) => Number(a.subnet === NO_SUBNET) - Number(b.subnet === NO_SUBNET)).slice(0, MAX_NICS)
}

export function subnetOf({ addresses }: Link): number {
  const first = addresses.find(({ ip }) => !ip.startsWith('fe80:'))
  if (first === undefined) return NO_SUBNET
  const network = cidrOf(familyOf(first.ip), ipToInt(first.ip), first.prefixLength)
  return createHash('sha256').update(`${network.first}/${first.prefixLength}`).digest().readUInt32BE()
}
