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
  /** The resource of the kustomization. */
  readonly manifest: ReleaseFile
  readonly chart: ReleaseFile
  /** The image that the manifest names, if that is known. */
  readonly imageInManifest: string | undefined
  /** The image to use instead, unless the user names one. */
  readonly defaultImage: string | undefined
  /** The URL of the folder that has the missing files. */
  readonly url: string | undefined
}

const BASE = 'kustomize/base'
const MANIFEST = 'clarion.yaml'
const CHART = `metallb-${VERSION}.tgz`

export function findReleaseFiles(folder = '.', publication = PUBLICATION): ReleaseFiles {
  const exists = (path: string) => existsSync(join(folder, path))
  const readImage = (path: string) => /^ +image: ([\w./:@-]+)$/m.exec(readFileSync(join(folder, path), 'utf8'))?.[1]
  function find(subfolder: string, name: string, otherwise = `./${name}`): ReleaseFile {
    const path = [`./${name}`, `./${subfolder}/${name}`, `release/${subfolder}/${name}`].find(exists)
    return { path: path ?? otherwise, isMissing: path === undefined }
  }
  const url = publication?.files
  // The user's own repository can have a folder kustomize/base too.
  if (exists(`${BASE}/speaker.yaml`) && exists(`${BASE}/name-references.yaml`)) {
    const chart = find('charts', CHART, url === undefined ? `release/charts/${CHART}` : undefined)
    const imageInManifest = readImage(`${BASE}/speaker.yaml`)
    return { manifest: { path: BASE, isMissing: false }, chart, imageInManifest, defaultImage: publication?.image, url }
  }
  const manifest = find('manifests', MANIFEST)
  const imageInManifest = manifest.isMissing ? publication?.image : readImage(manifest.path)
  return { manifest, chart: find('charts', CHART), imageInManifest, defaultImage: undefined, url }
}
