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

/** Runs `clarion explain`. `words` name a Service, or an address with an optional port. */
export async function runExplain(
  connection: ClusterConnection,
  options: ConnectOptions,
  words: readonly string[],
): Promise<Answer> {
  // `target` is set for ADDRESS:PORT. If the Service lacks that port, `evaluateTarget` replaces the verdict.
  const { target } = parseSubject(words)
  const finish = async (explanation: Explanation) =>
    toAnswer(target ? await evaluateTarget(explanation, target, connection) : explanation)
  const forbidden = findForbidden(connection)
  // A user who may not read the whole cluster gets an explanation from the Service's namespace.
  if (forbidden !== undefined) return finish(await explainInNamespace(words, connection, options, forbidden))
  const subject = await findSubject(words, connection, options)
  if ('address' in subject) return { value: subject, text: () => tabulateAddresses([subject.address]), code: 0 }
  const service = connection.facts.services.get(subject.key)
  const [explanation, [prediction]] = await Promise.all([
    explainService(subject.key, connection, new Date().toISOString(), { connect: options.connect, target }),
    service && connection.client ? predictNodeFailures(connection, [service]) : [],
  ])
  // The effect of a dead node is left out for a Service that is unreachable anyway.
  const nodeFailure = prediction?.outcome === 'NotAnnounced' || explanation.addresses.length === 0 ? undefined : prediction
  return finish({
    ...explanation,
    nodeFailure,
    notes: [...subject.sharers.map((key) => `${key} has this address too`), ...explanation.notes],
  })
}

const toAnswer = (explanation: Explanation): Answer => ({
  value: explanation,
  text: (paint) => renderExplanation(explanation, paint),
  code: hasFailed(explanation) ? 1 : 0,
})

/**
 * The exit code is 1 only with --connect: if no connection opened, or if the verdict is Fails, as for a Service that works only
 * sometimes.
 */
const hasFailed = ({ connection, verdict }: Explanation): boolean =>
  connection !== undefined && (connection.result === 'Failed' || verdict.outcome === 'Fails')
