/**
 * Clarion sends its token to a server if, and only if, the real kubectl does. The table has no expected results. Its three parts only
 * prove that kubectl has understood each row as it was meant.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createSecureServer } from 'node:http2'
import { createServer as createHttpsServer } from 'node:https'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, type TestContext, test } from 'node:test'
import { createServer as createTlsServer, type TlsOptions } from 'node:tls'
import { connectApi } from '@clarion/kube'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { assertIsolated } from '@clarion/lab/network/isolation'
import { forwardedGet } from '../../../packages/kube/src/client/port-forward.ts'
import { sendOverHttp } from '../../../packages/netbox/src/client.ts'
import { toolPath, whyNoKubectl } from '../kubernetes/kubectl.ts'
import { type Issued, issueCertificate, type Shape } from './certificates.ts'
import { serveTunnel } from './tunnels.ts'

const DIRECT = ['HTTP/2', 'HTTP/1.1'] as const
const PROXIES = ['http', 'socks5'] as const
type Way = (typeof DIRECT | typeof PROXIES)[number] | 'https'

interface Row {
  readonly trusted: readonly { readonly pem: string }[]
  readonly served: readonly [Issued, ...Issued[]]
  readonly host?: string
  /** Further fields of the kubeconfig's cluster. */
  readonly cluster?: object
  readonly ways?: readonly Way[]
  /** The certificate of an HTTPS proxy. */
  readonly ofProxy?: Issued
}

const folder = mkdtempSync(join(tmpdir(), 'clarion-like-kubectl-'))
after(() => rmSync(folder, { recursive: true }))

const issue = (shape?: Shape) => issueCertificate(folder, shape)
const serverOf = (by: Issued, shape?: Shape) => issue({ by, names: 'IP:127.0.0.1,IP:::1,DNS:api.example.test', ...shape })
const under = (authority: Issued, shape?: Shape): Row => ({ trusted: [authority], served: [serverOf(authority, shape)] })

const root = issue({ subject: 'root' })
const expiredRoot = issue({ subject: 'root', key: root, days: -1 })
const [intermediate, sibling, other] = [issue({ by: root }), issue({ by: root }), issue()]
const [plain, company] = [under(root), under(intermediate)]
const NO_IDS = { extensions: ['subjectKeyIdentifier=none', 'authorityKeyIdentifier=none'] }
const [former, present] = [issue({ subject: 'k', ...NO_IDS }), issue({ subject: 'k', ...NO_IDS })]

const REACHED: Record<string, Row> = {
  'a self-signed authority': plain,
  'a file from Windows': { ...plain, trusted: [{ pem: `Bag Attributes\n${root.pem}`.replaceAll('\n', '\r\n') }] },
  'the expired authority before its renewal': { ...plain, trusted: [expiredRoot, root] },
  'the certificate of the server itself': { ...plain, trusted: plain.served },
  Ed25519: under(issue({ key: 'ED25519' }), { key: 'ED25519' }),
  'a root that signed itself with SHA-1': under(issue({ key: 'RSA', hash: 'sha1' })),
  'one name for authority and server': under(root, { subject: 'root' }),
  'the first of two authorities of one name, without key identifiers': { ...under(present, NO_IDS), trusted: [present, former] },
  'only the intermediate': company,
  'the intermediate after another authority': { ...company, trusted: [other, intermediate] },
  'only the intermediate, while the server sends its root': { ...company, served: [...company.served, intermediate, root] },
  'only the root, while the server sends its chain': { trusted: [root], served: [...company.served, intermediate] },
  'an intermediate beside its expired root': { ...company, trusted: [intermediate, expiredRoot] },
  'an IPv6 address': { ...company, host: '[::1]' },
  'a name': { ...under(root, { names: 'DNS:localhost' }), host: 'localhost' },
  'a name that only the proxy knows': { ...company, host: 'api.example.test', ways: PROXIES },
  'a name with a final dot': { ...company, host: 'api.example.test.', ways: PROXIES },
  'tls-server-name with a final dot': { ...under(root, { names: 'DNS:a.test' }), cluster: { 'tls-server-name': 'a.test.' } },
  'an address as tls-server-name': { ...under(root, { names: 'IP:192.0.2.1' }), cluster: { 'tls-server-name': '192.0.2.1' } },
  'insecure-skip-tls-verify': { ...plain, trusted: [], cluster: { 'insecure-skip-tls-verify': true } },
  'a proxy of the same authority': { ...company, ways: ['https'], ofProxy: serverOf(intermediate) },
}

const REFUSED: Record<string, Row> = {
  'no authority': { ...plain, trusted: [] },
  'another authority': { ...plain, trusted: [other] },
  'another authority of the same name': { ...plain, trusted: [issue({ subject: 'root' })] },
  'an expired authority': { ...plain, trusted: [expiredRoot] },
  'an expired intermediate': under(issue({ by: root, days: -1 })),
  'an expired server': under(intermediate, { days: -1 }),
  'a sibling of the intermediate': { ...company, served: [serverOf(sibling), sibling, root] },
  'the root of the intermediate': { ...company, served: [...plain.served, root] },
  'an issuer that is no authority': under(serverOf(root)),
  'a certificate for clients': under(intermediate, { extensions: ['extendedKeyUsage=clientAuth'] }),
  'a name that the intermediate may not sign': under(issue({ by: root, extensions: ['nameConstraints=permitted;DNS:b.test'] })),
  'another address': under(intermediate, { names: 'IP:192.0.2.1' }),
  'localhost in place of the address': under(intermediate, { names: 'DNS:localhost' }),
  'another name': { ...company, host: 'localhost' },
  'another tls-server-name': { ...company, cluster: { 'tls-server-name': 'a.test' } },
  'another address as tls-server-name': { ...company, cluster: { 'tls-server-name': '192.0.2.1' } },
  'a proxy with the certificate of another address': {
    ...company,
    ways: ['https'],
    ofProxy: serverOf(intermediate, { names: 'DNS:localhost' }),
  },
  'a proxy of another authority': { ...company, ways: ['https'], ofProxy: serverOf(other) },
}

