export * from './codec.ts'
export * from './heartbeat.ts'
export { MAX_IN_PART, MAX_REQUESTED } from './parts.ts'
