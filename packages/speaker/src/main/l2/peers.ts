import type { SpeakerPodView } from '@clarion/core'
import { type Ip, parseIp } from '@clarion/inet'

export interface Peers {
  /** The possible addresses of other speakers: their pods and the configured ones. */
  readonly addresses: readonly string[]
  /** The node at each address that a pod has or had. */
  readonly nodes: ReadonlyMap<string, string>
  /** The number of other speakers. It can be below the number of addresses, because a pod may also have a former address. */
  readonly count: number
  /** The IP of this node's speaker pod, according to the API server. */
  readonly own: Ip | undefined
}

/**
 * Lists where other speakers may be found, from their pods and from the `configured` addresses of `--join`. `ownAddresses` are the
 * addresses that this speaker was told to bind to. They are removed only from the configured addresses, and not from those of pods,
 * because DHCP may have given them to another node since.
 */
export function peersOf(
  pods: Iterable<SpeakerPodView>,
  configured: readonly string[],
  { node, ownAddresses }: { readonly node: string; readonly ownAddresses: readonly string[] },
): Peers {
  const all = [...pods]
  const own = all.find((pod) => pod.node === node && pod.state !== 'terminating')?.ip
  const others = all.filter((pod) => pod.node !== node)
  const configuredOthers = configured
    .map((address) => parseIp(address) ?? address)
    .filter((address) => address !== own && !ownAddresses.includes(address))
  const speakers = new Set<string>([...others.map(({ ip }) => ip), ...configuredOthers])
  const former = others.flatMap((pod) => (pod.formerIp === undefined ? [] : [[pod.formerIp, pod.node] as const]))
  // Present addresses come last, so that they win if a former address now belongs to another node.
  const nodes = new Map<string, string>([...former, ...others.map((pod) => [pod.ip, pod.node] as const)])
  return { addresses: [...new Set([...speakers, ...nodes.keys()])].sort(), nodes, count: speakers.size, own }
}
