import type { SpeakerPodView } from '@clarion/core'

export const GOSSIP_PORT = 7946 // memberlist's

/** Names the gossip ports of these speakers for a message, such as "7946" or "7946 and 7947". */
export const gossipPorts = (pods: Iterable<SpeakerPodView>): string =>
  [...new Set(Array.from(pods, ({ gossipPort = GOSSIP_PORT }) => gossipPort))].join(' and ') || `${GOSSIP_PORT}`
