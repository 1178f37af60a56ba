/** A cluster as the allocator sees it: fed synchronously, read back. It records facts and effects, and imitates nothing. */

import type { Change, Cluster, ClusterFacts, ObjectFault } from '@clarion/cluster'
import { DONE } from '@clarion/cluster'
import type {
  ClaimView,
  ConfigObjects,
  Effect,
  Labels,
  NodeView,
  Outcome,
  QuotaView,
  ReservationView,
  ServiceKey,
  ServiceView,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { ip } from '../../../inet/src/testing/addresses.ts'

export interface FakeCluster extends Cluster {
  readonly facts: ClusterFacts & {
    services: Map<ServiceKey, ServiceView>
    nodes: Map<string, NodeView>
    claims: Map<Ip, ClaimView>
    reservations: Map<string, ReservationView>
    quotas: Map<string, QuotaView>
    namespaces: Map<string, Labels>
    config: ConfigObjects
  }
  /** The effects in order, as `do` and address or Service, without events. */
  readonly asked: string[]
  /** Answers the next effects; all others are done, and change nothing. */
  answer: (effect: Effect) => Outcome
  setFaults(faults: readonly ObjectFault[]): void
  tell(...changes: readonly Change[]): void
}

export function fakeCluster(pools: readonly string[]): FakeCluster {
  let faults: readonly ObjectFault[] = []
  const listeners = new Set<(changes: readonly Change[]) => void>()
  const tell = (...changes: readonly Change[]) => {
    for (const listener of [...listeners]) listener(changes)
  }
  const asked: string[] = []
  const cluster: FakeCluster = {
    facts: {
      services: new Map(),
      endpoints: new Map(),
      nodes: new Map(),
      claims: new Map(),
      reservations: new Map(),
      quotas: new Map(),
      speakers: new Map(),
      namespaces: new Map([['shop', new Map()]]),
      announced: new Map(),
      config: poolsOf(pools),
      gossipSecret: undefined,
      get complete() {
        return faults.length === 0
      },
      get faults() {
        return faults
      },
    },
    asked,
    answer: () => DONE,
    synced: Promise.resolve(),
    onChange(listener) {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    async perform(effect) {
      if (effect.do !== 'record-event') asked.push(said(effect))
      return cluster.answer(effect)
    },
    async close() {},
    setFaults(now) {
      faults = now
      tell({ kind: 'faults' })
    },
    tell,
  }
  return cluster
}

/** Pools p0, p1, … of one entry each. */
export const poolsOf = (entries: readonly string[]): ConfigObjects => ({
  pools: entries.map((entry, i) => ({
    name: `p${i}`,
    labels: new Map(),
    spec: { addresses: [entry], autoAssign: true, avoidBuggyIPs: false },
  })),
  l2Advertisements: [],
  bgp: undefined,
})

export function service(name: string, more: Partial<ServiceView> = {}): ServiceView {
  return {
    key: `shop/${name}`,
    namespace: 'shop',
    name,
    uid: `uid-${name}`,
    resourceVersion: '1',
    created: 0,
    labels: new Map(),
    isLoadBalancer: true,
    loadBalancerClass: undefined,
    clusterFamilies: ['ipv4'],
    familyPolicy: 'SingleStack',
    primaryFamily: 'ipv4',
    ips: [],
    unreadableIps: [],
    allocatedFromPool: undefined,
    request: { ips: [], fault: undefined, pool: undefined, reservation: undefined },
    onlyLocalEndpoints: false,
    ports: ['TCP/80'],
    sharingKey: '',
    backendKey: '',
    deprecatedAnnotations: [],
    assignedCondition: undefined,
    announcedCondition: undefined,
    ...more,
  }
}

export const claim = (address: string, { key, uid }: ServiceView): ClaimView => ({
  address: ip(address),
  pool: 'p0',
  sharing: undefined,
  holders: [{ service: key, uid, ports: [] }],
  phase: 'Assigned',
  cooldown: undefined,
  uid: `claim-${address}`,
  resourceVersion: '1',
})

function said(effect: Effect): string {
  if ('ips' in effect) return `${effect.do} ${effect.service} ${effect.ips.join()}`.trim()
  return 'address' in effect ? `${effect.do} ${effect.address}` : effect.do
}
