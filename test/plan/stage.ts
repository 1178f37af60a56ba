/** The controller's real loop on a virtual clock, with manifests that a test writes as values. */

import assert from 'node:assert/strict'
import type { ClusterFacts } from '@clarion/cluster'
import type { Decision, ServiceKey } from '@clarion/core'
import { factsOf } from '@clarion/folder'
import { parseIp } from '@clarion/inet'
import type { SimAdmin } from '@clarion/lab/sim/api/admin'
import { followFacts, InstantApi } from '@clarion/lab/sim/api/instant-api'
import { type SimController, startController } from '@clarion/lab/sim/controller'
import { leash } from '@clarion/lab/sim/leash'
import { simLog } from '@clarion/lab/sim/log'
import { compareClusters } from '../../packages/cli/src/commands/plan/compare.ts'
import { overlay } from '../../packages/cli/src/commands/plan/overlay.ts'
import type { PlanReport } from '../../packages/cli/src/commands/plan/report.ts'
import { writtenFamilies } from '../../packages/cli/src/commands/plan/written-families.ts'
import { claimName } from '../../packages/kinds/src/clarion/address-claim.ts'
import type { PlainObject } from '../../packages/kinds/src/plain.ts'
import { parseYaml } from '../../packages/kinds/src/yaml/parse-yaml.ts'
import { virtualClock } from '../../packages/memberlist-ts/src/net/virtual-clock.ts'

export const NAMESPACE = 'metallb-system'
/** The controller waits this long at most, and has forgotten earlier releases afterwards. */
const SETTLED_MS = 90_000

export interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly creationTimestamp?: string }
  readonly spec: object
  readonly status?: object
  /** The spec of an AddressClaim that appears together with the manifest. */
  readonly claim?: PlainObject & { readonly address: string }
}

const kindOf =
  (apiVersion: string, kind: string, namespace?: string, defaults: object = {}) =>
  (name: string, spec: object = {}, metadata: object = {}): Manifest => ({
    apiVersion,
    kind,
    metadata: { name, ...{ namespace }, ...metadata },
    spec: { ...defaults, ...spec },
  })

export const service = kindOf('v1', 'Service', 'shop', { type: 'LoadBalancer', ports: [{ port: 80 }] })
export const namespace = kindOf('v1', 'Namespace')
export const pool = kindOf('metallb.io/v1beta1', 'IPAddressPool', NAMESPACE)
export const reservation = kindOf('clarion.dev/v1alpha1', 'AddressReservation', undefined, { mode: 'Static' })
export const quota = kindOf('clarion.dev/v1alpha1', 'AddressQuota', undefined, { scope: 'Together', namespaces: ['shop'] })

export const idOf = ({ kind, metadata }: Manifest): string => `${kind}-${metadata.name}`

export interface Stage {
  readonly admin: SimAdmin
  readonly facts: ClusterFacts
  decisions(): ReadonlyMap<ServiceKey, Decision>
  listEvents(): readonly PlainObject[]
  now(): number
  /** Applies the manifests together, and lets time pass. */
  apply(manifests: readonly Manifest[], ms?: number): Promise<void>
  remove(manifests: readonly Manifest[], ms?: number): Promise<void>
  plan(manifests: readonly Manifest[]): PlanReport
}

function writeClaim(admin: SimAdmin, spec: NonNullable<Manifest['claim']>): void {
  const name = claimName(parseIp(spec.address) ?? assert.fail(spec.address))
  admin.create('AddressClaim', name, { spec, status: { phase: 'Assigned' } })
}

export interface StageOptions {
  readonly beforeWrite?: () => void
  readonly onLog?: (line: object) => void
}

export function openStage({ beforeWrite, onLog = () => {} }: StageOptions = {}): Stage {
  const clock = virtualClock(Date.parse('2026-05-01T10:00:00Z'))
  const api = new InstantApi(clock)
  const facts = followFacts(api.server)
  const log = simLog('controller', clock.now, onLog)
  const cluster = api.openForController(clock, log)
  const perform: typeof cluster.perform = (effect, isCurrent) => {
    beforeWrite?.()
    // A Service from before the clock began stands for one that has had its IP ever since, and not for one that was pending.
    const isFirstOfOld = 'origin' in effect && effect.origin === 'first' && (facts.services.get(effect.service)?.created ?? 0) < 0
    return cluster.perform(isFirstOfOld ? { ...effect, origin: undefined } : effect, isCurrent)
  }
  let controller: SimController | undefined
  void cluster.synced.then(() => {
    controller = startController({ cluster: { ...cluster, perform }, clock: leash(clock), random: () => 0.5, log })
  })
  const ages = new Map<string, string>()
  return {
    facts,
    admin: api.admin,
    decisions: () => controller?.decisions() ?? new Map(),
    listEvents: () => api.server.all('events'),
    now: clock.now,
    async apply(manifests, ms = SETTLED_MS) {
      for (const { claim, ...manifest } of manifests) {
        if (claim !== undefined) writeClaim(api.admin, claim)
        const id = idOf(manifest)
        const creationTimestamp =
          ages.get(id) ?? manifest.metadata.creationTimestamp ?? new Date(clock.now() + ages.size).toISOString()
        ages.set(id, creationTimestamp)
        api.write(id, JSON.stringify({ ...manifest, metadata: { ...manifest.metadata, creationTimestamp } }))
      }
      await clock.pass(ms)
    },
    async remove(manifests, ms = SETTLED_MS) {
      for (const manifest of manifests) api.write(idOf(manifest), undefined)
      await clock.pass(ms)
    },
    plan(manifests) {
      const files = new Map([['edit', parseYaml(JSON.stringify({ kind: 'List', items: manifests }))]])
      const after = overlay(facts, factsOf({ files, unread: [] }, { namespace: NAMESPACE }), false, writtenFamilies(manifests))
      const options = { cluster: '', folder: 'edit', namespace: NAMESPACE, lbClass: undefined, ignoreExcludeLB: false }
      return compareClusters(facts, after, { ...options, unread: new Map(), now: clock.now() })
    },
  }
}

/** Dates the manifest a year before the virtual clock begins, so that the loss of its IP is held. */
export const established = (manifest: Manifest): Manifest => ({
  ...manifest,
  metadata: { ...manifest.metadata, creationTimestamp: '1969-01-01T00:00:00Z' },
})
