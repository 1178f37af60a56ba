/** The allocator's event handler: it updates the address index with each change of the cluster, and queues the Services that it concerns. */
import type { Change } from '@clarion/cluster'
import type { ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Loop, LoopDeps } from './deps.ts'

interface AllocatorDeps extends Loop, LoopDeps {
  /** Queues Services, after the release guard has counted which IPs all Services would lose. */
  readonly evaluateAndMark: (keys: Iterable<ServiceKey>) => void
}

/** After these changes the release guard must count again, because they can take IPs from Services or confirm that. */
const GUARDED_KINDS: readonly Change['kind'][] = ['reservations', 'quotas', 'confirmed-release']

export function followChanges(deps: AllocatorDeps): (changes: readonly Change[]) => void {
  const { cluster, index, guard, losses, otherAllocator, reserving, completion, retries } = deps
  const { report, leads, mark, markAll, evaluateAndMark } = deps
  const { facts } = cluster

  const noteService = (key: ServiceKey): void => {
    otherAllocator.note(key, facts.services.get(key), leads())
    const hasFreedAddress = index.noteService(key, facts.services.get(key))
    if (hasFreedAddress) mark(index.waiting)
    losses.noteService(key)
    mark([key])
  }

  /** Queues the Services that the claim concerns, both before and after its change. */
  const noteClaim = (address: Ip): void => {
    const claim = facts.claims.get(address)
    const formerClaim = index.claimAt(address)
    mark(index.concerned(address, claim))
    const hasFreedAddress = index.noteClaim(address, claim)
    if (hasFreedAddress) mark(index.waiting)
    mark(index.concerned(address, formerClaim))
    completion.note(address)
  }

  const note = (change: Change): void => {
    switch (change.kind) {
      case 'service':
        noteService(change.key)
        break
      case 'claim':
        noteClaim(change.address)
        break
      case 'namespace':
        index.noteNamespace(change.name, facts.namespaces.get(change.name))
        break
      case 'reservations':
      case 'quotas':
        reserving.load(change.kind)
        report.counted(index)
        markAll()
        break
      case 'health':
        // All watches are current again, so the API server is back.
        if (cluster.health?.().stale.length === 0) retries.retryAllNow()
        break
      case 'faults':
        // The set of unparsable objects has changed. An address that was avoided for its unreadable claim may be usable again.
        report.faults(facts.faults)
        index.forgetHidden()
        markAll()
    }
  }

  /** Queues the Services of all changed namespaces together, because each run of the release guard visits every Service. */
  const markNamespaces = (changes: readonly Change[]) => {
    const names = new Set(changes.flatMap((change) => (change.kind === 'namespace' ? change.name : [])))
    if (names.size === 0) return
    const concerned = [...facts.services.values()].flatMap(({ namespace, key }) => (names.has(namespace) ? key : []))
    if (concerned.length > 0) evaluateAndMark(concerned) // Pools can select namespaces by their labels.
    if (index.constraints.hasQuotas) mark(index.waiting) // A namespace that leaves a quota makes room for the others in it.
  }

  /**
   * Whether another program has given a Service a new IP while no pool exists. The release guard protects every IP in that state, so it
   * must count again.
   */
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
    markNamespaces(changes)
    if (mustEvaluate) guard.evaluateLosses()
  }
}
