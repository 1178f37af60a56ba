/** The facts that the rules of this folder read, and their effects. Nodes have their names here, and links their indexes. */
import type { Ip, Mac } from '@clarion/inet'
import type { NodeId } from '../../wire/heartbeat.ts'
import type { Failover } from '../failover.ts'
import type { Probe } from './probes.ts'

export type ConflictPolicy = 'warn' | 'yield' | 'defend'

export interface LanEntry {
  readonly service: string
  readonly candidates: readonly string[]
  readonly conflict?: ConflictPolicy | undefined
}

/** The other speakers, as gossip and the list of pods show them. */
export interface KnownSpeakers {
  /** Gossip reaches no other speaker. */
  readonly isAlone: boolean
  readonly listed: { readonly own?: Ip | undefined }
  nodeOf(mac: Mac): string | undefined
  isAlive(node: string): boolean
  isLeaving(node: string): boolean
  /** undefined: the node is no gossip member. */
  sendsHeartbeats(node: string): boolean | undefined
  nicsOf(node: string): readonly { readonly mac: Mac; readonly lacksIpv6: boolean }[]
  /** The nodes by their addresses. The address stands for a node whose name is not known. */
  others(): ReadonlyMap<string, string>
}

export interface OwnLinks {
  at(link: number): { readonly mac: Mac } | undefined
  isOurs(mac: Mac): boolean
  /** A default route of this node leads to the address. */
  isGateway(address: Ip): boolean
  lacksIpv6(link: number): boolean
  isInSubnet(link: number, address: Ip): boolean
  /** Among links on one LAN the lowest value answers. */
  rank(link: number, address: Ip): number
}

type Elected =
  | 'holdsOn'
  | 'heldOn'
  | 'heardOn'
  | 'livesOn'
  | 'wasHeardOn'
  | 'mayAnswer'
  | 'mayRepeat'
  | 'betterCandidates'
  | 'comesLate'
  | 'targetsOf'

export interface LanFacts {
  readonly node: string
  readonly table: ReadonlyMap<Ip, LanEntry>
  readonly election: Pick<Failover, Elected>
  readonly ids: { idOf(node: string): NodeId; nameOf(id: NodeId): string }
  readonly speakers: KnownSpeakers
  readonly links: OwnLinks
  readonly sendsHeartbeats: boolean
  /** All speakers send heartbeats, so their MACs are known. */
  readonly knowsSpeakers: () => boolean
  /** A speaker with another gossip key exists. Its MAC may be any. */
  readonly hasStrangers: () => boolean
  readonly random: () => number
}

/** The MACs that have answered a probe, by address. Each has the link on which it was heard. */
export type ProbeAnswers = ReadonlyMap<Ip, ReadonlyMap<Mac, number>>

/** Another machine that has an address of this cluster. `node`: it is that node of the cluster. */
export interface Machine {
  readonly mac: Mac
  readonly link: number
  readonly node: string | undefined
}

export type LanEffect =
  /** Send the probes, and pass their answers to `Lan.hearAnswers`. */
  | { readonly do: 'probe'; readonly probe: Probe }
  /** Announce the address again. Without a link, on all of its links. */
  | { readonly do: 'repeat'; readonly address: Ip; readonly link: number | undefined; readonly rounds: 'all' | 'one' }
  /** A silence of the address has begun or ended. */
  | { readonly do: 'review'; readonly address: Ip }
  /** Without a machine the conflict has ended. */
  | {
      readonly do: 'report-conflict'
      readonly address: Ip
      readonly machine: Machine | undefined
      readonly policy: ConflictPolicy
    }
  | { readonly do: 'report-proxy'; readonly mac: Mac; readonly link: number; readonly addresses: readonly Ip[] }
  /** Another machine has answered `times` probes since `holder` took the address. */
  | {
      readonly do: 'report-ignored'
      readonly address: Ip
      readonly linkOwner: string
      readonly mac: Mac
      readonly link: number
      readonly times: number
    }

export type Emit = (effect: LanEffect) => void
