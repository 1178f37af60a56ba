import { expect, test } from '@jest/globals'
import { findWorkload, type ListObjects } from './service-objects.ts'

const WEB = { namespace: 'shop', name: 'web' }
const SELECTOR = { app: 'web' }
const POD = { metadata: { labels: { app: 'web', tier: 'front' } } }

/** The kinds that are not named are forbidden. */
const listing =
  (kinds: Record<string, readonly object[] | undefined>): ListObjects =>
  async (path, item) =>
    kinds[/(\w+)(\?|$)/.exec(path)?.[1] ?? '']?.map((one) => item.parse(one))

const scaled = (replicas: number, template: object = POD) => ({ metadata: { name: 'web' }, spec: { replicas, template } })

test.each([
  ['scaled to zero', { statefulsets: [scaled(0)] }],
  ['not ready', { deployments: [scaled(0), scaled(1)] }],
  ['not ready', { pods: [POD] }],
  ['missing', { deployments: [scaled(0, { metadata: { labels: { app: 'other' } } })] }],
  ['unreadable', { deployments: undefined }],
])('the workload is %s with %j', async (is, kinds) => {
  const services = [{ metadata: {}, spec: { ports: [], selector: SELECTOR } }]
  const list = listing({ services, pods: [], deployments: [], statefulsets: [], daemonsets: [], ...kinds })
  expect(await findWorkload(WEB, list)).toMatchObject({ is })
})
