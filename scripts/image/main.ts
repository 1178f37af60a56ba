/**
 * `npm run image`: bundles the programs, makes one image of them, and loads it into podman, buildah or docker, the first one that exists.
 * `npm run image -- --archive FILE` writes an OCI archive instead and needs none of them. `--tag NAME` sets another name, `--arch arm64`
 * another machine, `--sbom FILE` also writes the bill of materials. `--folder FOLDER` unpacks the image there, for the Dockerfile.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { bundle, DIST } from '../build.ts'
import { refuse } from '../refuse.mjs'
import { buildImage, IMAGE_REFERENCE } from './build-image.ts'
import { load } from './load.ts'

process.on('uncaughtException', ({ message }) => refuse(`image: ${message}`))

const {
  archive,
  folder,
  tag,
  arch,
  sbom: materials,
} = parseArgs({
  options: {
    archive: { type: 'string' },
    folder: { type: 'string' },
    tag: { type: 'string', default: IMAGE_REFERENCE },
    arch: { type: 'string', default: process.arch },
    sbom: { type: 'string' },
  },
}).values

const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`

await bundle()
const image = buildImage(DIST, tag, arch)
console.log(`${tag}: ${megabytes(image.packed)} to fetch, ${megabytes(image.unpacked)} unpacked`)
console.log(image.digest)
if (materials !== undefined) writeFileSync(materials, image.sbom)

/** The file appears only when it is complete. */
function write(file: string): void {
  writeFileSync(`${file}.part`, image.archive)
  renameSync(`${file}.part`, file)
}

if (archive !== undefined) {
  write(archive)
  console.log(`Written to ${resolve(archive)}.`)
} else if (folder !== undefined) {
  mkdirSync(folder) // An existing folder is refused, because the image would overwrite its files.
  for (const { bytes } of image.layers) execFileSync('tar', ['-xzpf', '-', '-C', folder], { input: bytes })
  console.log(`Unpacked into ${resolve(folder)}.`)
} else {
  const file = join(DIST, 'image.tar')
  write(file)
  const { into, complaints } = load(file)
  if (into !== undefined) {
    rmSync(file)
    console.log(`Loaded into the storage of ${into}.`)
  } else {
    console.log(`No tool took it (${complaints.join('; ')}), so it stays in ${file}.`)
  }
}
