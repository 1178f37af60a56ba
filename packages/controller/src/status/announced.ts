/**
 * Keeps the conditions of our Services up to date: clarion.dev/Announced (core, status/announced-condition.ts), and
 * clarion.dev/AddressAssigned if it did not come with the address (core, allocate/messages.ts). This file says which conditions are wanted,
 * and condition-writer.ts when they are written.
 */
import { type Change, type ClusterFacts, staleKinds } from '@clarion/cluster'
import {
  type AnnouncingNode,
  answers,
  assignedStep,
  type ConditionView,
  type Configuration,
  conditionStep,
  type Decision,
  type EndpointView,
  type FormerConfigOf,
  isUncovered,
  refusedWriteStep,
  type ServiceKey,
  type ServiceView,
  stoppedSpeakers,
  type WriteCondition,
} from '@clarion/core'
import { type ConditionStep, ConditionWriter, hasCurrentReports, type WriterOptions } from './condition-writer.ts'
import { type Coverages, createCoverages } from './coverages.ts'
import { createReaches } from './reaches.ts'

const OF_ALL_ROUTES: readonly Change['kind'][] = ['sessions', 'node', 'readiness']

export interface AnnouncedOptions extends WriterOptions {
  readonly lbClass: string | undefined
  /** Another program announces the addresses. */
  readonly isLeftToOthers?: () => boolean
  /** The last decision about its addresses, if there is one. */
  readonly decision: (key: ServiceKey) => Decision | undefined
  /** The server's reason, while the cluster refuses a write for the Service. */
  readonly refusedWrite?: (key: ServiceKey) => string | undefined
  /** A Service has a new reason why no node answers for it. `alone`: others of its pool are announced. */
  readonly unanswered: (said: WriteCondition, alone: boolean) => void
}

export interface AnnouncedConditions {
  changed(changes: readonly Change[]): void
  /** The decision about its addresses changed. */
  decided(key: ServiceKey): void
  /** A configuration is in force from now on. */
  use(config: Configuration, formerOf?: FormerConfigOf): void
  /** The number of Services with an address that nothing announces. */
  readonly uncovered: Coverages['uncovered']
  /** The number of Services that a speaker should announce and none does; undefined while the speakers' reports are not known. */
  silent(): number | undefined
  /** This controller leads from now on: the writes of the former leader are not known. */
  lead(): void
  stop(): void
}

/** Must be called when the cluster is synced. */
export const startAnnounced = (options: AnnouncedOptions): AnnouncedConditions => new ServiceConditions(options)

class ServiceConditions implements AnnouncedConditions {
  readonly #options: AnnouncedOptions
  readonly #facts: ClusterFacts
  readonly #reaches: ReturnType<typeof createReaches>
  readonly #coverages: Coverages
  readonly #writer: ConditionWriter
  readonly #downNodes: Set<string>
  #crashedSpeakers: ReadonlySet<string>
  #hadSpeakers: boolean
  /** Services that may get a missing annotation for backups: each once, after this controller has begun to lead. */
  #unchecked: Set<ServiceKey>

