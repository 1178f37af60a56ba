/**
 * `npm run release` writes images, charts, manifests, npm packages, archives of the command line and their checksums into release/, and
 * can push images and charts. Two runs on the same commit write the same bytes.
 */
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { VERSION } from '@clarion/program'
import { bundle, DIST } from '../build.ts'
import { renderManifests } from '../generate/manifests.ts'
import { type BuiltImage, buildImage, IMAGE_REFERENCE } from '../image/build-image.ts'
import { describeMissingCompiler, hasCompiler, installCross } from '../image/cross.ts'
import { warnOfNewerNode } from '../image/node-package.ts'
import { joinImages, layOutChart } from '../image/oci.ts'
import { pushLayout, requireSkopeo } from '../image/push.ts'
import { requireWritable } from '../refuse.mjs'
import { ROOT } from '../tools.ts'
import { CHART_NAMES, type PackedChart, packChart, packNpmPackage } from './archives.ts'
import { CLI_SYSTEMS, cliArchive, cliArchiveName, renderKrewManifest } from './cli-archive.ts'
import { withImage } from './image-name.ts'
import { parseOptions, type ReleaseOptions, USAGE } from './options.ts'

type ReleaseFile = readonly [path: string, bytes: Uint8Array | string]

async function makeRelease(options: ReleaseOptions): Promise<void> {
  const { image, architectures, leftOut, push, chartsAt, publication, to } = options
  const folder = resolve(to ?? join(ROOT, 'release'))
  if (to !== undefined && existsSync(folder) && readdirSync(folder).length > 0) throw new Error(`${folder} is not empty`)
  if (to === undefined) requireWritable(folder)
  if (push || chartsAt !== undefined) requireSkopeo()
  for (const architecture of architectures) installCross(architecture)
  const names = architectures.map(({ name }) => name).join(' and ')
  for (const other of leftOut) console.error(`Building for ${names} only: ${describeMissingCompiler(other)}.`)
  const warning = warnOfNewerNode()
  if (warning !== undefined) console.error(`Warning: ${warning}`)

  await bundle(DIST, { withDemo: true, publication })
  const reference = image.text.includes('@') ? IMAGE_REFERENCE : image.text
  const images = architectures.map(({ name }) => buildImage(DIST, reference, name))
  const charts = CHART_NAMES.map((name) => packChart(name, image, publication?.manual))
  const files = [...packFiles(options, images, charts), ...(await packCommandLine(options))]
  if (to === undefined) rmSync(folder, { recursive: true, force: true })
  writeFiles(folder, files)
  console.log(`${to ?? 'release/'}: ${files.length} files of Clarion ${VERSION}, with the image ${image.text}`)
  if (push) console.log(`Pushed ${image.text} for ${names}: ${pushLayout(joinImages(images), image.text, options)}`)
  if (chartsAt === undefined) return
  for (const { name, metadata, archive } of charts) {
    const target = `${chartsAt}/${name}:${VERSION}`
    console.log(`Pushed the chart oci://${target}: ${pushLayout(layOutChart(metadata, archive), target, options)}`)
  }
}

function* packFiles(
  { image }: ReleaseOptions,
  images: readonly BuiltImage[],
  charts: readonly PackedChart[],
): Iterable<ReleaseFile> {
  for (const { architecture, archive, sbom } of images) {
    yield [`images/clarion-${VERSION}-${architecture}.tar`, archive]
    yield [`images/clarion-${VERSION}-${architecture}.cdx.json`, sbom]
  }
  for (const { name, archive } of charts) yield [`charts/${name}-${VERSION}.tgz`, archive]
  for (const [file, text] of renderManifests()) yield [`manifests/${basename(file)}`, withImage(text, image)]
  yield [`npm/clarion-${VERSION}.tgz`, packNpmPackage(ROOT, '--ignore-scripts')] // The bundles exist already.
  yield [`npm/memberlist-ts-${VERSION}.tgz`, packNpmPackage(join(ROOT, 'packages', 'memberlist-ts'))]
}

/** Only Linux needs a compiler, so the other systems do not depend on --arch. */
async function packCommandLine({ architectures, publication }: ReleaseOptions): Promise<readonly ReleaseFile[]> {
  const systems = CLI_SYSTEMS.filter(({ os, arch }) => os !== 'linux' || architectures.some(({ name }) => name === arch))
  const archives = await Promise.all(systems.map(async (system) => [system, await cliArchive(system, DIST)] as const))
  return [
    ...archives.map(([system, bytes]): ReleaseFile => [`cli/${cliArchiveName(system)}.tar.gz`, bytes]),
    ['cli/clarion.yaml', renderKrewManifest(archives, publication?.files ?? 'https://downloads.example/clarion')],
  ]
}

function writeFiles(folder: string, files: readonly ReleaseFile[]): void {
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), bytes)
  }
  const sums = files.toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([path, bytes]) => `${hash('sha256', bytes)}  ${path}\n`)
  writeFileSync(join(folder, 'SHA256SUMS'), sums.join(''))
}

try {
  const args = process.argv.slice(2)
  if (args.includes('--help')) console.log(USAGE)
  else await makeRelease(parseOptions(args, hasCompiler))
} catch (error) {
  console.error(`release: ${error instanceof Error ? error.message : error}`)
  process.exitCode = 1
}
