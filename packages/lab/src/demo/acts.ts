/**
 * The steps (acts) of the layer 2 demo. Each prints what happens, and returns what later acts need. play.ts runs them in order.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { electionOrder } from '../cluster/election.ts'
import { clusterManifests, HTTP_PORT, UDP_PORT, VOICE, WEB } from '../cluster/manifests.ts'
import type { AnswerTimes } from '../instruments/instruments.ts'
import type { MeterResult } from '../instruments/meter-count.ts'
import type { Claim } from '../judges/history.ts'
import { oneAtATime, settledOwner } from './judge.ts'
import { waitForAllocation, waitForAnnouncement, waitForLoss, waitForMembers, waitForPools } from './log-contract.ts'
import { type DemoStage, type LanMachine, type ProgramLog, RETURN_AFTER_SECONDS, type StageWatch } from './stage.ts'
import type { Story } from './story.ts'
import { duration, micros, thousands } from './table.ts'

/** The client sends so many packets a second to each IP during a failover. */
export const RATE = 500
/** The demo fails if a takeover or a failback takes longer. */
const MAX_TAKEOVER_MS = 30_000
const MAX_FAILBACK_MS = 40_000
const ARP_REQUESTS = 300

/** The IPs of the demo's two Services, shop/web and shop/voice. */
export interface AssignedIps {
  readonly web: string
  /** The IPv6 address of shop/web, if the stage has IPv6. */
  readonly web6: string | undefined
  readonly voice: string
}

export interface RunningSpeakers {
  readonly watch: StageWatch
  readonly logs: ReadonlyMap<string, ProgramLog>
}

export interface OwnerResult {
  readonly owner: LanMachine
  /** The reason that the owner has logged for announcing, such as BetterCandidate. */
  readonly because: string
  readonly others: readonly { readonly node: string; readonly why: string }[]
}

const machineOf = (stage: DemoStage, mac: string): LanMachine => {
  const found = stage.nodes.find((node) => node.mac === mac)
  if (found === undefined) throw new Error(`a stranger answers: ${mac}`)
  return found
}

const logOf = (speakers: RunningSpeakers, node: LanMachine): ProgramLog => {
  const log = speakers.logs.get(node.name)
  if (log === undefined) throw new Error(`nobody speaks for ${node.name}`)
  return log
}

