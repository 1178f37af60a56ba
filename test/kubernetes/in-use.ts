/** A cluster in use: 1,000 datagrams and 100 connections a second to an address, during an action on the cluster. */
import assert from 'node:assert/strict'
import { epoch } from '@clarion/lab/instruments/epoch'
import { assertNothingLost, type Cost, openStream, type TrafficStream, timed } from '@clarion/lab/judges/stream'
import { curl, installClarion } from './clarion.ts'
import { type ClusterOptions, type KubeCluster, openCluster } from './cluster.ts'
import { type EchoService, exposeEcho } from './echo.ts'
import type { ProxyMode } from './kube-proxy.ts'
import { assertDoctorPasses } from './shell.ts'

/** Labels and taints that keep a node from announcing. */
export const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers'
/** The condition for `kubectl wait` when a node is lost. */
export const NOT_READY = ['--for=condition=Ready=Unknown', '--timeout=60s']
export const MOVED_WITHIN = 10_000 // ms
/** `installClarion` asks for a failback by the hash after 2 s. */
export const BACK_WITHIN = 120_000 // ms
const SILENCE = 2_000 // ms; a member that disappears without a goodbye is given up after 5

export interface InUse {
  readonly cluster: KubeCluster
  readonly echo: EchoService
  readonly stream: TrafficStream
  /** Resolves when the owner answers from now on. */
  ownerAnswers(within?: number): Promise<unknown>
  /** No datagram is lost, whichever node answers; a client may be without an answer for so many milliseconds. */
  losesNothing(what: string, act: () => Promise<unknown>, silence?: number): Promise<void>
  /** Only the owner answers, all the time. */
  nothingMoves(what: string, act: () => Promise<unknown>): Promise<void>
}

export async function openInUse(
  mode: ProxyMode,
  install: (cluster: KubeCluster) => Promise<void> = installClarion,
  options: ClusterOptions = {},
): Promise<InUse> {
  const cluster = await openCluster(mode, options)
  try {
    await install(cluster)
    const inUse = await use(cluster)
    if (install === installClarion) await assertDoctorPasses(cluster)
    return inUse
  } catch (failure) {
    await cluster.end()
    throw failure
  }
}

/** A stream to an echo behind the address, which counts the datagrams that it could not read. */
export const streamTo = ({ lan, lifetime }: KubeCluster, address: string): Promise<TrafficStream> =>
  openStream({ lan, lifetime, address, unread: async () => Number(await curl(lan.client, `http://${address}/unread`)) })

async function use(cluster: KubeCluster): Promise<InUse> {
  const { kubectl, lan } = cluster
  const echo = await exposeEcho(cluster)
  const stream = await streamTo(cluster, echo.address)
  const ownerAnswers = (within = MOVED_WITHIN) => stream.answeredBy(echo.owner, epoch(), within)
  await ownerAnswers()
  await kubectl.until('kube-proxy to know the way', ['get', 'service', 'echo'], (text) => text.includes(echo.address))
  for (let page = ''; page === ''; ) page = await curl(lan.client, `http://${echo.address}/`).catch(() => '')
  return {
    cluster,
    echo,
    stream,
    ownerAnswers,
    async losesNothing(what, act, silence = SILENCE) {
      lostNothing(await stream.during(what, () => timed(act)), true, silence)
    },
    async nothingMoves(what, act) {
      const since = epoch()
      lostNothing(await stream.during(what, () => timed(act)), false)
      assert.deepEqual(stream.othersThan(echo.owner, since), [])
      await ownerAnswers()
    },
  }
}

function lostNothing(cost: Cost, moved: boolean, silence = SILENCE): void {
  assertNothingLost(cost, moved)
  assert.ok(cost.history.silence < silence, `nobody answered for ${cost.history.silence} ms`)
}