/** OpenSSL is stricter than Go. docs/reference/troubleshooting.md has the remedies. */
const LIMITS: Record<string, Row> = {
  'a damaged certificate before the authority': { ...plain, trusted: [{ pem: other.pem.replace(/\n.*/, '') }, root] },
  'an authority with 1024 bits': under(issue({ key: 'RSA -pkeyopt rsa_keygen_bits:1024' })),
  'one name for authority and server, without key identifiers': under(present, { subject: 'k', ...NO_IDS }),
  'two authorities of one name, without key identifiers': { ...under(present, NO_IDS), trusted: [former, present] },
  'a renewed authority, while the server names its old serial number': {
    ...under(root, { extensions: ['authorityKeyIdentifier=keyid,issuer:always'] }),
    trusted: [issue({ subject: 'root', key: root })],
  },
}

const bundleOf = (certificates: Row['trusted']) => certificates.map(({ pem }) => pem).join('')
const pairOf = (chain: Row['served']) => ({ cert: bundleOf(chain), key: readFileSync(chain[0].keyFile) })
const refuseFinalDotAsGoDoes: TlsOptions['SNICallback'] = (name, done) => done(name.endsWith('.') ? new Error(name) : null)

async function listen(context: TestContext, server: Server): Promise<number> {
  server.on('connection', (socket: Socket) => context.after(() => socket.destroy()))
  context.after(() => server.close())
  await once(server.listen(0), 'listening')
  return (server.address() as AddressInfo).port
}

/** Tells for kubectl, and for each of our clients, whether its request has arrived. */
async function tryClients(context: TestContext, row: Row, way: Way) {
  const options = { ...pairOf(row.served), SNICallback: refuseFinalDotAsGoDoes }
  const server: Server = way === 'HTTP/1.1' ? createHttpsServer(options) : createSecureServer({ ...options, allowHTTP1: true })
  const paths: string[] = []
  server.on('request', ({ url }, answer) => {
    paths.push(url)
    answer.end('{}')
  })
  const url = `https://${row.host ?? '127.0.0.1'}:${await listen(context, server)}`
  const proxy = row.ofProxy ? createTlsServer(pairOf([row.ofProxy]), serveTunnel) : createServer(serveTunnel)
  const isDirect = DIRECT.some((one) => one === way)
  const cluster = {
    server: url,
    'certificate-authority-data': btoa(bundleOf(row.trusted)),
    'proxy-url': isDirect ? undefined : `${way}://127.0.0.1:${await listen(context, proxy)}`,
    ...row.cluster,
  }
  const kubeconfig = join(folder, 'config')
  const [users, contexts] = [[{ name: 'c', user: { token: 't' } }], [{ name: 'c', context: { cluster: 'c', user: 'c' } }]]
  writeFileSync(kubeconfig, JSON.stringify({ 'current-context': 'c', clusters: [{ name: 'c', cluster }], users, contexts }))

  const env = { HOME: folder, KUBECONFIG: kubeconfig }
  await once(execFile(toolPath('kubectl'), ['get', '--raw', '/kubectl'], { env, timeout: 60_000 }), 'close')
  const client = await connectApi({ env, userAgent: 'test' })
  context.after(() => client.close())
  const answers = [
    await client.request({ method: 'GET', path: '/request' }),
    await forwardedGet({ client, namespace: 'a', pod: 'b', port: 1, path: '/', within: 30_000 }),
  ]
  const ours = ['/request', '/portforward']
  if (isDirect && row.cluster === undefined) {
    ours.push('/netbox')
    const send = sendOverHttp(bundleOf(row.trusted) || undefined)
    await send({ method: 'GET', url: new URL('/netbox', url), headers: {}, body: undefined }).catch(() => {})
  }
  const said = answers.flatMap((answer) => (answer.ok ? [] : answer.message)).join('; ')
  return { ours, said, hasArrived: (part: string) => paths.some((path) => path.includes(part)) }
}

for (const [part, rows] of Object.entries({ 'both reach': REACHED, 'both refuse': REFUSED, 'only kubectl reaches': LIMITS })) {
  describe(part, { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
    assertIsolated()
    for (const [name, row] of Object.entries(rows)) {
      test(name, async (context) => {
        for (const way of row.ways ?? [...DIRECT, ...PROXIES]) {
          const { ours, said, hasArrived } = await tryClients(context, row, way)
          assert.equal(hasArrived('/kubectl'), rows !== REFUSED, `kubectl, by ${way}`)
          const expected = hasArrived('/kubectl') && rows !== LIMITS
          for (const path of ours) assert.equal(hasArrived(path), expected, `${path}, by ${way}: ${said}`)
          assert.doesNotMatch(said, /Node|--use/)
        }
      })
    }
  })
}
