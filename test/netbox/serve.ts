/** The fake NetBox on a real socket, with a certificate of its own. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { RequestListener } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { run } from '@clarion/lab/machine/run'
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

/** The key and the certificate are written to `folder`. */
export async function serveHttps(listener: RequestListener, folder: string, ip = '127.0.0.1'): Promise<Served> {
  const [keyFile, caFile] = [join(folder, 'netbox.key'), join(folder, 'netbox.crt')]
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=netbox -addext subjectAltName=IP:${ip}`
  run('openssl', [...words.split(' '), '-keyout', keyFile, '-out', caFile])
  const server = createServer({ key: readFileSync(keyFile), cert: readFileSync(caFile) }, listener).listen(0, ip)
  await once(server, 'listening')
  return {
    url: `https://${ip}:${(server.address() as AddressInfo).port}`,
    caFile,
    close: () => server.close().closeAllConnections(),
  }
}
