/** Turns certificate and TLS errors into messages for operators. OpenSSL's own messages are cluttered with its source locations. */
import { X509Certificate } from 'node:crypto'
import { codeOf, messageOf } from '@clarion/program/error-of'

const UNTRUSTED = 'the certificate of the server is not signed by the certificate-authority that is configured'

const MESSAGES_BY_CODE = new Map([
  ['SELF_SIGNED_CERT_IN_CHAIN', UNTRUSTED],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', UNTRUSTED],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', UNTRUSTED],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', UNTRUSTED],
  ['UNABLE_TO_GET_ISSUER_CERT', UNTRUSTED],
  ['CERT_SIGNATURE_FAILURE', UNTRUSTED],
  ['CERT_HAS_EXPIRED', 'the certificate of the server has expired: compare the clocks'],
  ['CERT_NOT_YET_VALID', 'the certificate of the server is not valid yet: compare the clocks'],
])

/** Captures REASON in `error:CODE:LIBRARY:FUNCTION:REASON:FILE:LINE:`. */
const OPENSSL_ERROR = /error:[0-9A-F]{8}:[^:]*:[^:]*:([^:]+):/
/** Node's advice is cut from the message, because it names a Node option that users of Clarion cannot pass. */
const ADVICE_OF_NODE = /; if the root CA is installed locally.*/

/** Describes why a connection failed. */
export function connectionFault(error: unknown): string {
  const ownMessage = MESSAGES_BY_CODE.get(codeOf(error) ?? '')
  if (ownMessage !== undefined) return ownMessage
  const message = messageOf(error).replace(ADVICE_OF_NODE, '')
  const [, reason] = OPENSSL_ERROR.exec(message) ?? []
  if (reason === 'wrong version number') return 'the server does not speak TLS there: its URL may begin with http:'
  return reason === undefined ? message : `TLS failed: ${reason}`
}

/**
 * Returns a message if the client certificate has expired. That is a likely cause of a 401, because K3s and kubeadm issue
 * certificates for one year. `now` is milliseconds since the epoch.
 */
export function expiredCertificate(pem: string | undefined, now: number): string | undefined {
  if (pem === undefined) return undefined
  try {
    const { validTo } = new X509Certificate(pem)
    const expiresAt = Date.parse(validTo)
    return expiresAt < now ? `the client certificate expired on ${new Date(expiresAt).toISOString().slice(0, 10)}` : undefined
  } catch {
    // An unparsable certificate adds nothing to the server's own message.
    return undefined
  }
}
