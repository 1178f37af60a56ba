/** A speaker that starts while the API server is away answers for its former addresses, and for no others. */
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { clusterManifests, WEB } from '@clarion/lab/cluster/manifests'
import { openPrograms } from '@clarion/lab/cluster/programs'
import { epoch } from '@clarion/lab/instruments/epoch'
import { watchArp } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan } from '@clarion/lab/network/topology'

const READY_MS = 20_000
const ADDRESS = '192.0.2.128'
const SECRET = 'two-and-twenty-letters'
/** In the node's own namespace, where no program listens. */
const NOWHERE = `apiVersion: v1
kind: Config
clusters: [{name: away, cluster: {server: 'https://127.0.0.1:1'}}]
users: [{name: speaker, user: {token: none}}]
contexts: [{name: away, context: {cluster: away, user: speaker}}]
current-context: away
`

test('a speaker restarts while the API server is away', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, async () => {
  const lifetime = openLifetime()
  const folder = mkdtempSync(join(tmpdir(), 'clarion-kept-'))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  try {
    const lan = buildLan({ prefix: 'clarion-kept', nodes: 1, lifetime })
    const [node] = lan.nodes
    assert.ok(node !== undefined)
    const programs = openPrograms(lifetime)
    for (const [name, text] of clusterManifests({ nodes: lan.nodes, addresses: [`${ADDRESS}/25`], secret: SECRET }))
      programs.write(name, text)
    writeFileSync(join(folder, 'secretkey'), SECRET)
    writeFileSync(join(folder, 'kubeconfig'), NOWHERE)
    const controller = programs.controller({ ns: lan.switchNs })
    await controller.log.message('ip allocated', { within: READY_MS }, ({ service }) => service === WEB)
    const flags = [`--state-dir=${folder}`, `--ml-secret-key-path=${folder}`]
    const first = programs.speaker(node, flags)
    await first.log.message('announcing', { within: READY_MS }, ({ ip }) => ip === ADDRESS)
    await eventually('the facts are kept', async () => existsSync(join(folder, 'facts.json')), READY_MS)
    await first.kill()

    const watch = await watchArp(lan.watcher, [ADDRESS], 20, lifetime)
    const killed = epoch()
    const second = programs.speaker(node, [...flags, `--cluster=api`, `--kubeconfig=${join(folder, 'kubeconfig')}`])
    await watch.waitFor(({ mac, kind, at }) => mac === node.mac && kind === 'answer' && at > killed, 'an answer', READY_MS)
    await second.log.message('the API server is away: announcing from kept facts', { within: READY_MS })
    await second.kill()

    writeFileSync(join(folder, 'facts.json'), '{}')
    const third = programs.speaker(node, [...flags, `--cluster=api`, `--kubeconfig=${join(folder, 'kubeconfig')}`])
    await third.log.message('kept facts ignored', { within: READY_MS }, ({ reason }) => reason === 'FactsDamaged')
  } finally {
    lifetime.end()
  }
})
