/** Each list of a review is refused in turn. Without a complete watch cache, the webhook must not judge an object then. */
import { KINDS } from '@clarion/kinds'
import { type ApiClient, type ConfigKind, listConfig } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { createReviewer } from './review.ts'

const namespace = 'edge'
const config = { pools: [], l2Advertisements: [], bgp: undefined }
const known = () => ({ config, claims: [], networks: undefined, reservations: new Map(), namespaces: new Map() })

/** Each list has two empty pages, and the request with the number `refused` gets the status. */
async function review(kind: ConfigKind, operation: 'CREATE' | 'DELETE', spec: object, refused = -1, status = 0) {
  let requests = 0
  const request: ApiClient['request'] = async ({ path }) =>
    requests++ === refused
      ? ({ ok: false, status, message: 'refused by the test' } as never)
      : { ok: true, body: { items: [], metadata: { continue: path.includes('continue=') ? '' : 'more' } } }
  const list = (kinds: readonly ConfigKind[]) => listConfig(kinds, { client: { request }, namespace, within: 1_000 })
  const judge = createReviewer({ namespace, list, known, clock: virtualClock() })
  const written = { apiVersion: KINDS[kind].apiVersion, kind, metadata: { name: 'new', namespace }, spec }
  const [object, oldObject] = operation === 'CREATE' ? [written] : [undefined, written]
  const verdict = await judge(kind, { uid: 'u1', kind, operation, namespace, name: 'new', object, oldObject, dryRun: false })
  return { requests, refused: verdict.refused }
}

test.each([
  ['IPAddressPool', 'CREATE', { addresses: ['192.0.2.128/25'] }],
  ['L2Advertisement', 'CREATE', {}],
  ['BGPAdvertisement', 'CREATE', {}],
  ['BGPPeer', 'CREATE', { myASN: 64_501, peerASN: 64_500, peerAddress: '192.0.2.1' }],
  ['Community', 'CREATE', {}],
  ['BFDProfile', 'DELETE', {}],
] as const)('%s, %s', async (kind, operation, spec) => {
  const { requests, refused } = await review(kind, operation, spec)
  expect([refused, requests > 1]).toEqual([undefined, true])
  for (const status of [403, 429, 500])
    for (let i = 0; i < requests; i++)
      expect((await review(kind, operation, spec, i, status)).refused).toEqual({
        code: 500,
        message: 'the existing objects could not be read, try again: refused by the test',
      })
})
