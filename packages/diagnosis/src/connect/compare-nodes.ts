/**
 * Finds a node with a broken pod network or firewall, by comparing a Service's node port on a few nodes. Clarion moves no IP just
 * because a node port fails, since a move can cut off other Services. So the result may tell the operator how to move them.
 */
import type { ServiceView } from '@clarion/core'
import { findEntrances } from '../prediction/entrances.ts'
import { readMovePolicy, type Site } from '../prediction/site.ts'
import { isAccepted, lacksReply, type NodeComparison, type Share } from './trial.ts'

const MAX_COMPARED_NODES = 3
const EXCLUDE_LABEL = 'node.kubernetes.io/exclude-from-external-load-balancers'

/**
 * Tries the node port on the nodes that get the Service's traffic (`used`), and on those that would get it next. Returns
 * undefined unless a used node fails while another works. `tryNodePort` returns undefined for a node that cannot be dialled.
 */
export async function compareNodes(
  site: Site,
  service: ServiceView,
  tryNodePort: (node: string) => Promise<Share> | undefined,
): Promise<NodeComparison | undefined> {
  const [entrance] = findEntrances(site, service)
  if (entrance === undefined) return undefined
  const { used, usedWithout, eligible, protocol } = entrance
  const nodes = [...new Set([...used, ...usedWithout(used[0] ?? ''), ...eligible])].slice(0, MAX_COMPARED_NODES)
  const results = await Promise.all(nodes.map(tryNodePort))
  const listNodes = (fits: (share: Share) => boolean) => nodes.filter((_, i) => results[i] !== undefined && fits(results[i]))
  const failing = listNodes((share) => !isAccepted(share))
  const serving = listNodes((share) => isAccepted(share) && !lacksReply(share))
  const broken = failing.find((node) => used.includes(node))
  if (broken === undefined || serving.length === 0) return undefined
  const successors = usedWithout(broken).filter((node) => nodes.includes(node))
  // Moving the IPs off the broken node is advised only if the tested nodes that would take over have all worked.
  if (successors.length === 0 || !successors.every((node) => serving.includes(node)))
    return { failing, serving, firstAid: undefined }
  const speaker = site.speakers.get(broken)
  // Cordoning is the simplest way to move the IPs, but it needs a speaker that reacts to it, and nodes that are not cordoned yet.
  const lowersRoutes = speaker?.isClarion === true && !service.onlyLocalEndpoints && !mayIgnoreCordon(site)
  const followsCordon = protocol === 'bgp' ? lowersRoutes : readMovePolicy(speaker && [speaker]).movesOnCordon
  const isCordoned = [broken, ...successors].some((node) => site.facts.nodes.get(node)?.unschedulable)
  return { failing, serving, firstAid: describeFirstAid(broken, followsCordon && !isCordoned, site) }
}

const mayIgnoreCordon = ({ facts }: Site): boolean =>
  facts.config.bgp?.advertisements.some(({ ignoresCordon }) => ignoresCordon) === true

function describeFirstAid(node: string, cordonHelps: boolean, { facts }: Site): string {
  const sideEffects = `all its IPs move, their open connections break, and a Service whose only pods run on ${node} may be cut off`
  if (cordonHelps) return `as first aid, run: kubectl cordon ${node}. Until you uncordon it, it gets no new pods; ${sideEffects}`
  if (facts.ignoreExcludeLB)
    return `as first aid, leave ${node} out of the nodeSelectors of the advertisements. Then ${sideEffects}`
  return `as first aid, run: kubectl label node ${node} ${EXCLUDE_LABEL}=true. Then ${sideEffects}. Remove the label after the repair`
}
