/**
 * The search: every ordered pair of faults, at offsets around the times of heartbeat's timing.ts. Random histories meet such a pair once in
 * a thousand, and the search plays one in a few milliseconds.
 */
import type { History } from '../../chaos/history.ts'
import { BEYOND_GOSSIP_MS } from '../../chaos/score.ts'
import { type Case, FAULT_KINDS, FAULTS_BEGIN_MS, type Fault, type Outcome } from './lan.ts'

export const OFFSETS_MS = [
  0, 60, 130, 200, 260, 300, 370, 480, 560, 640, 800, 980, 1_500, 1_900, 2_080, 2_300, 2_560, 2_640, 2_800, 3_000,
]
/** A short fault outlasts a verdict, and a long one the grace. */
const [SHORT_MS, LONG_MS] = [600, 2_600]

export function* listCases(offsetsMs: readonly number[]): Iterable<Case> {
  for (const nodes of [
    ['n1', 'n2'],
    ['n1', 'n2', 'n3'],
  ]) {
    const hit = (kind: Fault['kind']) => [...nodes.map((node) => [node]), ...(takesNetwork(kind) ? [nodes] : [])]
    const faults = FAULT_KINDS.flatMap((kind) =>
      hit(kind).flatMap((some) => [SHORT_MS, LONG_MS].map((ms) => ({ kind, nodes: some, ms }))),
    )
    for (const hasGateway of [true, false])
      for (const first of faults)
        for (const second of faults)
          for (const ms of offsetsMs)
            yield {
              nodes,
              hasGateway,
              faults: beginSickEarlier([
                { ...first, at: FAULTS_BEGIN_MS },
                { ...second, at: FAULTS_BEGIN_MS + ms },
              ]),
            }
  }
}

/** A node is sick only after this time, so its fault begins that much earlier than the other one. */
const SICK_AFTER_MS = 6_000

function beginSickEarlier(faults: readonly Fault[]): readonly Fault[] {
  const isSickness = ({ kind }: Fault): boolean => kind === 'forwarding-off'
  if (!faults.some(isSickness)) return faults
  return faults.map((fault) =>
    isSickness(fault) ? { ...fault, ms: fault.ms + SICK_AFTER_MS } : { ...fault, at: fault.at + SICK_AFTER_MS },
  )
}

const takesNetwork = (kind: Fault['kind']): boolean => kind === 'cable-out' || kind === 'uplink-cut'

/** The breaches have the names of chaos/. A stated limit that explains one is added to `excuses`. */
export function judgeCase(
  { nodes, hasGateway, faults }: Case,
  { score, byGossip, linkOwners, told }: Outcome,
  excuses: string[] = [],
): string | undefined {
  if (linkOwners.length !== 1) return linkOwners.length === 0 ? 'Unanswered' : 'AnsweredTwice'
  if (told !== linkOwners[0]) return 'ClientNotTold'
  if (score.longest.ms > byGossip.longest.ms + BEYOND_GOSSIP_MS) return 'LongOutage'
  const hitsHolder = (fault: Fault) => fault.nodes.length < nodes.length && fault.nodes.includes('n1')
  const hasNeed = faults.some(
    (fault) => hitsHolder(fault) && fault.kind !== 'long-queue' && (fault.kind !== 'pause' || fault.ms === LONG_MS),
  )
  if (score.moves === 0 || hasNeed) return undefined
  const stalls = faults.filter(({ kind }) => kind === 'stalled')
  if (stalls.some((stall) => isDeafStall(stall, faults)))
    excuses.push('NeedlessMove: a blind takeover has waited in a stalled queue')
  else if (stalls.some((stall) => isBlindStall(stall, { nodes, hasGateway, faults })))
    excuses.push('NeedlessMove: a stall that nothing shows')
  else return 'NeedlessMove'
  return undefined
}

/** Limit: a node that receives nothing for long takes the address blindly. If its NIC stalls meanwhile, the announcement arrives later. */
function isDeafStall(stall: Fault, faults: readonly Fault[]): boolean {
  const silences = faults.filter(({ kind, ms }) => (kind === 'deaf' || kind === 'uplink-cut') && ms === LONG_MS)
  const overlapping = silences.filter(({ at, ms }) => at < stall.at + stall.ms && stall.at < at + ms)
  return overlapping.some(({ nodes }) => nodes.some((node) => stall.nodes.includes(node)))
}

/** Limit: only a gateway that has answered before, or two other nodes, show a node that its own card has stopped sending. */
function isBlindStall(stall: Fault, { nodes, hasGateway, faults }: Case): boolean {
  const others = faults.filter((fault) => fault !== stall && fault.kind !== 'forwarding-off' && fault.kind !== 'long-queue')
  const hitsSameNode = (fault: Fault): boolean => fault.nodes.some((node) => stall.nodes.includes(node))
  if (hasGateway) return others.some((fault) => fault.kind === 'power-off' && hitsSameNode(fault))
  return nodes.length < 3 || others.length > 0
}

/** Returns the case as a history, which `npm run test:histories -- FILE` plays with whole speakers. */
export function historyOf({ nodes, hasGateway, faults }: Case): History {
  const changes = faults.flatMap(({ kind, nodes: some, at, ms }) =>
    some.flatMap((node) => {
      const fact = `${kind} ${node}${takesNetwork(kind) ? ' lan' : ''}`
      return [
        { at, line: fact },
        { at: at + ms, line: `end ${fact}` },
      ]
    }),
  )
  const lines = changes
    .sort((a, b) => a.at - b.at)
    .flatMap(({ at, line }, i) => {
      const ms = at - (changes[i - 1]?.at ?? 0)
      return ms > 0 ? [`after ${ms / 1_000}s`, line] : line
    })
  return [
    ...nodes.map((node) => `node ${node}`),
    `service ${FIRST_TO_LAST} ipv4`,
    ...(hasGateway ? ['gateway ipv4'] : []),
    ...lines,
    'after 10s',
  ]
}

/** The address of this Service has the candidates n1, n2 and n3, in this order. */
const FIRST_TO_LAST = 's7'
