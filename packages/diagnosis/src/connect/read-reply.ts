/** Tells from the first bytes of a reply whether the server speaks the protocol of the request. An error in that protocol is a reply too. */

/** The protocol of a test request. `none` sends no data, and half-closes the connection. */
export type Request = 'http' | 'tls' | 'dns' | 'none'

/**
 * The outcomes after the handshake, from worst to best. `plain HTTP` is an HTTP reply to a TLS request. `acknowledged` means that
 * the server received our half-close. That is `unknown` where /proc/net/tcp does not show it, as outside Linux.
 */
export const REPLIES = ['plain HTTP', 'wrong protocol', 'silent', 'hung up', 'unknown', 'acknowledged', 'replied'] as const
export type Reply = (typeof REPLIES)[number]

export interface ParsedReply {
  readonly reply: Reply
  /** The DNS response code. Every code counts as a reply, even REFUSED, which an authoritative server rightly sends. */
  readonly dnsCode?: string
}

/** A query for the A record of `localhost` without recursion (RFC 1035 §4.1). A server needs no other server to answer or refuse it. */
export const DNS_QUERY = Buffer.concat([
  Buffer.from('c1a000000001000000000000', 'hex'),
  Buffer.from('\x09localhost\0\0\x01\0\x01'),
])
/** This many bytes of a reply are enough to tell the protocols apart. */
export const PROTOCOL_PREFIX_BYTES = 6

const DNS_CODES = ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'] // RFC 1035 §4.1.1
// These two patterns match the first bytes of a reply, in hexadecimal.
const TLS_RECORD = /^1[56]03/ // an alert or a handshake, RFC 8446 §5.1
const HTTP2_FRAME = /^00....0[47]/ // SETTINGS or GOAWAY, as a gRPC server sends, RFC 9113 §4.1
/** Go's server, and so most ingress controllers, say in plain text that they expected TLS. */
const EXPECTS_TLS = 'HTTP request to an HTTPS server'

export function readTcpReply(request: Request, bytes: Buffer): ParsedReply {
  if (request === 'none') return { reply: 'replied' }
  // Over TCP, two bytes with the length precede a DNS message.
  if (request === 'dns') return readDnsReply(bytes.subarray(2))
  const start = bytes.toString('hex', 0, PROTOCOL_PREFIX_BYTES)
  const isHttp = bytes.toString('latin1', 0, 5) === 'HTTP/' || HTTP2_FRAME.test(start)
  if (request === 'tls' && isHttp) return { reply: 'plain HTTP' }
  const matchesRequest = request === 'tls' ? TLS_RECORD.test(start) : isHttp && !bytes.includes(EXPECTS_TLS)
  return { reply: matchesRequest ? 'replied' : 'wrong protocol' }
}

export function readDnsReply(bytes: Buffer): ParsedReply {
  // A response has the ID of our query, and the QR bit set.
  const isResponse = bytes.length >= 4 && bytes.readUInt16BE() === DNS_QUERY.readUInt16BE() && bytes.readUInt8(2) >= 0x80
  if (!isResponse) return { reply: 'wrong protocol' }
  const code = bytes.readUInt8(3) & 0x0f
  return { reply: 'replied', dnsCode: DNS_CODES[code] ?? `${code}` }
}
