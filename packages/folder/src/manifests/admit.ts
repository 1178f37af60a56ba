/** Converts and defaults the object of a manifest, as an API server would when it is created. */
import type { FamilyPolicy, ServiceView } from '@clarion/core'
import { type Family, familyOf, parseIp } from '@clarion/inet'
import type { ServiceObject } from '@clarion/kinds'
import { isOldBgpPeer, isPlainObject, type Plain, type PlainObject, readOldBgpPeer } from '@clarion/kinds'

/** Returns a hexadecimal digest of at least 32 digits. */
export type Hash = (text: string) => string

/**
 * Converts a v1beta1 BGPPeer to the stored version, and drops the empty strings that templates write and the API server treats as
 * unset.
 */
export function inStoredForm(value: PlainObject): { readonly object: PlainObject } | { readonly invalid: string } {
  const { kind, metadata, spec } = value
  const object = metadata === undefined ? value : { ...value, metadata: withoutEmpty(metadata, 'namespace') }
  if (isOldBgpPeer(object)) return readOldBgpPeer(object)
  if (kind !== 'Service' || !isPlainObject(spec)) return { object }
  const ports = Array.isArray(spec.ports) && { ports: spec.ports.map((port) => withoutEmpty(port, 'protocol')) }
  return { object: { ...object, spec: withoutEmpty({ ...spec, ...ports }, 'type', 'externalTrafficPolicy') } }
}

function withoutEmpty(value: Plain, ...fields: readonly string[]): Plain {
  if (!isPlainObject(value)) return value
  return Object.fromEntries(Object.entries(value).filter(([name, text]) => text !== '' || !fields.includes(name)))
}

/**
 * Fills in a Service's ipFamilyPolicy, families and uid, as the API server of a dual-stack cluster would. A Service in a folder
 * needs no cluster IPs.
 */
export function admitService(service: ServiceObject, view: ServiceView, hash: Hash): ServiceView {
  const familyPolicy = policyOf(service)
  const families = familiesOf(service, familyPolicy)
  return {
    ...view,
    uid: view.uid === '' ? uidOf(`Service ${view.key}`, hash) : view.uid,
    familyPolicy,
    primaryFamily: families[0] ?? 'ipv4',
    clusterFamilies: view.clusterFamilies.length > 0 ? view.clusterFamilies : families,
  }
}

/** Two addresses or two families without a policy mean that both are required. */
function policyOf({ spec }: ServiceObject): FamilyPolicy {
  return (
    spec.ipFamilyPolicy ?? (spec.clusterIPs.length === 2 || spec.ipFamilies.length === 2 ? 'RequireDualStack' : 'SingleStack')
  )
}

function familiesOf({ spec }: ServiceObject, policy: FamilyPolicy): readonly Family[] {
  const specFamilies = spec.ipFamilies.map((family): Family => (family === 'IPv6' ? 'ipv6' : 'ipv4'))
  const families =
    specFamilies.length > 0 ? specFamilies : familiesOfAddresses(spec.clusterIPs.length > 0 ? spec.clusterIPs : [spec.clusterIP])
  const primary = families[0] ?? 'ipv4'
  if (policy === 'SingleStack') return [primary]
  return [primary, primary === 'ipv4' ? 'ipv6' : 'ipv4']
}

function familiesOfAddresses(texts: readonly string[]): readonly Family[] {
  return texts
    .map(parseIp)
    .filter((ip) => ip !== undefined)
    .map(familyOf)
}

/** Gives the object a uid if it has none. */
export function withUid<T extends { readonly name: string; readonly uid: string }>(object: T, kind: string, hash: Hash): T {
  return object.uid === '' ? { ...object, uid: uidOf(`${kind} ${object.name}`, hash) } : object
}

/** Derives a uid from the object's kind and name, so that it is the same each time the manifest is read. */
function uidOf(id: string, hash: Hash): string {
  const digits = hash(id)
  return [digits.slice(0, 8), digits.slice(8, 12), digits.slice(12, 16), digits.slice(16, 20), digits.slice(20, 32)].join('-')
}
