import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Connection, rotating } from './connection.ts'

const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount'

/** Returns the in-cluster connection, which uses the pod's service account, or undefined outside a pod. */
export async function inCluster(
  env: NodeJS.ProcessEnv,
  now: () => number,
  accountDir = SERVICE_ACCOUNT_DIR,
): Promise<Connection | undefined> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env
  if (!host || !port) return undefined
  const read = (name: string) => readFile(join(accountDir, name), 'utf8')
  const namespace = await read('namespace').catch(() => '')
  return {
    server: new URL(`https://${host.includes(':') ? `[${host}]` : host}:${port}`),
    credentials: rotating(async () => {
      const [token, ca] = await Promise.all([read('token'), read('ca.crt')])
      return { headers: { authorization: `Bearer ${token.trim()}` }, tls: { ca } }
    }, now),
    namespace: namespace.trim() || undefined,
  }
}
