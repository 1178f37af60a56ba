/**
 * `clarion pools -o nftables`: a table for the nodes. kube-proxy translates only the ports of Services, so a node forwards every other packet
 * for an external IP, and a router sends it back until its TTL ends. The table answers pings, and drops the rest.
 */
import { type AddressPlan, joinSpans, type Span, spanText, subtractSpans } from '@clarion/core'
import type { Family } from '@clarion/inet'
import { FlagRefused } from '@clarion/program'

const TABLE = 'table inet clarion_pools'

/** The name becomes a part of the rules, so it may have no character that nft interprets. */
export function parseInterface(name: string): string {
  if (!/^[\w.-]{1,15}$/.test(name)) throw new FlagRefused('must be the exact name of an interface')
  return name
}

/**
 * Renders the rules. Only addresses and the validated `interfaces` are inserted, so no object can inject a rule. The file
 * creates, deletes and redefines the table, which nft does in one transaction.
 */
export function renderNftables(plan: AddressPlan, interfaces: readonly string[]): string {
  const spans = listAssignable(plan)
  // By default, match packets that would leave by the interface on which they arrived. A pod's own packets never do, so this
  // spares the pods of every CNI without knowing their interfaces.
  const fromOutside =
    interfaces.length === 0 ? 'fib daddr . iif oif exists' : `iifname { ${interfaces.map((name) => `"${name}"`).join(', ')} }`
  const stray = `fib daddr type unicast ${fromOutside}`
  return `# Load this on every node with nft -f. It replaces the table of an earlier run.
${TABLE}
delete ${TABLE}
${TABLE} {
${renderSet('ipv4', spans)}
${renderSet('ipv6', spans)}
  chain answer_ping {
    type nat hook prerouting priority dstnat - 5
    ip daddr @ipv4_pools icmp type echo-request ${stray} redirect
    ip6 daddr @ipv6_pools icmpv6 type echo-request ${stray} redirect
  }
  # A packet that the node forwards untranslated belongs to no Service.
  chain end_loops {
    type filter hook forward priority filter + 5
    ct status dnat accept
    ip daddr @ipv4_pools ${stray} drop
    ip6 daddr @ipv6_pools ${stray} drop
  }
}
`
}

/**
 * Returns the pools' ranges without excluded addresses and those of nodes and pods. A node may have to forward packets to those.
 */
function listAssignable({ pools }: AddressPlan): readonly Span[] {
  const ranges = pools.flatMap((pool) => pool.ranges)
  const foreign = ranges.flatMap(({ stretches }) => stretches.filter(({ state }) => state === 'excluded' || state === 'cluster'))
  return subtractSpans(joinSpans(ranges), foreign)
}

/** Renders the set of one family. An empty set has no `elements`, because nft refuses an empty list. */
function renderSet(family: Family, spans: readonly Span[]): string {
  const elements = spans.filter((span) => span.family === family).map((span) => `      ${spanText(span)},`)
  return [
    `  set ${family}_pools {`,
    `    type ${family}_addr; flags interval`,
    ...(elements.length === 0 ? [] : ['    elements = {', ...elements, '    }']),
    '  }',
  ].join('\n')
}
