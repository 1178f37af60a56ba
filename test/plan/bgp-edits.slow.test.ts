/** `clarion plan` against whole speakers and two routers in memory. `BGP_SEED=7` draws other edits. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Kind, PlainObject } from '@clarion/kinds'
import type { Host } from '@clarion/lab/network/topology'
import { SimApiCluster } from '@clarion/lab/sim/api/cluster'
import { expect, test } from '@jest/globals'
import type { PlanReport } from '../../packages/cli/src/commands/plan/report.ts'
import { runCommand } from '../../packages/cli/src/run.ts'
import {
  type BgpObject,
  drawStates,
  listNodes,
  listServices,
  observeChanges,
  POOL_OBJECTS,
  predictChanges,
  type RouterState,
} from './bgp-edits.ts'

const SEED = Number(process.env.BGP_SEED ?? 1)
const EDITS = process.env.CLARION_LONG ? 200 : 40
const ROUTERS = ['10.0.0.253', '10.0.0.254']
const NODES = ['n1', 'n2']
const PEER_SETTINGS = {
  myASN: [64_512, 64_512, 64_513],
  holdTime: [undefined, '30s', '9s'],
  keepaliveTime: [undefined, '2s'],
  connectTime: [undefined, '5s'],
  password: [undefined, undefined, 'one', 'two'],
  enableGracefulRestart: [undefined, true],
  dualStackAddressFamily: [undefined, true],
}
/** This covers the delay of deletions, and a new session. */
const SETTLE_MS = 12_000

const keyOf = ({ metadata }: { metadata: { name: string; namespace?: string } }) =>
  [metadata.namespace ?? [], metadata.name].flat().join('/')
const idOf = (object: BgpObject) => `${object.kind} ${keyOf(object)}`

async function plan(folder: string, cluster: readonly object[], manifests: readonly object[]): Promise<PlanReport> {
  const write = (file: string, items: readonly object[]) =>
    writeFileSync(join(folder, file), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  write('cluster/objects.json', cluster)
  write('edit.json', manifests)
  let said = ''
  const out = { write: (text: string) => (said += text) }
  await runCommand(
    ['plan', '--prune', '-o', 'json', '-f', join(folder, 'edit.json'), `--cluster=folder:${join(folder, 'cluster')}`],
    {},
    out,
    out,
  )
  return JSON.parse(said)
}

test(`the routers get the sessions and routes that plan predicts, in ${EDITS} edits of seed ${SEED}`, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-bgp-plan-'))
  mkdirSync(join(folder, 'cluster'))
  const cluster = new SimApiCluster({ seed: SEED, nodes: NODES, routers: ROUTERS })
  const { admin, clock } = cluster
  const hosts = cluster.nodes.map(({ name, ip }, i) => ({ name, ip, ip6: `2001:db8:1::${i + 1}` }) as unknown as Host)
  const apply = (objects: readonly object[]) => {
    for (const object of objects as readonly BgpObject[])
      admin.apply(object.kind as Kind, keyOf(object), object as unknown as PlainObject)
  }
  const readRouter = (address: string): RouterState => {
    const router = cluster.routers.get(address)
    const sessions = cluster.nodes.flatMap(({ name, ip }) =>
      router?.neighbor(ip).hasSession ? [[name, router.neighbor(ip).dialledAt.length]] : [],
    )
    return { prefixes: [...(router?.routes().keys() ?? [])], sessions: Object.fromEntries(sessions) }
  }
  const fixed = [...POOL_OBJECTS, ...listServices(hosts)]
  const [first = [], ...edits] = drawStates(SEED, EDITS, { routers: ROUTERS, nodes: NODES, peerSettings: PEER_SETTINGS })
  for (const [i, { name, port }] of cluster.nodes.entries()) {
    admin.patch('Node', name, { metadata: { labels: { 'kubernetes.io/hostname': name } } })
    port.change({ addresses: [...port.link.addresses, { ip: hosts[i]?.ip6 as never, prefixLength: 64 }] })
  }
  apply([...fixed, ...first])
  const speakers = cluster.nodes.map((node) => cluster.startSpeaker(node, [], false))
  const seen = new Set<string>()
  try {
    await clock.pass(SETTLE_MS)
    let present = first
    for (const [i, next] of edits.entries()) {
      const { bgp } = await plan(folder, [...listNodes(hosts), ...fixed, ...present], [...POOL_OBJECTS, ...next])
      const before = ROUTERS.map(readRouter)
      for (const gone of present) if (!next.map(idOf).includes(idOf(gone))) admin.delete(gone.kind as Kind, keyOf(gone))
      apply(next)
      await clock.pass(SETTLE_MS)
      const observed = ROUTERS.map((address, router) => observeChanges(before[router] as RouterState, readRouter(address)))
      expect({ edit: i, present, next, changes: ROUTERS.map((_, router) => predictChanges(bgp, router)) }).toEqual({
        edit: i,
        present,
        next,
        changes: observed,
      })
      for (const { added, withdrawn, sessions } of observed)
        for (const word of [added[0] && 'added', withdrawn[0] && 'withdrawn', ...sessions.map((text) => text.split(' ')[1])])
          if (word) seen.add(word)
      present = next
    }
    expect([...seen].sort()).toEqual(['Ends', 'Restarts', 'Starts', 'added', 'withdrawn'])
  } finally {
    for (const speaker of speakers) speaker.kill()
    rmSync(folder, { recursive: true })
  }
}, 600_000)
