/** Pods of the manifest without a kubelet: the object that the cluster would have, and its program as a process. */

import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at } from '../../../packages/kinds/src/plain.ts'
import { type ApiServerLane, MERGE, objectOf } from './lane.ts'
import { envOf, inManifest, podOf } from './manifest.ts'

const DIST = join(import.meta.dirname, '..', '..', '..', 'dist')
export const CONTROLLER = inManifest('Deployment', 'controller')
export const SPEAKER = inManifest('DaemonSet', 'speaker')

/** A running pod of the workload, as Kubernetes would create it. */
export async function makePod({ admin }: ApiServerLane, workload: PlainObject, name: string, nodeName: string, podIP: string) {
  const labels = objectOf(at(workload, 'spec', 'template', 'metadata', 'labels'))
  const pods = `/api/v1/namespaces/${NAMESPACE}/pods`
  const { spec } = podOf(workload)
  await admin('POST', pods, { metadata: { name, labels }, spec: { ...spec, nodeName } })
  const status = { phase: 'Running', podIP, podIPs: [{ ip: podIP }] }
  await admin('PATCH', `${pods}/${name}/status`, { status }, MERGE)
}

export interface PodProgram {
  /** The values of `fieldRef`s in its environment, except for the namespace. */
  readonly fields: Readonly<Record<string, string>>
  readonly args: readonly string[]
  readonly host?: Host
}

/** The program of the workload's pod, in the environment that the manifest gives it. */
export function runPod(workload: PlainObject, { fields, args, host }: PodProgram, lifetime: Lifetime): Program {
  const { container } = podOf(workload)
  const name = String(container.name)
  const env = envOf(container, { 'metadata.namespace': NAMESPACE, ...fields })
  const where = host === undefined ? {} : { host }
  return start({ name, ...nodeProgram(join(DIST, `${name}.mjs`), args), env, ...where }, lifetime)
}

/** A speaker in its pod `speaker-NODE` on the node. */
export const runSpeakerPod = (node: Host, kubeconfig: string, lifetime: Lifetime, args: readonly string[] = []): Program => {
  const fields = { 'metadata.name': `speaker-${node.name}`, 'spec.nodeName': node.name, 'status.podIP': node.ip }
  return runPod(SPEAKER, { fields, args: ['--kubeconfig', kubeconfig, ...args], host: node }, lifetime)
}
