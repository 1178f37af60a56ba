export * from './codec.ts'
export * from './heartbeat.ts'
export { MOST_IN_PART, MOST_REQUESTED } from './parts.ts'
