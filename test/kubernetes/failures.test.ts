/** Failures of nodes, in both modes of kube-proxy: how long an address is without an answer, and the loss for clients. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { epoch } from '@clarion/lab/instruments/epoch'
import { assertNothingLost, type Cost, type TrafficStream } from '@clarion/lab/judges/stream'
import { eventually } from '@clarion/lab/machine/eventually'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { curl, ownerSeenBy } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { type EchoService, exposeLocal } from './echo.ts'
import { NOT_READY, openInUse, streamTo } from './in-use.ts'
import type { ProxyMode } from './kube-proxy.ts'
import type { Kubectl } from './kubectl.ts'
import { assertDoctorFindsOnlyLosses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

/** Gossip alone notices a death after 4 to 7 s in a cluster of three; longer on a busy machine. */
const NOTICED_WITHIN = 15_000 // ms
const BACK_WITHIN = 60_000 // ms; a rebooted node starts everything again
/** kube-proxy writes rules once a second at most: a node whose pod is an endpoint again answers before the rules lead to it. */
const RULES_WITHIN = 3_000 // ms
/** From the first answer of the next owner until the client learns of it. */
const HEARD = 1_000 // ms

for (const mode of ['iptables', 'nftables'] as const)
  describe(`nodes fail, kube-proxy in mode ${mode}`, { skip: whyNoKubelets() ?? false, timeout: 600_000 }, () => nodesFail(mode))

function nodesFail(mode: ProxyMode): void {
  let cluster: KubeCluster
  let kubectl: Kubectl
  let faults: Faults
  let echo: EchoService
  let stream: TrafficStream
  /** At most the datagrams that were sent until the next owner answered are lost. */
  const lostNoMore = ({ lost, ms }: Cost) => assert.ok(lost < ms + HEARD, `${lost} lost in ${ms} ms`)
  const takenOver = async (act: () => unknown, of = stream) => {
    const since = epoch()
    await act()
    return of.answeredBy(echo.next, since, NOTICED_WITHIN)
  }
  const returned = async (act: () => unknown, of = stream) => {
    const since = epoch()
    await act()
    return of.answeredBy(echo.owner, since, BACK_WITHIN)
  }
  const owner = () => cluster.node(echo.owner.name)
  const ready = async () => {
    await kubectl(`wait --for=condition=Ready node/${echo.owner.name} --timeout=60s`)
    await assertDoctorFindsOnlyLosses(cluster)
  }

  before(async () => {
    ;({ cluster, echo, stream } = await openInUse(mode))
    kubectl = cluster.kubectl
    faults = faultsOf(cluster.lan)
  })
  after(() => cluster?.end())

  test('the cable of the owner is pulled, and plugged in again', async () => {
    lostNoMore(await stream.during('cable pulled', () => takenOver(() => faults.pullCable(echo.owner))))
    assertNothingLost(await stream.during('cable back', () => returned(() => faults.plugCable(echo.owner))), true)
    await ready()
  })

  test('all programs of the owner are suspended, and continue', async () => {
    const { cgroup } = owner().machine
    assertNothingLost(await stream.during('node frozen, its kernel alive', () => takenOver(() => cgroup.freeze())), true)
    assertNothingLost(await stream.during('node thawed', () => returned(() => cgroup.thaw())), true)
    // The owner does not notice its pause, and yet the client must be informed.
    const { client } = cluster.lan
    const sent = async () => (await ownerSeenBy(cluster, client, echo.address)) === echo.owner.name
    await eventually('the client to send to the owner again', sent, NOTICED_WITHIN)
    await ready()
  })

  test('the kubelet of the owner is killed: the node is NotReady, and still answers', async () => {
    const since = epoch()
    assertNothingLost(
      await stream.during('kubelet killed, node NotReady', async () => {
        await owner().kubelet.kill()
        await kubectl.run(['wait', `node/${echo.owner.name}`, ...NOT_READY])
        return epoch() - since
      }),
    )
    assert.deepEqual(stream.othersThan(echo.owner, since), [])
    cluster.startKubelet(owner())
    await ready()
  })

  test('the owner is switched off', async () => {
    lostNoMore(
      await stream.during('power off', () =>
        takenOver(async () => {
          faults.pullCable(echo.owner)
          await owner().machine.powerOff()
        }),
      ),
    )
    await kubectl.run(['wait', `node/${echo.owner.name}`, ...NOT_READY])
    await kubectl('expose deployment echo --name=later --type=LoadBalancer --port=80')
    await kubectl.run(['wait', '--for=jsonpath={.status.loadBalancer.ingress[0].ip}', 'service/later', '--timeout=30s'])
  })

  test('the owner is switched on again', async () => {
    const on = async () => {
      faults.plugCable(echo.owner)
      await cluster.powerOn(owner())
    }
    assertNothingLost(await stream.during('power back', () => returned(on)), true)
    await ready()
  })

  test('externalTrafficPolicy Local: the cable is pulled of one node with a pod, the other one answers, and its pod sees the client', async () => {
    const address = await exposeLocal(cluster, echo)
    const local = await streamTo(cluster, address)
    const page = () => curl(cluster.lan.client, `http://${address}/`, '--max-time', '1').catch(() => '')
    const seen = (node: string) =>
      eventually(`the pod on ${node} to see the client`, async () => {
        const [pod = '', client] = (await page()).trim().split(' ')
        return client === cluster.lan.client.ip && (await kubectl(`get pod ${pod} -o wide`)).includes(` ${node} `)
      })
    await local.answeredBy(echo.owner, epoch(), BACK_WITHIN)
    await seen(echo.owner.name)
    lostNoMore(
      await local.during('cable pulled, externalTrafficPolicy Local', () => takenOver(() => faults.pullCable(echo.owner), local)),
    )
    await seen(echo.next.name)
    const back = await local.during('cable back, externalTrafficPolicy Local', () =>
      returned(() => faults.plugCable(echo.owner), local),
    )
    assert.ok(back.lost < RULES_WITHIN, `${back.lost} lost`)
    await seen(echo.owner.name)
    await ready()
  })
}
