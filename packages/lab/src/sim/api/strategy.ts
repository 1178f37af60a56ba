/**
 * Prepares a new or patched object for storage, as kube-apiserver's strategies do: status subresources, defaults and generations.
 */
import { isDeepStrictEqual } from 'node:util'
import { at, isPlainObject, KINDS, mergePatch, type PlainObject, textAt } from '@clarion/kinds'
import { mergeConditions } from '../../../../kinds/src/kubernetes/service.ts'
import type { Target } from './paths.ts'

const CUSTOM_RESOURCES: ReadonlySet<string> = new Set(
  Object.values(KINDS).flatMap(({ apiVersion, plural }) => (/^(metallb\.io|clarion\.dev)\//.test(apiVersion) ? plural : [])),
)
/** An AddressClaim's status is written together with its spec. Every other kind is treated as having a status subresource. */
const CLAIMS = KINDS.AddressClaim.plural
const CLUSTER_IPS: Readonly<Record<string, string>> = { IPv4: '10.96.0.10', IPv6: 'fd96::10' }

export function prepareForCreate({ plural }: Target, sent: PlainObject): PlainObject {
  const object = mergePatch({}, plural === CLAIMS ? sent : omitStatus(sent))
  if (plural === 'services') return omitEmptyMetadata(withServiceDefaults(object))
  return omitEmptyMetadata(CUSTOM_RESOURCES.has(plural) ? mergePatch(object, { metadata: { generation: 1 } }) : object)
}

/** Server-side apply counts as a merge patch, which is right while each status has a single field manager. */
export function applyPatch(target: Target, old: PlainObject, patch: PlainObject, isStrategic: boolean): PlainObject {
  if (target.subresource === 'status') return omitEmptyMetadata(patchStatus(target, old, patch, isStrategic))
  const patched = omitEmptyMetadata(mergePatch(old, target.plural === CLAIMS ? patch : omitStatus(patch)))
  // kube-apiserver clears the load balancer status of a Service that has another type.
  if (target.plural === 'services' && textAt(patched, 'spec', 'type') !== 'LoadBalancer')
    return mergePatch(patched, { status: { loadBalancer: { ingress: null } } })
  const generation = at(old, 'metadata', 'generation')
  const hasNewContent = !isDeepStrictEqual([old.spec, old.status], [patched.spec, patched.status])
  return typeof generation === 'number' && hasNewContent
    ? mergePatch(patched, { metadata: { generation: generation + 1 } })
    : patched
}

/**
 * Applies a patch to the status subresource, which for a built-in kind may also change metadata. A strategic patch merges
 * conditions by their type, and puts new ones first.
 */
function patchStatus({ plural }: Target, old: PlainObject, patch: PlainObject, isStrategic: boolean): PlainObject {
  const { status = {}, metadata = {} } = patch
  if (CUSTOM_RESOURCES.has(plural)) return mergePatch(old, { status })
  if (!isStrategic || !isPlainObject(status)) return mergePatch(old, { metadata, status })
  const { conditions = [], ...others } = status
  const merged = mergeConditions(mergePatch(old, { metadata, status: others }), { status: { conditions } })
  const formerTypes = listConditions(old).map(({ type }) => type)
  const ordered = listConditions(merged).toSorted((a, b) => formerTypes.indexOf(a.type) - formerTypes.indexOf(b.type))
  return ordered.length === 0 ? merged : mergePatch(merged, { status: { conditions: ordered } })
}

const listConditions = (object: PlainObject): readonly PlainObject[] =>
  [at(object, 'status', 'conditions')].flat().filter(isPlainObject)

/** All Services get the same cluster IPs, because only their families matter here. */
function withServiceDefaults(service: PlainObject): PlainObject {
  const families = [at(service, 'spec', 'ipFamilies') ?? 'IPv4'].flat()
  const clusterIPs = families.flatMap((family) => CLUSTER_IPS[String(family)] ?? [])
  return mergePatch({ spec: { clusterIP: clusterIPs[0] ?? '', clusterIPs }, status: { loadBalancer: {} } }, service)
}

const omitStatus = ({ status: _, ...object }: PlainObject): PlainObject => object

function omitEmptyMetadata(object: PlainObject): PlainObject {
  const fields = Object.entries(object.metadata ?? {})
  const empty = fields.filter(([, value]) => typeof value === 'object' && Object.keys(value).length === 0)
  if (empty.length === 0) return object
  return mergePatch(object, { metadata: Object.fromEntries(empty.map(([field]) => [field, null])) })
}
