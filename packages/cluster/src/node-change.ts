import { isDeepStrictEqual } from 'node:util'
import type { NodeView } from '@clarion/core'
import type { Change } from './cluster.ts'

/**
 * Classifies a Node's update. A change of readiness alone has its own kind, so that listeners can skip it: no election depends on
 * readiness, and it may change for many nodes at once in the middle of a failover.
 */
export function nodeChange(name: string, current: NodeView | undefined, before: NodeView | undefined): Change {
  const isOnlyReadiness =
    current !== undefined && before !== undefined && isDeepStrictEqual({ ...before, notReady: current.notReady }, current)
  return { kind: isOnlyReadiness ? 'readiness' : 'node', name }
}
