/** Nodes and links that come and go. */
import { execFile } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { SYSTEM_ENV } from '@clarion/lab/machine/run'
import { createMemberlist } from '../../packages/memberlist-ts/src/index.ts'
import { gossipKey } from '../../packages/speaker/src/main/gossip-key.ts'
import { encodeMeta } from '../../packages/speaker/src/worker/gossip/meta.ts'
import { PASSING_IPS, PODS_AT, type Site } from './site.ts'

const LIFE_MS = 500
const LEAVE_WITHIN_MS = 2_000
export const LINKS_AT_ONCE = 25
/** One of so many groups of links has a card on which the speaker answers. All other links are those of pods. */
const CARD_EVERY = 4

/**
 * A node has its Node object, the pod of its speaker, and a member in gossip. It runs no speaker, because 500 starts would take most of
 * the CPU time. So it is a candidate for every address, and takes none.
 */
export async function passNode({ admin, lan, gossipSecret }: Site, number: number): Promise<void> {
  const name = `passing-${number}`
  const ip = PASSING_IPS[number % PASSING_IPS.length] ?? ''
  const labels = Object.fromEntries(SPEAKER_LABELS.split(',').map((label) => label.split('=')))
  const status = { addresses: [{ type: 'InternalIP', address: ip }], conditions: [{ type: 'Ready', status: 'True' }] }
  await admin.send('POST', '/api/v1/nodes', { metadata: { name }, status })
  const member = await createMemberlist({
    name,
    bindAddress: ip,
    bindPort: 7946,
    secretKeys: [gossipKey(gossipSecret) ?? []].flat(),
    meta: encodeMeta({ sendsHeartbeats: true, nics: [] }),
  })
  const spec = { nodeName: name, containers: [{ name: 'speaker', image: 'none' }] }
  await admin.send('POST', PODS_AT, { metadata: { name, labels }, spec })
  await admin.send('PATCH', `${PODS_AT}/${name}/status`, { status: { phase: 'Running', podIP: ip } })
  await member.join(lan.nodes.map((node) => node.ip))
  await sleep(LIFE_MS)
  await member.leave(LEAVE_WITHIN_MS)
  await member.shutdown()
  await admin.send('DELETE', `${PODS_AT}/${name}?gracePeriodSeconds=0`)
  await admin.send('DELETE', `/api/v1/nodes/${name}`)
}

/** Gives a node LINKS_AT_ONCE links with new names for a moment. Their other ends lie in the namespace of the switch. */
export async function passLinks({ lan }: Site, group: number): Promise<void> {
  const { ns } = lan.nodes[group % lan.nodes.length] ?? lan.client
  const numbers = Array.from({ length: LINKS_AT_ONCE }, (_, i) => group * LINKS_AT_ONCE + i)
  const names = numbers.map((number, i) => (i === 0 && group % CARD_EVERY === 0 ? `enp${number}` : `veth${number}`))
  const id = group + 1
  await runBatch(
    ns,
    names.map((name) => `link add ${name} group ${id} up type veth peer name p${name} netns ${lan.switchNs}`),
  )
  await runBatch(
    lan.switchNs,
    names.map((name) => `link set p${name} up`),
  )
  await sleep(LIFE_MS)
  await runBatch(ns, [`link delete group ${id}`])
}

/** Unlike `ipBatch`, it lets the Services go on meanwhile. */
async function runBatch(ns: string, lines: readonly string[]): Promise<void> {
  const running = promisify(execFile)('ip', ['-n', ns, '-batch', '-'], { env: SYSTEM_ENV, timeout: 60_000 })
  running.child.stdin?.end(`${lines.join('\n')}\n`)
  await running
}
