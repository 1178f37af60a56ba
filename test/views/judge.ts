/** Compares what a view says with what the client has seen on the wire. It knows the network, and nothing of the speakers' rules. */
import { hasPod, servicesOf } from '../chaos/cluster.ts'
import type { Facts } from '../chaos/history.ts'
import { cardsOf, hostCard, lanCard, passes } from '../chaos/network.ts'
import { BLACKOUT } from './draw.ts'
import type { Story } from './read-views.ts'
import { canBeAsked, isRunning, type WireMove } from './stage.ts'

/** A speaker may announce an address this much later than it has taken it, because it first probes for rivals. */
const MOVE_TOLERANCE_MS = 3_500

/** draw.ts sets the delay of a failback to 3 s. */
const EARLIEST_FAILBACK_MS = 2_500

/** The facts of one step, from its start on. */
export interface Epoch {
  readonly facts: Facts
  readonly from: number
}

export interface Wire {
  /** The nodes that the answers for each address have just named. */
  readonly answers: ReadonlyMap<string, readonly string[]>
  readonly moves: readonly WireMove[]
  /** The last one is the present. */
  readonly epochs: readonly Epoch[]
}

const isOnLan = (facts: Facts, node: string): boolean => passes(facts, hostCard('c1'), lanCard(facts, node))
const serves = (facts: Facts, node: string): boolean => isRunning(facts, node) && isOnLan(facts, node)
/** Whether no network joins the node to a speaker on the clients' LAN. */
const isUnreachable = (facts: Facts, node: string): boolean =>
  !facts.nodes.some(
    (other) =>
      serves(facts, other) && cardsOf(facts, other).some((from) => cardsOf(facts, node).some((to) => passes(facts, from, to))),
  )

/** Speakers that hear each other probe the gateway only this often. */
const GATEWAY_PROBE_MS = 60_000

/**
 * Whether a group of speakers has lost the clients without a sign of it. They were the only ones on the LAN and still hear each other, so
 * nobody fell silent for them. They say the same as a group that clients do reach: views.slow.test.ts shows that.
 */
function hasUnnoticedCut(epochs: readonly Epoch[]): boolean {
  const now = epochs.at(-1)?.from ?? 0
  return epochs.some(({ from }, index) => {
    const before = epochs[index - 1]?.facts
    const group = before?.nodes.filter((node) => serves(before, node)) ?? []
    const isCutOffTogether = ({ facts }: Epoch): boolean =>
      group.every((node) => isRunning(facts, node) && !isOnLan(facts, node)) &&
      group.every((a) => group.every((b) => passes(facts, lanCard(facts, a), lanCard(facts, b))))
    return group.length > 1 && now - from < GATEWAY_PROBE_MS && epochs.slice(index).every(isCutOffTogether)
  })
}

/**
 * Whether the speakers can know, in the epoch at `index`, on which side of a cut the clients are. Some speaker must be there, and hear the
 * gateway, or be on the larger side with another speaker. And those on the other side must have had a sign of the cut. Otherwise a view
 * must still show the true owner. It may show those on the other side too, if it says that it is unsure.
 */
function isDecidable(epochs: readonly Epoch[], index = epochs.length - 1): boolean {
  const facts = epochs[index]?.facts
  if (facts === undefined || hasUnnoticedCut(epochs.slice(0, index + 1))) return false
  const serving = facts.nodes.filter((node) => serves(facts, node))
  const cutOff = facts.nodes.filter(
    (node) => isRunning(facts, node) && !isOnLan(facts, node) && !facts.has('cable-out', node, 'lan'),
  )
  if (serving.length === 0) return false
  return cutOff.length === 0 || facts.has('gateway', 'ipv4') || (serving.length > 1 && !isMinority(serving, facts))
}

const isMinority = (some: readonly string[], facts: Facts): boolean => 2 * some.length < facts.nodes.length

export const areAllSilent = (facts: Facts): boolean => !facts.nodes.some((node) => canBeAsked(facts, node))

