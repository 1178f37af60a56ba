/** The allocator's event handler: it passes each change of the cluster to the loop, and to the helpers that it concerns. */
import type { Change } from '@clarion/cluster'
import type { LoopContext, LoopDeps } from './deps.ts'

export function followChanges(deps: LoopContext & LoopDeps): (changes: readonly Change[]) => void {
  const { cluster, loop, losses, otherAllocator, reserving, completion, retries, report, leads } = deps
  const { facts } = cluster

  const note = (change: Change): void => {
    switch (change.kind) {
      case 'service':
        otherAllocator.note(change.key, facts.services.get(change.key), leads())
        loop.noteService(change.key)
        losses.noteService(change.key)
        break
      case 'claim':
        loop.noteClaim(change.address)
        completion.note(change.address)
        break
      case 'declines':
      case 'announced':
        loop.noteLan()
        break
      case 'namespace':
        loop.noteNamespace(change.name)
        break
      case 'reservations':
      case 'quotas':
        reserving.load(change.kind)
        report.counted(loop.index)
        break
      case 'confirmed-release':
        loop.noteConfirmation()
        break
      case 'health':
        // All watches are current again, so the API server is back.
        if (cluster.health?.().stale.length === 0) retries.retryAllNow()
        break
      case 'faults':
        // The set of unparsable objects has changed. An address that was avoided for its unreadable claim may be usable again.
        report.faults(facts.faults)
        loop.index.forgetHidden()
        loop.markAll()
    }
  }

  return (changes) => {
    for (const change of changes) note(change)
    loop.endChanges()
  }
}
