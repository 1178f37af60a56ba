/** Early marking in a cluster of three, where one death and one stalled speaker cost the reporters their majority. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { faultsOf } from '@clarion/lab/network/faults'
import type { Host } from '@clarion/lab/network/topology'
import { ROOT } from '../../scripts/tools.ts'
import type { KubeCluster } from './cluster.ts'
import { exposeEchoes, findSpeaker, openSite, waitForPods } from './connections/site.ts'
import { watchMarks } from './connections/witnesses.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const DEATHS = 10
const GOAL_MS = 5_000
/**
 * A controller probes each node every 10 s, and spares one that has missed two probes in a row. So a probe must pass between two deaths,
 * or a controller that was itself cut off in the first may miss the next node twice.
 */
const PAST_ROUTINE_PROBE_MS = 11_000

test('each death is marked early, although another speaker stalls', {
  skip: whyNoKubelets() ?? false,
  timeout: 900_000,
}, async (t) => {
  const cluster = await openSite('iptables')
  t.after(() => cluster.end())
  await cluster.kubectl(`apply -f ${ROOT}/manifests/clarion-marking.yaml`)
  await exposeEchoes(cluster)
  const nodeAt = (i: number): Host => cluster.lan.node(`n${1 + (i % 3)}`)
  for (let i = 0; i < DEATHS; i++) {
    await Promise.all([waitForCalm(cluster), sleep(PAST_ROUTINE_PROBE_MS)])
    const ms = await measureDeath(cluster, nodeAt(i), nodeAt(i + 1 + (i % 2)))
    assert.ok(ms < 4 * GOAL_MS)
  }
})

async function waitForCalm(cluster: KubeCluster): Promise<void> {
  const states = ['-n', NAMESPACE, 'get', 'configurationstates', '-o', 'yaml']
  await cluster.kubectl.until('no report of a lost node', states, (text) => !text.includes('NodesLost'))
  await cluster.kubectl('wait pod -l app=echo --for=condition=Ready --timeout=60s')
  await waitForPods(cluster)
}

/** To all other machines a pulled cable is the node's death. The stall begins before the controller could mark. Returns the time until the mark. */
async function measureDeath(cluster: KubeCluster, dead: Host, stalled: Host): Promise<number> {
  const [faults, lifetime, pid] = [faultsOf(cluster.lan), openLifetime(), findSpeaker(stalled)]
  const [afterMs, forMs] = [Math.round(800 * Math.random()), Math.round(500 + 2_500 * Math.random())]
  const marks = await watchMarks(cluster, lifetime)
  const stall = async (): Promise<void> => {
    await sleep(afterMs)
    process.kill(pid, 'SIGSTOP')
    await sleep(forMs)
    process.kill(pid, 'SIGCONT')
  }
  try {
    console.log(`  ${dead.name} dies, and ${afterMs} ms later ${stalled.name} stalls for ${forMs} ms`)
    faults.pullCable(dead)
    const diedAt = performance.now()
    const [ms] = await Promise.all([marks.waitForMark(dead).then(() => performance.now() - diedAt), stall()])
    console.log(`  figures: marked after ${Math.round(ms)} ms (goal ${GOAL_MS} ms)`)
    assert.deepEqual(marks.listNodes(), [dead.name])
    return ms
  } finally {
    faults.plugCable(dead)
    lifetime.end()
  }
}
