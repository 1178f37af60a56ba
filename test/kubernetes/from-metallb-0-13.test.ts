/** Clarion cannot gossip with the speakers of MetalLB 0.13. The manual's way replaces them, and the test prints its outage. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { manifestFile } from '../apiserver/metallb/manifest.ts'
import { metallbModule, OLD_METALLB_VERSION, whyNoMetalLB } from '../apiserver/metallb/module.ts'
import { electionOrder } from '../lab/cluster/election.ts'
import { NAMESPACE } from '../lab/cluster/manifests.ts'
import { epoch } from '../lab/instruments/epoch.ts'
import { watchArp } from '../lab/instruments/instruments.ts'
import { historyInWords, historyOf } from '../lab/judges/history.ts'
import { timed } from '../lab/judges/stream.ts'
import { eventually } from '../lab/machine/eventually.ts'
import { rolledOut, runLeave, waitForAddress } from './clarion.ts'
import { openInUse } from './in-use.ts'
import { installMetalLB } from './metallb.ts'
import { openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const SERVICES = ['a', 'b', 'c', 'd', 'e', 'f']
const MOST_SILENCE_MS = 10_000
const WITHIN_MS = 90_000

test('MetalLB 0.13', { skip: whyNoKubelets() ?? whyNoMetalLB() ?? false, timeout: 900_000 }, async (t) => {
  const module = await metallbModule(console.log, OLD_METALLB_VERSION)
  const { cluster, stream } = await openInUse('iptables', (fresh) => installMetalLB(fresh, module))
  t.after(() => cluster.end())
  const { kubectl, lan, lifetime } = cluster
  const shell = openShell(cluster)
  for (const name of SERVICES) await kubectl(`expose deployment echo --name=${name} --type=LoadBalancer --port=80`)
  const readAddresses = () => Promise.all(SERVICES.map((name) => waitForAddress(kubectl, name)))
  const addresses = await readAddresses()
  assert.equal(new Set(addresses.map((ip) => electionOrder(lan, ip)[0])).size, lan.nodes.length, 'each node owns an address')
  const watch = await watchArp(lan.watcher, addresses, 20, lifetime)
  const nameOf = (mac: string) => lan.nodes.find((node) => node.mac === mac)?.name ?? mac
  const allAnswer = (since = epoch()) =>
    Promise.all(
      addresses.map((address) =>
        watch.waitFor(({ ip, kind, at }) => ip === address && kind === 'answer' && at > since, address, WITHIN_MS),
      ),
    )

  async function assertKeepsAddresses(what: string, act: () => Promise<void>): Promise<void> {
    await allAnswer()
    const from = epoch()
    await stream.during(what, () => timed(() => act().then(() => rolledOut(kubectl))))
    await allAnswer()
    const histories = addresses.map((ip) => historyOf(watch.records(), ip, from, epoch()))
    for (const history of histories) console.log(`  ${historyInWords(history, nameOf)}`)
    const longest = (key: 'silence' | 'both') => Math.round(Math.max(...histories.map((history) => history[key])))
    console.log(`  figures: ${what}: nobody answered for ${longest('silence')} ms at most, two for ${longest('both')} ms`)
    assert.ok(longest('silence') < MOST_SILENCE_MS)
    assert.deepEqual(await readAddresses(), addresses)
  }

  await t.test('is recognised by clarion plan', async () => {
    assert.match(await shell('clarion plan'), /MetalLB 0\.13\.9 \(manifest\).*#migrate-from-metallb-013/s)
  })

  await t.test('is replaced, with all speakers ready', () =>
    assertKeepsAddresses('from MetalLB 0.13', async () => {
      await shell('kubectl apply -f release/manifests/clarion.yaml')
      const askReadiness = () =>
        Promise.all(
          cluster.nodes.map(({ machine }) => machine.run('curl', ['-s', 'http://127.0.0.1:17472/readyz']).catch(() => '')),
        )
      await eventually('the rollout to stop', async () => (await askReadiness()).join().includes('OtherGossipKey'), WITHIN_MS)
      await kubectl(`-n ${NAMESPACE} rollout status deployment/controller --timeout=90s`)
      await assert.rejects(kubectl(`-n ${NAMESPACE} rollout status daemonset/speaker --timeout=10s`))
      await shell(readCommands('docs/from-metallb.md', 'Migrate from MetalLB 0.13').join(''))
    }),
  )

  await t.test('comes back', () =>
    assertKeepsAddresses('back to MetalLB 0.13', async () => {
      await kubectl(`-n ${NAMESPACE} scale deployment controller --replicas=0`)
      await runLeave(cluster)
      await kubectl(`apply -f ${manifestFile(module)}`)
    }),
  )
})