const joinWithAnd = (items: readonly string[]) =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`

export const aLanAppears = (stage: DemoStage, story: Story): Promise<void> =>
  story.act(
    'A LAN appears',
    async (say) => {
      say(`A switch, ${stage.nodes.length} nodes and a client, made of ${stage.made}.`)
      for (const { name, ip, mac } of [...stage.nodes, stage.client]) say(`${name.padEnd(3)} ${ip.padEnd(13)} ${mac}`)
    },
    () => ({ simulated: stage.simulated, nodes: stage.nodes.map(({ name, ip, mac }) => ({ name, ip, mac })) }),
  )

export const addressesAreGiven = (stage: DemoStage, story: Story, secret: string): Promise<AssignedIps> =>
  story.act(
    'Two Services wait for an address',
    async (say) => {
      const pools = [stage.pool, ...(stage.pool6 === undefined ? [] : [stage.pool6])]
      const files = clusterManifests({ nodes: stage.nodes, addresses: pools, secret, isDualStack: pools.length > 1 })
      const kind = stage.simulated ? 'a simulated API server' : 'a folder'
      say(`The cluster is ${kind}: ${joinWithAnd([...files.keys()])} in ${stage.writeCluster(files)}.`)
      const controller = await stage.startController()
      say(`The controller has loaded the pool “${joinWithAnd(await waitForPools(controller))}”: ${joinWithAnd(pools)}.`)
      const [web, voice] = await Promise.all([waitForAllocation(controller, WEB), waitForAllocation(controller, VOICE)])
      say(`${WEB} gets ${joinWithAnd([web.ip, ...web.others])}, ${VOICE} gets ${voice.ip}.`)
      return { web: web.ip, web6: web.others[0], voice: voice.ip }
    },
    (given) => given,
  )

export const speakersMeet = (stage: DemoStage, story: Story, { web, voice }: AssignedIps): Promise<RunningSpeakers> =>
  story.act(
    'A speaker on every node',
    async (say) => {
      const watch = await stage.watch([web, voice])
      const started = await Promise.all(stage.nodes.map(async (node) => [node.name, await stage.startSpeaker(node)] as const))
      await Promise.all(started.map(([, speaker]) => waitForMembers(speaker, started.length)))
      say(`${joinWithAnd(started.map(([name]) => name))} have found each other by encrypted gossip.`)
      return { watch, logs: new Map(started) }
    },
    ({ logs }) => ({ members: [...logs.keys()] }),
  )

export const anOwnerIsElected = (
  stage: DemoStage,
  story: Story,
  speakers: RunningSpeakers,
  { web, voice }: AssignedIps,
): Promise<OwnerResult> =>
  story.act(
    'Who answers?',
    async (say) => {
      const ownerOf = async (ip: string) => {
        const [first] = electionOrder(stage, ip)
        const isFirst = (claim: Claim) => claim.ip === ip && claim.mac === first?.mac
        await speakers.watch.waitFor(isFirst, `${first?.name} to answer for ${ip}`, MAX_TAKEOVER_MS)
        return machineOf(stage, await settledOwner(speakers.watch, ip, stage.now(), MAX_TAKEOVER_MS, 500))
      }
      const [owner, other] = await Promise.all([ownerOf(web), ownerOf(voice)])
      const { because } = await waitForAnnouncement(logOf(speakers, owner), web, 0)
      const order = electionOrder(stage, web).map(({ name }) => name)
      say(`Every speaker ranks the nodes for ${web} by the same hash: ${joinWithAnd(order)}.`)
      if (because === 'BetterCandidate') say(`Another node was ready first, and ${owner.name} took the address from it.`)
      say(`${owner.name} answers for ${web}, ${other.name} for ${voice}.`)
      return { owner, because, others: order.filter((name) => name !== owner.name).map((node) => ({ node, why: 'NotOwner' })) }
    },
    ({ owner, because, others }) => ({ owner: owner.name, because, others }),
  )

export interface AskResult {
  readonly first: Claim
  readonly times: { readonly vip: AnswerTimes; readonly kernel: AnswerTimes }
}

export const aClientAsks = (
  stage: DemoStage,
  story: Story,
  speakers: RunningSpeakers,
  { web, web6 }: AssignedIps,
  { owner }: OwnerResult,
): Promise<AskResult> =>
  story.act(
    'A client asks',
    async (say) => {
      const answer = ({ ip, mac, micros: time }: Claim) => ip === web && mac === owner.mac && time !== undefined
      const first = await speakers.watch.waitFor(answer, `${owner.name} to answer for ${web}`, 5_000)
      say(`Who has ${web}? “${web} is at ${first.mac}”, says ${owner.name} after ${micros(first.micros ?? 0)}.`)
      const kernel = stage.nodes.find((node) => node !== owner) ?? owner
      const times = await stage.compareAnswerTimes(web, kernel.ip, ARP_REQUESTS)
      if (times.vip.unanswered > ARP_REQUESTS / 10)
        throw new Error(`${times.vip.unanswered} of ${ARP_REQUESTS} questions went unanswered`)
      say(
        `The median of ${ARP_REQUESTS} ARP replies is ${medianOf(times.vip)}. For comparison, the kernel of ${kernel.name}: ${medianOf(times.kernel)}.`,
      )
      for (const host of [web, ...(web6 === undefined ? [] : [`[${web6}]`])]) {
        const { status, body, micros: took } = await stage.get(`http://${host}:${HTTP_PORT}/`)
        say(`GET http://${host}/ → ${status} from ${body} after ${micros(took)}.`)
        if (body !== owner.name) throw new Error(`${body} served the request, but ${owner.name} answers for ${host}`)
      }
      return { first, times }
    },
    ({ first, times }) => ({ mac: first.mac, micros: first.micros, times }),
  )

const medianOf = ({ micros: series }: AnswerTimes) => (series === undefined ? 'no answer' : micros(series.p50))

export interface FailoverResult {
  readonly successor: LanMachine
  /** When each other node noticed the loss. These times and `firstFrame` are milliseconds since the cable was pulled. */
  readonly noticed: readonly { readonly node: string; readonly ms: number }[]
  readonly firstFrame: number
  readonly meter: MeterResult
  /** The meter of the IPv6 address. */
  readonly meter6: MeterResult | undefined
}

