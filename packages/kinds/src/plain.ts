import type { ServiceKey } from '@clarion/core'

/** A JSON or YAML value. A bigint is written as an integer. In a patch, null removes a field. */
export type Plain = string | number | bigint | boolean | null | readonly Plain[] | PlainObject
export interface PlainObject {
  readonly [key: string]: Plain
}

export function isPlainObject(value: unknown): value is PlainObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Returns the value at a path of keys, or undefined. */
export function at(value: unknown, ...path: readonly string[]): unknown {
  let current = value
  for (const key of path) {
    if (!isPlainObject(current)) return undefined
    current = current[key]
  }
  return current
}

/** Returns the value at a path of keys if it is a string. */
export function textAt(value: unknown, ...path: readonly string[]): string | undefined {
  const field = at(value, ...path)
  return typeof field === 'string' ? field : undefined
}

/** Applies a JSON merge patch (RFC 7386 §2) as the API server does, and returns a new object. */
export function mergePatch(target: PlainObject, patch: PlainObject): PlainObject {
  const merged = new Map<string, Plain>(Object.entries(target))
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) merged.delete(key)
    else if (isPlainObject(value)) {
      const old = merged.get(key)
      merged.set(key, mergePatch(isPlainObject(old) ? old : {}, value))
    } else merged.set(key, value)
  }
  return Object.fromEntries(merged)
}

/** Splits `namespace/name`. */
export function keyParts(key: ServiceKey): { readonly namespace: string; readonly name: string } {
  const slash = key.indexOf('/')
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) }
}

const MAX_LABEL_VALUE_LENGTH = 63

/** Turns a name into a label value. Names may have 253 characters but values only 63, so a long name is cut and gets a hash. */
export function labelValue(name: string, hash: (text: string) => string): string {
  return name.length <= MAX_LABEL_VALUE_LENGTH ? name : `${name.slice(0, MAX_LABEL_VALUE_LENGTH - 9)}-${hash(name).slice(0, 8)}`
}

/** Formats milliseconds since the epoch as a metav1.Time: RFC 3339 with whole seconds. */
export function toMetaTime(now: number): string {
  return new Date(now).toISOString().replace(/\.\d{3}Z$/, 'Z')
}
