import type { PlainObject } from '@clarion/kinds'
import type { ApiAnswer, ApiRequest } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { answered } from '../../../../../kube/src/client/failure.ts'
import { checkDroppedFields } from './dropped-fields.ts'

const objectOf = (properties: PlainObject): PlainObject => ({ type: 'object', properties })
const COLOURED = objectOf({ colour: { type: 'string' } })
const RED = { colour: 'red' }

interface Served {
  readonly kind?: string
  readonly version?: string
  /** The objects by their names. */
  readonly objects: Readonly<Record<string, PlainObject>>
  /** Requests are refused if their path has this text. */
  readonly forbidden?: string
}

/** The cluster has one kind, whose spec and status have a field that Clarion does not know. */
function check({ kind = 'IPAddressPool', version = 'v1beta1', objects, forbidden }: Served) {
  const plural = `${kind.toLowerCase()}s`
  const schema = { openAPIV3Schema: objectOf({ spec: COLOURED, status: COLOURED }) }
  const items = Object.entries(objects).map(([name, object]) => ({ metadata: { name }, ...object }))
  const bodies: Readonly<Record<string, PlainObject>> = {
    '/apis/metallb.io': { versions: [{ version }] },
    [`/apis/metallb.io/${version}`]: { resources: [plural, `${plural}/status`].map((name) => ({ name, kind })) },
    [`/apis/metallb.io/${version}/namespaces/lb/${plural}`]: { metadata: {}, items },
    [`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${plural}.metallb.io`]: {
      spec: { versions: [{ name: version, schema }] },
    },
  }
  const request = async ({ path }: ApiRequest): Promise<ApiAnswer> => {
    const body = bodies[path.replace(/\?.*/, '')]
    if (forbidden !== undefined && path.includes(forbidden)) return answered(403, { message: 'forbidden' }, undefined)
    return body === undefined ? answered(404, {}, undefined) : { ok: true, body }
  }
  return checkDroppedFields({ request }, 'lb')
}

test.each<[string, Served, string]>([
  [
    'an unknown field',
    { objects: { red: { spec: RED }, plain: { spec: {} } } },
    "IPAddressPool red: Clarion's CRDs do not have spec.colour, so the migration would drop it",
  ],
  [
    'an unknown version',
    { version: 'v9', objects: { plain: { spec: {} } } },
    "IPAddressPool plain: Clarion's CRDs do not have the version v9",
  ],
  [
    'an unknown kind',
    { kind: 'Tunnel', objects: { red: { spec: RED }, report: { status: RED } } },
    'Tunnel red: Clarion does not read this kind',
  ],
])('a warning names the objects that use %s', async (_, served, warning) => {
  expect(await check(served)).toEqual({ warnings: [warning], unchecked: [] })
})

test.each<[string, Served]>([
  ['an unknown field of a status', { objects: { plain: { spec: {}, status: RED } } }],
  ['an unknown version without objects', { version: 'v9', objects: {} }],
  ['the object of the operator', { kind: 'MetalLB', objects: { metallb: { spec: RED } } }],
])('%s causes no warning', async (_, served) => {
  expect(await check(served)).toEqual({ warnings: [], unchecked: [] })
})

test.each(['customresourcedefinitions', 'namespaces'])('a refused read of %s is named as unchecked', async (forbidden) => {
  expect(await check({ objects: { red: { spec: RED } }, forbidden })).toEqual({
    warnings: [],
    unchecked: [expect.stringContaining('forbidden')],
  })
})
