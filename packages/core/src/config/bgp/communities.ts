/** Parses BGP communities, and the Community objects that define aliases for them. */
import { byText, type ConfigFault, faultAt, itemOf, quote } from '../fault.ts'
import type { CommunitySpec, ConfigObject } from '../objects.ts'

/**
 * Returns the community of each alias, in canonical form. If an alias is defined twice, the error is reported on the object whose name
 * sorts later.
 */
export function readCommunities(objects: readonly ConfigObject<CommunitySpec>[]): {
  readonly aliases: ReadonlyMap<string, string>
  readonly faults: readonly ConfigFault[]
} {
  const aliases = new Map<string, string>()
  const definedAt = new Map<string, string>()
  const faults: ConfigFault[] = []
  for (const { name, spec } of objects.toSorted((a, b) => byText(a.name, b.name) || byText(textOf(a), textOf(b)))) {
    const object = `Community/${name}`
    for (const [i, { name: alias = '', value = '' }] of spec.communities.entries()) {
      const place = itemOf({ object, field: 'spec.communities' }, i)
      const before = definedAt.get(alias)
      if (before !== undefined) {
        faults.push(
          faultAt(
            place,
            'AliasTwice',
            alias,
            `duplicate definition of community ${quote(alias)}, which is also defined at ${before}`,
          ),
        )
      } else definedAt.set(alias, `${object}, ${place.field}`)
      const read = parseCommunity(value)
      if ('why' in read) faults.push(faultAt(place, 'CommunityInvalid', value, read.why))
      else if (before === undefined) aliases.set(alias, read.community)
    }
  }
  return { aliases, faults }
}

/** Breaks the tie between objects of one name, which a folder of manifests can have. */
function textOf({ spec }: ConfigObject<CommunitySpec>): string {
  return JSON.stringify(spec.communities.map(({ name, value }) => [name, value]))
}

const UINT16 = 65_535
const UINT32 = 4_294_967_295

/** Returns a community in its canonical form, or why the text is invalid. The messages contain MetalLB's words, which tools match on. */
export function parseCommunity(text: string): { readonly community: string } | { readonly why: string } {
  const parts = text.split(':')
  if (parts.length === 2) return parseSections(text, parts, UINT16, '')
  if (parts.length !== 4) return { why: `invalid community format: ${quote(text)} is neither 65000:1 nor large:65000:1:2` }
  const [kind, ...numbers] = parts
  if (kind !== 'large') return { why: `invalid community: expected community to be of format large, not ${quote(text)}` }
  return parseSections(text, numbers, UINT32, 'large:')
}

function parseSections(text: string, parts: readonly string[], max: number, prefix: string) {
  const numbers = parts.map((part) => (/^\d+$/.test(part) ? Number(part) : Number.NaN))
  // The comparison is negated so that it also catches NaN.
  const wrong = numbers.findIndex((number) => !(number <= max))
  if (wrong < 0) return { community: `${prefix}${numbers.join(':')}` }
  return { why: `invalid community value: invalid section ${quote(parts[wrong] ?? '')} of ${quote(text)}, from 0 to ${max}` }
}
