import type { Clock } from './clock.ts'
import type { SocketAddress, TransportEvents } from './transport.ts'

/** A LAN in memory, for whole clusters on a virtual clock: the same clock and seed give the same history. Addresses are text, without ports. */
export interface MemoryNetwork {
  /** Drops all traffic between two addresses, in both directions. That includes the data of open connections. */
  cut(a: string, b: string): void
  heal(a: string, b: string): void
  /** Drops this share (0 to 1) of the UDP packets from a to b. Connections are unaffected, as TCP would retransmit. */
  lose(a: string, b: string, share: number): void
  /** Packets that arrived so far. */
  readonly packets: number
  readonly lan: MemoryNetworkInside
}

/** The part of the network that `memoryTransport` uses to bind and to send. */
export interface MemoryNetworkInside {
  readonly bound: Map<string, TransportEvents>
  freePort(): number
  /**
   * Calls `arrived` after the network's latency, unless the data is lost. `isHandshake` marks the opening of a connection. This
   * network ignores that flag, which is meant for tests that replace `carry`.
   */
  carry(kind: 'packet' | 'stream', from: SocketAddress, to: SocketAddress, arrived: () => void, isHandshake?: boolean): void
}

const FIRST_FREE_PORT = 49_152

export function memoryNetwork(world: { clock: Clock; random: () => number; latencyMs?: number }): MemoryNetwork {
  const { clock, random, latencyMs = 1 } = world
  const cuts = new Set<string>()
  const losses = new Map<string, number>()
  let packets = 0
  let nextPort = FIRST_FREE_PORT
  return {
    cut: (a, b) => void cuts.add(pair(a, b)).add(pair(b, a)),
    heal(a, b) {
      cuts.delete(pair(a, b))
      cuts.delete(pair(b, a))
    },
    lose: (a, b, share) => void losses.set(pair(a, b), share),
    get packets() {
      return packets
    },
    lan: {
      bound: new Map(),
      freePort: () => nextPort++,
      carry(kind, from, to, arrived) {
        const direction = pair(from.address, to.address)
        if (kind === 'packet' && random() < (losses.get(direction) ?? 0)) return
        clock.after(latencyMs, () => {
          if (cuts.has(direction)) return
          if (kind === 'packet') packets++
          arrived()
        })
      },
    },
  }
}

function pair(a: string, b: string): string {
  return `${a} ${b}`
}
