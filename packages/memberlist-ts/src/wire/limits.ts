/** Sizes and limits (PROTOCOL.md#sizes, PROTOCOL.md#limits). In bytes by default. */
export const UDP_BUFFER_SIZE = 1400 // target size of a packet that we send, no limit on receipt
export const COMPOUND_HEADER = 2 // type and count
export const PART_OVERHEAD = 2 // length of one part in the table
export const USER_BROADCAST_OVERHEAD = 3 // PART_OVERHEAD and the type byte
export const MAX_META = 512
export const MAX_NAME = 255
export const MAX_DATAGRAM = 65_507 // IPv4. Nothing here uses it, but it is a released export.
export const MAX_PARTS_SENT = 127 // v0.2.x counts the length table in 8 bits and splits more parts wrongly
export const MAX_PART = 65_535

export const MAX_NESTING = 4 // compound and compress around one message
export const MAX_PACKET_DECOMPRESSED = 1_048_576 // for all parts of one packet together
export const MAX_PACKET_PARTS = 4096 // our own limit: one compound has at most 255 parts, but nesting multiplies that
export const MAX_STREAM_DECOMPRESSED = 41_943_040

export const MAX_STREAM_BODY = 20_971_520 // sealed frame, user state, user message
export const MAX_STREAM_PLAIN = MAX_STREAM_BODY + 65_536 // plaintext buffered for one message: a body and its headers
export const MAX_PUSH_PULL_NODES = 1_048_576

export const MAX_MSGPACK_DEPTH = 16
export const MAX_MSGPACK_ITEMS = 4096 // our own limit for one struct, which is parsed again while it is incomplete
