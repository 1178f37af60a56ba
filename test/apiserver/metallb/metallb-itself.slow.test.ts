/** Real MetalLB programs, controller and speakers; Clarion replaces them node by node, and they come back. */

import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { electionOrder } from '@clarion/lab/cluster/election'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type ArpWatch, watchArp } from '@clarion/lab/instruments/instruments'
import { conflicts, gaps, neverTwoAnswerersLongerThan } from '@clarion/lab/judges/history'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import type { Program } from '@clarion/lab/machine/processes'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addRouter } from '@clarion/lab/network/router'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { stringify } from 'yaml'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { beyondConditions } from '../allocation/assignments.ts'
import { askKubectl, type RunKubectl } from '../kubernetes/ask-kubectl.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { clarion } from '../support/clarion.ts'
import { freePorts } from '../support/free-port.ts'
import { type ApiServerLane, CLAIMS_AT, eventually, MERGE, openLane, SERVICES_AT, serviceObject } from '../support/lane.ts'
import { type LoadBalancers, loadBalancers } from '../support/load-balancers.ts'
import { makeNode, makeServed } from '../support/nodes.ts'
import { type ApiPrograms, openApiPrograms } from '../support/programs.ts'
import { makeReachable } from '../support/reach.ts'
import { ALL_SERVICES, listOf, numberedNames } from '../support/stage.ts'
import { openWitness, type Witness } from '../support/witness.ts'
import { manifestOf } from './manifest.ts'
import { makeObject, SECRET_AT } from './metallb.ts'
import {
  METALLB_VERSION,
  type MetalLBModule,
  metallbModule,
  OLD_METALLB_VERSION,
  SAME_KEY_METALLB_VERSION,
  whyNoMetalLB,
} from './module.ts'
import { CONTROLLER_POD, metallbController, metallbSpeaker, PODS_AT } from './programs.ts'

const SERVICES = numberedNames('web', 6)
const SLICES_AT = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices'
const READY_MS = 30_000
/** Its speakers take up to three seconds to end, its controllers two. */
const STOPPED_MS = 20_000
/** Gossip alone notices a death after 4 to 7 s in a cluster of three. */
const DEATH_MS = 9_000
const SILENT_MS = 1_000
/** MetalLB's speaker joins the gossip before it can answer, and the owner lets go at once: no node answers for up to two seconds. */
const SILENT_BACK_MS = 8_000
/** A speaker that ends has left the gossip, and answers until its end. */
const TWO_MS = 5_000

const skip = whyNoLan() ?? whyNoKubectl() ?? whyNoMetalLB() ?? false

for (const version of [METALLB_VERSION, SAME_KEY_METALLB_VERSION, OLD_METALLB_VERSION] as const)
  describe(`from MetalLB ${version} itself, and back`, { skip, timeout: HUNG_AFTER_MS }, () => testMigration(version))

