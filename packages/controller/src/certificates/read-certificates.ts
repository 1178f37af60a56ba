/** Parses the Secret with the webhooks' certificates: into a view for the rules of renewal, and into the key pair to serve. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { type CertificatesView, NO_CERTIFICATES, type Validity } from './rules/next-step.ts'

/** The entries of the Secret, each in PEM. */
export interface SecretTexts {
  readonly 'ca.crt': string
  readonly 'ca.key': string
  readonly 'tls.crt': string
  readonly 'tls.key': string
}

export interface Authority extends Validity {
  readonly pem: string
}

/** The certificate and key that the HTTPS server presents. */
export interface Served {
  readonly cert: string
  readonly key: string
}

export interface CertificatesRead {
  readonly view: CertificatesView
  /** The CAs of `view.authorities` in the same order, each with its PEM text. */
  readonly authorities: readonly Authority[]
  readonly served: Served | undefined
}

export const NOTHING_READ: CertificatesRead = { view: NO_CERTIFICATES, authorities: [], served: undefined }

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g
const MAX_AUTHORITIES = 16

/** Parses the Secret's entries. One that cannot be parsed counts as missing, so the leader replaces it. */
export function readCertificates(texts: Partial<SecretTexts>): CertificatesRead {
  const authorities = (texts['ca.crt']?.match(CERTIFICATE) ?? []).slice(0, MAX_AUTHORITIES).flatMap((pem) => {
    const certificate = certificateOf(pem)
    return certificate?.ca ? [{ certificate, pem: `${pem}\n`, ...validityOf(certificate) }] : []
  })
  const signer = keyOf(texts['ca.key'])
  const first = authorities[0]?.certificate
  const read = readServed(texts)
  const signedBy = authorities.findIndex(
    ({ certificate }) => read?.certificate.checkIssued(certificate) && read.certificate.verify(certificate.publicKey),
  )
  const leaf = read && {
    ...validityOf(read.certificate),
    names: namesOf(read.certificate),
    signedBy: signedBy < 0 ? undefined : signedBy,
  }
  return {
    view: {
      authorities: authorities.map(({ notBefore, notAfter }) => ({ notBefore, notAfter })),
      canSign: signer?.asymmetricKeyType === 'rsa' && first?.checkPrivateKey(signer) === true,
      leaf,
    },
    authorities: authorities.map(({ pem, notBefore, notAfter }) => ({ pem, notBefore, notAfter })),
    served: read?.served,
  }
}

/** Returns the server certificate with its key, or undefined if either cannot be parsed or they do not match. */
function readServed({
  'tls.crt': cert = '',
  'tls.key': key = '',
}: Partial<SecretTexts>): { readonly certificate: X509Certificate; readonly served: Served } | undefined {
  const certificate = certificateOf(cert)
  const privateKey = keyOf(key)
  return certificate && privateKey && certificate.checkPrivateKey(privateKey) ? { certificate, served: { cert, key } } : undefined
}

function certificateOf(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem)
  } catch {
    return undefined
  }
}

function keyOf(pem = ''): KeyObject | undefined {
  try {
    return createPrivateKey(pem)
  } catch {
    return undefined
  }
}

function validityOf({ validFromDate, validToDate }: X509Certificate): Validity {
  return { notBefore: validFromDate.getTime(), notAfter: validToDate.getTime() }
}

function namesOf({ subjectAltName = '' }: X509Certificate): readonly string[] {
  return [...subjectAltName.matchAll(/DNS:([^,\s]+)/g)].map(([, name = '']) => name)
}
