import { isPlainObject, type Plain, type PlainObject } from '../plain.ts'

/**
 * The effect of applying our CRD over the one in the cluster. `same`: at most descriptions change. `ours-newer`: objects keep every field.
 * `unknownFields`: objects would lose these, so it needs a confirmation.
 */
export type CrdComparison = 'same' | 'ours-newer' | { readonly unknownFields: readonly string[] }

/**
 * Compares two CustomResourceDefinitions of one name. A field is `v1beta1 spec.peers[].name`; an unknown version is its name alone; an
 * unknown value of an enum is `…field=value`; an object that accepts any field is `…field.*`. The conversion of versions is ignored: it
 * belongs to the installation of the webhook.
 */
export function compareCrd(inCluster: PlainObject, ours: PlainObject): CrdComparison {
  const known = versionsOf(ours)
  const unknownFields = [...versionsOf(inCluster)].flatMap(([name, version]) => {
    const own = known.get(name)
    return own === undefined ? [name] : unknownIn(schemaOf(version), schemaOf(own), `${name} `)
  })
  if (unknownFields.length > 0) return { unknownFields }
  return essence(inCluster) === essence(ours) ? 'same' : 'ours-newer'
}

/** Whether an object has a value in a field of `unknownFields`, which is given without its version. */
export function usesField(object: unknown, field: string): boolean {
  const [path = '', ...value] = field.split('=')
  const steps = path.match(/\[\]|\{\}|[^.[{]+/g) ?? []
  const found = steps.reduce<readonly unknown[]>((values, step) => values.flatMap((parent) => valuesIn(parent, step)), [object])
  return value.length === 0 ? found.length > 0 : found.some((actual) => String(actual) === value.join('='))
}

function valuesIn(parent: unknown, step: string): readonly unknown[] {
  if (step === '[]') return Array.isArray(parent) ? parent : []
  if (!isPlainObject(parent)) return []
  if (step === '{}' || step === '*') return Object.values(parent)
  return Object.hasOwn(parent, step) ? [parent[step]] : []
}

function versionsOf(crd: PlainObject): ReadonlyMap<string, PlainObject> {
  const versions = objectAt(crd, 'spec').versions
  const list: readonly Plain[] = Array.isArray(versions) ? versions : []
  return new Map(list.filter(isPlainObject).map((version) => [String(version.name), version]))
}

function schemaOf(version: PlainObject): PlainObject {
  return objectAt(objectAt(version, 'schema'), 'openAPIV3Schema')
}

/** The fields of a schema that the other one does not have; a field's name may follow `path`. */
function unknownIn(theirs: PlainObject, ours: PlainObject, path: string): readonly string[] {
  const here = path.replace(/\.$/, '').trim()
  const open = 'x-kubernetes-preserve-unknown-fields'
  if (theirs[open] === true) return ours[open] === true ? [] : [`${path}*`]
  if (theirs.type !== ours.type) return [here]
  const fields = Object.entries(objectAt(theirs, 'properties')).flatMap(([name, field]) => {
    const own = objectAt(ours, 'properties')[name]
    return isPlainObject(own) && isPlainObject(field) ? unknownIn(field, own, `${path}${name}.`) : [`${path}${name}`]
  })
  return [
    ...fields,
    ...inside(theirs.items, ours.items, `${here}[]`),
    ...inside(theirs.additionalProperties, ours.additionalProperties, `${here}{}`),
    ...unknownValues(theirs.enum, ours.enum).map((value) => `${here}=${String(value)}`),
  ]
}

function inside(theirs: Plain | undefined, ours: Plain | undefined, path: string): readonly string[] {
  if (theirs === undefined || theirs === false) return []
  if (!isPlainObject(ours)) return [path]
  return isPlainObject(theirs) ? unknownIn(theirs, ours, `${path}.`) : [path]
}

function unknownValues(theirs: Plain | undefined, ours: Plain | undefined): readonly Plain[] {
  if (!Array.isArray(ours)) return []
  return Array.isArray(theirs) ? theirs.filter((value) => !ours.includes(value)) : []
}

/** Everything that has an effect, in one text, in a fixed order. */
function essence(crd: PlainObject): string {
  const { group, scope, names } = objectAt(crd, 'spec')
  const versions = [...versionsOf(crd)].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, version]) => version)
  return JSON.stringify(canonical({ group: group ?? null, scope: scope ?? null, names: names ?? null, versions }))
}

function canonical(value: Plain): Plain {
  if (Array.isArray(value)) {
    const list = value.map(canonical)
    return list.every((item) => typeof item === 'string') ? list.sort() : list
  }
  if (!isPlainObject(value)) return value
  // properties may include a field named description; a description is a text
  const kept = Object.entries(value).filter(([key, inner]) => !(key === 'description' && typeof inner === 'string'))
  return Object.fromEntries(kept.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, inner]) => [key, canonical(inner)]))
}

function objectAt(of: PlainObject, key: string): PlainObject {
  const value = of[key]
  return isPlainObject(value) ? value : {}
}