export function* judgeStory(story: Story, wire: Wire, facts: Facts): Iterable<string> {
  const isExact = isDecidable(wire.epochs) && !facts.has(BLACKOUT)
  yield* judgeOwners(story, wire, facts, isExact)
  if (isExact) yield* judgeNodes(story, facts)
  yield* judgeDoubt(story, wire, facts, isExact)
  yield* judgeMoves(story, wire)
  const isSilent = areAllSilent(facts) && facts.nodes.some((node) => hasPod(facts, node))
  if (isSilent && story.page !== undefined && story.page.pace !== 'not live') yield `OldAsLive: the pace is "${story.page.pace}"`
}

/** While speakers on both sides of a cut can be asked, a view is either right about the owners, or says that it is unsure. */
function* judgeDoubt(
  { isUnsure, owners, unannounced }: Story,
  { answers }: Wire,
  facts: Facts,
  isExact: boolean,
): Iterable<string> {
  if (isUnsure === true && isExact) yield 'FalseDoubt: the speakers can know where the clients are'
  if (isUnsure !== false || isExact || facts.has(BLACKOUT) || !facts.nodes.some((node) => serves(facts, node))) return
  for (const { key, ips } of servicesOf(facts)) {
    const truth = ips.flatMap((ip) => answers.get(ip) ?? [])
    const hasFalseOwner = owners?.get(key)?.some((node) => !truth.includes(node)) === true
    const hidesOutage = unannounced?.includes(key) === false && truth.length === 0
    if (hasFalseOwner || hidesOutage) yield `HiddenDoubt: ${key} is shown on [${owners?.get(key)}], and the wire has [${truth}]`
  }
}

function* judgeOwners({ owners, unannounced, page }: Story, { answers }: Wire, facts: Facts, isExact: boolean): Iterable<string> {
  // A dead node's statuses stay, and so do those of a node that is cut off. Nor do statuses say on which network clients are.
  // Otherwise the statuses alone must be right too.
  const areStatusesTrue = facts.nodes.every((node) => isOnLan(facts, node)) && !(facts.has(BLACKOUT) && facts.has('two-networks'))
  for (const { key, ips } of servicesOf(facts)) {
    const truth = [...new Set(ips.flatMap((ip) => answers.get(ip) ?? []))].sort()
    const shown = owners?.get(key) ?? []
    const isRight =
      isExact || (areStatusesTrue && truth.length > 0)
        ? shown.join() === truth.join()
        : truth.every((node) => shown.includes(node))
    if (owners !== undefined && !isRight) yield `WrongOwner: ${key} is shown on [${shown}], and the wire has [${truth}]`
    const isCalledDown = unannounced?.includes(key)
    if (isCalledDown === true && truth.length > 0) yield `FalseOutage: ${key} is answered by [${truth}]`
    if (isCalledDown === false && truth.length === 0 && isExact) yield `HiddenOutage: nobody answers for ${key}`
  }
  const hasFault = facts.nodes.some((node) => hasPod(facts, node) && !isOnLan(facts, node))
  if (page?.verdict.level === 'well' && hasFault && isExact) yield `HiddenFault: the headline is "${page.verdict.title}"`
}

function* judgeNodes({ lost, standbys }: Story, facts: Facts): Iterable<string> {
  // If both networks are cut in different places, the nodes on each side are shown as cut off, and none as lost.
  const areBothCut = facts.nodes.some((node) => serves(facts, node) && facts.has('uplink-cut', node, 'cluster'))
  for (const node of facts.nodes.filter((name) => hasPod(facts, name))) {
    if (lost?.includes(node) && serves(facts, node)) yield `FalseLoss: ${node} serves`
    if (lost?.includes(node) === false && isUnreachable(facts, node) && !areBothCut)
      yield `HiddenLoss: ${node} is not shown as lost`
    if (standbys?.includes(node) && !isOnLan(facts, node)) yield `FalseStandby: no client reaches ${node}`
  }
}

