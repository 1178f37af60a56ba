/**
 * Early marking takes the pods of a dead node out of their Services, most of a minute before Kubernetes does. Node n3 loses power:
 *
 *     0.35 s   report-lost.ts   the speakers of n1 and n2 hear n3 on no link, and say so in their ConfigurationStates
 *              follow           two reports confirm a loss, and the controller tries the gossip ports of all three nodes
 *     1.2 s    decide           n1 and n2 have accepted every try, and n3 has answered none: it is dead
 *              choose-pods.ts   its pods get Ready=False, unless a Service would lose its last endpoint
 *
 * Silence proves nothing of a node that a firewall hides from the controller, so the controller also probes all nodes in calm times.
 * Nothing here makes a pod ready again. If the node lives, its kubelet does that within ten seconds.
 */
import { choosePods, findPods, type MarkingScope, type PodChoice } from './choose-pods.ts'
import type { MarkingFacts } from './facts.ts'

const REPORTS_NEEDED = 2
/** One unanswered probe may be the death itself, before its reports have come. */
export const UNREACHABLE_AFTER_PROBES = 2
const SPARE_AFTER_UNDO_MS = 600_000

/** Every verdict but `Dead` spares all pods of the node. */
export const LOSS_VERDICTS = [
  'Dead',
  'TooFewReports',
  'NodeAnswers',
  'ReportersUnreachable',
  'UnreachableBefore',
  'TooManyLost',
  'MarkUndone',
  'FactsStale',
] as const
export type LossVerdict = (typeof LOSS_VERDICTS)[number]

/** A refusal comes from a living kernel without a speaker. */
export type ProbeAnswer = 'accepted' | 'refused' | 'silent'
/** The answers of the lost node and its reporters, which were all tried at the same moment. */
export type ProbeTry = ReadonlyMap<string, ProbeAnswer>

/** A loss lasts while the node is reported, and until Kubernetes notices it too. A new one begins when it gains or loses its second report. */
export interface Loss {
  readonly node: string
  /** Enough speakers report the node. */
  readonly isConfirmed: boolean
  reporters: readonly string[]
  /** The uids of the pods that were not ready at some time since the verdict `Dead`. It is undefined before that verdict. */
  unready: Set<string> | undefined
  /** The uids of the pods whose mark was written. */
  readonly marked: Set<string>
  isUndone: boolean
}

export interface LossDecision {
  readonly verdict: LossVerdict
  readonly pods: readonly PodChoice[]
}

export class Losses {
  readonly #scope: MarkingScope
  readonly #losses = new Map<string, Loss>()
  readonly #sparedUntil = new Map<string, number>()
  /** The unanswered probes of calm times since the last answer. A node that has never answered has no entry. */
  readonly #unanswered = new Map<string, number>()

  constructor(scope: MarkingScope) {
    this.#scope = scope
  }

