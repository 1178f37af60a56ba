/**
 * Controllers and speakers at the API server in memory, on a virtual clock. They start through the programs' own `connectServer`, so their
 * election, client, watches and writes are real. Only what listens on a port is left out: webhooks, health probes and metrics.
 */
import { type Cluster, staleKinds } from '@clarion/cluster'
import type { Ip, Mac } from '@clarion/inet'
import type { MemoryPort } from '@clarion/link'
import { memoryHost, memoryLan } from '@clarion/link/net'
import { VERSION } from '@clarion/program'
import { memoryNetwork, memoryTransport, type VirtualClock, virtualClock } from 'memberlist-ts'
import type { Transport } from '../../../../bgp/src/net/transport.ts'
import { MemoryRouter } from '../../../../bgp/src/testing/memory-router.ts'
import { connectServer as connectController } from '../../../../controller/src/cluster.ts'
import { runClusterParts } from '../../../../controller/src/controller.ts'
import { controllerFlags } from '../../../../controller/src/flags.ts'
import type { ProbePort } from '../../../../controller/src/marking/probe-port.ts'
import type { Probes } from '../../../../controller/src/probes.ts'
import { createProgram } from '../../../../controller/src/program.ts'
import { connectServer as connectSpeaker, type ServerHost } from '../../../../speaker/src/main/cluster.ts'
import { findFormerConfig } from '../../../../speaker/src/main/former-config.ts'
import { NAMESPACE } from '../../cluster/manifests.ts'
import { linkOf } from '../client.ts'
import { sharedMetrics } from '../controller.ts'
import { dice } from '../dice.ts'
import { type Leash, leash } from '../leash.ts'
import { type SimLine, simLog } from '../log.ts'
import { ipOf, readSpeakerFlags, type SimSpeaker, startSpeaker } from '../speaker.ts'
import { SimAdmin } from './admin.ts'
import { type NetworkOptions, SimApiNetwork } from './network.ts'
import { type ServerOptions, SimApiServer } from './server.ts'

export interface ApiClusterOptions extends ServerOptions, Pick<NetworkOptions, 'onRequest' | 'onSuccess'> {
  readonly seed: number
  /** The names of the nodes. Each has the label `name`, and a pod for its speaker. */
  readonly nodes?: readonly string[]
  readonly onLine?: ((line: SimLine) => void) | undefined
  /** Addresses of routers that have their own tables and sessions. All other addresses lead to `router`. */
  readonly routers?: readonly string[]
}

interface Host extends ServerHost {
  readonly clock: Leash
}

interface Process {
  readonly name: string
  /** Whether it has read the cluster, and all its watches work. */
  isCurrent(): boolean
  /** Ends the program at once, as SIGKILL does. */
  kill(): void
}

export interface ControllerProcess extends Process {
  leads(): boolean
  /** Stops the controller as SIGTERM does, so that it releases the Lease. */
  terminate(): void
}

export interface SpeakerProcess extends Process {
  answering(): ReturnType<SimSpeaker['answering']>
  /** Returns the answer to `/state`, or undefined before the speaker has read the cluster. */
  readState(): unknown
}

export interface ApiNode {
  readonly name: string
  readonly ip: Ip
  /** The node counts as dead while this port is cut. */
  readonly port: MemoryPort
  /** The node's interfaces on further LANs. */
  readonly morePorts?: readonly MemoryPort[]
}

export class SimApiCluster {
  readonly clock: VirtualClock = virtualClock()
  readonly router = new MemoryRouter(this.clock)
  readonly routers: ReadonlyMap<string, MemoryRouter>
  readonly server: SimApiServer
  readonly network: SimApiNetwork
  readonly admin: SimAdmin
  readonly nodes: readonly ApiNode[]
  readonly #random: () => number
  readonly #gossip: ReturnType<typeof memoryNetwork>
  readonly #onLine: (line: SimLine) => void
  #controllersStarted = 0

  constructor(options: ApiClusterOptions) {
    const { clock } = this
    const { seed, nodes = [], onRequest, onSuccess, onLine = () => {} } = options
    const random = dice(seed)
    const lan = memoryLan(clock)
    this.routers = new Map(options.routers?.map((address) => [address, new MemoryRouter(clock)]))
    this.#random = random
    this.#onLine = onLine
    this.#gossip = memoryNetwork({ clock, random })
    this.server = new SimApiServer(clock, options)
    this.network = new SimApiNetwork({ server: this.server, clock, random, onRequest, onSuccess })
    this.admin = new SimAdmin(this.server)
    this.nodes = nodes.map((name, i) => {
      const ip = ipOf(`10.0.0.${i + 1}`)
      const link = linkOf(2, 'eth0', `02:00:00:00:00:0${i + 1}` as Mac)
      return { name, ip, port: lan.attach({ ...link, addresses: [{ ip, prefixLength: 24 }] }) }
    })
    this.#install()
  }

