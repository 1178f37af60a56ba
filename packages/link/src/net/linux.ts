/**
 * Linux's constants for calls of the addon. They are the same on x64 and arm64 (bits/socket.h, asm-generic/socket.h,
 * linux/if_packet.h, linux/in6.h, linux/netlink.h).
 */
export const AF_INET6 = 10
export const AF_NETLINK = 16
export const AF_PACKET = 17
export const SOCK_DGRAM = 2
export const SOCK_RAW = 3
export const NETLINK_ROUTE = 0

export const SOL_SOCKET = 1
export const SO_RCVBUF = 8
export const SO_TIMESTAMPNS = 35

export const SOL_PACKET = 263
export const PACKET_ADD_MEMBERSHIP = 1
export const PACKET_DROP_MEMBERSHIP = 2
export const PACKET_STATISTICS = 6
export const PACKET_AUXDATA = 8

export const SOL_IPV6 = 41
export const IPV6_JOIN_GROUP = 20
export const IPV6_LEAVE_GROUP = 21
export const SO_PRIORITY = 12
/** The highest priority that needs no capability. */
export const TC_PRIO_INTERACTIVE = 6
