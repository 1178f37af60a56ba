/**
 * The controller gives Services addresses from the operator's pools. It announces nothing: that is the speaker's job.
 *
 *     a change in the cluster → allocation/allocator.ts marks Services → core plans them → allocation/effect-runner.ts writes
 *
 * `status/` reports the results, `leader/` decides which replica may write, `webhook/` validates what operators apply, and `certificates/`
 * rotates the webhooks' certificates.
 */
export { controllerFlags } from './flags.ts'
export { type ControllerMetrics, controllerMetrics } from './metrics.ts'
export { startController } from './start-controller.ts'
