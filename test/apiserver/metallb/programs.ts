/** MetalLB's programs at an API server, as its manifest starts them: native mode, without its webhooks. */

import { NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { type MetalLBModule, OLD_METALLB_VERSION } from './module.ts'

const POD = 'controller-0'
export const PODS_AT = `/api/v1/namespaces/${NAMESPACE}/pods`

/** The pod that its controller names as its own: it does not start without one. */
export const CONTROLLER_POD: PlainObject = {
  metadata: { name: POD },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'controller', image: 'none' }] },
}

interface Surroundings {
  readonly module: MetalLBModule
  /** The credentials of an account with these rights. */
  readonly kubeconfig: string
  readonly lifetime: Lifetime
}

const common = (kubeconfig: string) => ['-namespace', NAMESPACE, '-kubeconfig', kubeconfig, '-port', '0']
const podName = ({ version }: MetalLBModule, name: string) => (version === OLD_METALLB_VERSION ? [] : ['-pod-name', name])

export function metallbController({ module, kubeconfig, lifetime }: Surroundings, more: readonly string[] = []): Program {
  const args = [...common(kubeconfig), ...podName(module, POD), '-webhook-mode', 'disabled', ...more]
  return start({ name: 'MetalLB’s controller', command: module.controller, args }, lifetime)
}

/** On a node of a LAN, with the gossip key in this folder. */
export function metallbSpeaker({ module, kubeconfig, lifetime }: Surroundings, host: Host, keyFolder: string): Program {
  const own = ['-node-name', host.name, ...podName(module, `speaker-${host.name}`)]
  const gossip = ['-ml-bindaddr', host.ip, '-ml-bindport', '7946', '-ml-labels', SPEAKER_LABELS, '-ml-secret-key-path', keyFolder]
  const args = [...common(kubeconfig), ...own, ...gossip]
  return start({ name: `MetalLB’s speaker ${host.name}`, host, inside: OWN_CPU_SHARE, command: module.speaker, args }, lifetime)
}
