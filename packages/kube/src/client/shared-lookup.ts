/**
 * Lets connection attempts share their DNS lookups. Node runs two lookups at a time, and cancels none. If the first name server
 * is dead, each takes five seconds, so one lookup per attempt would build a queue that never drains. Instead, everyone who waits
 * for a name gets the next answer. Nothing is cached.
 */
import { lookup } from 'node:dns'
import type { LookupFunction } from 'node:net'

/** The second look-up overtakes a first one whose packet was lost. */
const MAX_LOOKUPS_PER_NAME = 2

interface PendingQuery {
  running: number
  readonly waiting: Parameters<LookupFunction>[2][]
}

export function shareLookups(lookUp: LookupFunction): LookupFunction {
  const queries = new Map<string, PendingQuery>()
  return (host, options, onAnswer) => {
    const key = JSON.stringify([host, options])
    const query = queries.get(key) ?? { running: 0, waiting: [] }
    queries.set(key, query)
    query.waiting.push(onAnswer)
    if (query.running === MAX_LOOKUPS_PER_NAME) return
    query.running++
    lookUp(host, options, (...answer) => {
      if (--query.running === 0) queries.delete(key)
      for (const waiter of query.waiting.splice(0)) waiter(...answer)
    })
  }
}

export const sharedLookup: LookupFunction = shareLookups(lookup)
