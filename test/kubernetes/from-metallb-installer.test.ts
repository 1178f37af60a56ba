/**
 * An installer has put MetalLB into another namespace by server-side apply, on selected and tainted nodes, with its own gossip Secret.
 * The commands that `clarion plan` prints take it to Clarion and back, under traffic.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { electionOrder } from '@clarion/lab/cluster/election'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { manifestFile } from '../apiserver/metallb/manifest.ts'
import {
  METALLB_VERSION,
  type MetalLBModule,
  metallbModule,
  OLD_METALLB_VERSION,
  whyNoMetalLB,
} from '../apiserver/metallb/module.ts'
import { copyCommands } from '../apiserver/metallb/printed-steps.ts'
import { answerers, POOL_MANIFEST, waitForAddress } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { ADDRESS } from './echo.ts'
import { type InUse, openInUse } from './in-use.ts'
import { bringImages, CONFIGURED_WITHIN, SILENCE_BACK } from './metallb.ts'
import { assertDoctorPasses, openShell, type Shell } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const THEIRS = 'edge-lb'
const skip = whyNoKubelets() ?? whyNoMetalLB() ?? false

/** The container `frr` only stands in for FRR. */
const KUSTOMIZATION = `namespace: ${THEIRS}
resources: [metallb.yaml]
secretGenerator: [{name: edge-gossip, literals: [secretkey=the-key-of-this-test], options: {disableNameSuffixHash: true}}]
patches:
  - target: {kind: DaemonSet}
    patch: |
      - {op: add, path: /spec/template/spec/nodeSelector/edge, value: 'yes'}
      - {op: add, path: /spec/template/spec/tolerations/-, value: {key: dedicated, operator: Exists}}
      - {op: replace, path: /spec/template/spec/volumes/0/secret/secretName, value: edge-gossip}
      - {op: add, path: /spec/template/spec/containers/-, value: {name: frr, image: 'localhost/web:1'}}`

const edgeNodesOf = ({ lan }: KubeCluster): readonly string[] =>
  electionOrder(lan, ADDRESS)
    .slice(0, 2)
    .map(({ name }) => name)
    .sort()

async function install(cluster: KubeCluster, module: MetalLBModule): Promise<void> {
  const nodes = edgeNodesOf(cluster).join(' ')
  await bringImages(cluster, module)
  await openShell(cluster)(`kubectl label node ${nodes} edge=yes
kubectl taint node ${nodes} dedicated=edge:NoSchedule
cp ${manifestFile(module)} metallb.yaml
cat > kustomization.yaml <<'END'
${KUSTOMIZATION}
END
kubectl apply --server-side --field-manager=installer -k .
kubectl -n ${THEIRS} rollout status deployment/controller
kubectl -n ${THEIRS} rollout status daemonset/speaker`)
  const applyPool = () => cluster.kubectl.apply(POOL_MANIFEST.replaceAll(NAMESPACE, THEIRS))
  await eventually('its webhook to take a pool', () => applyPool().then(Boolean, () => false), CONFIGURED_WITHIN)
}

for (const version of [METALLB_VERSION, OLD_METALLB_VERSION] as const)
  describe(`from MetalLB ${version} as an installer left it`, { skip, timeout: 900_000 }, () => {
    let use: InUse
    let shell: Shell
    let printed: string
    let templates: string
    const addresses: string[] = []
    const get = (what: string, path: string) => use.cluster.kubectl(`-n ${THEIRS} get ${what} -o jsonpath={.items[*].${path}}`)
    const readTemplates = () => get('deployments,daemonsets', 'spec.template')
    /** The webhook works, a new Service gets an IP, and one selected node answers for each IP. */
    const assertServed = async (name: string) => {
      const { cluster } = use
      assert.deepEqual((await get('pods -l component=speaker', 'spec.nodeName')).split(' ').sort(), edgeNodesOf(cluster))
      const editPool = () => cluster.kubectl(`-n ${THEIRS} label ipaddresspool lan ${name}=yes`)
      await eventually('the webhook to answer', () => editPool().then(Boolean, () => false), CONFIGURED_WITHIN)
      await cluster.kubectl(`expose deployment echo --name=${name} --type=LoadBalancer --port=80`)
      addresses.push(await waitForAddress(cluster.kubectl, name))
      for (const address of [use.echo.address, ...addresses])
        await eventually(`one node to answer for ${address}`, async () => (await answerers(cluster, address)).length === 1)
    }

    before(async () => {
      const module = await metallbModule((line) => console.log(`  ${line}`), version)
      use = await openInUse('iptables', (cluster) => install(cluster, module))
      shell = openShell(use.cluster)
      templates = await readTemplates()
      await assertServed('before')
    })
    after(() => use?.cluster.end())

    test('the plan names what the manifest would break', async () => {
      printed = await shell('clarion plan || echo "exit code $?"')
      for (const word of [
        'runs in edge-lb',
        '"edge":"yes"',
        'dedicated',
        'Secret/edge-gossip',
        'containers frr',
        '"installer"',
        'exit code 1',
      ])
        assert.ok(printed.includes(word), `${word} in:\n${printed}`)
    })

    test('its steps lead to Clarion', async () => {
      await use.losesNothing('the steps to Clarion', () => shell(copyCommands(printed, 'To migrate:').join('\n')))
      assert.match(await get('pods -l component=speaker', 'spec.containers[*].image'), /^(localhost\/clarion:\S+ ?){2}$/)
      await assertServed('ours')
      await assertDoctorPasses(use.cluster)
    })

    test('and back', async () => {
      await use.losesNothing('the steps back', () => shell(copyCommands(printed, 'To go back:').join('\n')), SILENCE_BACK)
      assert.deepEqual(await readTemplates(), templates)
      await assertServed('theirs')
    })
  })
