/** A small stand-in for MetalLB's objects, with the names of its manifest or of its chart. */
import { parse } from 'yaml'
import { crdFiles } from '../../../packages/kinds/src/crd/crd-object.ts'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'

export const NAMESPACE = 'edge'
export const RELEASE = 'lb'

export const toDocuments = (objects: readonly PlainObject[]): string =>
  objects.map((one) => `---\n${JSON.stringify(one)}\n`).join('')

const object = (apiVersion: string, kind: string, name: string, content: PlainObject): PlainObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace: NAMESPACE },
  ...content,
})

export const CRDS: readonly PlainObject[] = [...crdFiles().values()]
  .map((text) => parse(text))
  .filter(({ spec }) => spec.group === 'metallb.io')

export const CONFIGURATION: readonly PlainObject[] = [
  object('metallb.io/v1beta1', 'IPAddressPool', 'lan', { spec: { addresses: ['192.0.2.128/28'] } }),
  object('metallb.io/v1beta1', 'L2Advertisement', 'all', { spec: {} }),
  object('metallb.io/v1beta2', 'BGPPeer', 'tor', {
    spec: { myASN: 64_512, peerASN: 64_513, peerAddress: '192.0.2.1', passwordSecret: { name: 'tor' } },
  }),
  object('v1', 'Secret', 'tor', { type: 'kubernetes.io/basic-auth', data: { password: btoa('hidden') } }),
]

export function formerWorkload(role: 'controller' | 'speaker', from: 'manifest' | 'chart'): PlainObject {
  const isChart = from === 'chart'
  const labels: PlainObject = isChart
    ? { 'app.kubernetes.io/name': 'metallb', 'app.kubernetes.io/instance': RELEASE, 'app.kubernetes.io/component': role }
    : { app: 'metallb', component: role }
  // No pod could answer a webhook here.
  const args = role === 'controller' ? ['--webhook-mode=disabled'] : []
  const containers = [{ name: role, image: `registry.example/metallb/${role}:v0.15.2`, args }]
  const spec = { containers, serviceAccountName: 'former', ...(role === 'speaker' && { nodeSelector: { uplink: 'wired' } }) }
  return {
    apiVersion: 'apps/v1',
    kind: role === 'speaker' ? 'DaemonSet' : 'Deployment',
    metadata: {
      name: isChart ? `${RELEASE}-metallb-${role}` : role,
      namespace: NAMESPACE,
      labels: isChart ? { ...labels, 'helm.sh/chart': 'metallb-0.15.2' } : labels,
    },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  }
}
