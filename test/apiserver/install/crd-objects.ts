/** Helpers for the tests of CRDs: objects of any kind, as the server gives them. */

import assert from 'node:assert/strict'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { type Sample, sampleObject } from '../../../packages/kinds/src/crd/testing/samples.ts'
import { isPlainObject, type PlainObject } from '../../../packages/kinds/src/plain.ts'
import type { ApiServerAnswer, BareClient } from '../support/bare-client.ts'
import { objectOf } from '../support/lane.ts'

export const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'

/** The CRD with a schema that keeps all fields: it stands for any other that knows the same fields. */
export function openTwin(crd: PlainObject): PlainObject {
  const spec = objectOf(crd.spec)
  const open = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  return { ...crd, spec: { ...spec, versions: listAt(crd, 'spec', 'versions').map((version) => ({ ...version, schema: open })) } }
}

/** Resolves when the server serves the CRD and reports no problem with its names or schema. */
export function established(ask: BareClient, name: string): Promise<PlainObject> {
  return eventually(`${name} to be established`, async () => {
    const crd = objectOf((await ask('GET', `${CRDS}/${name}`)).json)
    const conditions = new Map(listAt(crd, 'status', 'conditions').map(({ type, status }) => [type, status]))
    assert.notEqual(conditions.get('NonStructuralSchema'), 'True')
    return conditions.get('Established') === 'True' && conditions.get('NamesAccepted') === 'True' ? crd : undefined
  })
}

/** Writes a sample, and a probe with an unknown field; resolves with the stored sample. */
export async function writeSample(ask: BareClient, sample: Sample): Promise<PlainObject> {
  const at = collection(sample)
  for (const object of [sampleObject({ ...sample, name: 'probe' }), sampleObject(sample)]) {
    const { json } = await eventually(`${sample.kind} to be written`, async () => {
      const answer = await ask('POST', at, { ...object, ...(nameOf(object) === 'probe' ? { probe: true } : {}) })
      if (answer.status === 404) return undefined // Established is reported a moment before the resource answers
      assertAccepted(answer)
      return answer
    })
    if (sample.kind === 'AddressClaim') continue // its status is part of the object
    assertAccepted(await ask('PUT', `${at}/${nameOf(object)}/status`, { ...object, metadata: objectOf(json).metadata }))
  }
  assert.equal(objectOf((await ask('GET', `${at}/probe`)).json).probe, true)
  return comparable((await ask('GET', `${at}/${sample.name}`)).json)
}

/** Replaces the existing CRD by ours. */
export async function replace(ask: BareClient, crd: PlainObject): Promise<void> {
  const at = `${CRDS}/${nameOf(crd)}`
  const { metadata } = objectOf((await ask('GET', at)).json)
  const answer = await ask('PUT', at, { ...crd, metadata: objectOf(metadata) })
  assertAccepted(answer)
  assert.deepEqual(answer.warnings, [], nameOf(crd))
}

/** Resolves when our schema is in force: it drops the probe's field, which only the open twin kept. */
export async function closed(ask: BareClient, sample: Sample): Promise<void> {
  await eventually(`our schema of ${sample.kind}`, async () => {
    const { json, status } = await ask('GET', `${collection(sample)}/probe`)
    return status === 200 && objectOf(json).probe === undefined
  })
}

export function collection({ apiVersion, plural }: Sample): string {
  return apiVersion.startsWith('clarion.dev/')
    ? `/apis/${apiVersion}/${plural}`
    : `/apis/${apiVersion}/namespaces/${NAMESPACE}/${plural}`
}

/** The written object, without the server's own fields. */
export function comparable(value: unknown): PlainObject {
  const { metadata, ...rest } = objectOf(value)
  const { managedFields: _, resourceVersion: __, generation: ___, ...own } = objectOf(metadata)
  return { ...rest, metadata: own }
}

export function assertAccepted({ status, text }: ApiServerAnswer): void {
  assert.ok(status === 200 || status === 201, `${status}: ${text}`)
}

export function assertRefused({ status, json, text }: ApiServerAnswer, why: RegExp): void {
  assert.equal(status, 422, text)
  assert.match(String(objectOf(json).message), why)
}

export function nameOf(object: { readonly [key: string]: unknown }): string {
  return String(objectOf(object.metadata).name)
}

export function versionNames(crd: PlainObject): readonly string[] {
  return listAt(crd, 'spec', 'versions').map(({ name }) => String(name))
}

export function listAt(object: PlainObject, ...path: readonly string[]): readonly PlainObject[] {
  let at: unknown = object
  for (const key of path) at = isPlainObject(at) ? at[key] : undefined
  return Array.isArray(at) ? at.filter(isPlainObject) : []
}
