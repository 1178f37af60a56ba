import { expect, test } from '@jest/globals'
import type { ListObjects } from './service-objects.ts'
import { readWorkloads } from './workloads.ts'

const WEB = { key: 'shop/web', namespace: 'shop', name: 'web' }
const SELECTOR = { app: 'web' }
const POD = { metadata: { labels: { app: 'web', tier: 'front' } } }
const OTHER_POD = { metadata: { labels: { app: 'other' } } }

/** The kinds that are not named are forbidden. `pending` are the pods in that phase. */
const listing =
  (kinds: Record<string, readonly object[] | undefined>): ListObjects =>
  async (path, item) =>
    kinds[path.includes('Pending') ? 'pending' : (/(\w+)(\?|$)/.exec(path)?.[1] ?? '')]?.map((one) => item.parse(one))

const scaled = (replicas: number, template: object = POD) => ({ metadata: { name: 'web' }, spec: { replicas, template } })
const slice = (name: string, conditions: object) => ({
  metadata: { labels: { 'kubernetes.io/service-name': name } },
  endpoints: [{ conditions }],
})
const STOPPED = { deployments: [scaled(0)] }

test.each([
  ['scaled to zero', { statefulsets: [scaled(0)] }],
  ['scaled to zero', { ...STOPPED, endpointslices: [slice('web', { terminating: true })] }],
  ['scaled to zero', { ...STOPPED, endpointslices: [slice('other', { ready: false })], pending: [OTHER_POD] }],
  ['not ready', { ...STOPPED, endpointslices: [slice('web', { ready: false })] }],
  ['not ready', { ...STOPPED, pending: [POD] }],
  ['not ready', { deployments: [scaled(0), scaled(1)] }],
  ['not ready', { deployments: undefined, endpointslices: [slice('web', { ready: false })] }],
  ['not ready', { pods: [POD] }],
  ['missing', { deployments: [scaled(0, OTHER_POD)] }],
  ['unreadable', { deployments: undefined }],
  ['unreadable', { pods: undefined }],
  ['unreadable', { ...STOPPED, endpointslices: undefined }],
])('the workload is %s with %j', async (is, kinds) => {
  const services = [{ metadata: { name: 'web' }, spec: { selector: SELECTOR } }]
  const none = { pods: [], pending: [], endpointslices: [], deployments: [], statefulsets: [], daemonsets: [] }
  expect((await readWorkloads([WEB], listing({ services, ...none, ...kinds }))).get(WEB.key)).toMatchObject({ is })
})
