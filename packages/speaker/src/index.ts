/**
 * The speaker runs on each node and announces the IPs that the controller has assigned. It works out which IPs its node could announce,
 * agrees with the other speakers on one owner for each, and answers. The exports take their sockets, clock and cluster as arguments, so
 * simulations and tests can run them too.
 */

export { gossipKey } from './main/gossip-key.ts'
export { type SpeakerMetrics, speakerMetrics } from './main/metrics.ts'
export { type Speaker, startSpeaker } from './start-speaker.ts'
export { type FastWorker, startFastWorker, type WorkerDeps } from './worker/fast-worker.ts'
