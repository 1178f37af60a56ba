/** The control plane: etcd, API server, controllers and scheduler, on a host of the LAN that is no node, or on each node. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Program } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import type { Host } from '@clarion/lab/network/topology'
import { kubeconfigText, lastWords, makeKey } from '../apiserver/support/apiserver.ts'
import { type Kubectl, openKubectl } from './kubectl.ts'
import type { NodeMachine } from './machine.ts'
import { outputOf } from './output-of.ts'

const PORT = 6443
const ETCD_URL = 'http://127.0.0.1:2379'
const READY_WITHIN = 90_000 // ms
const STOPPED_WITHIN = 2_000 // ms; by itself it waits a long time for its watches to end
const SERVICE_RANGES = '10.96.0.0/16,fd96::/112'
/** By default a node is not ready after 50 s of silence, and its pods are evicted five minutes later. */
const SHORT_GRACE_PERIOD = ['--node-monitor-grace-period=8s', '--node-monitor-period=1s']
const SHORT_TOLERATIONS = ['--default-not-ready-toleration-seconds=5', '--default-unreachable-toleration-seconds=5']

export interface ControlPlane {
  readonly kubectl: Kubectl
  /** The file of a user's kubeconfig: for the API server on that host if it has one, or else for the first. */
  kubeconfig(user: string, at?: Host): string
  /** Starts the programs of a control plane whose machine was off. */
  startMember(machine: ControlMachine): Promise<void>
  /** kube-controller-manager does not run on these hosts meanwhile. */
  withoutManagers(hosts: readonly Host[], meanwhile: () => Promise<unknown>): Promise<void>
  /** The API server restarts: all connections to it are lost. */
  restartApiServer(): Promise<void>
  /** Deletes all keys with this beginning from etcd, below /registry, without finalizers or events of a controller. */
  forget(prefixes: readonly string[]): Promise<void>
  end(): Promise<void>
}

/** Each has the role that Kubernetes itself gives to the name. */
const users = (nodes: readonly Host[]): ReadonlyMap<string, string> =>
  new Map([
    ['admin', 'system:masters'],
    ...['kube-controller-manager', 'kube-scheduler', 'kube-proxy'].map((name) => [`system:${name}`, ''] as const),
    ...nodes.map(({ name }) => [`system:node:${name}`, 'system:nodes'] as const),
  ])

/** A machine that runs etcd, an API server, the controllers and the scheduler. */
export type ControlMachine = Pick<NodeMachine, 'host' | 'start'>

interface Options {
  /** The administrator calls kubectl there. */
  readonly host: Host
  readonly machines: readonly ControlMachine[]
  readonly nodes: readonly Host[]
  readonly folder: string
  /** The folder of the programs. */
  readonly programs: string
  readonly hasDefaultTimers: boolean
}

interface Member {
  readonly machine: ControlMachine
  readonly etcd: Program
  server: Program
  manager: Program
  readonly scheduler: Program
}

export async function startControlPlane(options: Options): Promise<ControlPlane> {
  const { host, machines, folder } = options
  const [{ host: first } = assert.fail('no machine for the control plane')] = machines
  const kubeconfig = (user: string, at = first) => fileOf(folder, user, machines.some((one) => one.host === at) ? at : first)
  writeCredentials(options)
  const members = new Map<Host, Member>()
  const memberAt = (at: Host) => members.get(at) ?? assert.fail(`${at.name} is no control plane`)
  const launch = (machine: ControlMachine, name: keyof typeof ARGUMENTS) =>
    machine.start({ name, command: join(options.programs, name), args: ARGUMENTS[name](options, machine.host) })
  const waitForServer = async ({ host: at }: ControlMachine, server: Program, etcd: Program) => {
    const { until } = openKubectl(host, kubeconfig('admin', at))
    const asked = until('the API server to be ready', ['get', '--raw', '/readyz'], (text) => text === 'ok', READY_WITHIN)
    const ended = await Promise.race([asked, server.ended, etcd.ended])
    if (ended !== 'ok') throw new Error(`kube-apiserver or etcd ${ended}: ${lastWords(server)} ${lastWords(etcd)}`)
  }
  const startMember = async (machine: ControlMachine) => {
    const [etcd, server] = [launch(machine, 'etcd'), launch(machine, 'kube-apiserver')]
    await waitForServer(machine, server, etcd)
    const [manager, scheduler] = [launch(machine, 'kube-controller-manager'), launch(machine, 'kube-scheduler')]
    members.set(machine.host, { machine, etcd, server, manager, scheduler })
  }
  await Promise.all(machines.map(startMember))
  return {
    kubectl: openKubectl(host, kubeconfig('admin')),
    kubeconfig,
    startMember,
    async restartApiServer() {
      const member = memberAt(first)
      await member.server.stop(STOPPED_WITHIN)
      member.server = launch(member.machine, 'kube-apiserver')
      await waitForServer(member.machine, member.server, member.etcd)
    },
    async withoutManagers(hosts, meanwhile) {
      const stopped = hosts.map(memberAt)
      await Promise.all(stopped.map(({ manager }) => manager.stop(STOPPED_WITHIN)))
      await meanwhile()
      for (const member of stopped) member.manager = launch(member.machine, 'kube-controller-manager')
    },
    async forget(prefixes) {
      const base64 = (key: string) => Buffer.from(key).toString('base64')
      for (const key of prefixes.map((prefix) => `/registry${prefix}`)) {
        const answer = await callEtcd(first, 'kv/deleterange', { key: base64(key), range_end: base64(after(key)) })
        if (!answer.includes('"deleted"')) throw new Error(`etcd holds nothing at ${key}: ${answer}`)
      }
    },
    // etcd last: an API server that cannot reach it does not end for minutes.
    async end() {
      const all = [...members.values()]
      await Promise.all(
        all.flatMap(({ server, manager, scheduler }) => [server, manager, scheduler]).map((one) => one.stop(STOPPED_WITHIN)),
      )
      await Promise.all(all.map(({ etcd }) => etcd.kill()))
    },
  }
}

