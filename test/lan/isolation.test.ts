/** An API server starts only where its calls cannot leave. A host of the lab stands for a machine with a network; no packet is sent. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { judge } from '@clarion/lab/machine/processes'
import { ipBatch } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { findPrivileges, inOwnNamespaces } from '@clarion/lab/network/privileges'
import { buildLan, type Host } from '@clarion/lab/network/topology'

/** With an empty folder of programs, a start that passes the guard fails at its next step. */
const START_API_SERVER = [
  ...['env', 'KUBEBUILDER_ASSETS=/nonexistent', process.execPath, '--eval'],
  'import(process.argv[1]).then((module) => module.startApiServer())',
  join(import.meta.dirname, '..', 'apiserver', 'support', 'apiserver.ts'),
]
const PASSED_THE_GUARD = /KUBEBUILDER_ASSETS=\/nonexistent lacks/

describe('the network of an API server', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let machine: Host
  before(() => {
    const lan = buildLan({ prefix: 'clarion-iso', nodes: 1, lifetime })
    machine = lan.client
    ipBatch(machine.ns, [`route add default via ${lan.watcher.ip}`])
  })
  after(() => lifetime.end())

  const outputOf = (words: readonly string[]) => judge(machine, 'env', words).output
  const isolated = (words: readonly string[]) => outputOf([...inOwnNamespaces(findPrivileges()).words, ...words])

  test('the server refuses to start beside a link that leads out', () => {
    assert.match(outputOf(START_API_SERVER), /has a way out \(eth0\)/)
  })

  test('the namespace of a lane has no route to other addresses', () => {
    const findRoute = ['ip', 'route', 'get', '203.0.113.1']
    assert.match(outputOf(findRoute), /dev eth0/)
    assert.match(isolated(findRoute), /Network is unreachable/)
  })

  test('the server starts there, also beside a cable with both ends inside', () => {
    const withCable = ['sh', '-c', 'ip link add near up type veth peer name far && exec "$@"', 'sh']
    assert.match(isolated([...withCable, ...START_API_SERVER]), PASSED_THE_GUARD)
  })
})
