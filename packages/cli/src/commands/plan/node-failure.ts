/** `clarion plan --node-failure` predicts the outage of each Service if a node dies, and lists the fixes below the table. */

import { believedHealth } from '@clarion/core'
import {
  ACCEPTED_SECONDS,
  type ClusterConnection,
  describeOutage,
  listHealthNotes,
  type NodeFailure,
  OWN_PODS_ONLY,
  predictNodeFailures,
  whyAssumed,
} from '@clarion/diagnosis'
import { didYouMean } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import type { CommonOptions } from '../../options.ts'
import type { Answer } from '../../output/answer.ts'
import type { Paint } from '../../output/paint.ts'
import { table } from '../../output/table.ts'

export interface NodeFailureOptions extends CommonOptions {
  /** The node that dies. `true` means that the option has no value: the worst node is then chosen for each Service. */
  readonly nodeFailure?: string | true
  readonly strict: boolean
}

const DISCLAIMERS = [
  OWN_PODS_ONLY,
  'This concerns new connections. Open connections through the node, or to its pods, can break in every case.',
  'Not checked: it assumes the default timers of Kubernetes, routers without policies of their own, no cut of that node in the last ten minutes, and that clarion doctor finds no problem.',
]

export async function planNodeFailure(connection: ClusterConnection, options: NodeFailureOptions): Promise<Answer> {
  const { facts, client, unread } = connection
  const node = options.nodeFailure === true ? undefined : options.nodeFailure
  if (client === undefined) throw new CommandRefused('--node-failure needs an API server, not a folder.')
  if (node !== undefined && !facts.nodes.has(node) && !unread.has('Node'))
    throw new CommandRefused(`There is no node ${node}${didYouMean(node, [...facts.nodes.keys()]) || '.'}`)
  const sortedServices = [...facts.services.values()].sort((a, b) => a.key.localeCompare(b.key))
  const predictions = await predictNodeFailures(connection, sortedServices, node)
  const assumed = whyAssumed(connection.installation)
  if (predictions.length === 0 && assumed !== undefined) throw new CommandRefused(`No Service was found: ${assumed}.`)
  const code = options.strict && predictions.some(isLongOutage) ? 1 : 0
  // The notes name the nodes whose speakers report a failed health check, or wait after a boot.
  const notes = listHealthNotes(believedHealth(facts))
  return {
    value: { node: node ?? null, services: predictions, notes, limits: DISCLAIMERS },
    text: (paint) => renderNodeFailures(predictions, notes, paint),
    code,
  }
}

const isLongOutage = ({ seconds }: NodeFailure): boolean => seconds > ACCEPTED_SECONDS

function renderNodeFailures(failures: readonly NodeFailure[], notes: readonly string[], paint: Paint): string {
  if (failures.length === 0) return 'No Service of type LoadBalancer belongs to this installation.'
  const remedies = [...new Set(failures.flatMap(({ remedy }) => remedy ?? []))]
  const rows = failures.map((failure) => [
    failure.service,
    failure.node ?? '-',
    isLongOutage(failure) ? paint.bad(describeOutage(failure)) : describeOutage(failure),
    failure.why,
    failure.remedy === null ? '-' : `${remedies.indexOf(failure.remedy) + 1}`,
  ])
  return [
    table(['SERVICE', 'DEAD NODE', 'CLIENTS SEE', 'WHY', 'FIX'], rows),
    ...(remedies.length > 0 ? [...remedies.map((remedy, i) => `Fix ${i + 1}: ${remedy}`), ''] : []),
    ...notes.map((note) => `${note}.`),
    ...DISCLAIMERS,
  ].join('\n')
}
