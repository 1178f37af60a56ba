/** Installations that look odd, and work. */
import assert from 'node:assert/strict'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { run } from '@clarion/lab/machine/run'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { listOf } from '../support/stage.ts'
import { addShop, advertisement, EXCLUDED, endpoints, labelNodes, type Row, service, TAINTED, workload } from './row.ts'
import { NODES } from './site.ts'

export const ADVERTISEMENT = advertisement('web', { ipAddressPools: ['web'] })

const ROWS: readonly Omit<Row, 'is'>[] = [
  {
    name: 'a taint keeps the speaker off one node',
    isQuick: true,
    says: /ok +speakers .* None runs on n4/,
    arrange: async (site) => void (await site.apply(site.nodeObject('n4', '192.0.2.14', TAINTED))),
  },
  {
    name: 'the DaemonSet does not select a Windows node',
    says: /ok +speakers .* None runs on n4/,
    async arrange(site) {
      await site.apply(site.nodeObject('n4', '192.0.2.14'))
      await labelNodes(site, ['n4'], { 'kubernetes.io/os': 'windows' })
      return undefined
    },
  },
  {
    name: 'one node is excluded, one is cordoned, and the only pod of a Local Service is on that one',
    service: 'shop',
    says: /ok +owners +2 addresses/,
    async arrange(site) {
      const cordon = (unschedulable: boolean) =>
        site.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n2' }, spec: { unschedulable } })
      await Promise.all([labelNodes(site, ['n1'], { [EXCLUDED]: '' }), cordon(true)])
      await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n2'])
      return () => Promise.all([labelNodes(site, ['n1'], { [EXCLUDED]: null }), cordon(false)])
    },
  },
  {
    name: 'a Deployment is scaled to zero',
    says: /note +services +default\/shop is not announced, because Deployment shop is scaled to zero/,
    async arrange(site) {
      const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'workloads', namespace: 'default' } }
      const roleRef = { kind: 'ClusterRole', name: 'system:aggregate-to-view' }
      await site.apply({ ...rbac, kind: 'RoleBinding', roleRef, subjects: [{ kind: 'User', name: 'viewer' }] })
      await site.apply(workload('Deployment', 'shop', { app: 'shop' }, { replicas: 0 }))
      await addShop(site, { selector: { app: 'shop' } }, {}, [])
      return undefined
    },
  },
  {
    name: 'two Services share an IP',
    service: 'shop',
    says: /ok +owners +2 addresses/,
    async arrange(site) {
      const shared = { 'metallb.io/allow-shared-ip': 'shop', 'metallb.io/loadBalancerIPs': '192.0.2.130' }
      await addShop(site, {}, shared)
      await site.apply(endpoints('dns'))
      await site.apply(service('dns', { ports: [{ port: 514, protocol: 'UDP' }] }, shared))
      await site.stage.assigned('dns')
      return undefined
    },
  },
  {
    name: 'another load balancer serves a Service of its class, on another network',
    says: /ok +services +no Service waits/,
    async arrange(site) {
      await site.apply(service('other', { loadBalancerClass: 'example.com/cloud' }))
      await site.stage.setStatus('other', ['198.51.100.7'])
      return undefined
    },
  },
  {
    name: 'the speakers send no heartbeats',
    says: /skipped +heartbeats +fewer than two/,
    async arrange(site) {
      await site.startSpeakers(NODES, ['--fast-failure-detection=false'])
      await site.awaitReady()
      return () => site.startSpeakers()
    },
  },
  {
    name: 'only the controller is installed, and another program routes the pool',
    service: 'shop',
    says: /ok +speakers +there is no speaker and no advertisement/,
    explains: /another program must announce it/,
    async arrange(site) {
      const { stage, lan } = site
      await Promise.all(['controller', ...NODES].map(site.deletePod))
      await site.remove(ADVERTISEMENT)
      await stage.lane.ask('DELETE', `/api/v1/namespaces/${NAMESPACE}/configmaps/clarion-kept-configuration`)
      await stage.lane.admin('DELETE', '/api/v1/namespaces/default/events')
      const setRoute = (how: string) =>
        [lan.client, lan.watcher].map(({ ns }) => run('ip', ['-n', ns, 'route', how, '192.0.2.128/30', 'via', lan.node('n1').ip]))
      setRoute('add')
      await site.startController([])
      await addShop(site)
      await stage.witness.until('the condition', () => JSON.stringify(stage.service('shop') ?? {}).includes('LeftToOthers'))
      const events = listOf(await stage.lane.admin('GET', '/api/v1/namespaces/default/events?fieldSelector=type=Warning'))
      assert.deepEqual(
        events.map((event) => textAt(event, 'reason')),
        [],
      )
      return async () => {
        setRoute('del')
        await site.restore(ADVERTISEMENT)
        await Promise.all([site.startController(), site.startSpeakers()])
      }
    },
  },
]

export const HEALTHY_ROWS: readonly Row[] = ROWS.map((row) => ({ ...row, is: 'healthy' }))
