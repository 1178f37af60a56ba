/**
 * An installation that rows can break: an API server, a controller, three speakers and the Service `web`, on a LAN with a client. The
 * programs reach the API server by a network of their own. The test plays the kubelets, and reports what the programs' /readyz says.
 */

import assert from 'node:assert/strict'
import { get } from 'node:http'
import { join } from 'node:path'
import { HTTP_PORT, NAMESPACE, UDP_PORT } from '@clarion/lab/cluster/manifests'
import { serve } from '@clarion/lab/instruments/instruments'
import { awaitPageAddress } from '@clarion/lab/machine/browser'
import { eventually } from '@clarion/lab/machine/eventually'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { pathInLab } from '@clarion/lab/path-in-lab'
import { type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { openPageFolder } from '../../handbook/folder.ts'
import { CLARION } from '../support/clarion.ts'
import { MERGE, METALLB_AT } from '../support/lane.ts'
import { collectionAt, inManifest } from '../support/manifest.ts'
import { startPortCarrier } from '../support/port-carrier.ts'
import { makeReachable } from '../support/reach.ts'
import { listOf, openStage, type Stage } from '../support/stage.ts'

const HEALTH_PORT = 17_472
export const API_PORT = 443
const READY_WITHIN_MS = 60_000
const RELAY = pathInLab('instruments/relay.ts')
const PODS_AT = `/api/v1/namespaces/${NAMESPACE}/pods`
const WITH_GOSSIP = ['--ml-secret-name=memberlist']
export const NODES = ['n1', 'n2', 'n3']

/**
 * `lan` has all permissions and a cable to the LAN, and `viewer` is that machine with the role clarion-view. `laptop` has this role too, and
 * reaches only the API server. `tenant` is on the LAN without any role. `node` is n1, and `pod` is the controller's.
 */
export type Place = 'lan' | 'viewer' | 'tenant' | 'laptop' | 'node' | 'pod'
const USERS = { lan: 'admin', viewer: 'viewer', tenant: 'stranger', laptop: 'viewer', node: 'admin', pod: 'controller' } as const

export interface Said {
  readonly code: number
  readonly printed: string
}

export type Site = Awaited<ReturnType<typeof openSite>>

export async function openSite() {
  const stage: Stage = await openStage(['192.0.2.128/30'])
  const { lane, lifetime } = stage
  const { admin, server } = lane
  const lan: Lan = buildLan({ prefix: 'clarion-doc', nodes: 3, others: ['controller', 'stranger'], lifetime })
  const [podNetwork = lan.client, stranger = lan.client] = lan.others
  const faults: Faults = faultsOf(lan)
  const socketOf = (name: string) => join(server.folder, `${name}.sock`)
  const carrier = await startPortCarrier(server, (pod) => socketOf(pod.replace(/^.*\/(speaker-)?/, '')), lifetime)
  const running = new Map<string, Program>()
  const reported = new Map<string, boolean>()
  let undos: (() => Promise<unknown>)[] = []

  const startRelay = (host: Host, port = HEALTH_PORT) =>
    start({ name: 'relay', host, ...nodeProgram(RELAY, [socketOf(host.name), `${port}`]) }, lifetime).log.message('relaying', {
      within: 30_000,
    })

  async function writeStatus(pod: string, ip: string, isReady: boolean, container: PlainObject): Promise<void> {
    const containerStatuses = [{ name: 'main', image: 'clarion', imageID: '', ready: isReady, restartCount: 0, ...container }]
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }]
    const status = { phase: 'Running', podIP: ip, podIPs: [{ ip }], conditions, containerStatuses }
    await admin('PATCH', `${PODS_AT}/${pod}/status`, { status }, MERGE)
  }

  const hostOf = (name: string) => (name === 'controller' ? podNetwork : lan.node(name))
  const podOf = (name: string) => (name === 'controller' ? name : `speaker-${name}`)

  /** Returns whether all programs that run are ready. */
  async function probePods(): Promise<boolean> {
    for (const name of running.keys()) {
      const isReady = await isReadyAt(socketOf(name))
      if (reported.get(name) !== isReady) await writeStatus(podOf(name), hostOf(name).ip, isReady, { state: { running: {} } })
      reported.set(name, isReady)
    }
    return running.keys().every((name) => reported.get(name))
  }

  /** Ends the program of a node, or the controller. */
  async function stop(name: string, how: 'stop' | 'kill' = 'stop'): Promise<void> {
    const program = running.get(name)
    running.delete(name)
    reported.delete(name)
    await program?.[how]()
  }

  /** The garbage collector deletes a speaker's reports with its pod. */
  async function deletePod(name: string): Promise<void> {
    await stop(name)
    await lane.ask('DELETE', `${PODS_AT}/${podOf(name)}?gracePeriodSeconds=0`)
    const statuses = listOf(await admin('GET', `${METALLB_AT}/servicel2statuses`))
    for (const one of statuses.filter((status) => textAt(status, 'status', 'node') === name))
      await lane.ask('DELETE', `${METALLB_AT}/servicel2statuses/${textAt(one, 'metadata', 'name')}`)
  }

  async function replacePod(name: string, args: readonly string[], resources: PlainObject): Promise<void> {
    await deletePod(name)
    const isController = name === 'controller'
    const metadata = { name: podOf(name), labels: { app: 'metallb', component: isController ? name : 'speaker' } }
    const env = [{ name: 'METALLB_ML_LABELS', value: 'app=metallb,component=speaker' }]
    const containers = [{ name: 'main', image: 'clarion', args: [...args], env, resources }]
    await admin('POST', PODS_AT, { metadata, spec: { nodeName: isController ? 'n1' : name, containers } })
    await writeStatus(podOf(name), hostOf(name).ip, false, { state: { running: {} } })
  }

  async function startController(args: readonly string[] = WITH_GOSSIP): Promise<void> {
    await replacePod('controller', args, {})
    const own = [
      `--kubeconfig=${server.kubeconfig('controller')}`,
      '--port=0',
      '--webhook-mode=disabled',
      '--pod-name=controller',
    ]
    const program = nodeProgram(join(CLARION, '..', 'controller.mjs'), [...own, ...args])
    running.set(
      'controller',
      start({ name: 'controller', host: podNetwork, ...program, env: { METALLB_NAMESPACE: NAMESPACE } }, lifetime),
    )
  }

  /** By default the folder of the Secret is empty, so the speakers take the key from the API server. */
  async function startSpeakers(nodes = NODES, args: readonly string[] = [], resources: PlainObject = {}): Promise<void> {
    await Promise.all(nodes.map((node) => replacePod(node, [], resources)))
    const own = ['--port=0', '--failover-profile=steady', `--ml-secret-key-path=${server.folder}`]
    for (const node of nodes)
      running.set(node, stage.programs.speaker(lan.node(node), server.kubeconfig('speaker'), [...own, ...args]))
  }

  function nodeObject(name: string, ip: string, spec: PlainObject = {}): PlainObject {
    const addresses = [
      { type: 'Hostname', address: 'localhost' },
      { type: 'InternalIP', address: ip },
    ]
    const status = { addresses, daemonEndpoints: { kubeletEndpoint: { Port: carrier.port } } }
    return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels: { 'kubernetes.io/os': 'linux' } }, spec, status }
  }

  const pathOf = (object: PlainObject) => `${collectionAt(object)}/${textAt(object, 'metadata', 'name')}`
  const exists = async (object: PlainObject) => (await lane.ask('GET', pathOf(object))).status === 200

  /** Creates the object, or changes it. It is deleted at the end of the row. */
  async function apply(object: PlainObject): Promise<void> {
    const path = pathOf(object)
    if (await exists(object)) return void (await admin('PATCH', path, object, MERGE))
    await admin('POST', collectionAt(object), object)
    undos.unshift(() => lane.ask('DELETE', path))
  }

  const remove = (object: PlainObject) => admin('DELETE', pathOf(object))

  async function runIn(host: Host | undefined, command: string, args: readonly string[]): Promise<Said> {
    const program = start({ name: command, ...(host && { host }), command: 'timeout', args: ['180', command, ...args] }, lifetime)
    const code = Number(/\d+/.exec(await program.ended)?.[0])
    return { code, printed: [...program.log.lines, ...program.complaints.lines].map(({ text }) => text).join('\n') }
  }

  const { watcher } = lan
  const hostAt = { lan: watcher, viewer: watcher, tenant: watcher, laptop: undefined, node: lan.node('n1'), pod: podNetwork }

  const reaching = [...lan.nodes, podNetwork, lan.watcher]
  await Promise.all([
    makeReachable(server.port, reaching, join(server.folder, 'reach'), lifetime),
    ...[...lan.nodes, podNetwork].map((host) => startRelay(host)),
    ...lan.nodes.map((node) => serve(node, { http: HTTP_PORT, udp: UDP_PORT }, lifetime)),
  ])
  const subjects = [{ kind: 'User', name: 'viewer' }]
  for (const [kind, inside] of [['ClusterRole', {}] as const, ['Role', { namespace: NAMESPACE }] as const]) {
    const binding = { metadata: { name: 'viewer', ...inside }, roleRef: { kind, name: 'clarion-view' }, subjects }
    await apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: `${kind}Binding`, ...binding })
  }
  for (const { name, ip } of lan.nodes) await apply(nodeObject(name, ip))
  await apply(inManifest('DaemonSet', 'speaker'))

  // The page runs on `lan`, like the commands that must agree with it. Only there can it tell a crashed speaker from a dead node.
  const ui = nodeProgram(CLARION, ['ui', '--no-open', `--kubeconfig=${server.kubeconfig('admin')}`])
  const page = new URL(await awaitPageAddress(start({ name: 'clarion ui', host: lan.watcher, ...ui }, lifetime)))
  await startRelay(lan.watcher, Number(page.port))

  return {
    page: { address: page.href, socketPath: socketOf(lan.watcher.name) },
    stage,
    lan,
    faults,
    podNetwork,
    stranger,
    apply,
    remove,
    /** Creates an object again that stays for all rows, unless a fix has done so. */
    async restore(object: PlainObject): Promise<void> {
      if (!(await exists(object))) await admin('POST', collectionAt(object), object)
    },
    nodeObject,
    stop,
    deletePod,
    startController,
    startSpeakers,
    probePods,
    async awaitReady(): Promise<void> {
      await eventually('all programs are ready', probePods, READY_WITHIN_MS).catch(() => {
        const late = [...running].filter(([name]) => !reported.get(name))
        const logs = late.map(([name, { log }]) => [`${name} is not ready:`, ...log.lines.slice(-5).map(({ text }) => text)])
        assert.fail(logs.flat().join('\n'))
      })
    },
    /** The kubelet reports that the container waits for this reason, and how it ended last. */
    async crash(name: string, reason: string, terminated?: PlainObject): Promise<void> {
      await stop(name, terminated?.exitCode === 0 ? 'stop' : 'kill')
      const container = { state: { waiting: { reason } }, ...(terminated && { lastState: { terminated } }) }
      await writeStatus(podOf(name), hostOf(name).ip, false, container)
    },
    /** The objects that exist now stay for all rows. */
    keepObjects(): void {
      undos = []
    },
    afterRow: (undo: () => Promise<unknown>) => void undos.unshift(undo),
    async endRow(): Promise<void> {
      for (const undo of undos.splice(0)) await undo()
    },
    /** Whether a client that knows no MAC gets a reply from the Service. */
    async isReached(service: string): Promise<boolean> {
      const ip = stage.address(service)
      if (ip === undefined) return false
      faults.forgetNeighbours(lan.client)
      const port = service === 'kubernetes' ? API_PORT : HTTP_PORT
      const request = `exec 3<>/dev/tcp/${ip}/${port}; printf 'HEAD / HTTP/1.0\\r\\n\\r\\n' >&3; read -n 1 <&3`
      return (await runIn(lan.client, 'timeout', ['4', 'bash', '--norc', '-c', request])).code === 0
    },
    /** Runs a line of the shell that must succeed, as the user of that place. */
    async runCommand(place: Place, line: string): Promise<void> {
      const host = hostAt[place]
      const { code, printed } = await openPageFolder(server.kubeconfig(USERS[place]), lifetime, host && { ns: host.ns }).run(line)
      assert.equal(code, 0, `${line}\n${printed}`)
    },
    clarion(place: Place, ...words: readonly string[]): Promise<Said> {
      faults.forgetNeighbours(lan.watcher)
      const env = [
        `KUBERNETES_SERVICE_HOST=${place === 'pod' ? '127.0.0.1' : ''}`,
        `NODE_COMPILE_CACHE=${join(server.folder, 'compiled')}`,
      ]
      return runIn(hostAt[place], 'env', [
        ...env,
        process.execPath,
        CLARION,
        ...words,
        `--kubeconfig=${server.kubeconfig(USERS[place])}`,
      ])
    },
  }
}

const isReadyAt = (socketPath: string): Promise<boolean> =>
  new Promise((resolve) => {
    const signal = AbortSignal.timeout(5_000)
    get({ socketPath, path: '/readyz', agent: false, signal }, (answer) => resolve(answer.resume().statusCode === 200)).on(
      'error',
      () => resolve(false),
    )
  })
