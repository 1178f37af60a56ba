import { describe, expect, jest, test } from '@jest/globals'
import { type KubeconfigFile, readKubeconfig } from './read-kubeconfig.ts'

const file = (text: string, path = '/home/me/.kube/config'): KubeconfigFile => ({
  path,
  folder: path.slice(0, path.lastIndexOf('/')),
  text,
})

const CONFIG = `
apiVersion: v1
kind: Config
current-context: work
clusters:
  - name: c1
    cluster: { server: 'https://192.0.2.1:6443', certificate-authority: ca.crt }
  - name: c2
    cluster: { server: 'https://[2001:db8::1]:6443', insecure-skip-tls-verify: true, tls-server-name: api }
users:
  - name: u1
    user: { tokenFile: token }
  - name: u2
    user: { exec: { apiVersion: client.authentication.k8s.io/v1, command: ./login, args: null, interactiveMode: Never } }
contexts:
  - name: work
    context: { cluster: c1, user: u1, namespace: metallb-system }
  - name: home
    context: { cluster: c2, user: u2 }
  - name: nobody
    context: { cluster: c1 }
`

describe('a kubeconfig', () => {
  test('gives its current context', () => {
    const context = readKubeconfig([file(CONFIG)], undefined)
    expect(context.cluster.server).toBe('https://192.0.2.1:6443')
    expect(context.cluster['certificate-authority']).toBe('/home/me/.kube/ca.crt')
    expect(context.user.tokenFile).toBe('/home/me/.kube/token')
    expect(context.namespace).toBe('metallb-system')
  })

  test('gives the requested context', () => {
    const { cluster, user, namespace } = readKubeconfig([file(CONFIG)], 'home')
    expect(cluster).toMatchObject({ 'insecure-skip-tls-verify': true, 'tls-server-name': 'api' })
    expect(user.exec?.command).toBe('/home/me/.kube/login')
    expect(namespace).toBeUndefined()
    expect(readKubeconfig([file(CONFIG)], 'nobody').user).toEqual({})
  })

  test('the first of several files that has an entry counts, with its own folder', () => {
    const first = file('current-context: work\nusers: [{name: u1, user: {token: secret}}]\n', '/etc/first')
    const { user, cluster } = readKubeconfig([first, file(CONFIG)], undefined)
    expect(user).toEqual({ token: 'secret' })
    expect(cluster['certificate-authority']).toBe('/home/me/.kube/ca.crt')
    const second = file('users: [{name: u1, user: {client-key: my.key}}]', '/etc/second')
    expect(readKubeconfig([second, file(CONFIG)], undefined).user['client-key']).toBe('/etc/my.key')
  })

  test('checks only the entries of the context; null and an empty text count as missing', () => {
    const others = CONFIG.replace('clusters:', 'clusters:\n  - null\n  - {name: c0, cluster: {}}')
    expect(
      readKubeconfig([file(others.replace('tokenFile: token', "token: '', username: null, tokenFile: token"))], undefined).user,
    ).toEqual({ tokenFile: '/home/me/.kube/token' })
  })

  test.each([
    ['clusters: [', '/config:1: is not YAML: '],
    [`${CONFIG}clusters: []\n`, '/config:22: the key clusters twice'],
    ['only a text', 'is not a kubeconfig'],
    ['', 'has no current-context'],
    [CONFIG.replace('cluster: c1, user: u1', 'cluster: c9, user: u1'), 'has no cluster "c9"'],
    [CONFIG.replace('cluster: c1, user: u1', 'cluster: c1, user: u9'), 'has no user "u9"'],
    [CONFIG.replace('current-context: work', 'current-context: play'), 'has no context "play"'],
    [CONFIG.replace('https://192.0.2.1:6443', 'somewhere'), 'cluster "c1": server: is not an http or https URL'],
    [CONFIG.replace('certificate-authority: ca.crt', 'proxy-url: ftp://p'), 'proxy-url: is not an http, https or socks5 URL'],
    [CONFIG.replace('tokenFile: token', 'token: [secret]'), 'user "u1": token: expected string, received array'],
    [CONFIG.replace('tokenFile: token', 'token: 12345'), 'user "u1": token: expected string, received number'],
  ])('with a fault is refused with a sentence and a path: %#', (text, message) => {
    expect(() => readKubeconfig([file(text)], undefined)).toThrow(message)
    expect(() => readKubeconfig([file(text)], undefined)).toThrow('/home/me/.kube/config')
  })

  test('never shows its contents', () => {
    expect(() => readKubeconfig([file(CONFIG.replace('tokenFile: token', 'token: {a: hidden}'))], undefined)).not.toThrow(
      /hidden/,
    )
  })

  test('never shows its contents in a warning either', () => {
    const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => {})
    readKubeconfig([file(CONFIG.replace('tokenFile: token', 'username: me, password: !hidden'))], undefined)
    expect(warn).not.toHaveBeenCalled()
    warn.mockRestore()
  })

  test('may have base64 in several lines', () => {
    const text = CONFIG.replace('{ tokenFile: token }', '\n      client-key-data: |\n        QUJD\n        REVG')
    expect(readKubeconfig([file(text)], undefined).user).toEqual({ 'client-key-data': 'QUJDREVG' })
  })
})
