/**
 * Clarion's CRDs replace MetalLB's, and the API server then drops each field that they lack. A later MetalLB can have any new field, so the
 * plan compares the cluster's schemas with ours.
 */

import { readObjects } from '@clarion/diagnosis'
import { isPlainObject, type PlainObject, textAt } from '@clarion/kinds'
import { compareCrd, crdObject, DEFINITIONS, usesField } from '@clarion/kinds/crd'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import { someOf } from '../render.ts'
import type { Caveats } from './bgp-modes.ts'

const GROUP = 'metallb.io'
/** The resource of MetalLB's operator. It is skipped, because it configures the installation and no Service. */
const OPERATOR_PLURAL = 'metallbs'
const CRDS_PATH = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'

const discoveredGroup = z.object({ versions: z.array(z.object({ version: z.string() })) })
const discoveredKinds = z.object({ resources: z.array(z.object({ name: z.string(), kind: z.string() })) })

interface ServedKind {
  readonly kind: string
  readonly plural: string
  readonly versions: readonly string[]
}

class NotRead extends Error {}

export async function checkDroppedFields(client: Pick<ApiClient, 'request'>, namespace: string): Promise<Caveats> {
  const read = async (path: string): Promise<PlainObject> => {
    const answer = await client.request({ method: 'GET', path })
    if (!answer.ok) throw new NotRead(answer.message)
    return isPlainObject(answer.body) ? answer.body : {}
  }
  const list = async (version: string, plural: string): Promise<readonly unknown[]> => {
    const result = await readObjects(client, `/apis/${GROUP}/${version}/namespaces/${namespace}/${plural}`)
    if ('failure' in result) throw new NotRead(result.failure)
    return result.objects
  }
  try {
    const warnings = await Promise.all((await discoverKinds(read)).map((served) => warnOfKind(served, read, list)))
    return { warnings: warnings.flat(), unchecked: [] }
  } catch (error) {
    if (!(error instanceof NotRead)) throw error
    return { warnings: [], unchecked: [`whether Clarion's CRDs have all fields that you use: ${error.message}`] }
  }
}

type Read = (path: string) => Promise<PlainObject>
type List = (version: string, plural: string) => Promise<readonly unknown[]>

async function discoverKinds(read: Read): Promise<readonly ServedKind[]> {
  const kinds = new Map<string, ServedKind>()
  for (const { version } of discoveredGroup.parse(await read(`/apis/${GROUP}`)).versions) {
    for (const { name: plural, kind } of discoveredKinds.parse(await read(`/apis/${GROUP}/${version}`)).resources) {
      if (plural.includes('/') || plural === OPERATOR_PLURAL) continue
      kinds.set(plural, { kind, plural, versions: [...(kinds.get(plural)?.versions ?? []), version] })
    }
  }
  return [...kinds.values()]
}

async function warnOfKind({ kind, plural, versions }: ServedKind, read: Read, list: List): Promise<readonly string[]> {
  const warn = (objects: readonly unknown[], text: string): readonly string[] =>
    objects.length === 0 ? [] : [`${kind} ${someOf(objects.map((object) => textAt(object, 'metadata', 'name') ?? ''))}: ${text}`]
  const ours = DEFINITIONS.find((definition) => definition.group === GROUP && definition.plural === plural)
  if (ours === undefined) {
    // An object without a spec only reports a status.
    const withSpec = (await list(versions[0] ?? '', plural)).filter((object) => usesField(object, 'spec.*'))
    return warn(withSpec, 'Clarion does not read this kind')
  }
  const comparison = compareCrd(await read(`${CRDS_PATH}/${plural}.${GROUP}`), crdObject(ours))
  // Each entry is a version that Clarion lacks, or a version and a field: "v1beta1 spec.foo".
  const unknownPaths = typeof comparison === 'string' ? [] : comparison.unknownFields
  const warnings: string[] = []
  for (const version of versions) {
    // A dropped status field does no harm, because Clarion rewrites the status.
    const fields = unknownPaths.filter((path) => path.startsWith(`${version} `) && !path.startsWith(`${version} status`))
    if (fields.length === 0 && !unknownPaths.includes(version)) continue
    const objects = await list(version, plural)
    if (unknownPaths.includes(version)) warnings.push(...warn(objects, `Clarion's CRDs do not have the version ${version}`))
    for (const field of fields.map((path) => path.slice(version.length + 1))) {
      const objectsWithField = objects.filter((object) => usesField(object, field))
      warnings.push(...warn(objectsWithField, `Clarion's CRDs do not have ${field}, so the migration would drop it`))
    }
  }
  return warnings
}
