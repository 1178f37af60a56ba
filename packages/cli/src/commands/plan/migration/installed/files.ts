/** The two files of a migration. Values from the cluster reach them only through a serializer, and never as comments. */
import { isPlainObject, mergePatch } from '@clarion/kinds'
import { FlagRefused } from '@clarion/program'
import { Document, visit } from 'yaml'
import type { ReleaseFiles } from '../release-files.ts'
import type { SourceChange } from '../source/compare-sets.ts'
import { isRemoved } from '../source/read-frr-k8s.ts'
import type { Comparison } from './compare-installed.ts'
import { type Patch, patch, setVariable } from './difference.ts'
import { findNamesake, type Installed, pairWorkloads } from './installed.ts'
import { type AnyObject, anyObject, LAST_APPLIED, nameOf, omit } from './objects.ts'

/** Kubernetes reads YAML 1.1, in which `yes` is no string, and some of these letters end a line. */
const UNSAFE_LETTERS = /[\u007f-\u009f\u2028\u2029]/g

const escapeLetters = (text: string): string =>
  text.replaceAll(UNSAFE_LETTERS, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`)

export function toYaml(value: unknown): string {
  const document = new Document(value, { version: '1.1', aliasDuplicateObjects: false })
  visit(document, {
    Scalar(_, scalar) {
      if (String(scalar.value).search(UNSAFE_LETTERS) >= 0) scalar.type = 'QUOTE_DOUBLE'
    },
  })
  return escapeLetters(document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }))
}

const IMAGE = /^([a-z\d][a-z\d_./:-]*?)(?::(\w[\w.-]*))?(?:@(sha256:[a-f\d]{64}))?$/

export function parseImage(text: string): string {
  if (!IMAGE.test(text) || text.includes('//')) throw new FlagRefused('must name an image, such as registry.example/clarion')
  return text
}

const imageOf = ({ workloads }: Installed): string => workloads[0]?.main.image ?? ''

export function buildKustomization(
  { live, base, differences }: Comparison,
  { manifest, imageInManifest = imageOf(base), defaultImage }: ReleaseFiles,
  image = defaultImage,
): object {
  const speakers = base.workloads.filter(({ role }) => role === 'speaker')
  const stayOnCordon = speakers.map((ours) =>
    patch(ours.object, ...setVariable(ours, { name: 'CLARION_MOVE_ON_CORDON', value: 'false' })),
  )
  const patches = [...stayOnCordon, ...differences.flatMap((difference) => difference.patches ?? [])]
  const omitted = differences.flatMap((difference) => difference.omits ?? [])
  const byTarget = Map.groupBy(patches, ({ target }) => `${target.kind}/${target.name}`)
  for (const object of omitted) byTarget.delete(nameOf(object))
  const [, newName, newTag, digest] = IMAGE.exec(image ?? '') ?? []
  return {
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    namespace: live.namespace,
    resources: [manifest.path],
    images: image && [{ name: IMAGE.exec(imageInManifest)?.[1], newName, newTag, digest }],
    patches: [...byTarget.values().map(joinPatches), ...omitted.map(omitObject)],
  }
}

function omitObject({ apiVersion, kind, metadata: { name } }: AnyObject): object {
  return { target: { kind, name }, patch: toYaml({ $patch: 'delete', apiVersion, kind, metadata: { name } }) }
}

/** Each operation takes one line of JSON. */
function joinPatches(patches: readonly Patch[]): object {
  const lines = patches.flatMap(({ operations }) => operations.map((operation) => `- ${JSON.stringify(operation)}\n`))
  return { target: patches[0]?.target, patch: escapeLetters(lines.join('')) }
}

/**
 * Returns the objects that the migration overwrites or deletes, as they are now. Applying them is the way back. They also become kubectl's
 * record of its last apply, so that it removes what Clarion does not have, whichever tool has installed it.
 * Beside frr-k8s, the speakers get the update strategy OnDelete, because the way back replaces them itself.
 */
export function buildSnapshot({ live, base, differences, frrK8s }: SourceChange): object {
  const pairs = pairWorkloads(live, base)
  const overwritten = base.objects.flatMap((ours) => {
    const replaced = pairs.find((pair) => findNamesake([pair.ours.object], ours))?.theirs.object
    const theirs = findNamesake(live.objects, replaced ?? ours)
    if (theirs === undefined) return []
    // Other labels and annotations stay out of the record, so that kubectl leaves them alone in both directions.
    const labels = Object.entries(theirs.metadata.labels).filter(([key]) => Object.hasOwn(ours.metadata.labels, key))
    const restored = withoutGenerated(frrK8s?.runsSessions ? holdPods(theirs) : theirs)
    return toManifest(restored, { labels: Object.fromEntries(labels) })
  })
  const removed = frrK8s && isRemoved(frrK8s) ? frrK8s.bundled.map(withoutGenerated) : []
  const changed = [...differences.flatMap((difference) => difference.changes ?? []), ...removed].map((object) =>
    toManifest(object, { labels: object.metadata.labels, annotations: omit(object.metadata.annotations, LAST_APPLIED) }),
  )
  return { apiVersion: 'v1', kind: 'List', items: [...overwritten, ...changed] }
}

function holdPods(object: AnyObject): AnyObject {
  const { kind, spec } = object
  if (kind !== 'DaemonSet' || !isPlainObject(spec)) return object
  return { ...object, spec: mergePatch(spec, { updateStrategy: { type: 'OnDelete' } }) }
}

function toManifest({ apiVersion, kind, metadata: { name, namespace }, ...content }: AnyObject, marks: object): object {
  return { apiVersion, kind, metadata: { name, namespace, ...marks }, ...omit(content, 'status') }
}

/** The API server assigns the addresses of a Service, and the running controller writes the certificates. */
function withoutGenerated(object: AnyObject): AnyObject {
  const { kind, spec } = object
  if (kind === 'Service' && isPlainObject(spec)) return { ...object, spec: { selector: spec.selector, ports: spec.ports } }
  const dropCertificate = (key: string, value: unknown) =>
    key === 'clientConfig' && isPlainObject(value) ? omit(value, 'caBundle') : value
  return anyObject.parse(JSON.parse(JSON.stringify(object, dropCertificate)))
}
