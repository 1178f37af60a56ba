/**
 * A self-signed certificate, for a server whose clients do not check it (RFC 5280; DER is X.690). Fifty lines replace a library that every
 * speaker would load.
 *
 *     Certificate = SEQUENCE { tbsCertificate, signatureAlgorithm, signature }
 *     tbsCertificate = SEQUENCE { [0] version, serial, algorithm, issuer, validity, subject, publicKey, [3] extensions }
 */
import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto'
import type { KeyPair } from '../http/key-pair-files.ts'

const YEAR_MS = 365 * 86_400_000
const SKEW_MS = 3_600_000 // for clients whose clock is behind

const INTEGER = 0x02
const BIT_STRING = 0x03
const OCTET_STRING = 0x04
const UTF8_STRING = 0x0c
const GENERALIZED_TIME = 0x18
const SEQUENCE = 0x30
const SET = 0x31
const DNS_NAME = 0x82 // [2] of GeneralName
const VERSION_3 = Buffer.from('a003020102', 'hex')
const ECDSA_WITH_SHA256 = Buffer.from('300a06082a8648ce3d040302', 'hex') // RFC 5758 §3.2
const COMMON_NAME = Buffer.from('0603550403', 'hex') // 2.5.4.3
const SUBJECT_ALT_NAME = Buffer.from('0603551d11', 'hex') // 2.5.29.17

/** Encodes one DER value: its tag, its length and its content. */
function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  return Buffer.concat([Buffer.from([tag, ...derLength(body.length)]), body])
}

/** From 128 on, a length is preceded by 0x80 plus the number of its bytes. */
function derLength(length: number): readonly number[] {
  if (length < 0x80) return [length]
  if (length < 0x100) return [0x81, length]
  return [0x82, length >> 8, length & 0xff]
}

const derTime = (ms: number) => der(GENERALIZED_TIME, Buffer.from(`${new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, '')}`))
const derBitString = (bytes: Uint8Array) => der(BIT_STRING, Buffer.from([0]), bytes)

/**
 * Creates a key and its certificate, which lasts ten years because it is not renewed while the process runs. `now` is epoch
 * milliseconds.
 */
export function selfSigned(name: string, now: number): KeyPair {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const serial = randomBytes(16)
  serial[0] = 1 // positive, and no leading zero
  const distinguishedName = der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(UTF8_STRING, Buffer.from(name)))))
  const altNameExtension = der(SEQUENCE, SUBJECT_ALT_NAME, der(OCTET_STRING, der(SEQUENCE, der(DNS_NAME, Buffer.from(name)))))
  const tbsCertificate = der(
    SEQUENCE,
    VERSION_3,
    der(INTEGER, serial),
    ECDSA_WITH_SHA256,
    distinguishedName,
    der(SEQUENCE, derTime(now - SKEW_MS), derTime(now + 10 * YEAR_MS)),
    distinguishedName,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, der(SEQUENCE, altNameExtension)),
  )
  const certificate = der(SEQUENCE, tbsCertificate, ECDSA_WITH_SHA256, derBitString(sign('sha256', tbsCertificate, privateKey)))
  return { cert: pem('CERTIFICATE', certificate), key: pkcs8(privateKey) }
}

const pem = (label: string, bytes: Buffer): string =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`

const pkcs8 = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString()
