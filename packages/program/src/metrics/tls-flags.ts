/**
 * The `--tls-*` flags. As in MetalLB, they take the names of Go's crypto/tls, and curves by number. This file translates them to
 * Node's names.
 */
import type { SecureVersion } from 'node:tls'
import { type Flag, FlagRefused, oneOf } from '../process/flags.ts'

// Each list of Node's names is in the same order as its GO_ list.
const AEAD = ['AES128-GCM-SHA256', 'AES256-GCM-SHA384', 'CHACHA20-POLY1305'] as const
const GO_AEAD = ['AES_128_GCM_SHA256', 'AES_256_GCM_SHA384', 'CHACHA20_POLY1305_SHA256'] as const
const CBC = ['AES128-SHA', 'AES256-SHA', 'AES128-SHA256'] as const
const GO_CBC = ['AES_128_CBC_SHA', 'AES_256_CBC_SHA', 'AES_128_CBC_SHA256'] as const

/** Maps Go's names of the TLS 1.2 cipher suites to Node's. */
const CIPHERS: ReadonlyMap<string, string> = new Map(
  ['ECDSA', 'RSA'].flatMap((signature) =>
    [...GO_AEAD, ...GO_CBC].map((goName, i) => [
      `TLS_ECDHE_${signature}_WITH_${goName}`,
      `ECDHE-${signature}-${[...AEAD, ...CBC][i]}`,
    ]),
  ),
)
/** The flag accepts the cipher suites of TLS 1.3 but ignores them. They are always enabled, as in Go. */
const TLS13_CIPHERS = GO_AEAD.map((name) => `TLS_${name}`)

/** Maps Go's CurveIDs, which are IANA's numbers of the groups (RFC 8446 §4.2.7), to Node's names. */
const CURVES: ReadonlyMap<string, string> = new Map([
  ['23', 'prime256v1'],
  ['24', 'secp384r1'],
  ['25', 'secp521r1'],
  ['29', 'X25519'],
  ['4588', 'X25519MLKEM768'],
])

const VERSIONS = { VersionTLS12: 'TLSv1.2', VersionTLS13: 'TLSv1.3' } as const

/** Returns a parser that translates a comma-separated list to Node's names, and skips the `ignored` words. */
const listParser =
  (nodeNames: ReadonlyMap<string, string>, ignored: readonly string[] = []) =>
  (value: string): readonly string[] => {
    const words = value.split(',').map((word) => word.trim())
    return words
      .filter((word) => !ignored.includes(word))
      .map((word) => {
        const name = nodeNames.get(word)
        if (name === undefined) throw new FlagRefused(`must be a list of ${[...nodeNames.keys()].join(', ')}`)
        return name
      })
  }

const parseVersion = oneOf('VersionTLS12', 'VersionTLS13')
const DEFAULT_MIN_VERSION = 'VersionTLS13'

export const TLS_FLAGS = {
  'tls-min-version': {
    default: DEFAULT_MIN_VERSION,
    parse: (value) => (value === '' ? DEFAULT_MIN_VERSION : parseVersion(value)),
    about: 'lowest version of TLS: VersionTLS12 or VersionTLS13',
  } as Flag<'VersionTLS12' | 'VersionTLS13'>,
  'tls-cipher-suites': {
    default: [],
    parse: listParser(CIPHERS, ['', ...TLS13_CIPHERS]),
    about: 'cipher suites of TLS 1.2, separated by commas',
  } as Flag<readonly string[]>,
  'tls-curve-preferences': {
    default: [],
    parse: listParser(CURVES, ['']),
    about: 'numbers of key exchange groups, separated by commas',
  } as Flag<readonly string[]>,
}

export interface TlsValues {
  readonly 'tls-min-version': 'VersionTLS12' | 'VersionTLS13'
  readonly 'tls-cipher-suites': readonly string[]
  readonly 'tls-curve-preferences': readonly string[]
}

/** The options for `createServer` of node:https. */
export interface TlsOptions {
  readonly minVersion: SecureVersion
  readonly ciphers?: string
  readonly ecdhCurve?: string
}

export function tlsOptions(values: TlsValues): TlsOptions {
  const ciphers = values['tls-cipher-suites'].join(':')
  const curves = values['tls-curve-preferences'].join(':')
  return {
    minVersion: VERSIONS[values['tls-min-version']],
    ...(ciphers === '' ? {} : { ciphers }),
    ...(curves === '' ? {} : { ecdhCurve: curves }),
  }
}

/** Returns an error message if the TLS flags contradict each other. */
export const tlsRefusal = (values: TlsValues): string | undefined =>
  values['tls-cipher-suites'].length > 0 && values['tls-min-version'] === 'VersionTLS13'
    ? 'flag --tls-cipher-suites: needs --tls-min-version=VersionTLS12, because TLS 1.3 has fixed cipher suites'
    : undefined
