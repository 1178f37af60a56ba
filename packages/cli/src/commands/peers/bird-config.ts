/** The configuration for BIRD 2. All its symbols share one scope, also with the text of another cluster. */
import type { BgpPeerView } from '@clarion/core'
import { type Cidr, cidrText, type Family } from '@clarion/inet'
import {
  addressOf,
  bfdTimes,
  checksumOf,
  familiesOf,
  hasExtendedNextHop,
  hasPassword,
  identifier,
  interfaceTo,
  type Neighbor,
  nodeAs,
  type Router,
  type RouterSession,
  routerAs,
  usedFamilies,
  when,
} from './router.ts'

/** An iBGP peer with an address counts as multihop too: it may be in any subnet, but is not allowed to set ebgpMultiHop. */
const isMultihop = (peer: BgpPeerView): boolean => peer.ebgpMultiHop || ('address' in peer.at && routerAs(peer) === nodeAs(peer))

export function birdConfig(router: Router): readonly string[] {
  const { sessions, prefixes } = router
  const families = usedFamilies(router)
  const hasMultihop = sessions.some(({ peer }) => isMultihop(peer))
  const hasBfd = sessions.some(({ bfd }) => bfd !== undefined)
  const filterTag = checksumOf(sessions.map(nameTemplate))
  const nameFilter = (family: Family): string => `clarion_${family}_${filterTag}`
  return [
    '# BIRD takes these protocols only once. If you have them already, also from another cluster, merge these into them.',
    'protocol device {}',
    ...when(hasMultihop, 'protocol direct { ipv4; ipv6; } # BIRD resolves the next hops of multihop peers in its own table.'),
    ...families.map(
      (family) =>
        `protocol kernel { ${family} { export where source = RTS_BGP; };${hasMultihop ? ' learn;' : ''} merge paths on limit 64; }`,
    ),
    ...when(hasBfd, 'protocol bfd {}'),
    '',
    ...families.flatMap((family) => writeFilter(nameFilter(family), family, prefixes)),
    ...sessions.flatMap((session) => [...writeTemplate(session, nameFilter), ...writeNeighbors(session)]),
  ]
}

/** BIRD restarts a session whose protocol gets another name. So the name depends only on the two ends of the session. */
function nameProtocol({ at, port, vrf, sourceAddress }: BgpPeerView, { name, address }: Neighbor): string {
  return `clarion_${identifier(name)}_${checksumOf([at, port, vrf, sourceAddress ?? address])}`
}

function nameTemplate({ peer, nodes }: RouterSession): string {
  return `clarion_peer_${checksumOf([peer.name, nodes.map((node) => nameProtocol(peer, node))])}`
}

function writeFilter(name: string, family: Family, prefixes: readonly Cidr[]): readonly string[] {
  const patterns = prefixes.filter((cidr) => cidr.family === family).map((cidr) => `${cidrText(cidr)}+`)
  return [
    `filter ${name} {`,
    '  if (65535, 0) ~ bgp_community then bgp_local_pref = 0; # graceful shutdown, RFC 8326',
    ...when(patterns.length > 0, `  if net ~ [ ${patterns.join(', ')} ] then accept;`),
    '  reject;',
    '}',
  ]
}

function writeTemplate(session: RouterSession, nameFilter: (family: Family) => string): readonly string[] {
  const { peer, bfd } = session
  const times = bfd && bfdTimes(bfd)
  const nextHop = (family: Family) => (family === 'ipv4' && hasExtendedNextHop(peer) ? ' extended next hop on;' : '')
  const settings = [
    `local ${'address' in peer.at ? `${peer.at.address} ` : ''}port ${peer.port} as ${routerAs(peer)};`,
    'passive on;',
    isMultihop(peer) ? 'multihop;' : 'direct;',
    'error wait time 1, 10;',
    ...when(hasPassword(peer), 'password "<password>";'),
    ...when(
      times && peer.gracefulRestart,
      '# With BFD, BIRD drops the routes of a restarting speaker. "bfd graceful" would keep those of a dead node too.',
    ),
    ...(times
      ? [`bfd { min rx interval ${times.rx} ms; min tx interval ${times.tx} ms; multiplier ${times.multiplier}; };`]
      : []),
    ...familiesOf(peer).map((family) => `${family} { import filter ${nameFilter(family)}; export none;${nextHop(family)} };`),
  ]
  return [`template bgp ${nameTemplate(session)} {`, ...settings.map((setting) => `  ${setting}`), '}']
}

function writeNeighbors(session: RouterSession): readonly string[] {
  const { peer, nodes } = session
  const template = nameTemplate(session)
  return nodes.flatMap((node) => {
    const head = `protocol bgp ${nameProtocol(peer, node)} from ${template}`
    if (!node.isLinkLocal) return [`${head} { neighbor ${addressOf(peer, node)} as ${nodeAs(peer)}; }`]
    const link = `interface "${interfaceTo(peer, node)}"`
    return [
      ...when('interface' in peer.at, `protocol radv { ${link} { default lifetime 0; prefix ::/0 { skip; }; }; }`),
      `${head} { neighbor ${addressOf(peer, node)} as ${nodeAs(peer)}; ${link}; }`,
    ]
  })
}
