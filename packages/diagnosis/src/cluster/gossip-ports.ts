import type { SpeakerPodView } from '@clarion/core'

export const GOSSIP_PORT = 7946 // memberlist's

/** The gossip ports of these speakers, mostly one. */
export const gossipPorts = (pods: Iterable<SpeakerPodView>): string =>
  [...new Set(Array.from(pods, ({ gossipPort = GOSSIP_PORT }) => gossipPort))].join(' and ') || `${GOSSIP_PORT}`
