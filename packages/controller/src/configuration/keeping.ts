/**
 * Keeps the configuration in force at a place that outlives its CRDs (core, config/keep-config.ts): speakers that start without them begin
 * with it. A refused configuration is not kept, nor a new one during a blocked release.
 */

import type { Change, Cluster } from '@clarion/cluster'
import { type ConfigObjects, type KeepConfig, type KeptConfig, type ListDormantPeers, readConfig } from '@clarion/core'
import { createConfigKeeper } from '@clarion/kube'
import type { Clock } from '@clarion/program'

const GATHER_MS = 1_000 // only the last of many changes is written; by then it is known whether they release too much

export interface ConfigKeepingOptions {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly leads: () => boolean
  /** The configuration that was kept before this controller started. */
  readonly former: ConfigObjects | undefined
  readonly perform: (effect: KeepConfig | ListDormantPeers) => void
  /** The configuration for announcing changed. */
  readonly onChange: (kept: KeptConfig) => void
}

export interface ConfigKeeping {
  readonly now: KeptConfig
  changed(changes: readonly Change[]): void
  /** A mass release is blocked, or none any more. */
  releaseBlocked(now: boolean): void
  /** This controller leads from now on: the last write of the former leader is not known. */
  lead(): void
  stop(): void
}

/** Must be called when the cluster is synced. */
export function startConfigKeeping({ cluster, clock, leads, former, perform, onChange }: ConfigKeepingOptions): ConfigKeeping {
  let holds = false
  let validBgp = former?.bgp
  let hasListed = false
  let cancel: (() => void) | undefined

  const look = (changes?: readonly Change[]) => {
    listDormantPeers()
    if (!keeper.look(changes)) return
    onChange(keeper.now)
    arm()
  }

  const arm = () => {
    cancel ??= clock.after(GATHER_MS, () => {
      cancel = undefined
      write()
    })
  }

  const write = () => {
    const { objects } = keeper.now
    if (!leads() || holds || objects.pools.length === 0) return
    const read = readConfig(objects, { nodes: cluster.facts.nodes })
    if ('faults' in read) return
    if (read.bgpFaults.length === 0) validBgp = objects.bgp
    perform({ do: 'keep-config', objects: { ...objects, bgp: validBgp } })
  }

  /** After an upgrade from a version without BGP, speakers dial no peer until this list exists. */
  const listDormantPeers = () => {
    const { bgp } = cluster.facts.config
    if (hasListed || bgp === undefined || !leads()) return
    hasListed = true
    perform({ do: 'list-dormant-peers', peers: bgp.peers.map(({ name }) => name) })
  }

  const keeper = createConfigKeeper(cluster, clock, () => look())
  if (former !== undefined) keeper.begin(former)
  look()
  return {
    get now() {
      return keeper.now
    },
    changed: look,
    releaseBlocked(now) {
      holds = now
      if (!now) arm()
    },
    lead() {
      hasListed = false
      listDormantPeers()
      arm()
    },
    stop() {
      keeper.stop()
      cancel?.()
    },
  }
}
