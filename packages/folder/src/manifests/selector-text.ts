import { type LabelSelectorRequirement, parseSelector, type Selector, type SelectorFault } from '@clarion/core'

// One requirement: `key in (a,b)`, `key notin (a,b)`, `key=a`, `key==a`, `key!=a`, `!key`, `key`. Commas inside the parentheses belong to it.
const REQUIREMENT =
  /^\s*(?:(?<set>[^\s=!(),]+)\s+(?<operator>in|notin)\s*\((?<values>[^()]*)\)|(?<key>[^\s=!(),]+)\s*(?<sign>==?|!=)\s*(?<value>[^\s=!(),]*)|(?<no>!)?\s*(?<alone>[^\s=!(),]+))\s*(?:,|$)/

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
  if (groups.set !== undefined) {
    const values = (groups.values ?? '').split(',').map((value) => value.trim())
    return { key: groups.set, operator: groups.operator === 'in' ? 'In' : 'NotIn', values }
  }
  if (groups.key !== undefined) {
    return { key: groups.key, operator: groups.sign === '!=' ? 'NotIn' : 'In', values: [groups.value ?? ''] }
  }
  return { key: groups.alone ?? '', operator: groups.no === undefined ? 'Exists' : 'DoesNotExist' }
}
