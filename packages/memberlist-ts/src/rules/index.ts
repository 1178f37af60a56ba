/**
 * The rules of SWIM with Lifeguard as in hashicorp/memberlist (PROTOCOL.md): which nodes are alive, which are probed, which messages go
 * where. One state machine on values; time comes with the events, random numbers are passed in, and nothing is sent from here.
 */
export * from './address.ts'
export { answerStreamPing } from './answer.ts'
export { type Config, lanConfig, localConfig, wanConfig } from './config.ts'
export type { Effect, MergeRefusal, NodeView, Notice, Refusal } from './effects.ts'
export { formerSelf } from './move.ts'
export * from './networks.ts'
export { isGone, type NodeRecord, type NodeState } from './node-table.ts'
export { localState } from './push-pull.ts'
export type { Random } from './random.ts'
export { latestDue, nextDue } from './schedule.ts'
export { type SwimEvent, step } from './step.ts'
export { createSwim, type RuleHooks, type Swim, type SwimOptions, viewOf } from './swim.ts'
export { ownVersions } from './versions.ts'
