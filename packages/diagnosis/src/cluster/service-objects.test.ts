import { expect, test } from '@jest/globals'
import { findPolicy, findWorkload, type ListObjects } from './service-objects.ts'

const WEB = { namespace: 'shop', name: 'web' }
const SELECTOR = { app: 'web' }
const POD = { metadata: { labels: { app: 'web', tier: 'front' } } }

/** The kinds that are not named are forbidden. */
const listing =
  (kinds: Record<string, readonly object[] | undefined>): ListObjects =>
  async (path, item) =>
    kinds[/(\w+)(\?|$)/.exec(path)?.[1] ?? '']?.filter(() => !path.includes('calico')).map((one) => item.parse(one))

test.each<[object, readonly object[] | undefined, boolean]>([
  [{}, [POD], true],
  [{ matchLabels: { tier: 'front' } }, [POD], true],
  [{ matchLabels: { name: 'redis' } }, [POD], false],
  [{ matchLabels: { name: 'redis' } }, undefined, true],
  [{ matchLabels: { app: 'redis' } }, undefined, false],
  [{ matchExpressions: [{ key: 'tier', operator: 'NotIn', values: ['front'] }] }, [POD], false],
  [{ matchExpressions: [{ key: 'tier', operator: 'Exists' }] }, [POD], true],
  [{ matchExpressions: [{ key: 'name', operator: 'DoesNotExist' }] }, [POD], true],
])('a policy for %j and the pods %j', async (podSelector, pods, isFound) => {
  const networkpolicies = [{ metadata: { name: 'deny' }, spec: { podSelector, policyTypes: ['Ingress'] } }]
  expect((await findPolicy(WEB, SELECTOR, listing({ pods, networkpolicies }))) !== undefined).toBe(isFound)
})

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
