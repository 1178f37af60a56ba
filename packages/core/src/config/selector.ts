/** Parses and matches Kubernetes' label selectors. */
import { byText, type ConfigFault, faultAt, itemOf, type Place, quote } from './fault.ts'
import type { LabelSelector, LabelSelectorRequirement } from './objects.ts'

/** A parsed label selector. All its requirements must be met, so without any it selects everything. */
export interface Selector {
  readonly requirements: readonly SelectorRequirement[]
  /**
   * The selector as kubectl takes it, such as `app=web,tier in (a,b),!old`. Labels are sorted by key, expressions follow as written, and
   * values are sorted, so that selectors which MetalLB takes for equal have the same text.
   */
  readonly text: string
}

export interface SelectorRequirement {
  readonly key: string
  readonly operator: Operator
  readonly values: ReadonlySet<string>
}

const OPERATORS = ['In', 'NotIn', 'Exists', 'DoesNotExist'] as const
export type Operator = (typeof OPERATORS)[number]

export interface SelectorFault {
  readonly fault: 'SelectorInvalid' | 'ExpressionTwice' | 'ValueTwice'
  readonly message: string
}

/** Parses a selector. It refuses what Kubernetes refuses, and also an expression or a value that is written twice. */
export function parseSelector({ matchLabels = {}, matchExpressions = [] }: LabelSelector): Selector | SelectorFault {
  const labels = Object.entries(matchLabels).sort(([a], [b]) => byText(a, b))
  const requirements: SelectorRequirement[] = []
  const texts = new Set<string>()
  for (const [key, value] of labels) {
    const requirement = parseRequirement({ key, operator: 'In', values: [value] })
    if ('fault' in requirement) return requirement
    requirements.push(requirement)
    texts.add(`${key}=${value}`)
  }
  for (const expression of matchExpressions) {
    const requirement = parseRequirement(expression)
    if ('fault' in requirement) return requirement
    const text = requirementText(requirement)
    if (texts.has(text)) return { fault: 'ExpressionTwice', message: `the expression ${text} is written twice` }
    requirements.push(requirement)
    texts.add(text)
  }
  return { requirements, text: [...texts].join(',') }
}

function parseRequirement({
  key,
  operator: written,
  values = [],
}: LabelSelectorRequirement): SelectorRequirement | SelectorFault {
  const operator = OPERATORS.find((known) => known === written)
  if (operator === undefined) return invalid(`operator ${quote(written)} is none of ${OPERATORS.join(', ')}`)
  const takesValues = operator === 'In' || operator === 'NotIn'
  if (takesValues && values.length === 0) return invalid(`operator ${operator} needs values`)
  if (!takesValues && values.length > 0) return invalid(`operator ${operator} takes no values`)
  const why = whyNoLabelKey(key) ?? values.map(whyNoLabelValue).find((wrong) => wrong !== undefined)
  if (why !== undefined) return invalid(why)
  const twice = values.find((value, i) => values.indexOf(value) < i)
  if (twice !== undefined)
    return { fault: 'ValueTwice', message: `the value ${JSON.stringify(twice)} of ${key} is written twice` }
  return { key, operator, values: new Set(values) }
}

function invalid(message: string): SelectorFault {
  return { fault: 'SelectorInvalid', message }
}

function requirementText({ key, operator, values }: SelectorRequirement): string {
  if (operator === 'Exists') return key
  if (operator === 'DoesNotExist') return `!${key}`
  return `${key} ${operator === 'In' ? 'in' : 'notin'} (${[...values].sort(byText).join(',')})`
}

/** Whether the labels meet all requirements. As in Kubernetes, NotIn also matches an object that lacks the label. */
export function matches(selector: Pick<Selector, 'requirements'>, labels: ReadonlyMap<string, string>): boolean {
  return selector.requirements.every((requirement) => holds(requirement, labels.get(requirement.key)))
}

function holds({ operator, values }: SelectorRequirement, value: string | undefined): boolean {
  switch (operator) {
    case 'In':
      return value !== undefined && values.has(value)
    case 'NotIn':
      return value === undefined || !values.has(value)
    case 'Exists':
      return value !== undefined
    case 'DoesNotExist':
      return value === undefined
  }
}

/**
 * Parses a list of selectors, and returns the valid ones in their order. A selector that is listed twice is an error. Check `faults`: if
 * all selectors are invalid, the list is empty, which usually means "everything".
 */
export function readSelectors(
  written: readonly LabelSelector[],
  place: Place,
): { readonly selectors: readonly Selector[]; readonly faults: readonly ConfigFault[] } {
  const selectors = new Map<string, Selector>()
  const faults: ConfigFault[] = []
  for (const [i, entry] of written.entries()) {
    const fault = (word: ConfigFault['fault'], what: string) =>
      faults.push(faultAt(itemOf(place, i), word, JSON.stringify(entry), what))
    const selector = parseSelector(entry)
    if ('fault' in selector) fault(selector.fault, selector.message)
    else if (selectors.has(selector.text)) fault('SelectorTwice', `the selector "${selector.text}" is listed twice`)
    else selectors.set(selector.text, selector)
  }
  return { selectors: [...selectors.values()], faults }
}

// The syntax of labels, from Kubernetes' documentation "Labels and Selectors", section "Syntax and character set".
const NAME = /^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$/
const NAME_LENGTH = 63
const SUBDOMAIN = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/ // RFC 1123 §2.1
const SUBDOMAIN_LENGTH = 253

/** Returns why the text is no valid label key, or undefined if it is valid. */
function whyNoLabelKey(key: string): string | undefined {
  const slash = key.indexOf('/')
  const prefix = slash < 0 ? undefined : key.slice(0, slash)
  if (prefix !== undefined && !(prefix.length <= SUBDOMAIN_LENGTH && SUBDOMAIN.test(prefix))) {
    return `the prefix of label key ${quote(key)} must be a DNS name`
  }
  return isName(key.slice(slash + 1)) ? undefined : `${quote(key)} is not a label key`
}

/** Returns why the text is no valid label value, or undefined if it is valid. An empty value is valid. */
function whyNoLabelValue(value: string): string | undefined {
  return value === '' || isName(value) ? undefined : `${quote(value)} is not a label value`
}

function isName(text: string): boolean {
  return text.length <= NAME_LENGTH && NAME.test(text)
}
