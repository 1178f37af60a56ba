/** The gossip of three nodes that were off, and got other addresses. Kubernetes starts their containers with the former ones. */
import { type Ip, parseIp } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { lanConfig, type Memberlist, memoryNetwork, memoryTransport, virtualClock } from 'memberlist-ts'
import { peersOf } from '../../main/l2/peers.ts'
import { createGossip } from './gossip.ts'
import { createRejoin } from './rejoin.ts'

const NODES = ['a', 'b', 'c']

function ipOf(host: number): Ip {
  const ip = parseIp(`10.0.0.${host}`)
  if (ip === undefined) throw new Error(`no host: ${host}`)
  return ip
}

test.each([
  ['new ones', [11, 12, 13]],
  ['those of each other', [2, 3, 1]],
])('a cluster whose nodes have other addresses after a power cut, %s, comes together', async (_, present) => {
  const clock = virtualClock()
  const random = () => 0.5
  const transport = memoryTransport(memoryNetwork({ clock, random }))
  const former = [ipOf(1), ipOf(2), ipOf(3)]
  const pods = NODES.map((node, i) => ({
    name: node,
    node,
    ip: ipOf(present[i] ?? 0),
    formerIp: former[i],
    state: 'ready' as const,
  }))
  const speakers = former.map((bindAddress, i) => {
    const node = NODES[i] ?? ''
    const peers = peersOf(pods, [], { node, ownAddresses: [bindAddress] })
    const deps = { node, clock, options: { random, transport }, report: () => {}, onReachable: () => {} }
    const gossip = createGossip({ bindAddress, bindPort: 7946, config: lanConfig() }, deps)
    gossip.links([{ name: 'eth0', addresses: [{ ip: ipOf(present[i] ?? 0), prefixLength: 24 }] }])
    let list: Memberlist | undefined
    const rejoin = createRejoin({
      node,
      clock,
      random,
      memberlist: () => list,
      peers: () => peers.addresses,
      onOtherKey: () => {},
      onGrace: () => {},
    })
    void gossip.open(undefined).then((opened) => {
      list = opened
      rejoin.start()
    })
    return gossip
  })
  for (let ms = 0; ms < 10_000; ms += 50) {
    await new Promise(setImmediate)
    clock.advance(50)
  }
  const all = NODES.map((node, i) => `${node} ${ipOf(present[i] ?? 0)}`)
  for (const gossip of speakers)
    expect(
      gossip
        .members()
        .map(({ name, address }) => `${name} ${address}`)
        .sort(),
    ).toEqual(all)
})

test('one round dials 32 missing peers, and the next one dials the rest', async () => {
  const clock = virtualClock()
  const peers = Array.from({ length: 33 }, (_, i) => ipOf(i + 1))
  const members: { address: string }[] = []
  const list = { members: () => members, join: async ([address = '']) => members.push({ address }) } as unknown as Memberlist
  const ignored = { onOtherKey: () => {}, onGrace: () => {} }
  createRejoin({ node: 'a', clock, random: () => 0.5, memberlist: () => list, peers: () => peers, ...ignored }).start()
  await clock.pass(5_100)
  expect(members).toHaveLength(32)
  await clock.pass(5_000)
  expect(members.map(({ address }) => address).sort()).toEqual(peers.toSorted())
})
