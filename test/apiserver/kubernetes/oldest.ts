/** The API server of the oldest Kubernetes that Clarion supports, and an etcd for it, from conda-forge. */
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { installFromConda } from '@clarion/lab/machine/conda'
import { LEAN } from './binaries.ts'

const VERSION = '1.31'

/** Returns the folder of the programs, or undefined without micromamba. Throws if the installation fails. */
export function installOldestKubernetes(progress: (line: string) => void): string | undefined {
  const packages = [`kubernetes-server=${VERSION}`, 'etcd']
  return installFromConda({ prefix: cacheFolder('kubernetes', VERSION), packages, programs: LEAN }, progress)
}