/**
 * Limit: while the speakers cannot know where the clients are, or cannot all be asked, a view may show a move that it marks as
 * unconfirmed. If no speaker at all is with the clients, the wire shows nothing, while addresses still move between the nodes.
 */
function mayBeMistaken({ at, doubt }: { readonly at: number; readonly doubt?: string | undefined }, { epochs }: Wire): boolean {
  const first = epochs.findLastIndex(({ from }) => from <= at)
  const since = epochs.slice(first).map(({ facts }) => facts)
  if (doubt === 'Unconfirmed') return since.some((facts, i) => !isDecidable(epochs, first + i) || facts.has(BLACKOUT))
  const [then] = since
  return then !== undefined && !then.nodes.some((node) => serves(then, node))
}

function* judgeMoves({ view, moves }: Story, wire: Wire): Iterable<string> {
  if (moves === undefined) return
  const shown = moves.flatMap(({ addresses }) => addresses).map((move) => ({ ...move, at: Date.parse(move.at) }))
  const isSame = (a: WireMove, b: WireMove): boolean =>
    a.address === b.address && a.to === b.to && Math.abs(a.at - b.at) <= MOVE_TOLERANCE_MS
  const describe = ({ address, from, to, at }: WireMove) =>
    `${address} from ${from} to ${to} at ${(at - (wire.epochs[0]?.from ?? 0)) / 1_000} s`
  for (const move of shown) {
    if (wire.moves.some((seen) => isSame(seen, move))) continue
    if (!mayBeMistaken(move, wire)) yield `FalseMove: ${describe(move)} (${move.because})`
  }
  for (const move of wire.moves)
    if (mustBeListed(move, wire, view.startsWith('open')) && !shown.some((listed) => isSame(listed, move)))
      yield `HiddenMove: ${describe(move)}`
}

/**
 * Only its new owner reports a move, so that speaker must be asked before it ends. Limits: it must have seen the former owner answer
 * in the step before, or return and take the address in a failback. A node that wins at once what it has never given up sees no
 * move. And without a gateway, a few survivors cannot tell their takeovers from those in a cut.
 */
function mustBeListed(move: WireMove, { epochs }: Wire, wasFollowed: boolean): boolean {
  const index = epochs.findLastIndex(({ from }) => from <= move.at)
  const [before, during] = [epochs[index - 1], epochs[index]]
  if (before === undefined || during === undefined) return false
  if (!isDecidable(epochs, index - 1) || !isDecidable(epochs, index)) return false
  if (seemsCutOff(during.facts) || !serves(before.facts, move.from)) return false
  const isFailback = serves(during.facts, move.from) && move.at - during.from >= EARLIEST_FAILBACK_MS
  if (!isFailback && !serves(before.facts, move.to)) return false
  const since = epochs.slice(index, wasFollowed ? index + 2 : undefined)
  return since.every(({ facts }) => canBeAsked(facts, move.to))
}

/** Without a gateway, a minority takes itself for the side without clients, and a last survivor does so on a silent LAN. */
function seemsCutOff(facts: Facts): boolean {
  if (facts.has('gateway', 'ipv4')) return false
  const serving = facts.nodes.filter((node) => serves(facts, node))
  return serving.length === 1 ? !facts.has('chatter') : isMinority(serving, facts)
}

/** When no speaker answers any more, the page says so, and keeps what it knew. */
export function* judgeSilence(before: Story, now: Story): Iterable<string> {
  if (now.page?.pace !== 'not live') yield `OldAsLive: the pace is "${now.page?.pace}"`
  if (before.page?.verdict.level === 'bad' && now.page?.verdict.level !== 'bad')
    yield `CalmerForLackOfData: "${now.page?.verdict.title}"`
  for (const node of before.lost ?? []) if (!now.lost?.includes(node)) yield `ForgottenLoss: ${node}`
}
