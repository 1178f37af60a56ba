import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'

const PAGE_SIZE = 500

/** An empty list of metadata has null for its items. */
const page = z.object({ metadata: z.object({ continue: z.string().default('') }), items: z.array(z.unknown()).nullable() })

/** Lists whole objects, for fields that the cluster's facts leave out. */
export async function readObjects(
  client: Pick<ApiClient, 'request'>,
  path: string,
  fieldSelector = '',
): Promise<{ readonly objects: readonly unknown[] } | { readonly failure: string }> {
  const objects: unknown[] = []
  let next = ''
  do {
    const query = new URLSearchParams({ limit: String(PAGE_SIZE), fieldSelector, continue: next })
    const answer = await client.request({ method: 'GET', path: `${path}?${query}` })
    if (!answer.ok) return { failure: answer.message }
    const { metadata, items } = page.parse(answer.body)
    objects.push(...(items ?? []))
    next = metadata.continue
  } while (next !== '')
  return { objects }
}