/** Calls the member of etcd on this host. */
export const callEtcd = ({ ns }: Host, method: string, body: object): Promise<string> =>
  outputOf('ip', ['netns', 'exec', ns, 'curl', '-sS', '--fail', '--data', JSON.stringify(body), `${ETCD_URL}/v3/${method}`])

/** All API servers have one certificate, because a pod reaches any of them. */
function writeCredentials({ machines, nodes, folder }: Options): void {
  const { certificate, serverKey, accountKey, tokens } = filesIn(folder)
  const ips = ['10.96.0.1', 'fd96::1', ...machines.map(({ host }) => host.ip)]
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kubernetes'.split(' ')
  const names = `subjectAltName=DNS:kubernetes.default.svc,${ips.map((ip) => `IP:${ip}`)}`
  run('openssl', [...request, '-addext', names, '-out', certificate, '-keyout', serverKey])
  makeKey(accountKey)
  const known = [...users(nodes)]
  writeFileSync(tokens, known.map(([name, group], i) => `${tokenOf(name)},${name},${i + 1},${group}\n`).join(''))
  for (const { host } of machines) {
    for (const [name] of known)
      writeFileSync(
        fileOf(folder, name, host),
        kubeconfigText(`https://${host.ip}:${PORT}`, certificate, tokenOf(name), 'default'),
      )
  }
}

/** Each program uses the etcd member and the API server of its own machine. */
const ARGUMENTS = {
  etcd: ({ machines, folder }: Options, { name, ip }: Host) => [
    `--name=${name}`,
    `--data-dir=${join(folder, `etcd-${name}`)}`,
    `--listen-client-urls=${ETCD_URL}`,
    `--advertise-client-urls=${ETCD_URL}`,
    `--listen-peer-urls=${peerUrlOf(ip)}`,
    `--initial-advertise-peer-urls=${peerUrlOf(ip)}`,
    `--initial-cluster=${machines.map(({ host }) => `${host.name}=${peerUrlOf(host.ip)}`)}`,
    '--unsafe-no-fsync',
    '--log-level=error',
  ],
  'kube-apiserver': ({ folder, hasDefaultTimers }: Options, { ip }: Host) => [
    `--etcd-servers=${ETCD_URL}`,
    `--bind-address=${ip}`,
    `--advertise-address=${ip}`,
    `--secure-port=${PORT}`,
    `--tls-cert-file=${filesIn(folder).certificate}`,
    `--tls-private-key-file=${filesIn(folder).serverKey}`,
    `--token-auth-file=${filesIn(folder).tokens}`,
    '--authorization-mode=Node,RBAC',
    '--enable-admission-plugins=NodeRestriction',
    '--allow-privileged',
    '--service-account-issuer=https://kubernetes.default.svc',
    `--service-account-key-file=${filesIn(folder).accountKey}`,
    `--service-account-signing-key-file=${filesIn(folder).accountKey}`,
    `--service-cluster-ip-range=${SERVICE_RANGES}`,
    '--enable-aggregator-routing', // webhooks are called at their pods: this host may have no kube-proxy
    '--kubelet-preferred-address-types=InternalIP',
    ...(hasDefaultTimers ? [] : SHORT_TOLERATIONS),
  ],
  'kube-controller-manager': ({ machines, folder, hasDefaultTimers }: Options, host: Host) => [
    `--kubeconfig=${fileOf(folder, 'system:kube-controller-manager', host)}`,
    `--leader-elect=${machines.length > 1}`,
    '--use-service-account-credentials',
    `--service-account-private-key-file=${filesIn(folder).accountKey}`,
    `--root-ca-file=${filesIn(folder).certificate}`,
    ...(hasDefaultTimers ? [] : SHORT_GRACE_PERIOD),
  ],
  'kube-scheduler': ({ machines, folder }: Options, host: Host) => [
    `--kubeconfig=${fileOf(folder, 'system:kube-scheduler', host)}`,
    `--leader-elect=${machines.length > 1}`,
  ],
}

const filesIn = (folder: string) => ({
  certificate: join(folder, 'apiserver.crt'),
  serverKey: join(folder, 'apiserver.key'),
  accountKey: join(folder, 'sa.key'),
  tokens: join(folder, 'tokens.csv'),
})
const peerUrlOf = (ip: string) => `http://${ip}:2380`
/** The first key that does not begin so. */
const after = (prefix: string) => prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
const fileOf = (folder: string, user: string, at: Host) => join(folder, `${user.replaceAll(':', '-')}-at-${at.name}.kubeconfig`)
const tokenOf = (user: string) => `token-of-${user.replaceAll(':', '-')}`
