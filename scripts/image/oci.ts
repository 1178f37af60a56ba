/**
 * An image of the Open Container Initiative (image-spec v1.1) as one tar archive, made without a container tool:
 *
 *     oci-layout   index.json ─▶ manifest ─▶ config, layers        each a blob, named by its SHA-256
 *     manifest.json ──────────────────────▶ config, layers         what docker before 25 reads
 *
 * The same files give the same bytes: tar.ts writes no times, gzip none either, and JSON keeps its order.
 */
import { createHash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { type TarEntry, tar } from '@clarion/program'

export interface ImageSpec {
  /** Its name with tag, `localhost/clarion:0.1.0`. */
  readonly reference: string
  /** In Go's names: `amd64`, `arm64`. */
  readonly architecture: string
  /** `uid:gid` as numbers, so that a kubelet can see that it is not root. */
  readonly user: string
  readonly env: readonly string[]
  readonly labels: Readonly<Record<string, string>>
  /** The program that gets the arguments of the container. */
  readonly entrypoint?: readonly string[]
  /** The default command. */
  readonly command?: readonly string[]
  /** From the one that changes least to the one that changes most. */
  readonly layers: readonly { readonly about: string; readonly entries: readonly TarEntry[] }[]
}

export interface Image {
  /** `sha256:…` of the manifest: the exact reference to this image. */
  readonly digest: string
  /** Bytes that a node fetches. */
  readonly packed: number
  /** Bytes that it takes on the node's disk. */
  readonly unpacked: number
  readonly archive: Buffer
  readonly architecture: string
  readonly manifest: Blob
  readonly layers: readonly Blob[]
  /** Layers, config and manifest. */
  readonly blobs: readonly Blob[]
}

type LayoutFile = readonly [path: string, bytes: Buffer]

/** The files of a folder that skopeo can push, and the digest of its only entry. */
export interface OciLayout {
  readonly digest: string
  readonly files: readonly LayoutFile[]
}

interface Blob {
  readonly digest: string
  readonly bytes: Buffer
}

const CREATED = '1970-01-01T00:00:00Z' // like the files: an image has no build time
const MEDIA = 'application/vnd.oci.image'
const HELM_MEDIA = 'application/vnd.cncf.helm'

export function packImage(spec: ImageSpec): Image {
  const layers = spec.layers.map(({ entries }) => packLayer(entries))
  const config = json(configOf(spec, layers))
  const manifest = json({
    schemaVersion: 2,
    mediaType: `${MEDIA}.manifest.v1+json`,
    config: descriptor('config.v1+json', config),
    layers: layers.map((layer) => descriptor('layer.v1.tar+gzip', layer)),
  })
  const blobs = [...new Map([...layers, config, manifest].map((blob) => [blob.digest, blob])).values()]
  const { architecture, reference } = spec
  const files: readonly LayoutFile[] = [
    ...layoutOf({ ...describeImage({ architecture, manifest }), annotations: annotationsOf(reference) }, blobs),
    ['manifest.json', json([dockerManifest(spec, config, layers)]).bytes],
  ]
  return {
    digest: manifest.digest,
    architecture,
    manifest,
    layers,
    blobs,
    packed: blobs.reduce((sum, blob) => sum + blob.bytes.length, 0),
    unpacked: layers.reduce((sum, layer) => sum + layer.unpacked, 0),
    archive: tar(files.map(([path, bytes]) => ({ kind: 'file', path, mode: 0o644, bytes }))),
  }
}

/** The files of a layout with one entry: the only image, or an index from which each node picks the image of its architecture. */
export function joinImages(images: readonly Image[]): OciLayout {
  const [first] = images
  if (first !== undefined && images.length === 1)
    return { digest: first.digest, files: layoutOf(describeImage(first), first.blobs) }
  const index = indexOf(images.map(describeImage))
  const blobs = [index, ...images.flatMap((image) => image.blobs)]
  return { digest: index.digest, files: layoutOf(descriptor('index.v1+json', index), blobs) }
}

/** A chart as `helm push` stores it. `metadata` is the content of its Chart.yaml. */
export function layOutChart(metadata: object, archive: Buffer): OciLayout {
  const [config, content] = [json(metadata), blob(archive)]
  const manifest = json({
    schemaVersion: 2,
    mediaType: `${MEDIA}.manifest.v1+json`,
    config: descriptor('config.v1+json', config, HELM_MEDIA),
    layers: [descriptor('chart.content.v1.tar+gzip', content, HELM_MEDIA)],
  })
  return { digest: manifest.digest, files: layoutOf(descriptor('manifest.v1+json', manifest), [content, config, manifest]) }
}

interface Layer extends Blob {
  /** Digest of the layer before gzip. */
  readonly diffId: string
  readonly unpacked: number
}

function packLayer(entries: readonly TarEntry[]): Layer {
  const plain = tar(entries)
  const unpacked = entries.reduce((sum, entry) => sum + (entry.kind === 'file' ? entry.bytes.length : 0), 0)
  return { ...blob(gzipSync(plain)), diffId: sha256(plain), unpacked }
}

const configOf = (
  { architecture, user, env, labels, entrypoint, command, layers: specs }: ImageSpec,
  layers: readonly Layer[],
) => ({
  created: CREATED,
  architecture,
  os: 'linux',
  config: { User: user, Env: env, WorkingDir: '/', Labels: labels, Entrypoint: entrypoint, Cmd: command },
  rootfs: { type: 'layers', diff_ids: layers.map((layer) => layer.diffId) },
  history: specs.map(({ about }) => ({ created: CREATED, created_by: about })),
})

const layoutOf = (entry: object, blobs: readonly Blob[]): readonly LayoutFile[] => [
  ['oci-layout', json({ imageLayoutVersion: '1.0.0' }).bytes],
  ['index.json', indexOf([entry]).bytes],
  ...blobs.map((blob): LayoutFile => [pathOf(blob), blob.bytes]),
]

const indexOf = (manifests: readonly object[]): Blob => json({ schemaVersion: 2, mediaType: `${MEDIA}.index.v1+json`, manifests })

const describeImage = ({ architecture, manifest }: Pick<Image, 'architecture' | 'manifest'>) => ({
  ...descriptor('manifest.v1+json', manifest),
  platform: { architecture, os: 'linux' },
})

const annotationsOf = (reference: string) => ({
  'org.opencontainers.image.ref.name': reference, // read by podman, buildah, skopeo
  'io.containerd.image.name': reference, // read by containerd, docker
})

const dockerManifest = ({ reference }: ImageSpec, config: Blob, layers: readonly Blob[]) => ({
  Config: pathOf(config),
  RepoTags: [reference],
  Layers: layers.map(pathOf),
})

const descriptor = (type: string, { digest, bytes }: Blob, media = MEDIA) => ({
  mediaType: `${media}.${type}`,
  digest,
  size: bytes.length,
})
const sha256 = (bytes: Uint8Array) => `sha256:${createHash('sha256').update(bytes).digest('hex')}`
const blob = (bytes: Buffer): Blob => ({ digest: sha256(bytes), bytes })
const json = (value: unknown): Blob => blob(Buffer.from(JSON.stringify(value)))
const pathOf = ({ digest }: Blob) => `blobs/${digest.replace(':', '/')}`
