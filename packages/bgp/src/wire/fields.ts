/** The fields that several messages have. */
import type { Family } from '@clarion/inet'

export const HEADER_BYTES = 19
export const MAX_MESSAGE_BYTES = 4_096
export const FAMILIES: readonly Family[] = ['ipv4', 'ipv6']
export const AFI: Readonly<Record<Family, number>> = { ipv4: 1, ipv6: 2 }
export const SAFI_UNICAST = 1
const AS_TRANS = 23_456 // RFC 6793 §9

export const unicastFamily = (afi: number, safi: number): Family | undefined =>
  safi === SAFI_UNICAST ? FAMILIES.find((family) => AFI[family] === afi) : undefined

export const twoOctetAs = (as: number): number => (as > 0xffff ? AS_TRANS : as)

export const bytes16 = (value: number): number[] => [(value >>> 8) & 0xff, value & 0xff]
export const bytes32 = (value: number): number[] => [...bytes16(value >>> 16), ...bytes16(value)]
