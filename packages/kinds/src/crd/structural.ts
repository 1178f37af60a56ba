import * as z from 'zod'
import { isPlainObject, type Plain, type PlainObject } from '../plain.ts'

/** The keywords of a structural schema, in the order in which they are written. */
const KEYWORDS = [
  'description',
  'type',
  'format',
  'enum',
  'pattern',
  'minLength',
  'maxLength',
  'minimum',
  'maximum',
  'minItems',
  'maxItems',
  'default',
  'additionalProperties',
  'items',
  'properties',
  'required',
  'x-kubernetes-list-type',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-map-type',
  'x-kubernetes-validations',
] as const

const STANDARD_PROPERTIES = {
  apiVersion: { description: 'Group and version of the kind.', type: 'string' },
  kind: { description: 'The kind.', type: 'string' },
  metadata: { type: 'object' },
}

/**
 * Converts a kind's zod schema to the structural OpenAPI v3 schema of its CRD. Throws, naming the field, if a CRD cannot express
 * it.
 */
export function structuralSchema(schema: z.ZodType): PlainObject {
  const jsonSchema = z.toJSONSchema(schema, { target: 'openapi-3.0', io: 'input', unrepresentable: 'any' })
  const { properties = {}, required = [], ...rest } = expectObject(JSON.parse(JSON.stringify(jsonSchema)), '')
  const { metadata: _, ...ownProperties } = expectObject(properties, 'properties')
  const ownRequired = Array.isArray(required) ? required.filter((name) => name !== 'metadata') : required
  // The API server validates metadata itself, so the CRD gives only its type, although our schema lists the fields that we read.
  const { properties: fields = {}, ...root } = convertNode({ ...rest, properties: ownProperties, required: ownRequired }, '')
  return sortKeywords({ ...root, properties: { ...STANDARD_PROPERTIES, ...expectObject(fields, 'properties') } })
}

function convertNode(node: PlainObject, path: string): PlainObject {
  const entries = Object.entries(node).filter(([keyword, value]) => !isImplied(keyword, value, node))
  return sortKeywords(Object.fromEntries(entries.map(([keyword, value]) => [keyword, convertKeyword(keyword, value, path)])))
}

function convertKeyword(keyword: string, value: Plain, path: string): Plain {
  switch (keyword) {
    case 'items':
      return convertField(value, `${path}[]`)
    case 'additionalProperties':
      return convertField(value, `${path}{}`)
    case 'properties':
      return Object.fromEntries(
        Object.entries(expectObject(value, path)).map(([name, field]) => [
          name,
          convertField(field, path === '' ? name : `${path}.${name}`),
        ]),
      )
    default:
      if (KEYWORDS.some((known) => known === keyword)) return value
      throw new Error(`${path}: a CRD cannot say ${keyword}`)
  }
}

/** Converts the schema of a field, which must have a type to be structural. */
function convertField(value: Plain, path: string): PlainObject {
  const field = expectObject(value, path)
  if (typeof field.type !== 'string') throw new Error(`${path}: has no type`)
  return convertNode(field, path)
}

const SAFE_INTEGER_BOUNDS = [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER]
const INT32_BOUNDS = [-(2 ** 31), 2 ** 31 - 1]

/** Whether a keyword is left out of the CRD, because only our parser needs it or the type already implies it. */
function isImplied(keyword: string, value: Plain, { format }: PlainObject): boolean {
  switch (keyword) {
    case 'default': // an empty default spares the reader an undefined; in a CRD it would change the stored object
      return value === '' || (typeof value === 'object' && value !== null && Object.keys(value).length === 0)
    case 'minimum':
    case 'maximum': // the bounds of the type
      return (
        typeof value === 'number' && (SAFE_INTEGER_BOUNDS.includes(value) || (format === 'int32' && INT32_BOUNDS.includes(value)))
      )
    case 'pattern': // the API server knows the format
      return format === 'date-time'
    case 'properties':
    case 'required': // the API server leaves empty ones out, too
      return typeof value === 'object' && value !== null && Object.keys(value).length === 0
    case '$schema':
      return true
    default:
      return false
  }
}

function sortKeywords(node: PlainObject): PlainObject {
  return Object.fromEntries(KEYWORDS.flatMap((keyword) => (node[keyword] === undefined ? [] : [[keyword, node[keyword]]])))
}

function expectObject(value: unknown, path: string): PlainObject {
  if (!isPlainObject(value)) throw new Error(`${path}: expected a schema`)
  return value
}
