/** Notes each change of the cluster in the allocator's index, and marks the Services that it concerns. It decides nothing. */
import type { Change } from '@clarion/cluster'
import type { ServiceKey } from '@clarion/core'
import type { Loop, LoopDeps } from './deps.ts'

interface AllocatorDeps extends Loop, LoopDeps {
  /** Marks them after the guard has judged what they all would lose. */
  readonly evaluateAndMark: (keys: Iterable<ServiceKey>) => void
}

/** These can cause or end a loss, as pools and namespaces can. */
const GUARDED_KINDS: readonly Change['kind'][] = ['reservations', 'quotas', 'confirmed-release']

export function followChanges(deps: AllocatorDeps): (changes: readonly Change[]) => void {
  const { cluster, index, guard, losses, foreign, reserving, completion, retries } = deps
  const { report, leads, mark, markAll, evaluateAndMark } = deps
  const { facts } = cluster

  const note = (change: Change): void => {
    if (change.kind === 'reservations' || change.kind === 'quotas') {
      reserving.take(change.kind)
      report.counted(index)
      markAll()
    } else if (change.kind === 'health') {
      if (cluster.health?.().stale.length === 0) retries.hurry()
    } else if (change.kind === 'faults') {
      report.faults(facts.faults)
      index.forgetHidden()
      markAll()
    } else if (change.kind === 'service') {
      foreign.note(change.key, facts.services.get(change.key), leads())
      if (index.noteService(change.key, facts.services.get(change.key))) mark(index.waiting)
      losses.noteService(change.key)
      mark([change.key])
    } else if (change.kind === 'namespace') {
      index.noteNamespace(change.name, facts.namespaces.get(change.name))
    } else if (change.kind === 'claim') {
      const now = facts.claims.get(change.address)
      const before = index.claimAt(change.address)
      mark(index.concerned(change.address, now))
      if (index.noteClaim(change.address, now)) mark(index.waiting)
      mark(index.concerned(change.address, before))
      completion.note(change.address)
    }
  }

  /** All at once: the guard looks at every Service. */
  const planNamespaces = (changes: readonly Change[]) => {
    const names = new Set(changes.flatMap((change) => (change.kind === 'namespace' ? change.name : [])))
    if (names.size === 0) return
    const concerned = [...facts.services.values()].flatMap(({ namespace, key }) => (names.has(namespace) ? key : []))
    if (concerned.length > 0) evaluateAndMark(concerned) // their labels may have selected the pools
    if (index.constraints.hasQuotas) mark(index.waiting) // a quota may leave more to other namespaces
  }

  /** Without pools the guard keeps every address, so it must know one that another program gives meanwhile. */
  const isGivenWithoutPools = (change: Change): boolean => {
    if (change.kind !== 'service' || index.pools?.size !== 0) return false
    const ips = facts.services.get(change.key)?.ips ?? []
    return ips.some((ip) => !index.concerned(ip).has(change.key))
  }

  return (changes) => {
    let mustEvaluate = false
    for (const change of changes) {
      mustEvaluate ||= GUARDED_KINDS.includes(change.kind) || isGivenWithoutPools(change)
      note(change)
    }
    planNamespaces(changes)
    if (mustEvaluate) guard.evaluateLosses()
  }
}