export const theCableIsPulled = (
  stage: DemoStage,
  story: Story,
  speakers: RunningSpeakers,
  { web, web6 }: AssignedIps,
  { owner }: OwnerResult,
): Promise<FailoverResult> =>
  story.act(
    `${owner.name} loses its cable`,
    async (say) => {
      const meter = await stage.meter(web, UDP_PORT, RATE)
      const meter6 = web6 === undefined ? undefined : await stage.meter(web6, UDP_PORT, RATE)
      await sleep(1_000)
      const others = stage.nodes.filter((node) => node !== owner)
      const marks = new Map(others.map((node) => [node.name, logOf(speakers, node).mark()]))
      say(
        `The client sends ${RATE} packets a second to ${joinWithAnd([web, ...(web6 === undefined ? [] : [web6])])}, and ${owner.name} echoes them.`,
      )
      const pulledAt = stage.now()
      stage.pullCable(owner)
      say(`The cable of ${owner.name} is out.`)
      const since = (node: LanMachine) => marks.get(node.name) ?? 0
      const noticing = others.map(async (node) => {
        const ms = (await waitForLoss(logOf(speakers, node), owner.name, since(node), MAX_TAKEOVER_MS)) - pulledAt
        say(`${node.name} misses ${owner.name} after ${duration(ms)}.`)
        return { node: node.name, ms }
      })
      const taken = speakers.watch.waitFor(
        ({ ip, mac, at }) => ip === web && at > pulledAt && mac !== owner.mac,
        `somebody else to answer for ${web}`,
        MAX_TAKEOVER_MS,
      )
      const [frame, ...noticed] = await Promise.all([taken, ...noticing])
      const successor = machineOf(stage, frame.mac)
      const { because } = await waitForAnnouncement(logOf(speakers, successor), web, since(successor))
      say(
        `${successor.name} takes over (${because}): its first ARP frame is on the wire ${duration(frame.at - pulledAt)} after the pull.`,
      )
      await Promise.all([meter, meter6].map((familyMeter) => familyMeter?.answeredBy(successor.name, MAX_TAKEOVER_MS)))
      await sleep(1_000)
      const [result, result6] = await Promise.all([meter.stop(), meter6?.stop()])
      say(`${lossIn(result)}.`)
      if (result6 !== undefined) say(`By IPv6: ${lossIn(result6)}.`)
      return { successor, noticed, firstFrame: frame.at - pulledAt, meter: result, meter6: result6 }
    },
    ({ successor, noticed, firstFrame, meter, meter6 }) => ({
      ...{ successor: successor.name, noticed, firstFrame, ...lossOf(meter) },
      ...(meter6 && { ipv6: lossOf(meter6) }),
    }),
  )

const lossIn = ({ lost, sent, longestGap }: MeterResult) =>
  `${thousands(lost)} of ${thousands(sent)} packets are lost, the longest gap is ${duration(longestGap.ms)}`

export const lossOf = ({ sent, lost, longestGap }: MeterResult) => ({ sent, lost, longestGapMs: longestGap.ms })

export interface FailbackResult {
  /** Milliseconds from plugging in the cable to the former owner's first ARP frame. */
  readonly firstFrame: number
  /** Milliseconds during which two nodes answered. */
  readonly both: number
  readonly meter: MeterResult
}

export const theCableIsBack = (
  stage: DemoStage,
  story: Story,
  speakers: RunningSpeakers,
  { web }: AssignedIps,
  { owner }: OwnerResult,
  { successor }: FailoverResult,
): Promise<FailbackResult> =>
  story.act(
    `${owner.name} has its cable back`,
    async (say) => {
      const meter = await stage.meter(web, UDP_PORT, RATE)
      await sleep(500)
      const pluggedAt = stage.now()
      stage.plugCable(owner)
      const returned = ({ ip, mac, at }: Claim) => ip === web && at > pluggedAt && mac === owner.mac
      const frame = await speakers.watch.waitFor(returned, `${owner.name} to answer again`, MAX_FAILBACK_MS)
      say(
        `${owner.name} answers for ${web} again after ${duration(frame.at - pluggedAt)}. The demo asks for this failback, after ${RETURN_AFTER_SECONDS} s. By default the IP would stay on ${successor.name}.`,
      )
      const last = machineOf(stage, await settledOwner(speakers.watch, web, frame.at, MAX_FAILBACK_MS))
      const result = await meter.stop()
      if (last !== owner) throw new Error(`${last.name} kept ${web}, though every election names ${owner.name}`)
      const both = oneAtATime(
        speakers.watch.records().filter((r) => r.at > pluggedAt),
        web,
      )
      say(
        both === 0
          ? `${successor.name} had stopped by then.`
          : `${successor.name} also answered for ${duration(both)}, and then stopped.`,
      )
      say(`${thousands(result.lost)} of ${thousands(result.sent)} packets are lost during the failback.`)
      return { firstFrame: frame.at - pluggedAt, both, meter: result }
    },
    ({ firstFrame, both, meter }) => ({ firstFrame, both, ...lossOf(meter) }),
  )
