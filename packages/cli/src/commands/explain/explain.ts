import {
  type ClusterConnection,
  type Explanation,
  explainAndConnect,
  explainInNamespace,
  explainService,
  findForbidden,
  findSubject,
  predictNodeFailures,
} from '@clarion/diagnosis'
import type { ConnectOptions } from '../../options.ts'
import type { Answer } from '../../output/answer.ts'
import { tabulateAddresses } from '../addresses.ts'
import { renderExplanation } from './render.ts'

export async function runExplain(
  connection: ClusterConnection,
  options: ConnectOptions,
  words: readonly string[],
): Promise<Answer> {
  const forbidden = findForbidden(connection)
  if (forbidden !== undefined) return toAnswer(await explainInNamespace(words, connection, options, forbidden))
  const subject = findSubject(words, connection, options)
  if ('address' in subject) return { value: subject, text: () => tabulateAddresses([subject.address]), code: 0 }
  const view = connection.facts.services.get(subject.key)
  const [found, [row]] = await Promise.all([
    (options.connect ? explainAndConnect : explainService)(subject.key, connection, new Date().toISOString()),
    view && connection.client ? predictNodeFailures(connection, [view]) : [],
  ])
  const nodeFailure = row?.outcome === 'NotAnnounced' || found.addresses.length === 0 ? undefined : row
  return toAnswer({
    ...found,
    nodeFailure,
    notes: [...subject.sharers.map((key) => `${key} has this address too`), ...found.notes],
  })
}

const toAnswer = (explanation: Explanation): Answer => ({
  value: explanation,
  text: (paint) => renderExplanation(explanation, paint),
  code: explanation.connection?.result === 'Failed' ? 1 : 0,
})
