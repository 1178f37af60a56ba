import { isPlainObject, type Plain, type PlainObject } from '../plain.ts'

/**
 * The effect of applying our CRD over the installed one. With `same`, at most descriptions change. With `ours-newer`, objects
 * keep every field. `unknownFields` lists what our CRD lacks and objects would lose, so the user must confirm that.
 */
export type CrdComparison = 'same' | 'ours-newer' | { readonly unknownFields: readonly string[] }

/**
 * Compares two CustomResourceDefinitions of one name. A field is `v1beta1 spec.peers[].name`; an unknown version is its name alone; an
 * unknown value of an enum is `…field=value`; an object that accepts any field is `…field.*`. The conversion of versions is ignored: it
 * belongs to the installation of the webhook.
 */
export function compareCrd(inCluster: PlainObject, ours: PlainObject): CrdComparison {
  const ourVersions = versionsOf(ours)
  const unknownFields = [...versionsOf(inCluster)].flatMap(([name, version]) => {
    const ourVersion = ourVersions.get(name)
    return ourVersion === undefined ? [name] : findUnknownFields(schemaOf(version), schemaOf(ourVersion), `${name} `)
  })
  if (unknownFields.length > 0) return { unknownFields }
  return fingerprintOf(inCluster) === fingerprintOf(ours) ? 'same' : 'ours-newer'
}

/** Whether an object uses a field. `field` is an entry of `unknownFields` without the leading version. */
export function usesField(object: unknown, field: string): boolean {
  const [path = '', ...valueParts] = field.split('=')
  // `spec.peers[].name` has the steps `spec`, `peers`, `[]` and `name`. The step `{}` means all values of a map.
  const steps = path.match(/\[\]|\{\}|[^.[{]+/g) ?? []
  const matches = steps.reduce<readonly unknown[]>((values, step) => values.flatMap((parent) => valuesIn(parent, step)), [object])
  return valueParts.length === 0 ? matches.length > 0 : matches.some((actual) => String(actual) === valueParts.join('='))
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

/** Lists the fields of `theirs` that `ours` lacks or has with another type. `path` is their prefix, and ends in a dot or a space. */
function findUnknownFields(theirs: PlainObject, ours: PlainObject, path: string): readonly string[] {
  const fieldPath = path.replace(/\.$/, '').trim()
  const preserveUnknown = 'x-kubernetes-preserve-unknown-fields'
  if (theirs[preserveUnknown] === true) return ours[preserveUnknown] === true ? [] : [`${path}*`]
  if (theirs.type !== ours.type) return [fieldPath]
  const fields = Object.entries(objectAt(theirs, 'properties')).flatMap(([name, field]) => {
    const ourField = objectAt(ours, 'properties')[name]
    return isPlainObject(ourField) && isPlainObject(field)
      ? findUnknownFields(field, ourField, `${path}${name}.`)
      : [`${path}${name}`]
  })
  return [
    ...fields,
    ...findUnknownInElements(theirs.items, ours.items, `${fieldPath}[]`),
    ...findUnknownInElements(theirs.additionalProperties, ours.additionalProperties, `${fieldPath}{}`),
    ...unknownValues(theirs.enum, ours.enum).map((value) => `${fieldPath}=${String(value)}`),
  ]
}

function findUnknownInElements(theirs: Plain | undefined, ours: Plain | undefined, path: string): readonly string[] {
  if (theirs === undefined || theirs === false) return []
  if (!isPlainObject(ours)) return [path]
  return isPlainObject(theirs) ? findUnknownFields(theirs, ours, `${path}.`) : [path]
}

function unknownValues(theirs: Plain | undefined, ours: Plain | undefined): readonly Plain[] {
  if (!Array.isArray(ours)) return []
  return Array.isArray(theirs) ? theirs.filter((value) => !ours.includes(value)) : []
}

/** Serializes a CRD for comparison, without descriptions and in a fixed order. */
function fingerprintOf(crd: PlainObject): string {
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
  // Only a string is dropped, because `properties` may have a field that is named `description`.
  const entries = Object.entries(value).filter(([key, inner]) => !(key === 'description' && typeof inner === 'string'))
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, inner]) => [key, canonical(inner)]))
}

function objectAt(parent: PlainObject, key: string): PlainObject {
  const value = parent[key]
  return isPlainObject(value) ? value : {}
}