  /** Takes the present facts, and returns the losses that begin with them. */
  follow(facts: MarkingFacts, now: number): readonly Loss[] {
    const { confirmed, reported, speakers } = tallyReports(facts)
    const lost = new Map([...reported].filter(([node]) => facts.nodes.get(node)?.notReady !== true))
    for (const { node, isConfirmed } of this.#losses.values())
      if (!lost.has(node) || isConfirmed !== confirmed.has(node)) this.#losses.delete(node)
    for (const [node, until] of this.#sparedUntil) if (until <= now) this.#sparedUntil.delete(node)
    for (const node of this.#unanswered.keys()) if (!speakers.has(node) && !facts.nodes.has(node)) this.#unanswered.delete(node)
    const begun: Loss[] = []
    for (const [node, reporters] of lost) {
      const isConfirmed = confirmed.has(node)
      const loss = this.#losses.get(node) ?? {
        node,
        isConfirmed,
        reporters,
        unready: undefined,
        marked: new Set(),
        isUndone: false,
      }
      if (!this.stands(loss)) begun.push(loss)
      this.#losses.set(node, loss)
      loss.reporters = reporters
      this.#noteReadiness(loss, facts, now)
    }
    return begun
  }

  stands = (loss: Loss): boolean => this.#losses.get(loss.node) === loss

  /** Takes the result of a probe in calm times. */
  noteProbe(node: string, answer: ProbeAnswer): void {
    const before = this.#unanswered.get(node)
    if (answer !== 'silent') this.#unanswered.set(node, 0)
    else if (before !== undefined && !this.#losses.get(node)?.isConfirmed) this.#unanswered.set(node, before + 1)
  }

  #wasReachable(node: string): boolean {
    return (this.#unanswered.get(node) ?? UNREACHABLE_AFTER_PROBES) < UNREACHABLE_AFTER_PROBES
  }

  /** Returns a verdict that needs no probe. */
  findVeto(loss: Loss, facts: MarkingFacts): LossVerdict | undefined {
    const { reported, speakers } = tallyReports(facts)
    if (facts.isStale) return 'FactsStale'
    if (!loss.isConfirmed) return 'TooFewReports'
    const unexplained = [...reported.keys()].filter((node) => node === loss.node || !isLeaving(node, facts))
    if (3 * unexplained.length > speakers.size) return 'TooManyLost'
    return loss.isUndone || this.#sparedUntil.has(loss.node) ? 'MarkUndone' : undefined
  }

  /** The loss must stand after `follow` has taken these facts. */
  decide(loss: Loss, facts: MarkingFacts, tries: readonly ProbeTry[], now: number): LossDecision {
    const verdict = this.findVeto(loss, facts) ?? evaluateTries(loss, tries)
    if (verdict !== 'Dead') return { verdict, pods: [] }
    if (!this.#wasReachable(loss.node)) return { verdict: 'UnreachableBefore', pods: [] }
    loss.unready ??= new Set()
    this.#noteReadiness(loss, facts, now)
    const pods = choosePods(loss.node, new Set(tallyReports(facts).reported.keys()), facts, this.#scope)
    return { verdict, pods: pods.filter(({ pod }) => !loss.marked.has(pod.uid)) }
  }

  /** Only a living kubelet makes a pod ready. All pods of the node count, because another controller may have marked them first. */
  #noteReadiness(loss: Loss, { slices }: MarkingFacts, now: number): void {
    const { node, unready } = loss
    if (unready === undefined || loss.isUndone) return
    const ready = findPods(slices.values(), node, 'ready')
    for (const uid of findPods(slices.values(), node, 'all').keys()) if (!ready.has(uid)) unready.add(uid)
    loss.isUndone = ready.keys().some((uid) => unready.has(uid))
    if (loss.isUndone) this.#sparedUntil.set(node, now + SPARE_AFTER_UNDO_MS)
  }
}

/** A speaker whose pod is being deleted falls silent on a healthy node, so it is no sign of a larger fault. */
function isLeaving(node: string, { speakers, nodes }: MarkingFacts): boolean {
  return nodes.get(node)?.notReady !== true && speakers.values().some((pod) => pod.node === node && pod.state === 'terminating')
}

/** Reporters that accept every try prove that the controller's own network works, and that their reports are not left over. */
function evaluateTries({ node, reporters }: Loss, tries: readonly ProbeTry[]): LossVerdict {
  if (tries.some((answers) => answers.get(node) !== 'silent')) return 'NodeAnswers'
  const witnesses = reporters.filter((reporter) => tries.every((answers) => answers.get(reporter) === 'accepted'))
  return tries.length > 0 && witnesses.length >= REPORTS_NEEDED ? 'Dead' : 'ReportersUnreachable'
}

/** `confirmed` has the nodes with enough reporters. One reporter is enough for `reported`, unless it is lost and cannot withdraw its report. */
function tallyReports(facts: MarkingFacts) {
  const speakers = new Set(facts.speakers.values().map(({ node }) => node))
  const reportersOf = new Map<string, readonly string[]>()
  for (const [reporter, nodes] of facts.reports) {
    for (const node of new Set(nodes)) {
      if (speakers.has(reporter) && speakers.has(node)) reportersOf.set(node, [...(reportersOf.get(node) ?? []), reporter])
    }
  }
  const confirmed = new Map([...reportersOf].filter(([, reporters]) => reporters.length >= REPORTS_NEEDED))
  const isReported = (node: string) => confirmed.has(node) || reportersOf.get(node)?.some((reporter) => !confirmed.has(reporter))
  return { speakers, confirmed, reported: new Map([...reportersOf].filter(([node]) => isReported(node))) }
}
