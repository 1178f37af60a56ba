/** The command line of `npm run release`. Every mistake is refused here, before the build takes its minute. */
import { parseArgs } from 'node:util'
import { VERSION } from '@clarion/program'
import type { Publication } from '../../packages/cli/src/publication.ts'
import { ARCHITECTURES, type Architecture, architectureOf } from '../image/architecture.ts'
import { IMAGE_REFERENCE } from '../image/build-image.ts'
import { CHART_NAMES } from './archives.ts'
import { type ImageName, imageName } from './image-name.ts'

export const USAGE = `Usage: npm run release -- [options]

  --image NAME          the image that chart and manifests pull: REGISTRY/NAME[:TAG|@sha256:…]
  --push                push the image there, with skopeo
  --push-charts PLACE   push the charts clarion and metallb below REGISTRY/PATH, with skopeo
  --insecure-registry   accept plain HTTP and any certificate for the push
  --arch LIST           amd64, arm64 or amd64,arm64 (default: all that this machine has a compiler for)
  --url URL             the folder in which you will publish the files; krew and clarion plan download from it
  --to FOLDER           a missing or empty folder instead of release/`

/** skopeo would take a first word without a dot or a port for a user of Docker Hub. */
const REGISTRY_AND_PATH = /^(?=[^/]*[.:])[a-z\d.-]+(:\d+)?(\/[a-z\d][a-z\d._-]*)*$/

export interface ReleaseOptions {
  readonly image: ImageName
  readonly architectures: readonly Architecture[]
  /** The default leaves these architectures out because their compiler is missing. */
  readonly leftOut: readonly Architecture[]
  readonly push: boolean
  /** The charts are pushed below this place: `registry.example/charts`. */
  readonly chartsAt: string | undefined
  readonly insecureRegistry: boolean
  readonly publication: Publication | undefined
  readonly to: string | undefined
}

/** Throws one sentence for a wrong command line. */
export function parseOptions(args: readonly string[], hasCompiler: (architecture: Architecture) => boolean): ReleaseOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      image: { type: 'string' },
      push: { type: 'boolean', default: false },
      'push-charts': { type: 'string' },
      'insecure-registry': { type: 'boolean', default: false },
      arch: { type: 'string', multiple: true },
      url: { type: 'string' },
      to: { type: 'string' },
    },
  })
  const { push, to } = values
  const image = imageName(values.image ?? IMAGE_REFERENCE, VERSION)
  if (push && values.image === undefined) throw new Error('--push needs --image REGISTRY/NAME')
  if (push && image.text.includes('@')) throw new Error('--push needs an --image without a digest: the push prints the digest')
  const chartsAt = values['push-charts']?.replace(/^oci:\/\/|\/$/g, '')
  if (chartsAt !== undefined && !REGISTRY_AND_PATH.test(chartsAt))
    throw new Error('--push-charts needs a place such as registry.example/charts')
  if (CHART_NAMES.some((name) => `${chartsAt}/${name}` === image.repository))
    throw new Error(`a chart would overwrite the image: write --push-charts ${chartsAt}/charts`)
  const requested = values.arch?.flatMap((list) => list.split(',')).map(architectureOf)
  const architectures = ARCHITECTURES.filter((one) => requested?.includes(one) ?? hasCompiler(one))
  const leftOut = requested === undefined ? ARCHITECTURES.filter((one) => !architectures.includes(one)) : []
  return {
    image,
    architectures,
    leftOut,
    push,
    chartsAt,
    insecureRegistry: values['insecure-registry'],
    publication: values.url === undefined ? undefined : describePublication(values.url, image),
    to,
  }
}

/** A release on GitHub has its manual at the same tag. The image contains the command line, so that cannot know the image's digest. */
export function describePublication(url: string, { repository }: ImageName): Publication {
  const files = url.replace(/\/$/, '')
  const [, project, tag] = /^(https?:.+)\/releases\/download\/([^/]+)$/.exec(files) ?? []
  return { files, image: repository, manual: project && `${project}/blob/${tag}/docs` }
}
