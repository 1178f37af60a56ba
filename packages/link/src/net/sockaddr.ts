import { MAC_LENGTH, type Mac, macBytes } from '@clarion/inet'

const LITTLE_ENDIAN = true

/**
 * struct sockaddr_ll, packet(7), up to the interface; bind does not read the rest.
 *
 *     0        2              4         8              20
 *     | family | protocol, BE | ifindex | not for bind |
 */
export function packetAddress(linkIndex: number, etherType: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(20))
  view.setUint16(0, 17, LITTLE_ENDIAN) // AF_PACKET
  view.setUint16(2, etherType)
  view.setInt32(4, linkIndex, LITTLE_ENDIAN)
  return new Uint8Array(view.buffer)
}

/**
 * struct packet_mreq, packet(7): a group membership of a link.
 *
 *     0         4      6        8
 *     | ifindex | type | length | address, 8 bytes |
 */
export function packetMembership(linkIndex: number, group: Mac): Uint8Array {
  const view = new DataView(new ArrayBuffer(16))
  view.setInt32(0, linkIndex, LITTLE_ENDIAN)
  view.setUint16(4, 0, LITTLE_ENDIAN) // PACKET_MR_MULTICAST
  view.setUint16(6, MAC_LENGTH, LITTLE_ENDIAN)
  const bytes = new Uint8Array(view.buffer)
  bytes.set(macBytes(group), 8)
  return bytes
}

/**
 * struct ipv6_mreq, ipv6(7): the group for solicitations of addresses that end in the last three bytes of `group` (33:33:ff:…).
 *
 *     0       16        20
 *     | group | ifindex |
 */
export function solicitedNodeMembership(linkIndex: number, group: Mac): Uint8Array {
  const bytes = new Uint8Array(20)
  bytes.set([0xff, 0x02]) // ff02::1:ffXX:XXXX, RFC 4291 §2.7.1
  bytes[11] = 1
  bytes.set(macBytes(group).subarray(2), 12)
  new DataView(bytes.buffer).setInt32(16, linkIndex, LITTLE_ENDIAN)
  return bytes
}

/** Returns the interface index of a sockaddr_ll. The kernel reports -1 once the interface is deleted. */
export function packetAddressLink(address: Uint8Array): number {
  return new DataView(address.buffer, address.byteOffset).getInt32(4, LITTLE_ENDIAN)
}

/**
 * struct sockaddr_nl, netlink(7). The kernel chooses the port.
 *
 *     0        2     4      8        12
 *     | family | pad | port | groups |
 */
export function netlinkAddress(groups: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(12))
  view.setUint16(0, 16, LITTLE_ENDIAN) // AF_NETLINK
  view.setUint32(8, groups, LITTLE_ENDIAN)
  return new Uint8Array(view.buffer)
}
