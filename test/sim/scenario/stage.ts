import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import * as manifests from '../manifests.ts'

/** A running scenario. */
export interface ScenarioStage {
  readonly sim: Simulation
  /** The requested details beyond the Services, in order. */
  readonly shown: string[][]
  /** When the step began. */
  since: number
  /** The number of events before the step. */
  eventsBefore: number
}

export interface StageOptions {
  lans: readonly string[]
  overlays: readonly string[]
  seed: number
  lbClass: string | undefined
  heartbeats: boolean
}

/** Everything runs: the controller, and a speaker on each node. */
export function openScenario(nodes: readonly string[], options: StageOptions): ScenarioStage {
  const sim = simulate({ nodes, ...options })
  for (const { name, ip } of sim.nodes.values()) sim.api.write(nodeFile(name), manifests.nodeYaml(name, ip))
  sim.startController()
  for (const name of sim.nodes.keys()) sim.startSpeaker(name)
  return { sim, shown: [], since: 0, eventsBefore: 0 }
}

export const nodeFile = (node: string) => `node-${node}.yaml`
export const serviceManifestFile = (key: string) => `service-${key.replace('/', '-')}.yaml`
export const endpointsFile = (key: string) => `endpoints-${key.replace('/', '-')}.yaml`
