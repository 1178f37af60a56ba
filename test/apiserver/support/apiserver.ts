/** The lean lane: one etcd and one kube-apiserver on the loopback address, in a folder of their own, gone with this process. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { freeze, type Program, start } from '@clarion/lab/machine/processes'
import { assertIsolated } from '@clarion/lab/network/isolation'
import type { Host } from '@clarion/lab/network/topology'
import { kubernetesBinaries } from '../kubernetes/binaries.ts'
import { freePorts } from './free-port.ts'

const READY_WITHIN = 180_000 // ms; 3 to 5 s on an idle machine, and more than a minute on a crowded one
const STOPPED_WITHIN = 2_000 // ms; by itself it waits a long time for its watches to end

/** The users of the API server, by token. The programs have the roles that their manifest gives them; `stranger` has none, `viewer` those a test
 * binds. `installer` is the account of a pipeline. */
export const USERS = {
  admin: 'admin,1,system:masters',
  controller: 'system:serviceaccount:metallb-system:controller,2,system:serviceaccounts',
  speaker: 'system:serviceaccount:metallb-system:speaker,3,system:serviceaccounts',
  installer: 'system:serviceaccount:ci:installer,6,system:serviceaccounts',
  stranger: 'stranger,4',
  viewer: 'viewer,5',
} as const

export type ApiUser = keyof typeof USERS

export interface ApiServer {
  readonly port: number
  readonly url: string
  /** Its log; certificates, tokens, audit log. */
  readonly folder: string
  readonly certificate: string
  readonly key: string
  token(user: ApiUser): string
  /** A kubeconfig of this user; `server` is the address of a proxy. */
  kubeconfig(user: ApiUser, server?: string): string
  /** Stops the API server; its stored objects stay. */
  stop(): Promise<void>
  /** Starts it again and resolves when it is ready. */
  start(): Promise<void>
  /** Starts a further API server on the same etcd, and resolves when it is ready. It ends with the lifetime. */
  startReplica(address: string, port: number): Promise<Program>
  /** Starts a further API server on a host, as kubeadm does: at port 6443, and as an endpoint of the Service `kubernetes`. The host must reach `etcdPort`. */
  startOn(host: Host, flags?: readonly string[]): Program
  readonly etcdPort: number
  /** Suspends etcd, and returns a function that continues it. */
  freezeEtcd(): () => void
  /** Deletes all history in etcd up to now. */
  compact(): Promise<void>
  /** The disaster: all contents of etcd are gone. The API server is stopped and started again. */
  wipe(): Promise<void>
  /** Stops both; its folder is removed. */
  end(): Promise<void>
}