  constructor(options: AnnouncedOptions) {
    const { cluster, lbClass, isLeftToOthers } = options
    const { facts } = cluster
    this.#options = options
    this.#facts = facts
    this.#reaches = createReaches(cluster, lbClass)
    this.#coverages = createCoverages(facts.services, lbClass, this.#reaches.get, isLeftToOthers)
    this.#writer = new ConditionWriter(options, {
      findSteps: this.#findSteps,
      noteWritten: (step) => 'backsUp' in step && this.#unchecked.delete(step.service),
      reportUnannounced: this.#reportUnannounced,
    })
    this.#downNodes = new Set(facts.nodes.keys().filter(this.#isDown))
    this.#crashedSpeakers = stoppedSpeakers(facts.speakers)
    this.#hadSpeakers = facts.speakers.size > 0
    this.#unchecked = new Set(facts.services.keys())
    this.#writer.markAll()
  }

  // Changes mark Services.

  changed = (changes: readonly Change[]): void => {
    const writer = this.#writer
    if (changes.some(({ kind }) => OF_ALL_ROUTES.includes(kind)) && this.#reaches.renew()) writer.markAll()
    for (const change of changes) {
      if (change.kind === 'announced') writer.markChanged(change.key)
      else if (change.kind === 'endpoints') writer.mark(change.key)
      else if (change.kind === 'node' || change.kind === 'readiness') this.#noteReadiness(change.name)
      else if (change.kind === 'speakers') this.#noteSpeakers()
      else if (change.kind === 'sessions') this.#markDualStack()
      else if (change.kind === 'service') {
        this.#coverages.note(change.key)
        writer.mark(change.key)
      } else if (change.kind === 'health' && staleKinds(this.#options.cluster).length === 0) writer.endPause()
    }
  }

  decided = (key: ServiceKey): void => this.#writer.mark(key)

  use(config: Configuration, formerOf?: FormerConfigOf): void {
    if (this.#reaches.renew(config, formerOf)) this.#writer.markAll()
    for (const key of this.#coverages.use(config, formerOf)) this.#writer.markChanged(key)
  }

  lead(): void {
    this.#unchecked = new Set(this.#facts.services.keys())
    this.#writer.endPause()
    this.#writer.markAll()
  }

  stop(): void {
    this.#writer.stop()
  }

  #noteReadiness(node: string): void {
    if (this.#isDown(node) === this.#downNodes.has(node)) return
    if (!this.#downNodes.delete(node)) this.#downNodes.add(node)
    this.#markReportedBy(node)
  }

  #noteSpeakers(): void {
    const { speakers, services } = this.#facts
    if (this.#hadSpeakers !== speakers.size > 0) {
      this.#hadSpeakers = !this.#hadSpeakers
      for (const key of services.keys()) this.#coverages.note(key)
      this.#writer.markAll()
    }
    const [before, now] = [this.#crashedSpeakers, stoppedSpeakers(speakers)]
    this.#crashedSpeakers = now
    const changed = [...before, ...now].filter((node) => before.has(node) !== now.has(node))
    for (const node of changed) this.#markReportedBy(node)
    if (changed.length > 0 && this.#reaches.renew()) this.#writer.markAll()
  }

  #markDualStack(): void {
    for (const { key, ips } of this.#facts.services.values()) if (ips.length > 1) this.#writer.mark(key)
  }

  #markReportedBy(name: string): void {
    for (const [key, by] of this.#facts.announced) if (by.some(({ node }) => node === name)) this.#writer.markChanged(key)
  }

  // The writer and the gauges ask for the present state.

  #isDown = (node: string): boolean => this.#facts.nodes.get(node)?.notReady === true

  #findReports(key: ServiceKey): readonly AnnouncingNode[] {
    return (this.#facts.announced.get(key) ?? []).filter(({ node }) => !this.#crashedSpeakers.has(node))
  }

  /** Without a BGPPeer, only a dual-stack Service makes the controller read EndpointSlices. They are complete once the sessions are known. */
  #findSlices({ key, ips }: ServiceView): readonly EndpointView[] | undefined {
    if (ips.length < 2) return undefined
    this.#options.cluster.followSessions?.()
    return this.#facts.sessions && this.#facts.endpoints.get(key)
  }

  #findSteps = (key: ServiceKey): readonly ConditionStep[] => {
    const { lbClass, refusedWrite, decision } = this.#options
    const view = this.#facts.services.get(key)
    if (view === undefined) return []
    if (view.lacksBackup !== true) this.#unchecked.delete(key)
    const refusal = view.isLoadBalancer && view.ips.length === 0 ? refusedWrite?.(key) : undefined
    const assigned =
      refusal === undefined
        ? assignedStep(view, decision(key), lbClass, this.#unchecked.has(key))
        : refusedWriteStep(view, refusal)
    const [covered, reach] = [this.#coverages.get(key), this.#reaches.get(key)]
    const isUnknown = covered?.by === 'OnlyBGP' && reach === undefined
    const slices = covered && this.#findSlices(view)
    const announced = isUnknown
      ? undefined
      : conditionStep(view, this.#findReports(key), lbClass, covered, this.#isDown, reach, slices)
    return [assigned ?? [], announced ?? []].flat()
  }

  /** A missing announcement is reported once for each occurrence: the condition remembers it, also for the next controller. */
  #reportUnannounced = async (step: WriteCondition, before: ConditionView | undefined): Promise<void> => {
    const { service, uid, reason, message } = step
    if (isUncovered(reason) && before?.reason === reason) return // Only the advertisements in its message have changed.
    this.#options.unanswered(step, !isUncovered(reason) || (this.#coverages.get(service)?.others.length ?? 0) > 0)
    await this.#options.cluster.perform({ do: 'record-event', service, uid, type: 'Warning', reason, message })
  }

  uncovered: Coverages['uncovered'] = () => this.#coverages.uncovered()

  silent(): number | undefined {
    if (!hasCurrentReports(this.#options.cluster)) return undefined
    return this.#coverages.silent((key) => this.#findReports(key).some((report) => answers(report) && !this.#isDown(report.node)))
  }
}
