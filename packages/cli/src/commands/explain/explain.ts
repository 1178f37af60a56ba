import {
  type ClusterConnection,
  type Explanation,
  evaluateTarget,
  explainInNamespace,
  explainService,
  findForbidden,
  findSubject,
  parseSubject,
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
  const { target } = parseSubject(words)
  const answer = async (found: Explanation) => toAnswer(target ? await evaluateTarget(found, target, connection) : found)
  const forbidden = findForbidden(connection)
  if (forbidden !== undefined) return answer(await explainInNamespace(words, connection, options, forbidden))
  const subject = await findSubject(words, connection, options)
  if ('address' in subject) return { value: subject, text: () => tabulateAddresses([subject.address]), code: 0 }
  const view = connection.facts.services.get(subject.key)
  const [found, [row]] = await Promise.all([
    explainService(subject.key, connection, new Date().toISOString(), { connect: options.connect, target }),
    view && connection.client ? predictNodeFailures(connection, [view]) : [],
  ])
  const nodeFailure = row?.outcome === 'NotAnnounced' || found.addresses.length === 0 ? undefined : row
  return answer({
    ...found,
    nodeFailure,
    notes: [...subject.sharers.map((key) => `${key} has this address too`), ...found.notes],
  })
}

const toAnswer = (explanation: Explanation): Answer => ({
  value: explanation,
  text: (paint) => renderExplanation(explanation, paint),
  code: hasFailed(explanation) ? 1 : 0,
})

/** Only --connect can fail: if no connection opened, or by the verdict, as for a Service that works only sometimes. */
const hasFailed = ({ connection, verdict }: Explanation): boolean =>
  connection !== undefined && (connection.result === 'Failed' || verdict.outcome === 'Fails')
