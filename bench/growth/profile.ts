/** Summarizes a CPU profile: the share of each of our functions, with all that it calls. */
import { readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'

const MAX_FUNCTIONS = 20

export function summarizeProfile(file: string): string {
  const { nodes }: Profiler.Profile = JSON.parse(readFileSync(file, 'utf8'))
  const byId = new Map(nodes.map((node) => [node.id, node]))
  const samplesOf = new Map<string, number>()
  /** Returns the samples of a node and of its callees. A recursive function counts only in its outermost call. */
  const count = (node: Profiler.ProfileNode | undefined, callers: readonly string[]): number => {
    if (node === undefined || node.callFrame.functionName === '(idle)') return 0
    const { functionName: name, url } = node.callFrame
    const samples = (node.children ?? []).reduce((sum, id) => sum + count(byId.get(id), [...callers, name]), node.hitCount ?? 0)
    const isListed = name === '(garbage collector)' || (name !== '' && url.endsWith('.mjs'))
    if (isListed && !callers.includes(name)) samplesOf.set(name, (samplesOf.get(name) ?? 0) + samples)
    return samples
  }
  const total = count(nodes[0], [])
  const largest = [...samplesOf].sort(([, a], [, b]) => b - a).slice(0, MAX_FUNCTIONS)
  return largest.map(([name, samples]) => `${((100 * samples) / total).toFixed(0).padStart(4)}% ${name}`).join('\n')
}
