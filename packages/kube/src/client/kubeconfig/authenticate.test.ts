import { spawn } from 'node:child_process'
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { authentication } from './authenticate.ts'
import type { Credentials, Source } from './connection.ts'
import { readKubeconfig } from './read-kubeconfig.ts'

const V1 = 'client.authentication.k8s.io/v1'

let folder: string
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'clarion-kubeconfig-'))
  await Promise.all(['ca', 'cert', 'key'].map((name) => writeFile(join(folder, name), `${name} of a file`)))
  await writeFile(join(folder, 'token'), 'of-a-file\n')
})
afterAll(() => rm(folder, { recursive: true }))

const login = async (text: string) => {
  await writeFile(join(folder, 'login'), `#!/bin/sh\n${text}\n`)
  await chmod(join(folder, 'login'), 0o755)
}
const gives = (status: object) => login(`echo '${JSON.stringify({ apiVersion: V1, kind: 'ExecCredential', status })}'`)

const CLUSTER = "server: 'https://192.0.2.1:6443', certificate-authority: ca"
const kubeconfig = (user: string, cluster = CLUSTER) => `current-context: x
contexts: [{name: x, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {${cluster}}}]
users: [{name: u, user: {${user}}}]
`
const of = (user: string, cluster = CLUSTER, env = {}, now = () => 0): Source<Credentials> => {
  const context = readKubeconfig([{ path: join(folder, 'config'), folder, text: kubeconfig(user, cluster) }], undefined)
  return authentication(async () => context, { env: { PATH: process.env.PATH, ...env }, now })
}
const exec = (more = '') => `exec: {apiVersion: ${V1}, command: ./login${more}}`
const base64 = (text: string) => Buffer.from(text).toString('base64')
const jwt = (exp: number) =>
  `${['{}', JSON.stringify({ exp })].map((part) => Buffer.from(part).toString('base64url')).join('.')}.x`
const oidc = (token: string) =>
  `auth-provider: {name: oidc, config: {id-token: ${token}, refresh-token: r, client-id: c, idp-issuer-url: 'https://192.0.2.2'}}`

describe('a user is authenticated', () => {
  test.each([
    ['token: t', { authorization: 'Bearer t' }],
    ['tokenFile: token', { authorization: 'Bearer of-a-file' }],
    ['token: t, tokenFile: token', { authorization: 'Bearer of-a-file' }],
    ['username: me, password: secret', { authorization: `Basic ${base64('me:secret')}` }],
    ['token: t, as: you', { authorization: 'Bearer t', 'impersonate-user': 'you' }],
    [
      "token: t, as: you, as-groups: [g, h], as-uid: '7', as-user-extra: {Why/x: [a]}",
      {
        authorization: 'Bearer t',
        'impersonate-user': 'you',
        'impersonate-group': ['g', 'h'],
        'impersonate-uid': '7',
        'impersonate-extra-why%2Fx': ['a'],
      },
    ],
    [oidc(jwt(4e9)), { authorization: `Bearer ${jwt(4e9)}` }],
    ['', {}],
  ])('%s', async (user, headers) => {
    expect(await of(user).read()).toEqual({ headers, tls: { ca: 'ca of a file' }, proxy: undefined })
  })

  test('by a certificate; its data comes before its file', async () => {
    const files = 'client-certificate: cert, client-key: key'
    expect((await of(files).read()).tls).toEqual({ ca: 'ca of a file', cert: 'cert of a file', key: 'key of a file' })
    const data = `client-certificate-data: ${base64('cert')}, client-key-data: ${base64('key')}`
    expect((await of(`${files}, ${data}`).read()).tls).toMatchObject({ cert: 'cert', key: 'key' })
  })

  test('but not over plain HTTP', async () => {
    expect((await of('token: t, as: you', "server: 'http://192.0.2.1'").read()).headers).toEqual({})
  })

  test('through the proxy that the cluster or the environment names', async () => {
    const server = "server: 'https://192.0.2.1'"
    const proxied = async (cluster: string, env = {}) => (await of('token: t', cluster, env).read()).proxy?.constructor.name
    expect(await proxied(`${server}, proxy-url: 'http://192.0.2.3:3128'`)).toBe('HttpsProxyAgent')
    expect(await proxied(`${server}, proxy-url: 'socks5://192.0.2.3'`)).toBe('SocksProxyAgent')
    expect(await proxied(server, { HTTPS_PROXY: '192.0.2.3:3128' })).toBe('HttpsProxyAgent')
    expect(await proxied(server, { HTTPS_PROXY: '192.0.2.3:3128', NO_PROXY: '192.0.2.0/24' })).toBeUndefined()
  })
})

