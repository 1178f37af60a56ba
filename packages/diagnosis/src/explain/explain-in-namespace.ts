/** Explains a Service to somebody who may read only its namespace. The controller has written its reasons into the Service's conditions. */

import type { Unread } from '@clarion/cluster'
import { nodesInCondition, readUnanswered, type ServiceView } from '@clarion/core'
import { parseIp } from '@clarion/inet'
import { readApi } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'
import { type ClusterConnection, findContextNamespace, whyUnread } from '../cluster/connection.ts'
import type { ClusterOptions } from '../cluster/settings.ts'
import { classifyTrial } from '../connect/classify-trial.ts'
import { tryServices } from '../connect/try-services.ts'
import { readSentRoutes } from '../reports/bgp-part.ts'
import type { AnnouncementPart, DecisionPart, Explanation } from '../reports/explanation.ts'
import { evaluateService, withConnection } from '../verdict.ts'
import { describeService, refineRefusal } from './describe-service.ts'
import { KIND, listHolders, parseSubject } from './find-subject.ts'

/** `words` are the arguments of `explain`. `forbidden` is the cluster-wide list that the API server has refused. */
export async function explainInNamespace(
  words: readonly string[],
  cluster: ClusterConnection,
  options: ClusterOptions & { readonly connect: boolean },
  forbidden: Unread,
): Promise<Explanation> {
  const { prefix, name, target } = parseSubject(words)
  const namespaceOption = options.serviceNamespace ?? (options.given.has('namespace') ? options.namespace : undefined)
  const namedNamespace = prefix === undefined || KIND.test(prefix) ? namespaceOption : prefix
  const namespaces = namedNamespace === undefined ? [...new Set([findContextNamespace(cluster), 'default'])] : [namedNamespace]
  const connections = await Promise.all(namespaces.map((namespace) => readNamespace(cluster, namespace)))
  const searched = namespaces.filter((_, i) => connections[i] !== undefined)
  if (searched.length === 0)
    throw new CommandRefused(`${whyUnread(forbidden)} If you may read the Service’s namespace, name it with -n.`)
  const [match] = connections.flatMap((connection) => {
    const views = [...(connection?.facts.services.values() ?? [])]
    const view = views.find((service) => service.name === name) ?? listHolders(views, parseIp(name), target?.port)[0]
    return connection && view ? { connection, view } : []
  })
  if (match === undefined)
    throw new CommandRefused(`There is no Service ${name} of type LoadBalancer in the namespace ${searched.join(' or ')}.`)
  const { connection, view } = match
  const at = new Date().toISOString()
  const limitNote = `you may not read the whole cluster, so this comes from the Service’s conditions. They are out of date if the controller is down`
  const parts = {
    ...describeService(view, connection, at),
    claims: [],
    rests: [],
    decision: readDecision(view),
    announcement: await refineRefusal(readAnnouncement(view, at), view, connection, undefined),
    bgp: readSentRoutes(view),
    notes: [limitNote, ...(view.unknownAnnotations ?? []), ...(view.hints ?? [])],
  }
  const explanation = { verdict: evaluateService(parts), ...parts }
  if (!options.connect) return explanation
  const [trial] =
    explanation.verdict.outcome === 'Fails'
      ? []
      : await tryServices([view], connection, { states: [], owners: [], sample: [view.key], port: target?.port })
  return withConnection(explanation, trial && classifyTrial(trial))
}

/** Reads the Services and EndpointSlices of one namespace. Returns undefined if its Services cannot be listed. */
async function readNamespace(cluster: ClusterConnection, name: string): Promise<ClusterConnection | undefined> {
  const { client, namespace } = cluster
  if (client === undefined || !/^[a-z0-9-]+$/.test(name)) return undefined
  const read = await readApi({ client, kinds: ['Service', 'EndpointSlice'], namespace, speakerSelector: '', servicesIn: name })
  const unread = new Map(read.unread.map((failure) => [failure.unread, failure]))
  return unread.has('Service') ? undefined : { ...cluster, facts: read.facts, unread }
}

/** Reconstructs the controller's decision from the Service's status. */
function readDecision({ key, ips, allocatedFromPool, assignedCondition: condition }: ServiceView): DecisionPart {
  const remedy = `correct what the Service requests, or ask an administrator of the cluster to run: clarion explain ${key}`
  const message =
    condition?.reason === 'OutsideEveryPool'
      ? `no pool offers the requested IP (${condition.message})`
      : (condition?.message ?? '')
  const refusal = condition?.status === 'False' ? { why: condition.reason, message, remedy } : null
  const isForeign = ips.length > 0 && allocatedFromPool === undefined
  let decision = 'Kept'
  if (refusal !== null || ips.length === 0) decision = 'Refused'
  else if (isForeign) decision = 'NotOurs'
  return {
    decision,
    addresses: ips,
    pool: allocatedFromPool ?? null,
    how: null,
    no: refusal,
    lost: null,
    additional: null,
    pools: [],
  }
}

function readAnnouncement({ ips, announcedCondition: condition }: ServiceView, at: string): AnnouncementPart {
  const refusal = condition?.status === 'False' ? readUnanswered(condition.message) : undefined
  const nodes = nodesInCondition({ announcedCondition: condition })
  const owners = ips.flatMap((address) =>
    nodes.map((node) => ({ address, node, interfaces: [], since: null, because: null, member: null })),
  )
  const notes = condition !== undefined && refusal === undefined && nodes.length === 0 ? [condition.message] : []
  return { from: condition ? 'statuses' : 'unknown', at, no: refusal ?? null, advertisements: [], candidates: [], owners, notes }
}
