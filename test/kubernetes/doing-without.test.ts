/** Losses that a cluster in use survives: gossip, all our objects in etcd, and in the end our controller. No address is lost. */

import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { epoch } from '@clarion/lab/instruments/epoch'
import { assertMovedAlone, timed } from '@clarion/lab/judges/stream'
import { eventually } from '@clarion/lab/machine/eventually'
import { faultsOf } from '@clarion/lab/network/faults'
import { answerers, applyClarion, POOL_MANIFEST, rolledOut, runLeave, waitForAddress } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { type InUse, MOVED_WITHIN, openInUse } from './in-use.ts'
import type { Kubectl } from './kubectl.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

/** etcd's keys for the objects of the manifest and the programs, except for the pods and the objects that their kubelets need. */
const OURS = [
  '/metallb.io/',
  '/clarion.dev/',
  '/apiextensions.k8s.io/customresourcedefinitions/',
  '/validatingwebhookconfigurations/',
  '/clusterroles/metallb-system:',
  '/clusterrolebindings/metallb-system:',
  ...['roles', 'rolebindings', 'secrets', 'leases'].map((kind) => `/${kind}/${NAMESPACE}/`),
]

const NOTICED_WITHIN = 2_000 // ms

describe('a cluster in use survives', { skip: whyNoKubelets() ?? false, timeout: 600_000 }, () => {
  let cluster: KubeCluster
  let kubectl: Kubectl
  let use: InUse
  /** Resolves when the pods are ready afterwards. */
  const roll = async (words: string) => {
    await kubectl(`-n ${NAMESPACE} ${words}`)
    await rolledOut(kubectl)
  }
  const conditions = () => kubectl.run(['get', 'service', 'echo', '-o', 'jsonpath={.status.conditions[*].type}'])
  const claims = async () => (await kubectl('get addressclaims -o name')).split('\n').filter(Boolean)
  const later = async (name: string) => {
    await kubectl(`expose deployment echo --name=${name} --type=LoadBalancer --port=80`)
    return waitForAddress(kubectl, name)
  }
  const movesAlone = async (what: string, act: () => Promise<unknown>) =>
    assertMovedAlone(await use.stream.during(what, () => timed(act)))
  const onlyOwner = () =>
    eventually('the owner to be the only one who answers', async () => {
      const all = await answerers(cluster, use.echo.address)
      return all.length === 1 && all[0] === use.echo.owner.name
    })

  before(async () => {
    use = await openInUse('iptables')
    cluster = use.cluster
    kubectl = cluster.kubectl
  })
  afterEach(() => assertDoctorPasses(cluster))
  after(() => cluster?.end())

  test('memberlist switched off during use: one node answers all the time', async () => {
    await movesAlone('memberlist switched off', () => roll('set env daemonset/speaker METALLB_ML_BIND_ADDR-'))
    await onlyOwner()
    await use.nothingMoves('a Service without memberlist', () => later('quiet'))
  })

  test('memberlist off: another node answers when the owner is cut off, and the owner when it is back', async () => {
    const { owner, next } = use.echo
    const faults = faultsOf(cluster.lan)
    const cut = epoch()
    faults.pullCable(owner)
    await use.stream.answeredBy(next, cut, NOTICED_WITHIN).finally(() => faults.plugCable(owner))
    await use.stream.answeredBy(owner, epoch(), MOVED_WITHIN)
    await onlyOwner()
  })

  test('memberlist switched on again', async () => {
    await movesAlone('memberlist switched on', () => roll('rollout undo daemonset/speaker'))
    await onlyOwner()
  })

  test('the loss of all our objects in etcd: no address moves, and the objects are created again from the statuses', async () => {
    const held = await claims()
    assert.ok(held.length >= 2)
    await use.nothingMoves('etcd wiped of our objects', async () => {
      await cluster.forget(OURS)
      await kubectl.until('nothing of ours to be left', ['get', 'crds', '-o', 'name'], (text) => text === '')
      const ready = ['-n', NAMESPACE, 'get', 'deployment', 'controller', '-o', 'jsonpath={.status.readyReplicas}']
      await kubectl.until('the controller to say that it is not ready', ready, (text) => text === '')
    })
    assert.equal(await waitForAddress(kubectl, 'echo'), use.echo.address)
    await use.nothingMoves('our objects applied again', async () => {
      await applyClarion(kubectl)
      await kubectl('wait --for=condition=Established crd --all --timeout=30s')
      await rolledOut(kubectl)
      await kubectl.apply(POOL_MANIFEST)
      await later('after')
    })
    const anew = await claims()
    assert.deepEqual([anew.length, held.filter((one) => !anew.includes(one))], [held.length + 1, []])
  })

  test('the loss of the gossip key: the controller creates a new one, and the speakers restart with it one by one', async () => {
    await use.losesNothing('a new gossip key', async () => {
      await roll('rollout restart deployment/controller') // creates the Secret
      await roll('rollout restart daemonset/speaker')
    })
    await onlyOwner()
  })

  test('clarion leave: it removes claims and conditions; addresses stay, and are answered until the speakers are gone', async () => {
    assert.match(await conditions(), /clarion\.dev/)
    await use.nothingMoves('clarion leave', async () => {
      await roll('scale deployment controller --replicas=0')
      assert.match(await runLeave(cluster), /^Left: \d+ Services keep their addresses/)
    })
    assert.deepEqual([await claims(), await conditions()], [[], ''])
    assert.equal(await waitForAddress(kubectl, 'echo'), use.echo.address)
    await use.nothingMoves('the controller comes back after all', async () => {
      await roll('scale deployment controller --replicas=1')
      await kubectl.until('the claim', ['get', 'addressclaims', '-o', 'wide'], (text) => text.includes(use.echo.address))
    })
  })
})
