/** Real neighbours have the first IPs of a pool. New Services end up with other IPs, and no node ever uses theirs. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host } from '@clarion/lab/network/topology'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { statusAddresses } from '../allocation/assignments.ts'
import { METALLB_AT, refusedRequests } from '../support/lane.ts'
import { makeNode, makeServed } from '../support/nodes.ts'
import { makeReachable } from '../support/reach.ts'
import { openStage } from '../support/stage.ts'

const READY_MS = 60_000

test('new Services pass over a file server and a virtual IP', {
  skip: whyNoLan() ?? false,
  timeout: HUNG_AFTER_MS,
}, async (t) => {
  const stage = await openStage(['192.0.2.128/28', '2001:db8:1::128/125'])
  t.after(() => stage.end())
  const { lane, lifetime, programs } = stage
  const advertisement = { apiVersion: 'metallb.io/v1beta1', kind: 'L2Advertisement', metadata: { name: 'all' } }
  await lane.admin('POST', `${METALLB_AT}/l2advertisements`, advertisement)
  const lan = buildLan({ prefix: 'clarion-new', nodes: 2, lifetime })
  const give = ({ ns }: Host, ...address: readonly string[]) => run('ip', ['-n', ns, 'address', 'add', ...address, 'dev', 'eth0'])
  give(lan.watcher, '192.0.2.128/32')
  give(lan.watcher, '2001:db8:1::128/128', 'nodad')
  give(lan.node('n1'), '192.0.2.129/32')

  for (const node of lan.nodes) await makeNode(lane, node)
  await makeReachable(Number(new URL(lane.proxy.url).port), lan.nodes, join(lane.server.folder, 'reach'), lifetime)
  const controller = await programs.controller({ at: lane.proxy.url, args: ['--ml-secret-name', 'memberlist'] })
  await controller.log.message('gossip secret created', { within: READY_MS })
  const kubeconfig = lane.server.kubeconfig('speaker', lane.proxy.url)
  const speakers = lan.nodes.map((node) => programs.speaker(node, kubeconfig))
  await Promise.all(speakers.map(({ log }) => log.message('joined', { within: READY_MS })))
  const dump = start({ name: 'tcpdump', host: lan.client, command: 'tcpdump', args: ['-l', '-n', '-i', 'eth0', 'arp'] }, lifetime)

  const createdAt = performance.now()
  await makeServed(stage, 'web', lan.nodes)
  assert.equal(await stage.assigned('web', (ip) => ip === '192.0.2.130', READY_MS), '192.0.2.130')
  console.log(`  figures: the third IP is in the status after ${Math.round(performance.now() - createdAt)} ms`)
  const event = await stage.told('web', 'AddressDeclined', '192.0.2.128')
  assert.match(textAt(event, 'message') ?? '', new RegExp(`${lan.watcher.mac}.* 192.0.2.129 instead`))
  await Promise.any(speakers.map(({ log }) => log.message('announcing', { within: READY_MS }, ({ ip }) => ip === '192.0.2.130')))

  await stage.makeService('idle', { ipFamilyPolicy: 'RequireDualStack' })
  await stage.told('idle', 'AddressDeclined', '2001:db8:1::128')
  assert.deepEqual(statusAddresses(stage.service('idle') ?? {}), ['192.0.2.131', '2001:db8:1::129'])

  await dump.stop()
  const announced = dump.log.lines.flatMap(({ text }) => /tell (192\.0\.2\.1[23]\d),/.exec(text)?.[1] ?? [])
  assert.deepEqual([...new Set(announced)], ['192.0.2.130'])
  assert.deepEqual(refusedRequests(lane.server), [])
})
