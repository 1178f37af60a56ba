/** The rows about the machine and the user that run the command. table.ts says how to choose rows. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { whyNoLan } from '@clarion/lab/network/lane'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { addShop, service } from './row.ts'
import { testRows } from './table.ts'
import { VANTAGE_ROWS } from './vantage-rows.ts'

describe('clarion doctor as a client', { skip: whyNoLan() ?? whyNoKubectl() ?? false }, () => {
  const table = testRows(VANTAGE_ROWS, true)

  test('doctor -n checks one namespace, and --wait ends when the fault does', async (t) => {
    const site = table.site()
    t.after(site.endRow)
    await addShop(site, { loadBalancerIP: '192.0.2.200' })
    await table.awaitAnswer('lan', ['status', '-n', 'kube-system'], ({ code, printed }) => {
      assert.equal(code, 0)
      assert.match(printed, /only the Services in the namespace kube-system are checked, and it has none/)
    })
    const waiting = site.clarion('lan', 'doctor', '--wait', '10m')
    const impatient = await site.clarion('lan', 'doctor', '-n', 'kube-system', '-A', '--wait', '1s')
    assert.equal(impatient.code, 1, impatient.printed)
    await site.apply(service('shop', { loadBalancerIP: '192.0.2.131' }))
    const { code, printed } = await waiting
    assert.equal(code, 0, printed)
    assert.match(printed, /No problem was found.*Waiting: default\/shop: no address/s)
  })

  test('the administrator of a namespace explains its Services', async (t) => {
    const site = table.site()
    t.after(site.endRow)
    const expectAnswer = (line: string, code: number, words: RegExp) =>
      table.awaitAnswer('tenant', line.split(' '), (said) =>
        assert.deepEqual([said.code, words.test(said.printed)], [code, true]),
      )
    const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'tenant', namespace: 'default' } }
    const roleRef = { kind: 'ClusterRole', name: 'system:aggregate-to-view' }
    await site.apply({ ...rbac, kind: 'RoleBinding', roleRef, subjects: [{ kind: 'User', name: 'stranger' }] })
    await addShop(site, { loadBalancerIP: '192.0.2.200', selector: { app: 'shpo' } }, {}, [])
    await expectAnswer('explain web -n default', 0, /^default\/web is announced at \S+ by n\d.*Ready pods +3 on n1, n2, n3/s)
    await expectAnswer('explain default/web --connect', 0, /port 80 works/)
    await expectAnswer('explain shop', 0, /^default\/shop has no external IP: .*192\.0\.2\.200/)
    await site.apply(service('shop', { loadBalancerIP: '192.0.2.131' }))
    await expectAnswer('explain shop --connect', 1, /^default\/shop .* its selector app=shpo matches no pod/)
    await expectAnswer('explain web -n kube-system', 2, /You may not list Service objects/)
  })
})