/** Starts both programs and resolves when the API server is ready. This process must be in a network namespace without a way out. */
export async function startApiServer(lifetime: Lifetime, progress: (line: string) => void = () => {}): Promise<ApiServer> {
  assertIsolated()
  const { folder: programs } = await kubernetesBinaries(progress)
  const folder = mkdtempSync(join(tmpdir(), 'clarion-apiserver-'))
  const removeFolder = lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  const [etcdPort = 0, peerPort = 0, port = 0] = await freePorts(3)
  const url = `https://127.0.0.1:${port}`
  const etcdUrl = `http://127.0.0.1:${etcdPort}`
  const certificate = join(folder, 'certs', 'apiserver.crt')
  mkdirSync(join(folder, 'certs'))
  writeFileSync(
    join(folder, 'tokens.csv'),
    Object.entries(USERS)
      .map(([name, rest]) => `${tokenOf(name)},${rest}\n`)
      .join(''),
  )
  makeKey(join(folder, 'sa.key'))
  writeFileSync(join(folder, 'audit.yaml'), AUDIT_POLICY)

  const startEtcd = (): Program =>
    start(
      {
        name: 'etcd',
        command: join(programs, 'etcd'),
        args: [
          `--data-dir=${join(folder, 'etcd')}`,
          `--listen-client-urls=${etcdUrl}`,
          `--advertise-client-urls=${etcdUrl}`,
          `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
          `--initial-advertise-peer-urls=http://127.0.0.1:${peerPort}`,
          `--initial-cluster=default=http://127.0.0.1:${peerPort}`,
          '--unsafe-no-fsync',
          '--log-level=error',
        ],
      },
      lifetime,
    )
  const startServer = (address = '127.0.0.1', securePort = port, host?: Host, flags: readonly string[] = []): Program =>
    start(
      {
        name: 'kube-apiserver',
        ...(host && { host, inside: OWN_CPU_SHARE }),
        command: join(programs, 'kube-apiserver'),
        args: [
          `--etcd-servers=${etcdUrl}`,
          `--bind-address=${address}`,
          `--advertise-address=${host?.ip ?? '127.0.0.1'}`,
          `--secure-port=${securePort}`,
          `--cert-dir=${join(folder, 'certs')}`,
          `--token-auth-file=${join(folder, 'tokens.csv')}`,
          '--authorization-mode=Node,RBAC',
          '--enable-admission-plugins=NodeRestriction',
          '--disable-admission-plugins=ServiceAccount',
          `--endpoint-reconciler-type=${host ? 'lease' : 'none'}`,
          '--service-account-issuer=https://kubernetes.default.svc',
          `--service-account-key-file=${join(folder, 'sa.key')}`,
          `--service-account-signing-key-file=${join(folder, 'sa.key')}`,
          '--service-cluster-ip-range=10.96.0.0/16,fd96::/112',
          `--audit-policy-file=${join(folder, 'audit.yaml')}`,
          `--audit-log-path=${join(folder, 'audit.log')}`,
          '--audit-log-maxsize=10000', // MB: a reader continues at its last position
          '--v=0',
          ...flags,
        ],
      },
      lifetime,
    )

  let etcd = startEtcd()
  let server = startServer()

  const ready = async (program = server, at = url) => {
    const deadline = performance.now() + READY_WITHIN
    let last = 'no answer'
    while (performance.now() < deadline) {
      const status = await ask(at, tokenOf('admin')).catch((error: unknown) => String(error))
      if (status === 200) return
      last = String(status)
      const ended = await Promise.race([program.ended, etcd.ended, sleep(50)])
      if (ended !== undefined) throw new Error(`kube-apiserver or etcd ${ended}: ${lastWords(program)} ${lastWords(etcd)}`)
    }
    throw new Error(`kube-apiserver was not ready within ${READY_WITHIN / 1_000} s: ${last}. ${lastWords(program)}`)
  }
  await ready().catch(async (failure: unknown) => {
    await Promise.all([server.kill(), etcd.kill()]) // The caller has nothing to end them with, and they would keep this process alive.
    throw failure
  })

  // etcd last: an API server that cannot reach it does not end for minutes.
  const stop = async () => void (await server.stop(STOPPED_WITHIN))
  const begin = async () => {
    server = startServer()
    await ready()
  }
  return {
    port,
    url,
    folder,
    certificate,
    key: join(folder, 'certs', 'apiserver.key'),
    token: tokenOf,
    kubeconfig(user, at = url) {
      const path = join(folder, `${user}-${new URL(at).port}.kubeconfig`)
      writeFileSync(path, kubeconfigText(at, certificate, tokenOf(user)))
      return path
    },
    stop,
    start: begin,
    async startReplica(address, securePort) {
      const replica = startServer(address, securePort)
      await ready(replica, `https://${address}:${securePort}`)
      return replica
    },
    startOn: (host, flags) => startServer('0.0.0.0', 6443, host, flags),
    etcdPort,
    freezeEtcd: () => freeze(etcd),
    async compact() {
      const status = await etcdCall(etcdUrl, '/v3/maintenance/status', {})
      const revision = /"revision":"(\d+)"/.exec(status)?.[1]
      await etcdCall(etcdUrl, '/v3/kv/compaction', { revision, physical: true })
    },
    async wipe() {
      await stop()
      await etcd.kill()
      rmSync(join(folder, 'etcd'), { recursive: true })
      etcd = startEtcd()
      await begin()
    },
    async end() {
      await stop()
      await etcd.kill()
      removeFolder()
    },
  }
}

const tokenOf = (user: string): string => `token-of-${user}`

const AUDIT_POLICY = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    userGroups: [system:masters]
  - level: None
    users: ['system:serviceaccount:ci:installer']
  - level: Metadata
`

export function kubeconfigText(server: string, certificate: string, token: string, namespace = 'metallb-system'): string {
  return `apiVersion: v1
kind: Config
current-context: lab
clusters: [{name: lab, cluster: {server: '${server}', certificate-authority: '${certificate}'}}]
users: [{name: lab, user: {token: '${token}'}}]
contexts: [{name: lab, context: {cluster: lab, user: lab, namespace: ${namespace}}}]
`
}

/** An RSA key, for the tokens of service accounts. */
export function makeKey(path: string): void {
  const { status, stderr } = spawnSync('openssl', ['genrsa', '-out', path, '2048'], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`openssl could not make a key: ${stderr}`)
}

/** The status of /readyz. The server makes its own certificate: not checked here. */
function ask(url: string, token: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const asked = request(`${url}/readyz`, {
      headers: { authorization: `Bearer ${token}` },
      rejectUnauthorized: false,
      agent: false,
      timeout: 2_000,
    })
    asked.on('response', (response) => {
      response.resume()
      resolve(response.statusCode)
    })
    asked.on('timeout', () => {
      reject(new Error('no answer within 2 s'))
      asked.destroy() // without an error: after its answer a socket has no listener for it
    })
    asked.on('error', reject)
    asked.end()
  })
}

async function etcdCall(url: string, path: string, body: object): Promise<string> {
  const answer = await fetch(`${url}${path}`, { method: 'POST', body: JSON.stringify(body) })
  const text = await answer.text()
  if (!answer.ok) throw new Error(`etcd ${path}: ${text}`)
  return text
}

/** Its last complaints. */
export const lastWords = ({ complaints }: Program): string =>
  complaints.lines
    .slice(-3)
    .map(({ text }) => text)
    .join(' | ')
