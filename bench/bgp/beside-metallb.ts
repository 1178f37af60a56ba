/** The rows in which Clarion's speaker on n1 and MetalLB's on n2 watch the same API server. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { BgpCluster } from '@clarion/lab/bgp/bgp-cluster'
import { bgpAdvertisement, bgpPeer, metallbObject, peerWithBfd, serviceObjects } from '@clarion/lab/bgp/objects'
import { startScriptedPeer } from '@clarion/lab/bgp/suite'
import { MANY_ADDRESSES, manyAddress } from '@clarion/lab/cluster/many-services'
import { epoch } from '@clarion/lab/instruments/epoch'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import type { Host } from '@clarion/lab/network/topology'
import { type BgpStage, openBgpStage, SLICES_AT } from '../../test/apiserver/metallb/bgp-stage.ts'
import { frrExporter } from '../../test/apiserver/metallb/module.ts'
import { MERGE } from '../../test/apiserver/support/lane.ts'
import { describeTimes, type Measured, median, SETTLE_MS } from './figures.ts'
import { describeMemory, readMemory } from './memory.ts'

const SERVICES = 100
const CHANGES = 200
const ROUTE = `${manyAddress(0)}/32`

async function withStage(
  { lan, lifetime }: BgpCluster,
  peers: readonly object[],
  measure: (stage: BgpStage) => Promise<Measured>,
) {
  const stage = await openBgpStage(lan, lifetime)
  try {
    // MetalLB's native mode refuses a pool with IPv6.
    stage.apply([...peers, bgpAdvertisement(), metallbObject('IPAddressPool', 'routed', { addresses: [MANY_ADDRESSES] })])
    for (let i = 0; i < SERVICES; i++) await stage.addService(`s${i}`, manyAddress(i))
    return await measure(stage)
  } finally {
    await stage.lane.end()
  }
}

export const measureChange = (cluster: BgpCluster): Promise<Measured> =>
  withStage(cluster, [bgpPeer({ peerASN: 64_502 })], async (stage) => {
    const { lan, lifetime } = cluster
    const [n1, n2] = [lan.node('n1'), lan.node('n2')]
    const { log } = await startScriptedPeer(lan.router, 'listen', 0, lifetime)
    const updateOf = async ({ ip }: Host, since: number) => {
      const line = await log.waitFor(({ fields, text }) => fields.from === ip && text.includes(ROUTE), {
        what: `an UPDATE of ${ip}`,
        within: 60_000,
        since,
      })
      return Number(line.fields.at)
    }
    await Promise.all([stage.startSpeaker('clarion', n1), stage.startSpeaker('native', n2), updateOf(n1, 0), updateOf(n2, 0)])
    await sleep(20_000) // Both write their status objects.
    const [ours, theirs]: [number[], number[]] = [[], []]
    for (let change = 0; change < CHANGES; change++) {
      const [, { endpoints }] = serviceObjects('s0', [], change % 2 === 0 ? [] : lan.nodes)
      const since = log.mark()
      await stage.lane.admin('PATCH', `${SLICES_AT}/s0`, { endpoints }, MERGE)
      const confirmedAt = epoch()
      ours.push((await updateOf(n1, since)) - confirmedAt)
      theirs.push((await updateOf(n2, since)) - confirmedAt)
      await sleep(100)
    }
    const figures = `${CHANGES} changes among ${SERVICES} Services: Clarion ${describeTimes(ours)}; MetalLB's native mode ${describeTimes(theirs)}`
    return { figures, isMet: median(ours) <= 10 && median(ours) < median(theirs) }
  })

export const measureMemory = (cluster: BgpCluster): Promise<Measured> =>
  withStage(cluster, peerWithBfd(300), async (stage) => {
    const { lan } = cluster
    cluster.write('peers', peerWithBfd(300))
    await cluster.startRouter('frr')
    const clarion = await stage.startSpeaker('clarion', lan.node('n1'))
    await stage.startSpeaker('frr', lan.node('n2'))
    const exporter = await startExporter(lan.node('n2'), cluster.lifetime)
    await sleep(SETTLE_MS)
    await lan.routedTo(ROUTE, lan.nodes)
    const withFrr = findProcesses(lan.node('n2'), /speaker|zebra|bgpd|bfdd/)
    const pod = [...withFrr, ...findProcesses(lan.node('n2'), /bash/), exporter.pid]
    const [ours, theirs] = [readMemory([clarion.pid]), readMemory(withFrr)]
    const figures = [
      `Clarion ${describeMemory(ours)}`,
      `MetalLB's speaker with zebra, bgpd and bfdd ${describeMemory(theirs)}`,
      `with the reloader and the metrics exporter of its pod ${describeMemory(readMemory(pod))}`,
    ].join('; ')
    return { figures, isMet: ours.totalMb < theirs.totalMb }
  })

/** The exporter starts only with the token file of a pod. Nobody scrapes it here, so it never uses the token. */
async function startExporter(host: Host, lifetime: Lifetime): Promise<Program> {
  const asInPod = 'mount -t tmpfs lab /run; mkdir -p "$0"; echo unused > "$0/token"; exec "$@"'
  const inside = ['unshare', '--mount', 'sh', '-ec', asInPod, '/run/secrets/kubernetes.io/serviceaccount']
  const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: '443' }
  return start({ name: 'exporter', host, inside, env, command: await frrExporter(console.log), args: [] }, lifetime)
}

const findProcesses = ({ ns }: Host, names: RegExp): readonly number[] =>
  run('ip', ['netns', 'pids', ns])
    .trim()
    .split('\n')
    .map(Number)
    .filter((pid) => names.test(readFileSync(`/proc/${pid}/comm`, 'utf8')))
