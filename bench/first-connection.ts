/**
 * The time from `kubectl create` of a Service with ready pods to its first answered connection, beside MetalLB. Three kubelets run
 * kube-proxy with its default timers. Each Service requests a new IP, so that the client behind the router can knock from the start.
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '@clarion/lab/instruments/epoch'
import { summarize } from '@clarion/lab/judges/measure'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { POOL_MANIFEST } from '../test/kubernetes/clarion.ts'
import type { KubeCluster } from '../test/kubernetes/cluster.ts'
import { renderService, waitForPods } from '../test/kubernetes/connections/site.ts'
import { measureSubjects, SUBJECTS } from './connections/subjects.ts'

const RUNS = 20
/** kube-proxy limits how often it writes its rules, so each Service must find it rested. */
const APART_MS = 3_000
const ANSWERED_WITHIN_MS = 15_000

let lastHost = 130

await measureSubjects(Object.entries({ Clarion: SUBJECTS.off, MetalLB: SUBJECTS.metallb }), measureCreation)

async function measureCreation(cluster: KubeCluster, subject: string): Promise<void> {
  const { kubectl, lan, lifetime } = cluster
  await waitForPods(cluster)
  await kubectl.apply(POOL_MANIFEST)
  const program = nodeProgram(join(import.meta.dirname, 'connections', 'knock.ts'), [])
  const client = start({ name: 'client', host: lan.client, urgent: true, ...program }, lifetime)
  const [created, answered]: [number[], number[]] = [[], []]
  for (let run = 0; run < RUNS; run++) {
    await sleep(APART_MS)
    const address = `192.0.2.${++lastHost}`
    const [since, began] = [client.log.mark(), epoch()]
    client.tell(address)
    await kubectl('create -f -', renderService(`s${run}`, address))
    created.push(epoch() - began)
    const { fields } = await client.log.message('answered', { within: ANSWERED_WITHIN_MS, since })
    answered.push(Number(fields.at) - began)
  }
  await client.kill()
  const { p50, max } = summarize(answered)
  const figures = `median ${p50.toFixed(0)} ms, best ${Math.min(...answered).toFixed(0)} ms, worst ${max.toFixed(0)} ms`
  console.log(`${subject}: ${figures} in ${RUNS} runs; kubectl itself takes ${summarize(created).p50.toFixed(0)} ms of it`)
  console.log(`  each run: ${answered.map((ms) => ms.toFixed(0)).join(' ')}`)
}
