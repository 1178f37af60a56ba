/**
 * Finds all troubles of an installation, causes before their consequences. Each step gets the troubles of the steps before it.
 *
 *     pods on dead nodes → controller → speakers' key, pods and links → gossip → heartbeats → configuration → BGP sessions → Services
 *
 * A default-deny policy keeps the controller from the API server, for example. So it makes no gossip key, the speakers wait, and no Service
 * gets an address. The result is `no-leader` and `gossip-key`. Gossip is not checked, and the trouble of each Service follows `no-leader`.
 */

import type { Evidence } from '../evidence/evidence.ts'
import { findConfigurationTroubles } from './configuration-troubles.ts'
import { findControllerTroubles, findOtherAllocator } from './controller-troubles.ts'
import { findGossipTroubles, findHeartbeatTroubles } from './gossip-troubles.ts'
import { findLostPods } from './lost-pods.ts'
import { findAddressTroubles, findServiceTroubles } from './service-troubles.ts'
import { findSessionTroubles } from './session-troubles.ts'
import { findSpeakerTroubles } from './speaker-troubles.ts'
import { CHAIN, type Trouble } from './trouble.ts'

const STEPS: readonly ((evidence: Evidence, found: readonly Trouble[]) => readonly Trouble[])[] = [
  findLostPods,
  findControllerTroubles,
  findOtherAllocator,
  findSpeakerTroubles,
  findGossipTroubles,
  findHeartbeatTroubles,
  findConfigurationTroubles,
  findSessionTroubles,
  findServiceTroubles,
  findAddressTroubles,
]

export function findTroubles(evidence: Evidence): readonly Trouble[] {
  let found: readonly Trouble[] = []
  for (const step of STEPS) found = found.concat(step(evidence, found))
  return found.toSorted((a, b) => CHAIN.indexOf(a.kind) - CHAIN.indexOf(b.kind))
}
