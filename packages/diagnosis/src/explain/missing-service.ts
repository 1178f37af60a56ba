/** Words the error of `clarion explain` for a Service that is not found. Its name may be misspelt, or its manifest may be unreadable. */
import type { ServiceKey } from '@clarion/core'
import { didYouMean } from '@clarion/kinds'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Explanation } from '../reports/explanation.ts'

/** Matches a parse error that names its object, as in "file.yaml: Service shop/web: …". A fault has the name only in its text. */
const NAMES_OBJECT = /(^|: )[A-Z]\w+ \S+: /
const MAX_NAMELESS_FAULTS = 5
const MAX_SUGGESTIONS = 3

export function whyMissing(key: ServiceKey, { name, facts }: ClusterConnection, cooldowns: Explanation['rests']): string {
  const faults = facts.faults.map(({ where, message }) => `${where}: ${message}`)
  const ownFault = faults.find((fault) => fault.includes(`Service ${key}: `))
  if (ownFault !== undefined) return `The Service ${key} cannot be read: ${ownFault}.`
  const suggestion = suggestService(key, [...facts.services.keys()]) || '.'
  const kept = cooldowns.map(({ address, until }) => ` ${address} is kept for it until ${until}.`)
  const nameless = faults.filter((fault) => !NAMES_OBJECT.test(fault)).slice(0, MAX_NAMELESS_FAULTS)
  const perhaps = nameless.length === 0 ? '' : ` It may be among the objects that cannot be read: ${nameless.join('; ')}.`
  return `There is no Service ${key} of type LoadBalancer in ${name}${suggestion}${kept.join('')}${perhaps}`
}

/** Suggests Services of that name in other namespaces, because people often leave out the namespace, or else a similar name. */
function suggestService(key: ServiceKey, known: readonly ServiceKey[]): string {
  const elsewhere = known.filter((knownKey) => knownKey.endsWith(key.slice(key.indexOf('/')))).slice(0, MAX_SUGGESTIONS)
  return elsewhere.length === 0 ? didYouMean(key, known) : `: did you mean ${elsewhere.join(' or ')}?`
}