/** Each of the versions has another gossip key. The earlier ones get only the tests that mix speakers. */
function testMigration(version: MetalLBModule['version']): void {
  const isCurrent = version === METALLB_VERSION
  let lane: ApiServerLane
  let lifetime: Lifetime
  let kubectl: RunKubectl
  let module: MetalLBModule
  let programs: ApiPrograms
  let lan: Lan
  let faults: Faults
  let witness: Witness
  let seen: LoadBalancers
  let watch: ArpWatch
  let controller: Program
  let shown: ReadonlyMap<string, string>
  const speakers = new Map<string, Program>()
  const stopped: { program: Program; signalledAt: number; endedAt: number }[] = []

  const inOrder = (ip: string, without: readonly Host[] = []) => electionOrder(lan, ip).filter((node) => !without.includes(node))
  const all = () => [...seen.addresses().values()]
  const assigned = (name: string) =>
    witness.until(`${name} to have its address`, () => seen.addresses().get(name) || false, READY_MS)
  /** Each address is answered, from now on, by the first living node. */
  const answeredInOrder = async (within: number, dead: readonly Host[] = []) => {
    const since = epoch()
    for (const ip of all()) {
      const [owner] = inOrder(ip, dead)
      const suits = (c: { ip: string; mac: string; kind: string; at: number }) =>
        c.ip === ip && c.mac === owner?.mac && c.kind === 'answer' && c.at > since
      await watch.waitFor(suits, `${owner?.name} to answer for ${ip}`, within)
    }
  }
  const startMetalLBsController = async () => {
    const [port = 0] = await freePorts(1)
    const kubeconfig = lane.server.kubeconfig('controller')
    const gossip = ['-deployment', 'controller', '-ml-secret-name', 'memberlist']
    const health = version === OLD_METALLB_VERSION ? [] : ['-health-probe-port', String(port)]
    controller = metallbController({ module, kubeconfig, lifetime }, [...gossip, ...health])
  }
  /** Clarion accepts the key of 0.13 only while a pod runs MetalLB. */
  const setImage = ({ name }: Host, image: string) =>
    lane.admin(
      'PATCH',
      `${PODS_AT}/speaker-${name}`,
      { spec: { containers: [{ name: 'speaker', image }] } },
      'application/strategic-merge-patch+json',
    )
  const startMetalLBsSpeaker = async (node: Host, user: 'speaker' | 'admin' = 'speaker') => {
    await setImage(node, `metallb/speaker:${version}`)
    const kubeconfig = lane.server.kubeconfig(user)
    speakers.set(node.name, metallbSpeaker({ module, kubeconfig, lifetime }, node, join(lane.server.folder, 'key')))
  }
  const startOurSpeaker = async (node: Host, ...flags: readonly string[]) => {
    await setImage(node, 'clarion')
    const program = programs.speaker(node, lane.server.kubeconfig('speaker'), ['--failover-return-after=1', ...flags])
    speakers.set(node.name, program)
    await program.log.message('joined', { within: READY_MS })
  }
  const stopSpeaker = async (node: Host) => {
    const [program, signalledAt] = [speakers.get(node.name), epoch()]
    await program?.stop(STOPPED_MS)
    if (program !== undefined) stopped.push({ program, signalledAt, endedAt: epoch() })
  }
  /** Who was stopped, who noticed it and who joined, around a time without an answer. Milliseconds count from its beginning. */
  const describeGap = (ip: string, { from, until }: { from: number; until: number }) => {
    const ends = stopped.flatMap(({ program, signalledAt, endedAt }) => [
      { at: signalledAt, text: `${program.name} gets SIGTERM` },
      { at: endedAt, text: `${program.name} has ended` },
    ])
    const logged = [...new Set([...stopped.map(({ program }) => program), ...speakers.values()])].flatMap(({ name, log }) =>
      log.lines.map(({ at, text }) => ({ at, text: `${name}: ${text.slice(0, 300)}` })),
    )
    const lines = [...ends, ...logged].filter(({ at }) => from - 2_000 < at && at < until + 500).sort((a, b) => a.at - b.at)
    const order = inOrder(ip).map(({ name }) => name)
    const title = `nobody answered for ${ip} (order: ${order.join(', ')}) for ${Math.round(until - from)} ms`
    return [title, ...lines.map(({ at, text }) => `${Math.round(at - from)} ${text}`)].join('\n')
  }
  /** The answers since then for each of MetalLB's addresses: never long without one, never long with two. The figures are printed. */
  const judge = (what: string, since: number, silent = SILENT_MS) => {
    const first = [...shown.values()]
    const records = watch.records().filter((r) => r.at >= since)
    const until = records.at(-1)?.at ?? since
    const longest = (times: readonly { from: number; until: number }[]) =>
      Math.round(Math.max(0, ...times.map((o) => o.until - o.from)))
    const worst = first.map(
      (ip) => [longest(gaps(records, ip, { from: since, until })), longest(conflicts(records, ip))] as const,
    )
    const [gap, both] = [0, 1].map((i) => Math.max(...worst.map((one) => one[i] ?? 0)))
    console.log(`  figures: ${what}: nobody answered for ${gap} ms at most, two for ${both} ms`)
    for (const ip of first) {
      const tooLong = gaps(records, ip, { from: since, until }).find((one) => one.until - one.from > silent)
      if (tooLong !== undefined) assert.fail(describeGap(ip, tooLong))
      assert.deepEqual(neverTwoAnswerersLongerThan(TWO_MS, records, ip), [])
    }
  }

  before(async () => {
    module = await metallbModule((line) => console.log(`  ${line}`), version)
    lane = await openLane({ bare: true })
    kubectl = askKubectl(lane.server)
    lifetime = openLifetime()
    programs = openApiPrograms(lane.server, lifetime)
    kubectl(['apply', '-f', '-'], manifestText(module))
    kubectl(['wait', '--for=condition=Established', 'crd', '--all', '--timeout=30s'])
    lan = buildLan({ prefix: 'clarion-mlb', nodes: 3, lifetime })
    addRouter(lan, lifetime) // Clarion's speakers then send requests from the Services' IPs.
    faults = faultsOf(lan)
    for (const node of lan.nodes) await makeNode(lane, node)
    await makeReachable(lane.server.port, lan.nodes, join(lane.server.folder, 'reach'), lifetime)
    await lane.admin('POST', PODS_AT, CONTROLLER_POD)
    // MetalLB 0.13 reads EndpointSlices only in a cluster that has this one.
    await lane.admin('POST', SLICES_AT, { metadata: { name: 'kubernetes' }, addressType: 'IPv4', endpoints: [] })
    await makeObject(lane, 'IPAddressPool', 'lan', { addresses: ['192.0.2.128/25'] })
    await makeObject(lane, 'L2Advertisement', 'lan', { ipAddressPools: ['lan'] })
    witness = await openWitness(lane.server, [ALL_SERVICES])
    seen = loadBalancers(witness)
    await startMetalLBsController()
    await eventually('the gossip Secret to be made', async () => (await lane.ask('GET', SECRET_AT)).status === 200)
    const secret = await lane.admin('GET', SECRET_AT)
    mkdirSync(join(lane.server.folder, 'key'))
    writeFileSync(join(lane.server.folder, 'key', 'secretkey'), Buffer.from(textAt(secret, 'data', 'secretkey') ?? '', 'base64'))
    for (const name of SERVICES) await serve(name)
    watch = await watchArp(lan.watcher, await Promise.all(SERVICES.map(assigned)), 20, lifetime)
    for (const node of lan.nodes) await startMetalLBsSpeaker(node)
  })
  after(async () => {
    witness?.close()
    lifetime?.end()
    await lane?.end()
  })

  test('MetalLB’s speakers elect the node that our hash gives', async () => {
    assert.equal(new Set(all()).size, SERVICES.length)
    assert.ok(new Set(all().map((ip) => inOrder(ip)[0])).size > 1, 'more than one node has something to answer for')
    await answeredInOrder(READY_MS)
  })

  test('clarion plan compares MetalLB’s CRDs with ours, and finds nothing to drop', async () => {
    const { code, printed, complained } = await clarion(['plan'], { KUBECONFIG: lane.server.kubeconfig('admin') })
    assert.equal(code, 0, printed + complained)
    assert.doesNotMatch(printed, /(?<!quotas go with Clarion's )CRDs|this kind/) // The way back always has that sentence.
  })

  test('applied over it: Clarion’s controller takes over all addresses, and writes only conditions', async () => {
    shown = seen.addresses()
    await controller.stop(STOPPED_MS)
    const theirs = beyondConditions(seen.written()).length
    kubectl(['apply', '-f', 'manifests/clarion.yaml'])
    kubectl(['delete', 'validatingwebhookconfiguration', 'metallb-webhook-configuration']) // the pods behind them do not run here
    controller = await programs.controller({ args: ['--ml-secret-name', 'memberlist'] })
    await controller.log.message('leading', { within: READY_MS })
    await witness.until('all to have conditions', () => seen.now().every((one) => at(one, 'status', 'conditions')), READY_MS)
    assert.deepEqual(seen.addresses(), shown)
    // MetalLB 0.13 wrote the annotation of the pool with its former prefix, so Clarion adds the present one.
    if (version !== OLD_METALLB_VERSION) assert.deepEqual(beyondConditions(seen.written()).slice(theirs), [])
    assert.equal(listOf(await lane.admin('GET', CLAIMS_AT)).length, SERVICES.length)
  })

  test('the first node’s speaker replaced: one gossip cluster of both kinds, with the same owners', async () => {
    const since = epoch()
    await replace(lan.node('n1'))
    await serve('mixed')
    watch.ask(await assigned('mixed'))
    await answeredInOrder(READY_MS)
    judge('one speaker replaced', since)
    assert.deepEqual(
      speakers.get('n1')?.log.lines.filter(({ text }) => /conflict|routerNotAnswering/.test(text)),
      [],
    )
  })

  test('a node with MetalLB’s speaker dies: both kinds take over their addresses', async () => {
    const dead = lan.node('n2')
    const lost = all().filter((ip) => inOrder(ip)[0] === dead)
    assert.equal(new Set(lost.map((ip) => inOrder(ip)[1])).size, 2, 'each of the others has something to take over')
    faults.pullCable(dead)
    await speakers.get(dead.name)?.kill()
    await answeredInOrder(DEATH_MS, [dead])
    faults.plugCable(dead)
    await startOurSpeaker(dead)
    await answeredInOrder(READY_MS)
  })

  for (const movesOnCordon of isCurrent ? [true, false] : [])
    test(`pods terminate beside MetalLB’s last speaker: one node answers, with moveOnCordon ${movesOnCordon}`, async () => {
      const theirs = lan.node('n3')
      const ours = lan.nodes.filter((node) => node !== theirs)
      for (const node of ours) await replace(node, `--move-on-cordon=${movesOnCordon}`)
      for (const name of SERVICES)
        await lane.admin('PATCH', `${SERVICES_AT}/${name}`, { spec: { externalTrafficPolicy: 'Local' } }, MERGE)
      const since = epoch()
      for (const ready of lan.nodes) {
        await terminateAllBut([ready])
        // MetalLB's speaker neither gives nor takes an address for a ready pod, so the others then stay where they are.
        const holder = ready === theirs ? ours.at(-1) : ready
        for (const ip of shown.values()) await answeredOnlyBy(inOrder(ip)[0] === theirs ? theirs : holder, ip)
      }
      await terminateAllBut(lan.nodes)
      await answeredInOrder(READY_MS)
      judge('pods terminate', since)
    })

  if (isCurrent)
    test('the Secret is replaced: MetalLB’s speaker stays a member, and joins with the new key after its restart', async () => {
      const [theirs, secretkey, since] = [lan.node('n3'), 'AnotherSecretOfTheTest', epoch()]
      await lane.admin('PATCH', SECRET_AT, { stringData: { secretkey } }, MERGE)
      writeFileSync(join(lane.server.folder, 'key', 'secretkey'), secretkey)
      await serve('rotated') // The speakers have seen the Secret when they announce a later Service.
      watch.ask(await assigned('rotated'))
      await answeredInOrder(READY_MS)
      await stopSpeaker(theirs)
      await startMetalLBsSpeaker(theirs, 'admin') // It lists all Secrets of its namespace, which Clarion's role forbids.
      for (const ip of all()) await answeredOnlyBy(inOrder(ip)[0], ip)
      judge('the Secret replaced', since, SILENT_BACK_MS)
    })

  test('the last one replaced: every address has its former owner', async () => {
    const since = epoch()
    await replace(lan.node('n3'))
    judge('the last speaker replaced', since)
    for (const [name, ip] of shown) assert.equal(seen.addresses().get(name), ip)
  })

  test('and back: Clarion leaves, MetalLB adopts all addresses from the statuses, and its speakers come node by node', async () => {
    shown = seen.addresses()
    await controller.stop(STOPPED_MS)
    const { code, printed, complained } = await clarion(['leave', '--yes'], { KUBECONFIG: lane.server.kubeconfig('admin') })
    assert.equal(code, 0, printed + complained)
    kubectl(['apply', '-f', '-'], manifestText(module))
    await startMetalLBsController()
    const since = epoch()
    for (const node of lan.nodes) {
      await stopSpeaker(node)
      await startMetalLBsSpeaker(node)
      await answeredInOrder(READY_MS)
    }
    judge('all speakers replaced, back', since, SILENT_BACK_MS)
    await serve('later')
    await assigned('later')
    for (const [name, ip] of shown) assert.equal(seen.addresses().get(name), ip)
    assert.deepEqual(listOf(await lane.admin('GET', CLAIMS_AT)), [])
    assert.ok(seen.now().every((one) => !JSON.stringify(at(one, 'status', 'conditions') ?? []).includes('clarion.dev')))
  })

  async function terminateAllBut(ready: readonly Host[]): Promise<void> {
    const endpoints = lan.nodes.map((node) => ({
      addresses: [node.ip],
      nodeName: node.name,
      conditions: { ready: ready.includes(node), serving: true, terminating: !ready.includes(node) },
    }))
    for (const name of SERVICES) await lane.admin('PATCH', `${SLICES_AT}/${name}-1`, { endpoints }, MERGE)
  }
  async function answeredOnlyBy(owner: Host | undefined, ip: string): Promise<void> {
    const since = epoch()
    await eventually(`only ${owner?.name} to answer for ${ip}`, async () => {
      const macs = watch.records().flatMap((one) => (one.kind === 'answer' && one.ip === ip && one.at > since ? one.mac : []))
      return macs.length >= 10 && macs.slice(-10).every((mac) => mac === owner?.mac)
    })
  }
  async function replace(node: Host, ...flags: readonly string[]): Promise<void> {
    await stopSpeaker(node)
    await startOurSpeaker(node, ...flags)
    await answeredInOrder(READY_MS)
  }
  const serve = (name: string) =>
    makeServed({ lane, makeService: (one, spec) => lane.admin('POST', SERVICES_AT, serviceObject(one, spec)) }, name, lan.nodes)
}

/** From MetalLB's own release, without the webhooks: the pods behind them do not run here. */
function manifestText(module: MetalLBModule): string {
  const objects = manifestOf(module).filter(({ kind }) => kind !== 'ValidatingWebhookConfiguration')
  return objects.map((one) => stringify(one)).join('---\n')
}
