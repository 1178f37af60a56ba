/** Draws edits of the BGP objects, and compares what `clarion plan` predicts for each with what the routers then have. */
import assert from 'node:assert/strict'
import { metallbObject, nodeObjects, serviceObjects } from '@clarion/lab/bgp/objects'
import type { Host } from '@clarion/lab/network/topology'
import fc from 'fast-check'
import type { BgpChanges } from '../../packages/cli/src/commands/plan/report.ts'

export type BgpObject = ReturnType<typeof metallbObject>

const POOLS = { a: ['203.0.113.0/27'], b: ['203.0.113.32/27', '2001:db8:f::/112'] }
export const POOL_OBJECTS = Object.entries(POOLS).map(([name, addresses]) => metallbObject('IPAddressPool', name, { addresses }))

/** Two Services share an aggregate, one has both families, and one is Local on the first node. */
export function listServices(nodes: readonly Host[]): readonly object[] {
  return [
    ...serviceObjects('web', ['203.0.113.1'], nodes),
    ...serviceObjects('api', ['203.0.113.2'], nodes),
    ...serviceObjects('dns', ['203.0.113.33', '2001:db8:f::53'], nodes),
    ...serviceObjects('ingress', ['203.0.113.50'], nodes.slice(0, 1), { externalTrafficPolicy: 'Local' }),
  ]
}

export const listNodes = (nodes: readonly Host[]): readonly object[] => nodes.flatMap((node) => nodeObjects(node))

const often = <T>(usual: T, ...rare: readonly T[]) => fc.constantFrom(usual, usual, ...rare)

/**
 * Draws states of the BGP objects, of which each differs from the last in a few fields. Every state has a peer and an advertisement,
 * because the last ones of their kinds go only after a delay. `peerSettings` are the values that the routers accept.
 */
export function drawStates(
  seed: number,
  count: number,
  {
    routers,
    nodes,
    peerSettings,
  }: { routers: readonly string[]; nodes: readonly string[]; peerSettings: Readonly<Record<string, readonly unknown[]>> },
): readonly (readonly BgpObject[])[] {
  const onNodes = often<readonly object[]>([], ...nodes.map((node) => [{ matchLabels: { 'kubernetes.io/hostname': node } }]))
  const genes: Record<string, fc.Arbitrary<unknown>> = {}
  for (const i of routers.keys()) {
    genes[`peer${i}.name`] = fc.constantFrom(`tor-${i}`, `rack-${i}`, ...(i === 0 ? [] : [undefined]))
    genes[`peer${i}.nodeSelectors`] = onNodes
    for (const [field, values] of Object.entries(peerSettings)) genes[`peer${i}.${field}`] = fc.constantFrom(...values)
  }
  for (const i of [0, 1]) {
    genes[`advertisement${i}.name`] = i === 0 ? fc.constant('first') : often('second', undefined)
    genes[`advertisement${i}.ipAddressPools`] = often<readonly string[]>([], ['a'], ['b'])
    genes[`advertisement${i}.nodeSelectors`] = onNodes
    genes[`advertisement${i}.aggregationLength`] = often(32, 28)
    genes[`advertisement${i}.communities`] = often<readonly string[]>([], ['64512:1'])
    genes[`advertisement${i}.peers`] = often<readonly number[]>([], ...routers.map((_, router) => [router]))
  }
  const anyEdit = fc.tuple(fc.record(genes), fc.subarray(Object.keys(genes), { minLength: 1, maxLength: 4 }))
  let state: Record<string, unknown> | undefined
  return fc.sample(anyEdit, { seed, numRuns: count + 1, unbiased: true }).map(([drawn, changed]) => {
    state = { ...(state ?? drawn), ...Object.fromEntries(changed.map((gene) => [gene, drawn[gene]])) }
    return toObjects(state, routers)
  })
}

function toObjects(state: Readonly<Record<string, unknown>>, routers: readonly string[]): readonly BgpObject[] {
  const fieldsOf = (object: string) =>
    Object.fromEntries(
      Object.entries(state).flatMap(([gene, value]) => (gene.startsWith(`${object}.`) ? [[gene.split('.')[1], value]] : [])),
    )
  const peers = routers.flatMap((peerAddress, i) => {
    const { name, ...spec } = fieldsOf(`peer${i}`)
    return name === undefined ? [] : metallbObject('BGPPeer', name, { myASN: 64_512, peerASN: 64_500, peerAddress, ...spec })
  })
  const advertisements = [0, 1].flatMap((i) => {
    const { name, peers: chosen, ...spec } = fieldsOf(`advertisement${i}`)
    const names = chosen.map((router: number) => state[`peer${router}.name`] ?? 'gone')
    return name === undefined ? [] : metallbObject('BGPAdvertisement', name, { ...spec, peers: names })
  })
  return JSON.parse(JSON.stringify([...peers, ...advertisements]))
}

/** What one router shows. */
export interface RouterState {
  readonly prefixes: readonly string[]
  /** A value for each node with a session, which changes if the session starts again. */
  readonly sessions: Readonly<Record<string, unknown>>
}

/** The changes of one router, in a form that both the prediction and the observation can take. */
export interface RouterChanges {
  readonly added: readonly string[]
  readonly withdrawn: readonly string[]
  readonly sessions: readonly string[]
}

export function observeChanges(before: RouterState, after: RouterState): RouterChanges {
  const sessions = Object.keys({ ...before.sessions, ...after.sessions }).flatMap((node) => {
    const [was, is] = [before.sessions[node], after.sessions[node]]
    if (was === is) return []
    if (was === undefined) return `${node} Starts`
    return `${node} ${is === undefined ? 'Ends' : 'Restarts'}`
  })
  const added = after.prefixes.filter((prefix) => !before.prefixes.includes(prefix)).sort()
  const withdrawn = before.prefixes.filter((prefix) => !after.prefixes.includes(prefix)).sort()
  return { added, withdrawn, sessions: sessions.sort() }
}

/** Picks the prediction for the router with this index, whose peers' names end with it. */
export function predictChanges(bgp: BgpChanges | undefined, router: number): RouterChanges {
  assert.ok(bgp !== undefined, 'the plan compares BGP')
  const isOfRouter = (peer: string) => peer.endsWith(`-${router}`)
  const { added = [], withdrawn = [] } = bgp.routes.find(({ peers }) => peers.some(isOfRouter)) ?? {}
  const sessions = bgp.sessions.flatMap(({ peer, nodes, change }) =>
    isOfRouter(peer) ? nodes.map((node) => `${node} ${change}`) : [],
  )
  return { added, withdrawn, sessions: sessions.sort() }
}
