/**
 * IPv4 and IPv6 addresses, CIDRs, ranges, MAC addresses, and byte helpers for the codecs. An address is passed around as its
 * canonical string, so that `===` compares it, and arithmetic is done on integers. ipaddr.js parses text, behind a check that
 * accepts exactly what Go's net package accepts, because existing MetalLB configurations rely on that.
 *
 * The package does not depend on sockets, Kubernetes or Node.js.
 */
export type * from './address.ts'
export * from './bytes.ts'
export * from './cidr.ts'
export * from './drop.ts'
export * from './ip.ts'
export { ipv4At, ipv4Int, ipv4Text } from './ipv4.ts'
export { putIpv6 } from './ipv6.ts'
export * from './mac.ts'
export * from './range.ts'
