/** A simulated cluster on a LAN with other machines. Its pool lies in the nodes' subnets, and begins at 10.0.0.128 and 2001:db8::128. */
import { answerFor } from '@clarion/lab/sim/kernel'
import { type Simulation, type SimulationOptions, simulate } from '@clarion/lab/sim/simulate'
import { ipOf } from '@clarion/lab/sim/speaker'
import type { MemoryPort } from '../../../packages/link/src/index.ts'
import * as manifests from '../manifests.ts'

export const v4 = (n: number): string => `10.0.0.${n}`
export const v6 = (n: number): string => `2001:db8::${n}`
export const upTo = (first: number, last: number): readonly number[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i)
export const DUAL = { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'] }
export const GATEWAY = v4(100)

export interface SiteOptions extends Partial<SimulationOptions> {
  readonly pool?: readonly string[]
  readonly annotations?: Readonly<Record<string, string>>
}

export class Site {
  readonly sim: Simulation
  /** Each address for which a speaker has ever answered, with the first time. */
  readonly announced = new Map<string, number>()
  #machines = 0

  constructor({ pool = [`${v4(128)}-${v4(159)}`, `${v6(128)}-${v6(159)}`], annotations, ...options }: SiteOptions = {}) {
    const sim = simulate({ nodes: ['n1', 'n2', 'n3'], askEveryMs: 2 ** 30, ...options })
    this.sim = sim
    for (const [i, { name, ip }] of [...sim.nodes.values()].entries()) {
      const addresses = [
        { ip, prefixLength: 24 },
        { ip: ipOf(v6(i + 1)), prefixLength: 64 },
      ]
      this.portOf(name).change({ addresses, gateways: [ipOf(GATEWAY)] })
      sim.api.write(`node-${name}.yaml`, manifests.nodeYaml(name, ip))
    }
    sim.api.write('secret.yaml', manifests.gossipSecret('a key of the test'))
    sim.api.write('pool.yaml', manifests.poolYaml('lan', { addresses: pool }, annotations))
    sim.api.write('advertisement.yaml', manifests.advertisementYaml('lan', {}))
    this.#watchAnswers()
  }

  async start(): Promise<this> {
    this.sim.startController()
    for (const node of this.sim.nodes.keys()) this.sim.startSpeaker(node)
    await this.sim.after(5_000)
    return this
  }

  portOf(node: string): MemoryPort {
    const port = this.sim.nodes.get(node)?.ports.get('eth0')
    if (port === undefined) throw new Error(`there is no node ${node}`)
    return port
  }

  /** Plugs in a machine that answers for the addresses. */
  addMachine(addresses: readonly string[], lan?: string): { readonly mac: string; readonly switchOff: () => void } {
    const mac = `02:00:00:00:aa:${(++this.#machines).toString(16).padStart(2, '0')}`
    return { mac, switchOff: answerFor(this.sim.attach(mac, lan), addresses.map(ipOf)) }
  }

  /** Writes each node's address into its Node, as a kubelet does. */
  publishNodeIps(): void {
    for (const { name, ip } of this.sim.nodes.values())
      this.sim.api.admin.patchStatus('Node', name, { addresses: [{ type: 'InternalIP', address: ip }] })
  }

  /** Puts a virtual IP on a node's interface, as keepalived does. */
  addVirtualIp(node: string, address: string): void {
    const port = this.portOf(node)
    port.change({ addresses: [...port.link.addresses, { ip: ipOf(address), prefixLength: 32 }] })
    answerFor(port, [ipOf(address)])
  }

  /** Makes the kernels of all nodes answer for the addresses, as with IPVS and without strictARP. */
  useIpvs(addresses: readonly string[]): void {
    for (const node of this.sim.nodes.keys()) answerFor(this.portOf(node), addresses.map(ipOf))
  }

  create(name: string, { hasPod = true, ...words }: manifests.ServiceWords & { readonly hasPod?: boolean } = {}): void {
    this.sim.api.write(`service-${name}.yaml`, manifests.serviceYaml(`shop/${name}`, words))
    if (hasPod) this.startPod(name)
  }

  startPod(name: string): void {
    this.sim.api.write(`slice-${name}.yaml`, manifests.endpointsYaml(`shop/${name}`, ['n1']))
  }

  remove(name: string): void {
    for (const kind of ['service', 'slice']) this.sim.api.write(`${kind}-${name}.yaml`, undefined)
  }

  ipsOf(name: string): readonly string[] {
    return this.sim.facts.services.get(`shop/${name}`)?.ips ?? []
  }

  /** Returns the addresses of the Service for which a speaker answers now. */
  servedAt(name: string): readonly string[] {
    const answered = this.#listAnswered()
    return this.ipsOf(name).filter((ip) => answered.includes(ip))
  }

  /** Returns the Warning events, each as its reason and message. */
  warnings(): readonly string[] {
    return this.sim.events.flatMap(({ type, reason, message }) => (type === 'Warning' ? `${reason}: ${message}` : []))
  }

  #listAnswered(): readonly string[] {
    return [...this.sim.nodes.values()].flatMap(({ speaker }) => [...(speaker?.answering().keys() ?? [])])
  }

  /** Each first answer comes with a gratuitous frame to all machines, so a listener on the LAN sees them all. */
  #watchAnswers(): void {
    const port = this.sim.attach('02:00:00:00:bb:01')
    const note = () => {
      for (const ip of this.#listAnswered()) if (!this.announced.has(ip)) this.announced.set(ip, this.sim.clock.now())
    }
    for (const etherType of [0x0806, 0x86dd]) port.open(port.link, { etherType, onFrame: note, onDrop() {}, onClosed() {} })
  }
}
