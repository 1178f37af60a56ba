import { equalBytes, u8 } from '@clarion/inet'

/** Why a socket dropped a frame. The socket reports these to its `onDrop`. */
export type FrameDrop =
  | 'frame-on-other-link' // sll_ifindex is not the bound link (VLAN children and macvlans leak into the parent's socket)
  | 'frame-sent-by-us' // PACKET_OUTGOING, or our own MAC as source: a hairpin or a loop sent it back
  | 'frame-vlan-tagged'
  | 'frame-too-old' // older than the socket's limit, by its kernel timestamp
  | 'frame-not-matched' // none of the matched bytes is in the set
  | 'frame-truncated'

/** linux/if_packet.h: the kernel's value for a frame's direction. */
export const PACKET_HOST = 0
export const PACKET_OTHERHOST = 3
export const PACKET_OUTGOING = 4

/** A received frame with the kernel's metadata. */
export interface FrameFacts {
  readonly bytes: Uint8Array
  readonly truncated: boolean
  readonly linkIndex: number
  readonly packetType: number
  readonly vlan: number | undefined
  readonly ageMicros: number
}

/** The link and the age limit of the receiving socket. */
export interface FrameTerms {
  readonly linkIndex: number
  readonly mac: Uint8Array
  readonly maxAgeMicros: number
}

/** The first reason to drop a frame, or undefined. */
export function frameDrop(frame: FrameFacts, terms: FrameTerms): FrameDrop | undefined {
  if (frame.linkIndex !== terms.linkIndex) return 'frame-on-other-link'
  if (frame.packetType === PACKET_OUTGOING || equalBytes(frame.bytes.subarray(6, 12), terms.mac)) return 'frame-sent-by-us'
  if (isTagged(frame, terms.mac)) return 'frame-vlan-tagged'
  if (frame.truncated) return 'frame-truncated'
  return frame.ageMicros > terms.maxAgeMicros ? 'frame-too-old' : undefined
}

/**
 * A tag of VLAN 0 only carries a priority. Sockets of a single EtherType never see other tags: if the VLAN has no interface, the kernel
 * removes the tag and marks the frame as another host's (net/core/dev.c, check_vlan_id). So a frame for all hosts, or for this very MAC,
 * with that mark has lost a tag.
 */
function isTagged({ bytes, packetType, vlan }: FrameFacts, mac: Uint8Array): boolean {
  if (vlan !== undefined && vlan !== 0) return true
  if (packetType !== PACKET_OTHERHOST) return false
  const toGroup = (u8(bytes, 0) & 1) === 1 // IEEE 802 §8.2: the I/G bit
  return toGroup || equalBytes(bytes.subarray(0, 6), mac)
}
