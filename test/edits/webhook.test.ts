/** The webhook asks smaller questions than a whole validation and a whole plan. After each write of the random edits, the answers must be equal. */
import { type ClusterFacts, networksIn } from '@clarion/cluster'
import { type AllDecisions, decideServices, decideUnsettled, readConfig } from '@clarion/core'
import { listsOf } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { sha256 } from '../../packages/controller/src/context.ts'
import { admit, admitUnchanged } from '../../packages/controller/src/webhook/rules/admit.ts'
import { NAMESPACE } from '../plan/stage.ts'
import { type Backend, openBackend } from './backend.ts'
import { playEdits } from './play.ts'
import type { Site } from './site.ts'

const SEEDS = process.env.CLARION_LONG ? 200 : 10

/** Returns the number of Services that do not simply keep their IPs. */
function comparePlans(facts: ClusterFacts, now: number): number {
  const read = readConfig(facts.config, { services: facts.services })
  if ('faults' in read) return 0
  const { services, claims, namespaces, reservations, quotas, nodes } = facts
  const given = { services, claims, namespaces, reservations, quotas, nodes, config: read.config, lbClass: undefined }
  const options = { now, confirmedToken: facts.confirmedRelease, hash: sha256, factsComplete: true, otherAllocatorActive: false }
  const summarize = ({ decisions, releaseHold }: Omit<AllDecisions, 'index'>) => ({
    token: releaseHold?.token,
    losing: [...decisions].filter(([key, decision]) => {
      const isHeld = decision.decision === 'Refused' && decision.refusal.why === 'MassReleaseHeld'
      return 'ips' in decision && services.get(key)?.ips.some((ip) => isHeld || !decision.ips.includes(ip))
    }),
  })
  const whole = summarize(decideServices(given, options))
  expect(summarize(decideUnsettled(given, options))).toEqual(whole)
  return whole.losing.length
}

/** Returns the number of warnings. */
function compareUnchanged(facts: ClusterFacts, now: number): number {
  const [lists, networks] = [listsOf(facts.config), networksIn(facts, undefined)]
  const stored = { objects: facts.config, read: readConfig(facts.config, networks) }
  const allocator = { facts, lbClass: undefined, namespace: NAMESPACE, hash: sha256, now }
  let warnings = 0
  for (const kind of ['IPAddressPool', 'L2Advertisement'] as const) {
    for (const [name, item] of lists[kind]) {
      const proposal = { kind, operation: 'UPDATE', namespace: NAMESPACE, name, item, old: item } as const
      const whole = admit(proposal, { namespace: NAMESPACE, lists, unreadable: [], networks, allocator })
      expect(admitUnchanged(proposal, stored)).toEqual(whole)
      warnings += whole.warnings.length
    }
  }
  return warnings
}

test('settled Services need no plan, and unchanged objects no validation', async () => {
  const seen = { losing: 0, warnings: 0 }
  const openComparingBackend = (site: Site): Backend => {
    const backend = openBackend(site)
    return {
      ...backend,
      write(write) {
        backend.write(write)
        seen.losing += comparePlans(backend.facts, backend.clock.now())
        seen.warnings += compareUnchanged(backend.facts, backend.clock.now())
      },
    }
  }
  for (let seed = 1; seed <= SEEDS; seed++) for await (const _ of playEdits(seed, openComparingBackend));
  expect(Math.min(seen.losing, seen.warnings)).toBeGreaterThan(0)
}, 1_800_000)
