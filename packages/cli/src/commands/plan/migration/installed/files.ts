/**
 * Builds the kustomization that installs Clarion, and the snapshot for a rollback to MetalLB. To rule out injection, values from
 * the cluster are always serialized, and never put into comments.
 */
import { isPlainObject, mergePatch } from '@clarion/kinds'
import { FlagRefused } from '@clarion/program'
import { forTerminal } from '@clarion/program/printable'
import { writeYaml } from '../../../../output/yaml.ts'
import type { ReleaseFiles } from '../release-files.ts'
import type { SourceChange } from '../source/compare-sets.ts'
import { isRemoved } from '../source/read-frr-k8s.ts'
import type { Comparison } from './compare-installed.ts'
import type { Patch } from './difference.ts'
import { findNamesake, type Installed, pairWorkloads } from './installed.ts'
import { type AnyObject, anyObject, LAST_APPLIED, nameOf, omit } from './objects.ts'

/** Serializes as YAML 1.1, which Kubernetes reads. In that version a string such as `yes` needs quotes. */
export function toYaml(value: unknown): string {
  return writeYaml(value, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0, doubleQuotedAsJSON: true })
}

/** Splits an image reference into its name, optional tag and optional digest. */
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
  const patches = differences.flatMap((difference) => difference.patches ?? [])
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

/** Joins the patches of one target into one entry of the kustomization, with a line of JSON for each operation. */
function joinPatches(patches: readonly Patch[]): object {
  const lines = patches.flatMap(({ operations }) => operations.map((operation) => `- ${JSON.stringify(operation)}\n`))
  return { target: patches[0]?.target, patch: forTerminal(lines.join(''), false) }
}

/**
 * Returns the objects that the migration overwrites or deletes, as they are now. Applying them rolls the migration back. The
 * steps also store them as the last-applied configuration, so that `kubectl apply` removes the fields that Clarion lacks,
 * whichever tool has set them. If frr-k8s runs the BGP sessions, the speakers get the update strategy OnDelete, because the
 * rollback replaces them node by node.
 */
export function buildSnapshot({ live, base, differences, frrK8s }: SourceChange): object {
  const pairs = pairWorkloads(live, base)
  const overwritten = base.objects.flatMap((ours) => {
    const replaced = pairs.find((pair) => findNamesake([pair.ours.object], ours))?.theirs.object
    const theirs = findNamesake(live.objects, replaced ?? ours)
    if (theirs === undefined) return []
    // Only the labels that Clarion also sets are saved. kubectl then leaves other labels and annotations alone in both
    // directions.
    const labels = Object.entries(theirs.metadata.labels).filter(([key]) => Object.hasOwn(ours.metadata.labels, key))
    const restored = withoutGenerated(frrK8s?.runsSessions ? withOnDeleteStrategy(theirs) : theirs)
    return toManifest(restored, { labels: Object.fromEntries(labels) })
  })
  const removed = frrK8s && isRemoved(frrK8s) ? frrK8s.bundled.map(withoutGenerated) : []
  const changed = [...differences.flatMap((difference) => difference.changes ?? []), ...removed].map((object) =>
    toManifest(object, { labels: object.metadata.labels, annotations: omit(object.metadata.annotations, LAST_APPLIED) }),
  )
  return { apiVersion: 'v1', kind: 'List', items: [...overwritten, ...changed] }
}

function withOnDeleteStrategy(object: AnyObject): AnyObject {
  const { kind, spec } = object
  if (kind !== 'DaemonSet' || !isPlainObject(spec)) return object
  return { ...object, spec: mergePatch(spec, { updateStrategy: { type: 'OnDelete' } }) }
}

function toManifest({ apiVersion, kind, metadata: { name, namespace }, ...content }: AnyObject, metadata: object): object {
  return { apiVersion, kind, metadata: { name, namespace, ...metadata }, ...omit(content, 'status') }
}

/**
 * Drops fields that a rollback must not overwrite. A Service's spec keeps only its selector and ports, and so loses its cluster
 * IPs. A webhook's clientConfig loses the caBundle, which the controller writes.
 */
function withoutGenerated(object: AnyObject): AnyObject {
  const { kind, spec } = object
  if (kind === 'Service' && isPlainObject(spec)) return { ...object, spec: { selector: spec.selector, ports: spec.ports } }
  const dropCertificate = (key: string, value: unknown) =>
    key === 'clientConfig' && isPlainObject(value) ? omit(value, 'caBundle') : value
  return anyObject.parse(JSON.parse(JSON.stringify(object, dropCertificate)))
}
