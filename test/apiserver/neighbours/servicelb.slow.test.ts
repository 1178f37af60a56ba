/** The manual's steps for leaving K3s' ServiceLB. K3s does not run: the test imitates what it leaves behind. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { at } from '../../../packages/kinds/src/plain.ts'
import { openPageFolder } from '../../handbook/folder.ts'
import { readCommands } from '../../kubernetes/shell.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { SERVICES_AT } from '../support/lane.ts'
import { numberedNames, openStage, POOLS_AT } from '../support/stage.ts'

const NODE_IPS = ['192.0.2.11', '192.0.2.12', '192.0.2.13']
const OTHER = 'example.org/other'

test('Services leave the IPs of the nodes, and can be deleted', {
  skip: whyNoKubectl() ?? false,
  timeout: HUNG_AFTER_MS,
}, async (t) => {
  const stage = await openStage(['198.51.100.0/28'])
  t.after(() => stage.end())
  const { lane } = stage
  await lane.admin('DELETE', `${POOLS_AT}/web`)
  for (const [i, address] of NODE_IPS.entries()) {
    const status = { addresses: [{ type: 'InternalIP', address }] }
    await lane.admin('POST', '/api/v1/nodes', { metadata: { name: `server-${i}` }, status })
  }
  const names = numberedNames('web', 6)
  await stage.makeServices([...names, 'without-finalizer'])
  for (const [i, name] of names.entries()) {
    await stage.edit(name, {
      metadata: { finalizers: ['service.kubernetes.io/load-balancer-cleanup', ...(i === 0 ? [OTHER] : [])] },
    })
    await stage.setStatus(name, NODE_IPS)
  }
  await stage.programs.controller()
  await stage.stateSays('controller', 'Invalid', /there is no address pool/)
  await stage.makePool('lan', ['192.0.2.128/28'])
  for (const name of names) await stage.assigned(name, (ip) => !NODE_IPS.includes(ip))

  const folder = openPageFolder(lane.server.kubeconfig('admin'), stage.lifetime)
  const { code, printed } = await folder.run(readCommands('docs/reference/platforms.md', 'Replace ServiceLB').join(''))
  assert.equal(code, 0, printed)
  const finalizersOf = async (name: string) => at(await lane.admin('GET', `${SERVICES_AT}/${name}`), 'metadata', 'finalizers')
  assert.deepEqual(await Promise.all(['web-0', 'web-1', 'without-finalizer'].map(finalizersOf)), [[OTHER], undefined, undefined])
})
