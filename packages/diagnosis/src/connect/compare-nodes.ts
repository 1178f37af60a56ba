/**
 * A broken pod network or firewall on one node moves no IP, because a move can cut off other Services. The node ports show such a node, and
 * the operator decides.
 */
import type { ServiceView } from '@clarion/core'
import { findEntrances } from '../prediction/entrances.ts'
import { readSwitch, type Site, sendsHeartbeats } from '../prediction/site.ts'
import { isAccepted, lacksReply, type NodeComparison, type Share } from './trial.ts'

const MAX_COMPARED = 3
const EXCLUDE_LABEL = 'node.kubernetes.io/exclude-from-external-load-balancers'

/** Tries the nodes that get the traffic, and those that would get it next. `tryNodePort` gives undefined for a node without an address. */
export async function compareNodes(
  site: Site,
  view: ServiceView,
  tryNodePort: (node: string) => Promise<Share> | undefined,
): Promise<NodeComparison | undefined> {
  const [entrance] = findEntrances(site, view)
  if (entrance === undefined) return undefined
  const { used, usedWithout, eligible, protocol } = entrance
  const nodes = [...new Set([...used, ...usedWithout(used[0] ?? ''), ...eligible])].slice(0, MAX_COMPARED)
  const shares = await Promise.all(nodes.map(tryNodePort))
  const listNodes = (fits: (share: Share) => boolean) => nodes.filter((_, i) => shares[i] !== undefined && fits(shares[i]))
  const failing = listNodes((share) => !isAccepted(share))
  const serving = listNodes((share) => isAccepted(share) && !lacksReply(share))
  const broken = failing.find((node) => used.includes(node))
  if (broken === undefined || serving.length === 0) return undefined
  const next = usedWithout(broken).filter((node) => nodes.includes(node))
  if (next.length === 0 || !next.every((node) => serving.includes(node))) return { failing, serving, firstAid: undefined }
  const speaker = site.speakers.get(broken)
  const followsCordon = protocol === 'bgp' ? speaker?.isClarion === true && !view.onlyLocalEndpoints : sendsHeartbeats(speaker)
  const isCordoned = [broken, ...next].some((node) => site.facts.nodes.get(node)?.unschedulable)
  const cordonHelps = followsCordon && !isCordoned && readSwitch(speaker, 'move-on-cordon', 'CLARION_MOVE_ON_CORDON') !== false
  return { failing, serving, firstAid: describeFirstAid(broken, cordonHelps, site) }
}

function describeFirstAid(node: string, cordonHelps: boolean, { facts }: Site): string {
  const price = `all its IPs move, their open connections break, and a Service whose only pods run on ${node} may be cut off`
  if (cordonHelps) return `as first aid, run: kubectl cordon ${node}. Until you uncordon it, it gets no new pods; ${price}`
  if (facts.ignoreExcludeLB) return `as first aid, leave ${node} out of the nodeSelectors of the advertisements. Then ${price}`
  return `as first aid, run: kubectl label node ${node} ${EXCLUDE_LABEL}=true. Then ${price}. Remove the label after the repair`
}
