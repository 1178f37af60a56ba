import assert from 'node:assert/strict'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { HUNG_AFTER_MS } from '../machine/hung.ts'
import { type Lifetime, openLifetime } from '../machine/lifetime.ts'
import { nodeProgram, type Program, start } from '../machine/processes.ts'
import { whyNoLan } from '../network/lane.ts'
import type { Host } from '../network/topology.ts'
import { BgpCluster } from './bgp-cluster.ts'
import { type RouterKind, whyNoRouter } from './routers.ts'

/** A test with a cluster of its own. It is skipped where the router cannot run. */
export function clusterTest(
  name: string,
  kind: RouterKind,
  nodes: number,
  body: (cluster: BgpCluster, t: TestContext) => Promise<void>,
): void {
  test(`${kind}: ${name}`, { skip: whyNoLan() ?? whyNoRouter(kind) ?? false, timeout: HUNG_AFTER_MS }, async (t) => {
    const lifetime = openLifetime()
    try {
      await body(new BgpCluster(nodes, lifetime, `clarion-${kind}`), t)
    } finally {
      lifetime.end()
    }
  })
}

/** Prints a time beside its goal, and fails only at four times the goal, because the machine may be busy. */
export function assertTime(what: string, ms: number, goalMs: number): void {
  const figure = `${what}: ${Math.round(ms)} ms (goal ${goalMs} ms)`
  console.log(`  figures: ${figure}`)
  assert.ok(ms < 4 * goalMs, figure)
}

export async function startScriptedPeer(host: Host, script: string, count: number, lifetime: Lifetime): Promise<Program> {
  const program = nodeProgram(join(import.meta.dirname, 'scripted-peer.ts'), [script, String(count)])
  const peer = start({ name: `peer ${script}`, host, urgent: script === 'listen', ...program }, lifetime)
  await peer.log.message('listening', { within: 30_000 })
  return peer
}
