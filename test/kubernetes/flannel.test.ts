/** A real pod network: flannel with VXLAN and kube-proxy with iptables, as K3s has them. The pod never runs on the node that answers. */
import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { epoch } from '@clarion/lab/instruments/epoch'
import { eventually } from '@clarion/lab/machine/eventually'
import { run } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import type { Host } from '@clarion/lab/network/topology'
import { answerers, curl, installClarion } from './clarion.ts'
import { exposeLocal } from './echo.ts'
import { whyNoFlannel } from './flannel.ts'
import { BACK_WITHIN, type InUse, MOVED_WITHIN, openInUse } from './in-use.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

/** Gossip alone needs at least 4 s, so a move within this time is the work of heartbeats. */
const FAILOVER_WITHIN_MS = 2_000

/** flannel.1 has the first address of the node's range. kube-proxy makes it the source of all that it sends through the tunnel. */
const tunnelAddressOf = ({ ns }: Host): string | undefined =>
  /inet ([\d.]+)/.exec(run('ip', ['-n', ns, '-4', 'address', 'show', 'dev', 'flannel.1']))?.[1]

describe('pods on flannel', { skip: whyNoKubelets() ?? whyNoFlannel() ?? false, timeout: 600_000 }, () => {
  let use: InUse
  const clientSeenAt = async (address: string) => (await curl(use.cluster.lan.client, `http://${address}/`)).trim().split(' ')[1]

  before(async () => {
    use = await openInUse('iptables', installClarion, { hasFlannel: true })
  })
  afterEach(() => assertDoctorPasses(use.cluster))
  after(() => use?.cluster.end())

  test('one node answers, and reaches the pod through the tunnel', async () => {
    const { cluster, echo } = use
    assert.deepEqual(await answerers(cluster, echo.address), [echo.owner.name])
    assert.equal(await clientSeenAt(echo.address), tunnelAddressOf(echo.owner) ?? assert.fail('no tunnel'))
  })

  test('speakers use neither the tunnel nor the bridge of the pods', async () => {
    const { cluster, echo } = use
    assert.match(run('ip', ['-n', echo.last.ns, 'link', 'show', 'master', 'cni0']), /veth/)
    for (const { ns } of cluster.lan.nodes) {
      const sockets = run('ip', ['netns', 'exec', ns, 'ss', '--packet', '--numeric', '--no-header'])
      assert.deepEqual([...new Set(sockets.match(/(?<=\]:)\S+/g))], ['eth0'], sockets)
    }
  })

  test('the cable of the owner is pulled: the next node uses its own tunnel, and the owner comes back without loss', async () => {
    const { cluster, echo, stream } = use
    const faults = faultsOf(cluster.lan)
    const { udp } = await stream.during('flannel, cable pulled', () => {
      const since = epoch()
      faults.pullCable(echo.owner)
      return stream.answeredBy(echo.next, since, MOVED_WITHIN)
    })
    assert.ok(udp.longestGap.ms < FAILOVER_WITHIN_MS, `the client got nothing for ${udp.longestGap.ms} ms`)
    assert.equal(await clientSeenAt(echo.address), tunnelAddressOf(echo.next))
    await use.losesNothing('flannel, cable back', () => {
      faults.plugCable(echo.owner)
      return use.ownerAnswers(BACK_WITHIN)
    })
    assert.equal(await clientSeenAt(echo.address), tunnelAddressOf(echo.owner))
    await cluster.kubectl(`wait --for=condition=Ready node/${echo.owner.name} --timeout=60s`)
  })

  test('with externalTrafficPolicy Local the pod sees the client, although flannel masquerades', async () => {
    const address = await exposeLocal(use.cluster, use.echo)
    const isSeen = async () => (await clientSeenAt(address).catch(String)) === use.cluster.lan.client.ip
    await eventually('the pod to see the client', isSeen, MOVED_WITHIN)
  })
})
