import { type LabelSelectorRequirement, parseSelector, type Selector, type SelectorFault } from '@clarion/core'

/** `key in (a,b)` or `key notin (a,b)` */
const SET_FORM = /(?<setKey>[^\s=!(),]+)\s+(?<operator>in|notin)\s*\((?<values>[^()]*)\)/
/** `key=a`, `key==a` or `key!=a` */
const EQUALITY_FORM = /(?<key>[^\s=!(),]+)\s*(?<sign>==?|!=)\s*(?<value>[^\s=!(),]*)/
/** `key` or `!key` */
const EXISTENCE_FORM = /(?<negation>!)?\s*(?<bareKey>[^\s=!(),]+)/
/** Matches the first requirement of a selector, and the comma after it. */
const REQUIREMENT = new RegExp(`^\\s*(?:${SET_FORM.source}|${EQUALITY_FORM.source}|${EXISTENCE_FORM.source})\\s*(?:,|$)`)

/** Parses a label selector in the text form of kubectl and of MetalLB's `--ml-labels`. */
export function parseSelectorText(text: string): Selector | SelectorFault {
  const matchExpressions: LabelSelectorRequirement[] = []
  for (let rest = text; rest.trim() !== ''; ) {
    const match = REQUIREMENT.exec(rest)
    if (match === null) return { fault: 'SelectorInvalid', message: `not a label selector: ${JSON.stringify(rest)}` }
    matchExpressions.push(requirementOf(match.groups ?? {}))
    rest = rest.slice(match[0].length)
  }
  return parseSelector({ matchExpressions })
}

function requirementOf(groups: Readonly<Record<string, string | undefined>>): LabelSelectorRequirement {
  if (groups.setKey !== undefined) {
    const values = (groups.values ?? '').split(',').map((value) => value.trim())
    return { key: groups.setKey, operator: groups.operator === 'in' ? 'In' : 'NotIn', values }
  }
  if (groups.key !== undefined) {
    return { key: groups.key, operator: groups.sign === '!=' ? 'NotIn' : 'In', values: [groups.value ?? ''] }
  }
  return { key: groups.bareKey ?? '', operator: groups.negation === undefined ? 'Exists' : 'DoesNotExist' }
}
