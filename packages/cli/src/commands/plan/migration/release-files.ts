/** Finds Clarion's manifest and chart. The plan runs in a checkout, in a built release, beside downloaded files, or in an empty folder. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { VERSION } from '@clarion/program'
import { PUBLICATION } from '../../../publication.ts'

export interface ReleaseFile {
  readonly path: string
  readonly isMissing: boolean
}

export interface ReleaseFiles {
  /** The file or folder that the generated kustomization lists under `resources`. */
  readonly manifest: ReleaseFile
  readonly chart: ReleaseFile
  /** The image that the manifest names, if that is known. */
  readonly imageInManifest: string | undefined
  /** The image that replaces `imageInManifest`, unless the user passes --image. */
  readonly defaultImage: string | undefined
  /** The URL of the folder from which missing files can be downloaded. */
  readonly url: string | undefined
}

const BASE = 'kustomize/base'
const MANIFEST = 'clarion.yaml'
const CHART = `metallb-${VERSION}.tgz`

export function findReleaseFiles(folder = '.', publication = PUBLICATION): ReleaseFiles {
  const exists = (path: string) => existsSync(join(folder, path))
  const readImage = (path: string) => /^ +image: ([\w./:@-]+)$/m.exec(readFileSync(join(folder, path), 'utf8'))?.[1]
  function findFile(subfolder: string, name: string, fallbackPath = `./${name}`): ReleaseFile {
    const path = [`./${name}`, `./${subfolder}/${name}`, `release/${subfolder}/${name}`].find(exists)
    return { path: path ?? fallbackPath, isMissing: path === undefined }
  }
  const url = publication?.files
  // These two files identify a checkout of Clarion. The folder alone would not, because a user's repository may have it too.
  if (exists(`${BASE}/speaker.yaml`) && exists(`${BASE}/name-references.yaml`)) {
    const chart = findFile('charts', CHART, url === undefined ? `release/charts/${CHART}` : undefined)
    const imageInManifest = readImage(`${BASE}/speaker.yaml`)
    return { manifest: { path: BASE, isMissing: false }, chart, imageInManifest, defaultImage: publication?.image, url }
  }
  const manifest = findFile('manifests', MANIFEST)
  const imageInManifest = manifest.isMissing ? publication?.image : readImage(manifest.path)
  return { manifest, chart: findFile('charts', CHART), imageInManifest, defaultImage: undefined, url }
}
