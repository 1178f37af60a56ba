/** A stand-in for a user's machine: a network namespace with a default route, on which every packet is counted and then dropped. */
import type { Lifetime } from '../machine/lifetime.ts'
import { ipBatch, run } from '../machine/run.ts'
import { namespaceName, removeLeftovers } from './leftovers.ts'

export interface CountedHost {
  readonly ns: string
  /** Counts the packets that programs have sent to anything but loopback, and lists their destinations. */
  readLeaks(): { readonly packets: number; readonly destinations: readonly string[] }
}

/** Both ends of the cable are inside, so not even a frame that the filter misses can leave. */
const NETWORK = [
  'link set lo up',
  'link add eth0 up type veth peer name gateway',
  'link set gateway up',
  'address add 203.0.113.2/24 dev eth0',
  'address add 2001:db8:ffff::2/64 dev eth0 nodad',
  'route add default via 203.0.113.1',
  'route add default via 2001:db8:ffff::1',
]

const FILTER = `table inet leaks {
  counter sent {}
  set four { type ipv4_addr; flags dynamic; size 256; }
  set six { type ipv6_addr; flags dynamic; size 256; }
  chain output {
    type filter hook output priority 0; policy drop;
    oifname "lo" accept
    icmpv6 type { nd-router-solicit, nd-neighbor-solicit, mld2-listener-report } drop comment "the kernel's own"
    counter name sent
    add @four { ip daddr }
    add @six { ip6 daddr }
  }
}`

/** An entry of `nft --json list table`. */
interface Listed {
  readonly counter?: { readonly packets: number }
  readonly set?: { readonly elem?: readonly string[] }
}

export function buildCountedHost(prefix: string, lifetime: Lifetime): CountedHost {
  removeLeftovers(prefix)
  const ns = namespaceName(prefix, 'machine')
  run('ip', ['netns', 'add', ns])
  lifetime.onEnd(() => run('ip', ['netns', 'del', ns]))
  const nft = (args: readonly string[], input?: string): string => run('ip', ['netns', 'exec', ns, 'nft', ...args], input)
  nft(['-f', '-'], FILTER)
  ipBatch(ns, NETWORK)
  return {
    ns,
    readLeaks() {
      const entries: readonly Listed[] = JSON.parse(nft(['--json', 'list', 'table', 'inet', 'leaks'])).nftables
      const packets = entries.find(({ counter }) => counter)?.counter?.packets
      if (packets === undefined) throw new Error('nft lists no counter')
      return { packets, destinations: entries.flatMap(({ set }) => set?.elem ?? []) }
    },
  }
}
