/**
 * The wire format of hashicorp/memberlist, as PROTOCOL.md describes it: packets and streams, with their messages, label,
 * encryption, checksum and compression. Ciphers and nonces come in as arguments. rules/ interprets the messages, and checks their
 * addresses, versions and names.
 */
export * from './byte-string.ts'
export { decodeMessage, encodeMessage, type Transport } from './codec.ts'
export type * from './drop.ts'
export * from './limits.ts'
export type * from './message.ts'
export { deriveGossipKey } from './metallb-key.ts'
export { type DecodedPacket, decodePacket, encodePacket, type PacketOptions, packetOverhead } from './packet.ts'
export type { Aead, Sealing } from './sealing.ts'
export { type DecodedStream, decodeStream, encodeStream, type StreamReading } from './stream.ts'
export type { StreamPlace } from './stream-end.ts'
