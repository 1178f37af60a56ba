/** Work of operators on a cluster in use: no datagram is lost. */

import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { electionOrder } from '@clarion/lab/cluster/election'
import { NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { epoch } from '@clarion/lab/instruments/epoch'
import { watchArp } from '@clarion/lab/instruments/instruments'
import { rolledOut, waitForAddress } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { BACK_WITHIN, EXCLUDED, type InUse, MOVED_WITHIN, openInUse } from './in-use.ts'
import type { Kubectl } from './kubectl.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const QUOTA_WATCHED = 15_000 // ms; gossip alone takes 5 to 7 s to give up a member
const LEASE = ['-n', NAMESPACE, 'get', 'lease', 'clarion-controller', '-o', 'jsonpath={.spec.holderIdentity}']
const MANY_ADDRESSES = Array.from({ length: 36 }, (_, i) => `192.0.2.${160 + i}`)
const ASKED_EVERY_MS = 250
/** The former owner of an address answers until it has heard the new one. */
const HANDED_OVER_MS = 2_000

const echoServiceAt = (ip: string, index: number): string => `apiVersion: v1
kind: Service
metadata: {name: echo-${index}}
spec: {type: LoadBalancer, loadBalancerIP: ${ip}, selector: {app: echo}, ports: [{port: 80}]}
`

describe('a cluster in use', { skip: whyNoKubelets() ?? false, timeout: 900_000 }, () => {
  let cluster: KubeCluster
  let kubectl: Kubectl
  let use: InUse
  const controllers = async (replicas: number) => {
    await kubectl(`-n ${NAMESPACE} scale deployment controller --replicas=${replicas}`)
    await rolledOut(kubectl)
  }

  before(async () => {
    use = await openInUse('iptables')
    cluster = use.cluster
    kubectl = cluster.kubectl
  })
  afterEach(() => assertDoctorPasses(cluster))
  after(() => cluster?.end())

  test('the speakers are replaced one by one', async () => {
    await use.losesNothing('rolling update of the speakers', async () => {
      await kubectl(`-n ${NAMESPACE} rollout restart daemonset/speaker`)
      await rolledOut(kubectl)
    })
    await use.ownerAnswers()
  })

  test('the controller is replaced', () =>
    use.nothingMoves('rolling update of the controller', async () => {
      await kubectl(`-n ${NAMESPACE} rollout restart deployment/controller`)
      await rolledOut(kubectl)
    }))

  test('the owner is excluded by label, and comes back', async () => {
    const { owner, next } = use.echo
    const label = async (word: string, heir: typeof owner) => {
      const since = epoch()
      await kubectl(`label node ${owner.name} ${word}`)
      await use.stream.answeredBy(heir, since, MOVED_WITHIN)
    }
    await use.losesNothing('label set', () => label(`${EXCLUDED}=`, next))
    await use.losesNothing('label removed', () => label(`${EXCLUDED}-`, owner))
  })

  test('the owner is cordoned, and drained: it goes on answering', async () => {
    const { owner } = use.echo
    await kubectl('create deployment ballast --image=localhost/web:1 --replicas=6')
    await kubectl('rollout status deployment/ballast --timeout=60s')
    const there = ['get', 'pods', '-l', 'app=ballast', '-o', 'name', '--field-selector', `spec.nodeName=${owner.name}`]
    assert.notEqual(await kubectl.run(there), '')
    const drain = `drain ${owner.name} --ignore-daemonsets --delete-emptydir-data --timeout=60s`
    await use.nothingMoves('drain', () => kubectl(drain))
    assert.equal(await kubectl.run(there), '')
    await kubectl(`uncordon ${owner.name}`)
    await kubectl('delete deployment ballast')
    await rolledOut(kubectl)
    await use.ownerAnswers(BACK_WITHIN)
  })

  test('the API server is restarted', async () => {
    await use.nothingMoves('API server restarted', () => cluster.restartApiServer())
    await kubectl('expose deployment echo --name=later --type=LoadBalancer --port=80')
    await waitForAddress(kubectl, 'later')
  })

  test('three controllers, the leader killed: the next one gives addresses', async () => {
    await controllers(3)
    const leader = await kubectl.run(LEASE)
    const pod = leader.split('_')[0] ?? ''
    await use.nothingMoves('leader killed, a new Service has its address', async () => {
      await kubectl(`-n ${NAMESPACE} delete pod ${pod} --force --grace-period=0`)
      await kubectl('expose deployment echo --name=orphan --type=LoadBalancer --port=80')
      await waitForAddress(kubectl, 'orphan')
    })
    assert.notEqual(await kubectl.run(LEASE), leader)
    await controllers(1)
  })

  test('speakers under 100m and 100Mi: no address flaps, none restarts, and doctor names the limits', async () => {
    const { lan, lifetime } = cluster
    await kubectl.apply(MANY_ADDRESSES.map(echoServiceAt).join('---\n'))
    await kubectl(`-n ${NAMESPACE} set resources daemonset speaker --requests=memory=100Mi --limits=cpu=100m,memory=100Mi`)
    await rolledOut(kubectl)
    await use.ownerAnswers(BACK_WITHIN)
    const watch = await watchArp(lan.watcher, MANY_ADDRESSES, ASKED_EVERY_MS, lifetime)
    const ownerOf = new Map(MANY_ADDRESSES.map((ip) => [ip, electionOrder(lan, ip)[0]?.mac]))
    const ownersAnswer = async (since: number) => {
      for (const [ip, mac] of ownerOf)
        await watch.waitFor((one) => one.ip === ip && one.mac === mac && one.at > since, `the owner of ${ip}`, BACK_WITHIN)
    }
    await ownersAnswer(epoch())
    const settledAt = epoch() + HANDED_OVER_MS
    await use.nothingMoves('CPU quota of 100m', () => sleep(QUOTA_WATCHED))
    await ownersAnswer(epoch())
    const flaps = watch.records().filter(({ ip, mac, at }) => at > settledAt && ownerOf.has(ip) && ownerOf.get(ip) !== mac)
    assert.deepEqual(flaps, [])

    const speakers = `-n ${NAMESPACE} -l ${SPEAKER_LABELS}`
    assert.equal(await kubectl(`get pods ${speakers} -o jsonpath={.items[*].status.containerStatuses[*].restartCount}`), '0 0 0')
    const findings = await assertDoctorPasses(cluster)
    assert.match(findings, /CPU limit on n\d, n\d, n\d is 100m/)
    assert.match(findings, /memory limit on n\d, n\d, n\d is 100Mi/)
  })
})
