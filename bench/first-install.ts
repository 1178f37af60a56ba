/**
 * The time from `kubectl apply` of the manifest to the first answered connection, beside MetalLB. Both take turns on the same three
 * kubelets, which have their images already. The steps are those of the quick start.
 */
import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { epoch } from '@clarion/lab/instruments/epoch'
import { summarize } from '@clarion/lab/judges/measure'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { ROOT } from '../scripts/tools.ts'
import { manifestFile } from '../test/apiserver/metallb/manifest.ts'
import { metallbModule, whyNoMetalLB } from '../test/apiserver/metallb/module.ts'
import type { KubeCluster } from '../test/kubernetes/cluster.ts'
import { readComplaints } from '../test/kubernetes/complaints.ts'
import { renderService, waitForPods } from '../test/kubernetes/connections/site.ts'
import { bringImages, configure } from '../test/kubernetes/metallb.ts'
import { measureSubjects } from './connections/subjects.ts'

const RUNS = 3
/** The client knocks for ten seconds each time that it is told. */
const KNOCK_AGAIN_MS = 9_000
const ANSWERED_WITHIN_MS = 120_000

const missing = whyNoMetalLB()
if (missing === undefined) await measureSubjects([['both', waitForPods]], compareInstallations)
else console.log(`skipped: ${missing}`)

async function compareInstallations(cluster: KubeCluster): Promise<void> {
  const module = await metallbModule(console.error)
  await bringImages(cluster, module)
  const subjects = [
    { name: 'Clarion', manifest: join(ROOT, 'manifests', 'clarion.yaml'), times: [] as number[] },
    { name: 'MetalLB', manifest: manifestFile(module), times: [] as number[] },
  ]
  let lastHost = 130
  for (let run = 0; run < RUNS; run++)
    for (const { name, manifest, times } of subjects) {
      times.push(await measureInstallation(cluster, name, manifest, `192.0.2.${++lastHost}`))
      await cluster.kubectl('delete service first')
      await cluster.kubectl(`delete -f ${manifest} --ignore-not-found`)
    }
  for (const { name, times } of subjects) console.log(`${name}: median ${seconds(summarize(times).p50)} s in ${RUNS} runs`)
}

async function measureInstallation(cluster: KubeCluster, name: string, manifest: string, address: string): Promise<number> {
  const { kubectl, lan, lifetime } = cluster
  const program = nodeProgram(join(import.meta.dirname, 'connections', 'knock.ts'), [])
  const client = start({ name: 'client', host: lan.client, urgent: true, ...program }, lifetime)
  const began = epoch()
  await kubectl(`apply -f ${manifest}`)
  await kubectl(`-n ${NAMESPACE} rollout status deployment/controller --timeout=120s`)
  const readyAfter = epoch() - began
  await configure(cluster)
  await kubectl('create -f -', renderService('first', address))
  client.tell(address)
  const knocking = setInterval(() => client.tell(address), KNOCK_AGAIN_MS)
  const { fields } = await client.log.message('answered', { within: ANSWERED_WITHIN_MS }).finally(() => clearInterval(knocking))
  await client.kill()
  const answeredAfter = Number(fields.at) - began
  console.log(
    `  ${name}: the controller is ready after ${seconds(readyAfter)} s, and the first answer comes after ${seconds(answeredAfter)} s`,
  )
  if (name === 'Clarion') for (const line of await readComplaints(kubectl)) console.log(`    ${line}`)
  return answeredAfter
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(1)
}
