/** The files that a kubelet mounts into a pod, and their rotation. The former token and the former CA really stop working. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { run } from '@clarion/lab/machine/run'
import { textAt } from '../../packages/kinds/src/plain.ts'
import type { ApiServer } from '../../test/apiserver/support/apiserver.ts'
import { bareClient } from '../../test/apiserver/support/bare-client.ts'
import type { Admin } from './admin.ts'

export const KUBERNETES = '10.96.0.1'
const ACCOUNTS = ['controller', 'speaker'] as const
const AT = `/api/v1/namespaces/${NAMESPACE}`
const MOUNTED_AT = '/run/secrets/kubernetes.io/serviceaccount'
/** The programs read their files every 10 s. A real rotation leaves them minutes or hours. */
const BOTH_VALID_MS = 11_000
const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '30']

export type Account = (typeof ACCOUNTS)[number]

/** The words before a command that give it the files of this folder as its account, in a mount namespace of its own. */
export function mountAccount(folder: string): readonly string[] {
  const script = `mount -t tmpfs none /run && mkdir -p ${MOUNTED_AT} && mount --bind "$0" ${MOUNTED_AT} && exec "$@"`
  return ['unshare', '--mount', 'sh', '-c', script, folder]
}

export class Accounts {
  readonly #server: ApiServer
  readonly #admin: Admin
  #generation = 0
  #token = ''

  constructor(server: ApiServer, admin: Admin) {
    this.#server = server
    this.#admin = admin
  }

  async create(): Promise<void> {
    for (const name of ACCOUNTS) {
      mkdirSync(this.#folderOf(name))
      await this.#admin.send('POST', `${AT}/serviceaccounts`, { metadata: { name } })
    }
    this.#write('namespace', NAMESPACE)
    this.#write('ca.crt', readFileSync(this.#server.certificate, 'utf8'))
    await this.#issueTokens()
  }

  mount = (account: Account): readonly string[] => mountAccount(this.#folderOf(account))

  async rotateTokens(): Promise<void> {
    const [secret, former] = [this.#secretName(), this.#token]
    await this.#issueTokens()
    await sleep(BOTH_VALID_MS)
    await this.#admin.send('DELETE', `${AT}/secrets/${secret}`)
    const ask = bareClient({ ...this.#server, token: () => former })
    await eventually('the former token is refused', async () => (await ask('GET', '/api')).status === 401, 60_000).finally(
      ask.close,
    )
  }

  /** Pods trust both authorities for a while. The API server then restarts with the new one, which ends all connections. */
  async rotateAuthority(): Promise<void> {
    const { certificate, key, folder } = this.#server
    const [ca, caKey, leaf, leafKey] = ['ca.crt', 'ca.key', 'leaf.crt', 'leaf.key'].map((name) => join(folder, name)) as [
      string,
      string,
      string,
      string,
    ]
    run('openssl', ['req', '-x509', ...NEW_KEY, '-subj', `/CN=cluster-${this.#generation}`, '-keyout', caKey, '-out', ca])
    const names = ['-addext', 'basicConstraints=CA:FALSE', '-addext', `subjectAltName=IP:127.0.0.1,IP:${KUBERNETES}`]
    run('openssl', [
      'req',
      '-x509',
      ...NEW_KEY,
      '-subj',
      '/CN=api',
      '-CA',
      ca,
      '-CAkey',
      caKey,
      '-keyout',
      leafKey,
      '-out',
      leaf,
      ...names,
    ])
    const authority = readFileSync(ca, 'utf8')
    this.#write('ca.crt', readFileSync(certificate, 'utf8') + authority)
    await sleep(BOTH_VALID_MS)
    await this.#server.stop()
    writeFileSync(certificate, readFileSync(leaf, 'utf8') + authority)
    renameSync(leafKey, key)
    this.#admin.reconnect()
    await this.#server.start()
    this.#write('ca.crt', authority)
  }

  /** A token ends with the Secret to which it is bound. */
  async #issueTokens(): Promise<void> {
    this.#generation++
    const name = this.#secretName()
    await this.#admin.send('POST', `${AT}/secrets`, { metadata: { name } })
    for (const account of ACCOUNTS) {
      const spec = { expirationSeconds: 86_400, boundObjectRef: { apiVersion: 'v1', kind: 'Secret', name } }
      this.#token =
        textAt(await this.#admin.send('POST', `${AT}/serviceaccounts/${account}/token`, { spec }), 'status', 'token') ?? ''
      this.#write('token', this.#token, [account])
    }
  }

  #write(file: string, text: string, accounts: readonly Account[] = ACCOUNTS): void {
    for (const account of accounts) {
      const path = join(this.#folderOf(account), file)
      writeFileSync(`${path}.new`, text)
      renameSync(`${path}.new`, path)
    }
  }

  #secretName = (): string => `tokens-${this.#generation}`
  #folderOf = (account: Account): string => join(this.#server.folder, `account-${account}`)
}
