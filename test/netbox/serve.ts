/** The fake NetBox on a real socket, with a certificate of its own. */
import 'reflect-metadata' // @peculiar/x509 needs it.
import { KeyObject, subtle } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { RequestListener } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { BasicConstraintsExtension, SubjectAlternativeNameExtension, X509CertificateGenerator } from '@peculiar/x509'
import { type FakeNetBox, textOf } from './fake.ts'

export interface Served {
  readonly url: string
  readonly caFile: string
  close(): void
}

export const listenerOf =
  (netbox: FakeNetBox): RequestListener =>
  async (request, response) => {
    const { method = '', url: path = '', headers } = request
    // Django reads a body only if its length is given.
    const body = headers['content-length'] === undefined ? '' : await text(request)
    const { host, authorization, 'if-match': ifMatch } = headers
    const answer = netbox.answer({
      method,
      path,
      headers: { host, authorization, 'if-match': ifMatch },
      body: body && JSON.parse(body),
    })
    response.writeHead(answer.status, answer.headers).end(textOf(answer))
  }

async function makeCertificate(ip: string): Promise<{ readonly cert: string; readonly key: string }> {
  const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
  const keys = await subtle.generateKey(signingAlgorithm, true, ['sign', 'verify'])
  const extensions = [new BasicConstraintsExtension(true), new SubjectAlternativeNameExtension([{ type: 'ip', value: ip }])]
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=netbox',
    keys,
    signingAlgorithm,
    extensions,
  })
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString()
  return { cert: `${certificate.toString('pem')}\n`, key }
}

/** The certificate is written to `folder`. */
export async function serveHttps(listener: RequestListener, folder: string, ip = '127.0.0.1'): Promise<Served> {
  const pair = await makeCertificate(ip)
  const caFile = join(folder, 'netbox.crt')
  writeFileSync(caFile, pair.cert)
  const server = createServer(pair, listener).listen(0, ip)
  await once(server, 'listening')
  return {
    url: `https://${ip}:${(server.address() as AddressInfo).port}`,
    caFile,
    close: () => server.close().closeAllConnections(),
  }
}
