/** TLS options that make Node accept the same server certificates as kubectl. OpenSSL and Node do all the verifying. */
import { isIP } from 'node:net'
import { type ConnectionOptions, checkServerIdentity } from 'node:tls'
import type { Tls } from './kubeconfig/connection.ts'
import { hostOf } from './link.ts'

export type TlsOptions = Tls & Pick<ConnectionOptions, 'allowPartialTrustChain' | 'checkServerIdentity'>

export function tlsOptionsFor(server: URL, tls: Tls): TlsOptions {
  const name = expectedName(server, tls)
  return {
    ...tls,
    // Each certificate of a configured bundle is trusted, even if the root that has signed it is missing.
    allowPartialTrustChain: tls.ca !== undefined,
    // An IP is not allowed in SNI. With an empty name Node sends no SNI, and checks the certificate against the host.
    servername: isIP(name) === 0 ? name : '',
    // A `tls-server-name` can be another IP than the host. Other callers keep Node's own check, or its agents would reuse no socket.
    ...(tls.servername !== undefined && { checkServerIdentity: checkIdentityOf(name) }),
  }
}

/**
 * The options for a connection through a proxy. Its socket lacks the server's host, so Node would check an IP's certificate
 * against `localhost`.
 */
export function tlsOptionsInTunnel(server: URL, tls: Tls): ConnectionOptions {
  return { ...tlsOptionsFor(server, tls), checkServerIdentity: checkIdentityOf(expectedName(server, tls)) }
}

const checkIdentityOf =
  (name: string): typeof checkServerIdentity =>
  (_, certificate) =>
    checkServerIdentity(name, certificate)

/** Returns the server's name without a trailing dot, which RFC 6066 §3 forbids in SNI and Go's servers refuse. */
const expectedName = (server: URL, { servername = hostOf(server) }: Tls): string => servername.replace(/\.$/, '')
