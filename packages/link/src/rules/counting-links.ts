/** Chooses the interfaces on which a speaker may announce. Such a link is said to "count". */
import { hasAddress, hasIpv4 } from './evaluate-link.ts'
import type { Link } from './link.ts'

/** Why a link is not used for announcing. */
export type LinkRefusal =
  | 'LinkIsLoopback'
  | 'LinkExcluded'
  | 'LinkDown'
  | 'LinkEnslaved'
  | 'LinkNoArp'
  | 'LinkNotBroadcast'
  | 'LinkHasNoMac'
  | 'LinkInVrf'
  | 'LinkOfPodNetwork'

export interface IgnoredLink {
  readonly link: Link
  readonly why: LinkRefusal
}

export interface CountingLinks {
  readonly counting: readonly Link[]
  readonly ignored: readonly IgnoredLink[]
  /** The indexes of counting links that answer only for addresses whose advertisement names them. */
  readonly onlyByName: ReadonlySet<number>
}

export type NamePattern = RegExp | ((name: string) => boolean)

export const matchesName = (pattern: NamePattern, name: string): boolean =>
  typeof pattern === 'function' ? pattern(name) : name.search(pattern) !== -1

/** Names that MetalLB excludes by default (ConfigMap `metallb-excludel2`). */
export const DEFAULT_EXCLUDE: readonly RegExp[] = [
  /^docker.*/,
  /^cbr.*/,
  /^dummy.*/,
  /^virbr.*/,
  /^lxcbr.*/,
  /^veth.*/,
  /^lo$/,
  /^cali.*/,
  /^tunl.*/,
  /^flannel.*/,
  /^kube-ipvs.*/,
  /^cni.*/,
  /^nodelocaldns.*/,
  /^lxc.*/,
]

/** The devices of kube-router, Antrea, OVN, Kube-OVN, Weave Net, Calico and Cilium that MetalLB's list lacks. */
const POD_NETWORKS =
  /^(kube-bridge|antrea-.+|ovn0|ovn-k8s-.+|mirror0|weave|datapath|vxlan(-v6)?\.calico|bpf(in|out)\.cali|cilium_.+)$/

/** Links of these kinds are stacked on a parent link, and share its LAN. */
const CHILD_KINDS: ReadonlySet<string | undefined> = new Set(['macvlan', 'macvtap', 'ipvlan'])

/** The MAC that link-message.ts gives a link without an address of six bytes, such as a tunnel or InfiniBand. */
const NO_MAC = '00:00:00:00:00:00'

/**
 * Chooses the links that may announce, in the given order. It ignores the carrier, because a socket can stay open while a cable
 * is pulled. `named` has the interfaces that advertisements name.
 */
export function countingLinks(
  links: Iterable<Link>,
  exclude: readonly NamePattern[] = DEFAULT_EXCLUDE,
  named: ReadonlySet<string> = new Set(),
): CountingLinks {
  const all = [...links]
  const vrfs = new Set(all.flatMap(({ index, kind }) => (kind === 'vrf' ? index : [])))
  const avoidsPods = hasDefaultPatterns(exclude)
  const counting: Link[] = []
  const ignored: IgnoredLink[] = []
  const onlyByName = new Set<number>()
  for (const link of all) {
    const unlessNamed = whyOnlyByName(link, vrfs, avoidsPods)
    const why = whyIgnored(link, exclude, vrfs) ?? (named.has(link.name) ? undefined : unlessNamed)
    if (why !== undefined) ignored.push({ link, why })
    else {
      counting.push(link)
      if (unlessNamed !== undefined) onlyByName.add(link.index)
    }
  }
  const byDefault = counting.filter(({ index }) => !onlyByName.has(index))
  for (const { index } of findRedundantLinks(byDefault)) onlyByName.add(index)
  return { counting, ignored, onlyByName }
}

/** Whether the link would count if an advertisement named it. */
export const countsByName = (why: LinkRefusal): boolean => why === 'LinkInVrf' || why === 'LinkOfPodNetwork'

/** Returns the first reason against the link. The operator's exclusion is checked early, because only one reason is shown. */
function whyIgnored(link: Link, exclude: readonly NamePattern[], vrfs: ReadonlySet<number>): LinkRefusal | undefined {
  if (link.loopback) return 'LinkIsLoopback'
  if (exclude.some((pattern) => matchesName(pattern, link.name))) return 'LinkExcluded'
  if (!link.up) return 'LinkDown'
  if (link.master !== undefined && !vrfs.has(link.master)) return 'LinkEnslaved'
  if (link.noArp) return 'LinkNoArp'
  if (!link.broadcast) return 'LinkNotBroadcast'
  return link.mac === NO_MAC ? 'LinkHasNoMac' : undefined
}

/**
 * Says why the link counts only if an advertisement names it. A VRF has no route to the pods unless the operator has made one, so
 * its NIC must not draw clients away from another NIC.
 */
function whyOnlyByName(link: Link, vrfs: ReadonlySet<number>, avoidsPods: boolean): LinkRefusal | undefined {
  if (link.master !== undefined && vrfs.has(link.master)) return 'LinkInVrf'
  return avoidsPods && POD_NETWORKS.test(link.name) ? 'LinkOfPodNetwork' : undefined
}

/** Whether all default patterns are in use. An operator who removed one has a list of their own, so POD_NETWORKS is not added. */
const hasDefaultPatterns = (exclude: readonly NamePattern[]): boolean =>
  DEFAULT_EXCLUDE.every(({ source }) => exclude.some((pattern) => typeof pattern !== 'function' && pattern.source === source))

/**
 * Of a NIC and its children, one should answer. This returns the others. Heartbeats cannot choose among them, because a child
 * does not hear its parent. The NIC answers unless a macvlan has the node's address. An ipvlan gets only packets for its own
 * addresses, and a macvtap belongs to a guest.
 */
function findRedundantLinks(links: readonly Link[]): readonly Link[] {
  const childrenOf = Map.groupBy(links, ({ kind, parent }) => (CHILD_KINDS.has(kind) ? parent : undefined))
  return links.flatMap((nic) => {
    const children = childrenOf.get(nic.index)
    if (children === undefined) return []
    const candidates = [nic, ...children.filter(({ kind }) => kind === 'macvlan')]
    const answering = candidates.find(hasIpv4) ?? candidates.find(hasAddress) ?? nic
    return [nic, ...children].filter((link) => link !== answering)
  })
}
