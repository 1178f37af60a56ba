import { at, isPlainObject, type PlainObject, textAt } from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'

const PAGE_SIZE = 500

/** The result of `readObjects`. `isCut` means that the server has more objects than the `limit`. */
export type Listed =
  | { readonly objects: readonly PlainObject[]; readonly isCut: boolean }
  | { readonly failure: string; readonly status?: number | undefined }

/** Lists whole objects in pages, for a command. The path may have a query, whose `limit` cuts the list at that many objects. */
export async function readObjects(client: Pick<ApiClient, 'request'>, path: string, fieldSelector = ''): Promise<Listed> {
  const [collection, ownQuery] = path.split('?')
  const query = new URLSearchParams(ownQuery)
  const maxObjects = Number(query.get('limit') ?? Infinity)
  if (fieldSelector !== '') query.set('fieldSelector', fieldSelector)
  const objects: PlainObject[] = []
  while (objects.length < maxObjects) {
    query.set('limit', String(Math.min(PAGE_SIZE, maxObjects - objects.length)))
    const answer = await client.request({ method: 'GET', path: `${collection}?${query}` })
    if (!answer.ok) return { failure: answer.message, status: answer.status }
    const items = at(answer.body, 'items')
    // An empty list of metadata has null for its items.
    if (items !== null && !Array.isArray(items)) return { failure: 'the answer is not a list' }
    objects.push(...(items ?? []).filter(isPlainObject))
    const continueToken = textAt(answer.body, 'metadata', 'continue')
    if (!continueToken) return { objects, isCut: false }
    query.set('continue', continueToken)
  }
  return { objects, isCut: true }
}
