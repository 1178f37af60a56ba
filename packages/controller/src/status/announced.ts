/**
 * Reconciles the two conditions of our Services: clarion.dev/Announced (core, status/announced-condition.ts), and
 * clarion.dev/AddressAssigned when it changes without the IP (core, allocate/messages.ts). This file computes which conditions a Service
 * should have, and condition-writer.ts decides when they are written. To *mark* a Service is to queue it there, and a *step* is one write.
 *
 * Announced follows from the speakers' status objects (their *reports*), from the advertisements that select the Service (coverages.ts), and
 * from the BGP peers that get its routes (reaches.ts).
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
  type WriteAnnounced,
} from '@clarion/core'
import { type ConditionStep, ConditionWriter, hasCurrentReports, type WriterOptions } from './condition-writer.ts'
import { type Coverages, createCoverages } from './coverages.ts'
import { createReaches } from './reaches.ts'

/** These changes can alter which BGP peers get the route of any Service. */
const ROUTE_CHANGES: readonly Change['kind'][] = ['sessions', 'node', 'readiness']

export interface AnnouncedOptions extends WriterOptions {
  readonly lbClass: string | undefined
  /** Whether another program announces the addresses, so that Services need no advertisement. */
  readonly isLeftToOthers?: () => boolean
  /** Returns the allocator's last decision for a Service, if it has made one. */
  readonly decision: (key: ServiceKey) => Decision | undefined
  /** Returns the API server's message while it refuses a write for this Service. */
  readonly refusedWrite?: (key: ServiceKey) => string | undefined
  /** Is called with a new reason why no node announces a Service. `alone` is false if its whole pool lacks an advertisement or a peer. */
  readonly unanswered: (condition: WriteAnnounced, alone: boolean) => void
}

export interface AnnouncedConditions {
  changed(changes: readonly Change[]): void
  /** Must be called when the allocator's decision for a Service has changed. */
  decided(key: ServiceKey): void
  /** Sets the configuration that the speakers use. `formerOf` gives the earlier one of a Service whose pool an edit has removed. */
  use(config: Configuration, formerOf?: FormerConfigOf): void
  /** Lists the Services that have an address but no usable advertisement. */
  readonly uncovered: Coverages['uncovered']
  /** Lists the advertised Services that no speaker announces. Returns undefined while the speakers' reports are unknown. */
  silent(): readonly ServiceKey[] | undefined
  /** Checks all Services again. It must be called whenever the leadership begins or resumes, because no work is kept without it. */
  lead(isNewLead: boolean): void
  stop(): void
}

/** Starts the reconciler. The cluster's watch cache must be synced. */
export const startAnnounced = (options: AnnouncedOptions): AnnouncedConditions => new ServiceConditions(options)

class ServiceConditions implements AnnouncedConditions {
  readonly #options: AnnouncedOptions
  readonly #facts: ClusterFacts
  readonly #reaches: ReturnType<typeof createReaches>
  readonly #coverages: Coverages
  readonly #writer: ConditionWriter
  /** The nodes that were NotReady at the last change. This set and the next two fields only serve to notice changes. */
  readonly #downNodes: Set<string>
  #crashedSpeakers: ReadonlySet<string>
  #hadSpeakers: boolean
  /**
   * The Services whose backup annotation may still be repaired: those known when this controller became the leader. Each gets at most one
   * repair, so a program that removes the annotation wins.
   */
  #mayRepairBackup: Set<ServiceKey>

