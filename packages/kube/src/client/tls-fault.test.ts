import { expect, test } from '@jest/globals'
import { connectionFault, expiredCertificate } from './tls-fault.ts'

/** Made for this test; it ends on 2027-12-23. */
const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBLjCB4aADAgECAhQUeCH8jRBwgkM0L503sPRLzA24FjAFBgMrZXAwDTELMAkG
A1UEAwwCbWUwHhcNMjYxMjIzMTcwMzI4WhcNMjcxMjIzMTcwMzI4WjANMQswCQYD
VQQDDAJtZTAqMAUGAytlcAMhAEFcIV59D8qhbHlXTre/d/Ua+WKvDsq0c290KirV
VEdDo1MwUTAdBgNVHQ4EFgQU68Fw4a4pWku06OhxMEHEoXrnqf0wHwYDVR0jBBgw
FoAU68Fw4a4pWku06OhxMEHEoXrnqf0wDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
QQA/EC8YtGOI6YiG2t6glcp5fEalWVC6lAXR81N+Ip1cMP66BP/KjCufFjcTj2yu
Y7eTOs4hcTNikHjbfen1sLcN
-----END CERTIFICATE-----
`

const openssl = (reason: string) =>
  `write EPROTO 401D6C196E7F0000:error:0A00010B:SSL routines:tls_validate_record_header:${reason}:../deps/openssl/tlsany_meth.c:77:\n`

test.each([
  [
    { code: 'SELF_SIGNED_CERT_IN_CHAIN', message: 'self-signed certificate in certificate chain' },
    'is not signed by the certificate-authority',
  ],
  [
    { code: 'CERT_HAS_EXPIRED', message: 'certificate has expired' },
    'the certificate of the server has expired: compare the clocks',
  ],
  [{ message: 'no issuer; if the root CA is installed locally, try running Node.js with --use-system-ca' }, /^no issuer$/],
  [{ code: 'EPROTO', message: openssl('wrong version number') }, 'the server does not speak TLS there'],
  [{ code: 'EPROTO', message: openssl('tlsv1 alert unknown ca') }, /^TLS failed: tlsv1 alert unknown ca$/],
  [{ code: 'ECONNREFUSED', message: 'connect ECONNREFUSED 192.0.2.1:6443' }, /^connect ECONNREFUSED 192\.0\.2\.1:6443$/],
])('%j', (error, message) => {
  expect(connectionFault(error)).toMatch(message)
})

test('a refused client learns that its certificate has expired', () => {
  const end = Date.parse('2027-12-23T23:59:59Z')
  expect(expiredCertificate(CERTIFICATE, end)).toBe('the client certificate expired on 2027-12-23')
  expect(expiredCertificate(CERTIFICATE, end - 86_400_000)).toBeUndefined()
  expect(expiredCertificate('no certificate', end)).toBeUndefined()
  expect(expiredCertificate(undefined, end)).toBeUndefined()
})

test('a name with several addresses has the reason of each', () => {
  const error = new AggregateError([
    new Error('connect ETIMEDOUT 192.0.2.1:6443'),
    new Error('connect ENETUNREACH 2001:db8::1:6443'),
  ])
  expect(connectionFault(error)).toBe('connect ETIMEDOUT 192.0.2.1:6443, connect ENETUNREACH 2001:db8::1:6443')
})
