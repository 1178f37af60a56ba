/**
 * Three nodes forward one IP to a pod, and a client is behind their router. iptables plays kube-proxy.
 *
 *     client ── router ── switch ── eth0 of n1, n2, n3 ── a cable of each node ── the pod
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import { epoch } from '@clarion/lab/instruments/epoch'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { addRouter, type LanRouter, startForwarding } from '@clarion/lab/network/router'
import { addNamespace, buildLan, DOCUMENTATION, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { IPTABLES, PREFIX } from '../contenders.ts'
import type { Role } from './traffic.ts'

export const SERVICE_IP = '192.0.2.128'
export const POD_IP = '203.0.113.100'
export const PORT = 7
export const START_WITHIN = { within: 180_000 }
/** keepalived repeats its announcements after 5 s. */
const SETTLE_MS = 7_000

export type Queue = 'pfifo_fast' | 'fq_codel'

interface Move {
  readonly at: number
  readonly to: Host
}

export class Site {
  readonly lifetime: Lifetime
  readonly lan: Lan
  readonly router: LanRouter
  readonly pod: Host
  readonly #neighbours: Program

  constructor(lifetime: Lifetime) {
    this.lifetime = lifetime
    this.lan = buildLan({ prefix: PREFIX, nodes: 3, lifetime, network: { ...DOCUMENTATION, pools: [] } })
    this.router = addRouter(this.lan, lifetime)
    setSysctl(this.router.ns, 'ipv4/conf/eth0/arp_accept', 1) // So it knows the owner before any client asks.
    this.pod = { ...this.lan.client, name: 'pod', ip: POD_IP, ns: addNamespace(this.lan, 'pod', lifetime) }
    for (const node of this.lan.nodes) this.#connectPod(node)
    this.#neighbours = start({ name: 'neighbours', host: this.router, command: 'ip', args: ['-4', 'monitor', 'neigh'] }, lifetime)
  }

  /** The node's address on its cable to the pod. */
  podGatewayOf = ({ ip }: Host): string => ip.replace(DOCUMENTATION.ipv4, '203.0.113')

  #connectPod(node: Host): void {
    const gateway = this.podGatewayOf(node)
    ipBatch(node.ns, [
      `link add veth0 up type veth peer name ${node.name} netns ${this.pod.ns}`,
      `address add ${gateway}/24 dev veth0`,
    ])
    ipBatch(this.pod.ns, [
      `link set ${node.name} up`,
      `address add ${POD_IP}/32 dev ${node.name}`,
      `route add ${gateway} dev ${node.name} congctl cubic`,
    ])
    startForwarding(node.ns)
    this.leadToPod(node, PORT)
  }

  /** The pod sees the node as its client, so a connection that changes its node is reset, as with the policy Cluster. */
  leadToPod({ ns }: Host, port: number): void {
    const rules = [
      ...['tcp', 'udp'].map((protocol) => `-A PREROUTING -d ${SERVICE_IP} -p ${protocol} -j DNAT --to ${POD_IP}:${port}`),
      `-A POSTROUTING -d ${POD_IP} -j MASQUERADE`,
    ]
    run('ip', ['netns', 'exec', ns, IPTABLES.command, '--wait'], `*nat\n${rules.join('\n')}\nCOMMIT\n`)
  }

  async startTraffic(host: Host, role: Role, address: string, amount = 0): Promise<Program> {
    const words = nodeProgram(join(import.meta.dirname, 'traffic.ts'), [role, address, String(PORT), String(amount)])
    const program = start({ name: role, host, inside: OWN_CPU_SHARE, ...words }, this.lifetime)
    await program.log.message('ready', START_WITHIN)
    return program
  }

  /** Lists the changes of the router's entry for the IP. */
  listMoves(since = 0): readonly Move[] {
    const entries = this.#neighbours.log.lines.flatMap(({ at, text }) =>
      this.lan.nodes.filter(({ mac }) => text.startsWith(`${SERVICE_IP} `) && text.includes(mac)).map((to) => ({ at, to })),
    )
    return entries.filter(({ at, to }, i) => at >= since && to !== entries[i - 1]?.to)
  }

  /** Resolves when the IP has stayed on one node for a while, at a random moment between two signs of life. */
  async waitForOwner(): Promise<{ readonly owner: Host; readonly standbys: readonly Host[] }> {
    for (const deadline = epoch() + START_WITHIN.within; epoch() < deadline; ) {
      await sleep(2_000 * Math.random())
      const last = this.listMoves().at(-1)
      if (last !== undefined && epoch() - last.at > SETTLE_MS)
        return { owner: last.to, standbys: this.lan.nodes.filter((node) => node !== last.to) }
    }
    return assert.fail('the IP has settled on no node')
  }
}

const tc = ({ ns }: Host, words: string): string => run('tc', ['-n', ns, ...words.split(' ')])

interface Nic {
  readonly mbits: number
  /** The length of pfifo_fast. */
  readonly packets: number
  /** The burst must hold the largest packet that the node forwards. */
  readonly burstBytes: number
}

export function limitNic(node: Host, queue: Queue, { mbits, packets, burstBytes }: Nic): void {
  ipBatch(node.ns, [`link set eth0 txqueuelen ${packets}`])
  tc(node, `qdisc add dev eth0 root handle 1: tbf rate ${mbits}mbit burst ${burstBytes} limit 1`)
  tc(node, `qdisc add dev eth0 parent 1:1 ${queue}`)
}

/** `backlog` is in bytes. */
export const readQueue = (node: Host): { readonly backlog: number; readonly drops: number } =>
  JSON.parse(tc(node, '-s -json qdisc show dev eth0')).at(-1)

/** The NIC still receives, and afterwards sends what has waited. */
export async function stallNic(node: Host, ms: number): Promise<void> {
  const setRate = (rate: string): void => {
    tc(node, `qdisc replace dev eth0 root handle 1: tbf rate ${rate} burst 1600 limit 1mb`)
    // Two datagrams use up the burst, or wake the queue.
    run('ip', ['netns', 'exec', node.ns, 'bash', '-c', `for i in 1 2; do printf %750s >/dev/udp/${DOCUMENTATION.ipv4}.1/9; done`])
  }
  setRate('80bit')
  await sleep(ms)
  setRate('50mbit')
}