  constructor(options: AnnouncedOptions) {
    const { cluster, lbClass, isLeftToOthers } = options
    const { facts } = cluster
    this.#options = options
    this.#facts = facts
    this.#reaches = createReaches(cluster, lbClass)
    this.#coverages = createCoverages(facts.services, lbClass, this.#reaches.get, isLeftToOthers)
    this.#writer = new ConditionWriter(options, {
      findSteps: this.#findSteps,
      noteWritten: (step) => 'backsUp' in step && this.#mayRepairBackup.delete(step.service),
      reportUnannounced: this.#reportUnannounced,
    })
    this.#downNodes = new Set(facts.nodes.keys().filter(this.#isDown))
    this.#crashedSpeakers = stoppedSpeakers(facts.speakers)
    this.#hadSpeakers = facts.speakers.size > 0
    this.#mayRepairBackup = new Set(facts.services.keys())
    this.#writer.markAll()
  }

  // Marking the Services that a change concerns

  changed = (changes: readonly Change[]): void => {
    const writer = this.#writer
    if (changes.some(({ kind }) => ROUTE_CHANGES.includes(kind)) && this.#reaches.renew()) writer.markAll()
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

  lead(isNewLead: boolean): void {
    if (isNewLead) this.#mayRepairBackup = new Set(this.#facts.services.keys())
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

  /** The first speaker and the last one change what every Service shows. A crashed speaker's reports stop counting. */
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

  // Computing the wanted conditions and the gauges

  #isDown = (node: string): boolean => this.#facts.nodes.get(node)?.notReady === true

  #findReports(key: ServiceKey): readonly AnnouncingNode[] {
    return (this.#facts.announced.get(key) ?? []).filter(({ node }) => !this.#crashedSpeakers.has(node))
  }

  /**
   * Returns the EndpointSlices of a dual-stack Service, whose condition depends on its endpoints in each family. The controller starts that
   * watch only on demand, and `facts.sessions` is defined once it has synced.
   */
  #findSlices({ key, ips }: ServiceView): readonly EndpointView[] | undefined {
    if (ips.length < 2) return undefined
    this.#options.cluster.followSessions?.()
    return this.#facts.sessions && this.#facts.endpoints.get(key)
  }

  #findSteps = (key: ServiceKey): readonly ConditionStep[] => {
    const service = this.#facts.services.get(key)
    if (service === undefined) return []
    if (service.lacksBackup !== true) this.#mayRepairBackup.delete(key)
    return [this.#findAssignedStep(service) ?? [], this.#findAnnouncedStep(service) ?? []].flat()
  }

  #findAssignedStep(service: ServiceView): ConditionStep | undefined {
    const { lbClass, refusedWrite, decision } = this.#options
    const { key } = service
    const isPending = service.isLoadBalancer && service.ips.length === 0
    const refusal = isPending ? refusedWrite?.(key) : undefined
    if (refusal !== undefined) return refusedWriteStep(service, refusal)
    return assignedStep(service, decision(key), lbClass, this.#mayRepairBackup.has(key))
  }

  #findAnnouncedStep(service: ServiceView): ConditionStep | undefined {
    const { key } = service
    const coverage = this.#coverages.get(key)
    const reach = this.#reaches.get(key)
    const slices = coverage && this.#findSlices(service)
    const awaitsBgpReports = coverage?.by === 'OnlyBGP' && reach === undefined
    if (awaitsBgpReports) return undefined
    return conditionStep(service, this.#findReports(key), this.#options.lbClass, coverage, this.#isDown, reach, slices)
  }

  /** Logs and records an event when Announced was written as False. It follows that write, so no later leader repeats it. */
  #reportUnannounced = async (step: WriteAnnounced, before: ConditionView | undefined): Promise<void> => {
    const { service, uid, reason, message } = step
    if (isUncovered(reason) && before?.reason === reason) return // Only the advertisements in its message have changed.
    this.#options.unanswered(step, !isUncovered(reason) || (this.#coverages.get(service)?.others.length ?? 0) > 0)
    await this.#options.cluster.perform({ do: 'record-event', service, uid, type: 'Warning', reason, message })
  }

  uncovered: Coverages['uncovered'] = () => this.#coverages.uncovered()

  silent(): readonly ServiceKey[] | undefined {
    if (!hasCurrentReports(this.#options.cluster)) return undefined
    return this.#coverages.silent((key) => this.#findReports(key).some((report) => answers(report) && !this.#isDown(report.node)))
  }
}
