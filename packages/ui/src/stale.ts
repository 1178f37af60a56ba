import type { Verdict, View } from './view.ts'

/**
 * Marks a view as not live, and says why. The faults in its headline stay there, because a lack of data is no recovery. A view that
 * is marked again keeps them too.
 */
export function markAsOld(view: View, why: Pick<Verdict, 'title' | 'since' | 'more'>): View {
  const { level, title, lastKnown = level === 'bad' ? title : undefined } = view.verdict
  return { ...view, pace: 'not live', verdict: { ...why, level: lastKnown === undefined ? 'unknown' : 'bad', lastKnown } }
}
