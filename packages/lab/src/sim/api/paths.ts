/** Reads what the path of a request addresses, and which objects its selectors choose. */
import { type PlainObject, textAt } from '@clarion/kinds'

export interface Target {
  readonly plural: string
  readonly namespace: string | undefined
  /** The object's name, or undefined for a whole collection. */
  readonly name: string | undefined
  readonly subresource: string | undefined
  readonly query: URLSearchParams
}

export type Selector = (object: PlainObject) => boolean

/** Reads a path such as `/api/v1/namespaces/shop/services/web/status?timeout=10s`. */
export function parsePath(path: string): Target {
  const [location = '', query] = path.split('?')
  const [, root, ...rest] = location.split('/')
  const parts = rest.slice(root === 'api' ? 1 : 2) // skips the version, and under /apis also the group
  const isNamespaced = parts[0] === 'namespaces' && parts.length > 2
  const [plural = '', name, subresource] = isNamespaced ? parts.slice(2) : parts
  return { plural, namespace: isNamespaced ? parts[1] : undefined, name, subresource, query: new URLSearchParams(query) }
}

export function selectorOf({ namespace, query }: Target): Selector {
  // Splits at the commas outside of parentheses, so that `key in (a,b)` stays one term.
  const labelTerms = query.get('labelSelector')?.split(/,(?![^(]*\))/) ?? []
  const fieldTerms = query.get('fieldSelector')?.split(',') ?? []
  if (namespace !== undefined) fieldTerms.push(`metadata.namespace=${namespace}`)
  const selectors = [
    ...labelTerms.map((term) => parseTerm(term, (key) => ['metadata', 'labels', key])),
    ...fieldTerms.map((term) => parseTerm(term, (key) => key.split('.'))),
  ]
  return (object) => selectors.every((selects) => selects(object))
}

/** Reads `key`, `!key`, `key=value`, `key!=value` or `key in (a,b)`. */
function parseTerm(term: string, locate: (key: string) => readonly string[]): Selector {
  const [, not, key, operator, list = ''] = /^(!?)([^ !=]+)(?: ?(=|!=|in) ?\(?([^)]*)\)?)?$/.exec(term) ?? []
  if (key === undefined) throw new Error(`the API server in memory cannot read the selector ${term}`)
  const [field, values] = [locate(key), list.split(',')]
  const isNegated = not === '!' || operator === '!='
  return (object) => {
    const value = textAt(object, ...field)
    const matches = value !== undefined && (operator === undefined || values.includes(value))
    return matches !== isNegated
  }
}
