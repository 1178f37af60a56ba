/** Clarion cannot gossip with the speakers of MetalLB 0.13. The manual's way replaces them, and the test prints its outage. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { IMAGE_REFERENCE } from '../../scripts/image/build-image.ts'
import { writeChart } from '../apiserver/kubernetes/helm.ts'
import { manifestFile } from '../apiserver/metallb/manifest.ts'
import { metallbModule, OLD_METALLB_VERSION, whyNoMetalLB } from '../apiserver/metallb/module.ts'
import { electionOrder } from '../lab/cluster/election.ts'
import { NAMESPACE } from '../lab/cluster/manifests.ts'
import { epoch } from '../lab/instruments/epoch.ts'
import { watchArp } from '../lab/instruments/instruments.ts'
import { historyInWords, historyOf } from '../lab/judges/history.ts'
import { timed } from '../lab/judges/stream.ts'
import { eventually } from '../lab/machine/eventually.ts'
import { waitForAddress } from './clarion.ts'
import { openInUse } from './in-use.ts'
import { chartOf, installMetalLB, installMetalLBsChart } from './metallb.ts'
import { openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const SERVICES = ['a', 'b', 'c', 'd', 'e', 'f']
const MOST_SILENCE_MS = 10_000
const WITHIN_MS = 90_000

const HELM = `helm upgrade --namespace ${NAMESPACE} --reset-then-reuse-values metallb`
const waitForRollout = (kind: string, seconds = 120) => `-n ${NAMESPACE} rollout status ${kind} --timeout=${seconds}s`

for (const [manager, install] of [
  ['manifest', installMetalLB],
  ['Helm', installMetalLBsChart],
] as const)
  test(`MetalLB 0.13 (${manager})`, { skip: whyNoKubelets() ?? whyNoMetalLB() ?? false, timeout: 900_000 }, async (t) => {
    const module = await metallbModule(console.log, OLD_METALLB_VERSION)
    const { cluster, stream } = await openInUse('iptables', (fresh) => install(fresh, module))
    t.after(() => cluster.end())
    const { kubectl, lan, lifetime } = cluster
    const shell = openShell(cluster)
    if (manager === 'Helm') await shell(`helm get values metallb --namespace ${NAMESPACE} -o yaml > metallb-values.yaml`)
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
      await stream.during(what, () => timed(() => act().then(() => kubectl(waitForRollout('deployments,daemonsets')))))
      const until = epoch()
      await allAnswer()
      const histories = addresses.map((ip) => historyOf(watch.records(), ip, from, until))
      for (const history of histories) console.log(`  ${historyInWords(history, nameOf)}`)
      const longest = (key: 'silence' | 'both') => Math.round(Math.max(...histories.map((history) => history[key])))
      console.log(`  figures: ${what}: nobody answered for ${longest('silence')} ms at most, two for ${longest('both')} ms`)
      assert.ok(longest('silence') < MOST_SILENCE_MS)
      assert.deepEqual(await readAddresses(), addresses)
    }

    await t.test('is recognised by clarion plan', async () => {
      assert.match(await shell('clarion plan'), new RegExp(`MetalLB 0.13.9 .${manager}.*#migrate-from-metallb-013`, 's'))
    })

    await t.test('is replaced, with all speakers ready', () =>
      assertKeepsAddresses('from MetalLB 0.13', async () => {
        await shell(
          manager === 'Helm'
            ? `${HELM} ${writeChart('metallb', lifetime, IMAGE_REFERENCE)}`
            : 'kubectl apply -f release/manifests/clarion.yaml',
        )
        const askReadiness = () =>
          Promise.all(
            cluster.nodes.map(({ machine }) => machine.run('curl', ['-s', 'http://127.0.0.1:17472/readyz']).catch(() => '')),
          )
        await eventually('the rollout to stop', async () => (await askReadiness()).join().includes('OtherGossipKey'), WITHIN_MS)
        await kubectl(waitForRollout('deployments'))
        await assert.rejects(kubectl(waitForRollout('daemonsets', 10)))
        await shell(readCommands('docs/from-metallb.md', 'Migrate from MetalLB 0.13').join(''))
      }),
    )

    await t.test('comes back', () =>
      assertKeepsAddresses('back to MetalLB 0.13', async () => {
        const commands = readCommands(
          'docs/from-metallb.md',
          manager === 'Helm' ? 'Go back with Helm' : 'Go back to MetalLB',
        ).join('')
        await shell(
          commands
            .replace('metallb/metallb', `${chartOf(module)} --force-conflicts`)
            .replace('metallb-native.yaml', manifestFile(module)),
        )
      }),
    )
  })
