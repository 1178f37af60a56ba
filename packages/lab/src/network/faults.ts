/** Faults of a LAN, made on purpose. Everything lives in the LAN's namespaces and ends with them. */
import { ipBatch, run } from '../machine/run.ts'
import type { Host, Lan } from './topology.ts'

/** Ends the fault and returns the number of lost frames. Later calls return the same. */
export type Mend = () => number

export interface Faults {
  /** Takes the carrier from both ends of these hosts' cables, all at once. */
  pullCable(...hosts: readonly Host[]): void
  plugCable(host: Host): void
  /** The switch forwards nothing from or to the host: its carrier stays. */
  cutUplink(host: Host): Mend
  /** Frames of an EtherType are lost, as on a switch that filters them: on the whole LAN, or at one host's port. */
  filter(etherType: number, at?: Host): Mend
  /** Hosts of different sides do not reach each other. Hosts in neither side reach all. */
  partition(side: readonly Host[], other: readonly Host[]): Mend
  /** `to` receives nothing from `from`; the way back is open. */
  oneWay(from: Host, to: Host): Mend
  /** Gossip sent by the host (UDP and TCP 7946) is lost, all else arrives. */
  loseGossip(from: Host): Mend
  /** ARP sent by the host is lost; without a host, all ARP on the LAN. */
  loseArp(from?: Host): Mend
  /** Imitates Dynamic ARP Inspection: drops the host's ARP frames whose sender is not its own MAC. */
  inspectArp(from: Host): Mend
  /** Drops this share of the host's frames at random. `percent` must be a whole number. */
  lose(from: Host, percent: number): Mend
  /** Frames that match one of these rules of nftables are lost. */
  drop(...rules: readonly string[]): Mend
  /** Clears neighbour tables: after a partition Linux keeps failed entries for up to a second. */
  forgetNeighbours(host: Host): void
  /** Ends every fault that goes through the switch's filter; cables stay as they are. */
  mendAll(): void
}

const GOSSIP_PORT = 7946
const quoted = (hosts: readonly Host[]) => `{ ${hosts.map((h) => `"${h.port}"`).join(', ')} }`

/** Numbers the nftables tables. It is global, because several clusters may share a switch. */
let tableCount = 0

const packetsIn = (counter: string) => Number(/packets (\d+)/.exec(counter)?.[1] ?? Number.NaN)

export function faultsOf(lan: Lan): Faults {
  const nft = (script: string) => run('ip', ['netns', 'exec', lan.switchNs, 'nft', '-f', '-'], script)
  const activeFaults = new Set<Mend>()
  /** One table per fault, so that ending it is deleting the table. */
  const drop = (...rules: readonly string[]): Mend => {
    const table = `fault${++tableCount}`
    const lines = rules.map((rule) => `    ${rule} counter name lost drop`)
    const chain = `  chain cut {\n    type filter hook forward priority 0;\n${lines.join('\n')}\n  }`
    nft(`table bridge ${table} {\n  counter lost {\n  }\n${chain}\n}\n`)
    let lost: number | undefined
    const mend = () => {
      if (lost !== undefined) return lost
      nft(`flush chain bridge ${table} cut\n`) // the fault ends here, and its count too
      lost = packetsIn(nft(`list counter bridge ${table} lost\n`))
      nft(`delete table bridge ${table}\n`)
      activeFaults.delete(mend)
      return lost
    }
    activeFaults.add(mend)
    return mend
  }
  const cables = (hosts: readonly Host[], state: 'up' | 'down') =>
    ipBatch(
      lan.switchNs,
      hosts.map(({ port }) => `link set ${port} ${state}`),
    )
  return {
    pullCable: (...hosts) => cables(hosts, 'down'),
    plugCable: (host) => cables([host], 'up'),
    cutUplink: ({ port }) => drop(`iifname "${port}"`, `oifname "${port}"`),
    filter: (etherType, at) =>
      at === undefined
        ? drop(`ether type ${etherType}`)
        : drop(`iifname "${at.port}" ether type ${etherType}`, `oifname "${at.port}" ether type ${etherType}`),
    partition: (side, other) =>
      drop(`iifname ${quoted(side)} oifname ${quoted(other)}`, `iifname ${quoted(other)} oifname ${quoted(side)}`),
    oneWay: (from, to) => drop(`iifname "${from.port}" oifname "${to.port}"`),
    loseGossip: (from) =>
      drop(...['udp dport', 'tcp dport', 'tcp sport'].map((port) => `iifname "${from.port}" ${port} ${GOSSIP_PORT}`)),
    loseArp: (from) => drop(from === undefined ? 'ether type arp' : `iifname "${from.port}" ether type arp`),
    inspectArp: ({ port, mac }) => drop(`iifname "${port}" arp saddr ether != ${mac}`),
    lose: (from, percent) => drop(`iifname "${from.port}" numgen random mod 100 < ${percent}`),
    drop,
    forgetNeighbours: (host) => void run('ip', ['-n', host.ns, 'neigh', 'flush', 'all']),
    mendAll: () => [...activeFaults].forEach((mend) => void mend()),
  }
}
