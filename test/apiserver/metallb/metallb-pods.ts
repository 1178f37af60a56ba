import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'

const MEMBERLIST = ['TCP', 'UDP'].map((protocol) => ({
  name: `memberlist-${protocol.toLowerCase()}`,
  containerPort: 7946,
  protocol,
}))

/** The parts of the pods in MetalLB's manifest that could stay after an apply. */
export const METALLB_PODS: readonly PlainObject[] = [
  ['Deployment', 'controller', ['METALLB_ML_SECRET_NAME', 'METALLB_DEPLOYMENT'], []] as const,
  ['DaemonSet', 'speaker', ['METALLB_HOST', 'METALLB_ML_LABELS'], MEMBERLIST] as const,
].map(([kind, name, env, ports]) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name, namespace: NAMESPACE, labels: { app: 'metallb', component: name } },
  spec: {
    selector: { matchLabels: { app: 'metallb', component: name } },
    template: {
      metadata: { labels: { app: 'metallb', component: name }, annotations: { 'prometheus.io/port': '9120' } },
      spec: {
        serviceAccountName: name,
        terminationGracePeriodSeconds: 2,
        containers: [
          {
            name,
            image: `quay.io/metallb/${name}:v0.16.2`,
            args: ['--port=9120', '--log-level=info'],
            env: env.map((one) => ({ name: one, value: 'theirs' })),
            ports: [{ name: 'metricshttps', containerPort: 9120 }, ...ports],
          },
        ],
      },
    },
  },
}))