describe('a login plugin', () => {
  test('gives a token or a certificate, once until the server refuses it', async () => {
    await gives({ token: 'first' })
    const credentials = of(exec())
    expect((await credentials.read()).headers).toEqual({ authorization: 'Bearer first' })
    await gives({ clientCertificateData: 'cert', clientKeyData: 'key' })
    expect((await credentials.read()).headers).toEqual({ authorization: 'Bearer first' })
    credentials.forget()
    expect(await credentials.read()).toMatchObject({ headers: {}, tls: { cert: 'cert', key: 'key' } })
  })

  test.each([
    ['token: t', { authorization: 'Bearer t' }],
    ['tokenFile: token', { authorization: 'Bearer of-a-file' }],
    ['client-certificate: cert, client-key: key', {}],
  ])('is not started for a user with %s', async (own, headers) => {
    await gives({ token: 'of-the-plugin' })
    expect((await of(`${own}, ${exec()}`).read()).headers).toEqual(headers)
  })

  /** `secondsOfStarts` sends a request each second, which the server refuses. */
  async function countStarts(script: string) {
    const file = join(folder, 'starts')
    await writeFile(file, '')
    await login(`echo >>'${file}'; ${script}`)
    let second = 0
    const credentials = of(exec(), CLUSTER, {}, () => 1_000 * second)
    const starts = async () => (await readFile(file)).length
    async function secondsOfStarts(from: number, until: number) {
      const seconds = []
      for (second = from; second < until; second++) {
        const before = await starts()
        credentials.forget()
        await credentials.read().catch(() => {})
        if ((await starts()) > before) seconds.push(second)
      }
      return seconds
    }
    return { credentials, starts, secondsOfStarts }
  }
  const GIVES_TOKEN = `echo '{"status": {"token": "t"}}'`

  test('that fails is started with a growing pause, during which its fault is repeated', async () => {
    const { credentials, secondsOfStarts } = await countStarts('exit 3')
    expect(await secondsOfStarts(0, 100)).toEqual([0, 1, 3, 7, 15, 31, 61, 91])
    await expect(credentials.read()).rejects.toThrow('exit code 3')
  })

  test('whose token is refused is too, and a token that has served for a while ends the pauses', async () => {
    const { secondsOfStarts } = await countStarts(GIVES_TOKEN)
    expect(await secondsOfStarts(0, 36)).toEqual([0, 1, 4, 9, 18, 35])
    expect(await secondsOfStarts(100, 105)).toEqual([100, 103])
  })

  test('is not started beside itself', async () => {
    const { credentials, starts } = await countStarts(GIVES_TOKEN)
    const first = credentials.read()
    credentials.forget()
    await Promise.all([first, credentials.read()])
    expect(await starts()).toBe(1)
  })

  test('learns the request', async () => {
    await login(`echo "{\\"status\\": {\\"token\\": \\"$(echo "$1 $KIND $KUBERNETES_EXEC_INFO" | base64 -w 0)\\"}}"`)
    const told = async (more: string) => {
      const { headers } = await of(exec(`, args: [now], env: [{name: KIND, value: mild}]${more}`)).read()
      return Buffer.from(String(headers.authorization).slice('Bearer '.length), 'base64').toString()
    }
    expect(await told('')).toBe(
      `now mild ${JSON.stringify({ apiVersion: V1, kind: 'ExecCredential', spec: { interactive: false } })}\n`,
    )
    expect(await told(', provideClusterInfo: true')).toContain(
      `"cluster":{"server":"https://192.0.2.1:6443","insecure-skip-tls-verify":false,"certificate-authority-data":"${base64('ca of a file')}"}`,
    )
  })

  test.each([
    ['exit 3', '', 'login ended with exit code 3'],
    ['echo secret', '', 'login wrote no ExecCredential'],
    ["echo '{}'", '', 'login wrote no ExecCredential'],
    [`echo '{"status": {}}'`, '', 'login returned neither a token nor a certificate'],
    ['', ', interactiveMode: Always', 'login needs a terminal'],
  ])('that fails is named without its arguments and its output: %s', async (text, more, message) => {
    await login(text)
    const refused = of(exec(`, args: [secret]${more}`)).read()
    await expect(refused).rejects.toThrow(message)
    await expect(refused).rejects.not.toThrow('secret')
  })

  test('prompts the person at a terminal', async () => {
    await login(`printf 'Code: ' >&2; read -r code; echo "{\\"status\\": {\\"token\\": \\"$code\\"}}"`)
    const config = join(folder, 'asks')
    await writeFile(config, kubeconfig(exec()))
    const program = `import { findConnection } from '${join(import.meta.dirname, '..', 'connect.ts')}'
      const { credentials } = await findConnection({ kubeconfig: '${config}', env: process.env, interactive: true, now: () => 0 })
      console.log(JSON.stringify((await credentials.read()).headers))`
    await writeFile(join(folder, 'asks.ts'), program)
    const terminal = spawn('script', ['-qec', `'${process.execPath}' '${join(folder, 'asks.ts')}'`, '/dev/null'])
    let screen = ''
    for await (const piece of terminal.stdout) {
      if (!screen.includes('Code: ') && `${screen}${piece}`.includes('Code: ')) terminal.stdin.write('1234\n')
      screen += piece
    }
    expect(screen).toContain('{"authorization":"Bearer 1234"}')
  })

  test('that is missing says how to install it', async () => {
    const missing = exec(', installHint: see example.com').replace('./login', 'clarion-no-such-login')
    await expect(of(missing).read()).rejects.toThrow('clarion-no-such-login is not installed: see example.com')
  })
})

test.each([
  [oidc(jwt(1e9)), 'the OIDC token has expired'],
  ['auth-provider: {name: gcp}', 'no auth-provider gcp'],
  ['client-certificate: nowhere', "ENOENT: no such file or directory, open '"],
])('an unsupported method is refused with a sentence: %s', async (user, message) => {
  await expect(of(user).read()).rejects.toThrow(message)
})
