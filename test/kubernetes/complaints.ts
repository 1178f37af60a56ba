import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { Kubectl } from './kubectl.ts'

/** Returns the warnings and errors in the logs of the controllers and the speakers. */
export async function readComplaints(kubectl: Kubectl): Promise<readonly string[]> {
  const logs = await kubectl(`-n ${NAMESPACE} logs -l app=metallb --tail=-1`)
  return logs.split('\n').filter((line) => /"level":"(warn|error)"/.test(line))
}
