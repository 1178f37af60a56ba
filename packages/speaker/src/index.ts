/**
 * The speaker decides for its node which addresses it could announce, agrees with its peers on one answering node, and answers. It gives no
 * addresses: that is the controller's job. The exports also run on other sockets, clocks and clusters, for simulations and tests.
 */

export { gossipKey } from './main/gossip-key.ts'
export { type SpeakerMetrics, speakerMetrics } from './main/metrics.ts'
export { type Speaker, startSpeaker } from './start-speaker.ts'
export { type FastWorker, startFastWorker, type WorkerDeps } from './worker/fast-worker.ts'