  /** Creates the objects that a cluster has when Clarion is installed. */
  #install(): void {
    const { admin } = this
    for (const name of ['default', NAMESPACE]) admin.create('Namespace', name)
    admin.create('Service', 'default/kubernetes', { spec: { type: 'ClusterIP', ports: [{ port: 443 }] } })
    admin.create('Secret', `${NAMESPACE}/memberlist`, { data: { secretkey: btoa('0123456789abcdef') } })
    for (const { name, ip } of this.nodes) {
      admin.create('Node', name, { metadata: { labels: { name } } })
      admin.create('Pod', `${NAMESPACE}/speaker-${name}`, {
        metadata: { labels: { app: 'metallb', component: 'speaker' } },
        spec: { nodeName: name, containers: [{ name: 'speaker', image: 'clarion' }] },
        status: { phase: 'Running', podIP: ip },
      })
    }
  }

  startController(args: readonly string[] = []): ControllerProcess {
    const name = `controller-${++this.#controllersStarted}`
    const host = this.#openHost(name)
    const flags = controllerFlags(VERSION, args, {})
    if ('exit' in flags) throw new Error(flags.text)
    const stop = new AbortController()
    const { client, ...machine } = { ...host, identity: name, localNow: host.wallNow, metrics: sharedMetrics() }
    const context = connectController(createProgram(flags.values, machine, stop.signal), client)
    const probes: Probes = { unfinished: new Set(['NotSynced']), checks: [], collectors: [], stop() {} }
    const kill = (): void => this.#kill(host, context.cluster)
    void runClusterParts(context, probes, this.#probeFrom(host), stop.signal).then(kill)
    return {
      name,
      leads: () => !stop.signal.aborted && context.leads(),
      isCurrent: () => probes.unfinished.size === 0 && staleKinds(context.cluster).length === 0,
      terminate: () => stop.abort(),
      kill,
    }
  }

  startSpeaker({ name: node, ip, port, morePorts = [] }: ApiNode, args: readonly string[], gossips = true): SpeakerProcess {
    const name = `speaker-${node}`
    const host = this.#openHost(name)
    const commandLine = { node, ip, gossips, args: ['--pod-name', name, ...args] }
    const { cluster } = connectSpeaker(readSpeakerFlags(commandLine), host)
    const sockets = {
      host: memoryHost([port, ...morePorts]),
      transport: memoryTransport(this.#gossip),
      router: this.#dialFrom(ip),
    }
    let speaker: SimSpeaker | undefined
    let isKilled = false
    void cluster.synced.then(async () => {
      const { clock, random, log } = host
      const formerConfig = await findFormerConfig({ cluster, clock, log, adoptLate: (copy) => speaker?.adoptFormer(copy) })
      if (!isKilled) speaker = startSpeaker({ ...commandLine, ...sockets, cluster, formerConfig, clock, random, log })
    })
    return {
      name,
      isCurrent: () => speaker !== undefined && staleKinds(cluster).length === 0,
      answering: () => speaker?.answering() ?? new Map(),
      readState: () => speaker?.state.speaker(),
      kill: () => {
        isKilled = true
        speaker?.kill()
        speaker = undefined
        this.#kill(host, cluster)
      },
    }
  }

  #dialFrom(ip: Ip): Transport {
    const neighbor = this.router.neighbor(ip)
    const dial: Transport['dial'] = (target, events) =>
      (this.routers.get(target.address)?.neighbor(ip) ?? neighbor).dial(target, events)
    const { findSource, findForeignSessions, openDiscovery } = neighbor
    return { dial, findSource, findForeignSessions, openDiscovery }
  }

  /** Gives a new process its own clock, log and connection. */
  #openHost(name: string): Host {
    const clock = leash(this.clock)
    const log = simLog(name, clock.now, this.#onLine)
    const client = this.network.connect(name, clock)
    return { client, clock, log, namespace: NAMESPACE, wallNow: clock.now, random: this.#random }
  }

  #kill({ clock, client }: Host, cluster: Cluster): void {
    clock.cut()
    void cluster.close()
    client.close()
  }

  /** The kernel of a living node accepts the controller's TCP probe at once. */
  #probeFrom({ clock }: Host): ProbePort {
    return (address, _port, withinMs) => {
      const isAlive = this.nodes.some(({ ip, port }) => ip === address && port.link.carrier)
      return new Promise((resolve) => clock.after(isAlive ? 1 : withinMs, () => resolve(isAlive ? 'accepted' : 'silent')))
    }
  }
}
