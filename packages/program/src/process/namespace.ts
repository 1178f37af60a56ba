import { readFile } from 'node:fs/promises'

const POD_NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace'
const DEFAULT_NAMESPACE = 'metallb-system'

/** Returns the configured namespace, or if that is empty the pod's own, or outside a pod metallb-system. */
export async function namespaceOr(configured: string, file = POD_NAMESPACE_FILE): Promise<string> {
  if (configured !== '') return configured
  const podNamespace = await readFile(file, 'utf8').catch(() => '')
  return podNamespace.trim() || DEFAULT_NAMESPACE
}
