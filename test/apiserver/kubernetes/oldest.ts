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

/** Whether the API server of this run knows a resource. Kubernetes serves ServiceCIDRs since 1.33, so the oldest does not. */
export const isServed = (resource: string): boolean => resource !== 'servicecidrs' || process.env.CLARION_KUBERNETES !== 'oldest'
