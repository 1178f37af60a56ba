/** The gossip of nodes a and b beside plain members, which follow the reference: a name belongs to its address. */
import { type Ip, parseIp } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { createMemberlist, lanConfig, memoryNetwork, memoryTransport, virtualClock } from 'memberlist-ts'
import type { FromWorker } from '../../protocol.ts'
import { createGossip, type Gossip, type HostAddress, successor } from './gossip.ts'

function ipOf(text: string): Ip {
  const ip = parseIp(text)
  if (ip === undefined) throw new Error(`no address: ${text}`)
  return ip
}

const on = (link: string, address: string, prefixLength = 24): HostAddress => ({ link, ip: ipOf(address), prefixLength })

function stage(address = '10.0.0.1') {
  const clock = virtualClock()
  const network = memoryNetwork({ clock, random: () => 0.5 })
  const transport = memoryTransport(network)
  const reports: FromWorker[] = []
  const reachable: boolean[] = []
  const gossip: Gossip = createGossip(
    { bindAddress: ipOf(address), bindPort: 7946, config: lanConfig() },
    {
      node: 'a',
      clock,
      options: { random: () => 0.5, transport },
      report: (message) => void reports.push(message),
      onReachable: (is) => void reachable.push(is),
    },
  )
  const has = (...addresses: readonly HostAddress[]) =>
    gossip.links(['eth0', 'docker0'].map((name) => ({ name, addresses: addresses.filter(({ link }) => link === name) })))
  has(on('eth0', '10.0.0.1'))
  const pass = async (ms: number) => {
    for (let at = 0; at < ms; at += 50) {
      await new Promise(setImmediate)
      clock.advance(50)
    }
    await new Promise(setImmediate)
  }
  return {
    gossip,
    network,
    /** The addresses of this host, from now on. */
    has,
    reports,
    reachable,
    pass,
    /** Another speaker. */
    other: (name: string, address: string) =>
      createMemberlist({ name, bindAddress: address, bindPort: 7946, clock, random: () => 0.5, transport }),
    async joined(...addresses: readonly string[]) {
      const list = await gossip.open(undefined)
      const all = Promise.all(addresses.map((address) => list.join([address])))
      await pass(1_000)
      await all
      return list
    },
  }
}

const placeOf = (list: { members(): readonly { name: string; address: string }[] }, name: string) =>
  list.members().find((member) => member.name === name)?.address

describe('the contact with the members', () => {
  async function begin(lost?: 'packet' | 'stream') {
    const { gossip, joined, network, other, pass } = stage()
    await Promise.all([other('b', '10.0.0.2'), other('c', '10.0.0.3')])
    await joined('10.0.0.2', '10.0.0.3')
    const { carry } = network.lan
    network.lan.carry = (kind, ...rest) => (kind === lost ? undefined : carry(kind, ...rest))
    const watch = async (ms: number) => {
      const states = new Set<string>()
      for (let at = 0; at < ms; at += 50) states.add(await pass(50).then(gossip.contact))
      return [...states]
    }
    return { network, watch }
  }

  test('also ends if the cut comes before the first probe', async () => {
    const { gossip, network, other, pass } = stage()
    await other('b', '10.0.0.2')
    await Promise.all([(await gossip.open(undefined)).join(['10.0.0.2']), pass(100)])
    network.cut('10.0.0.1', '10.0.0.2')
    await pass(4_000)
    expect(gossip.contact()).toBe('OutOfTouch')
  })

  test('ends within 3.5 s after a cut, and is back a second after it', async () => {
    const { network, watch } = await begin()
    for (const member of ['10.0.0.2', '10.0.0.3']) network.cut('10.0.0.1', member)
    expect(await watch(3_500)).toEqual(['InTouch', 'InDoubt', 'OutOfTouch'])
    for (const member of ['10.0.0.2', '10.0.0.3']) network.heal('10.0.0.1', member)
    await watch(1_100)
    expect(await watch(1_000)).toEqual(['InTouch'])
  })

  test('outlasts the loss of one member, although no UDP passes', async () => {
    const { network, watch } = await begin('packet')
    for (const member of ['10.0.0.1', '10.0.0.2']) network.cut(member, '10.0.0.3')
    expect(await watch(10_000)).toEqual(['InTouch', 'InDoubt'])
  })

  test('is back after the loss of one member, although no TCP passes', async () => {
    const { network, watch } = await begin('stream')
    for (const member of ['10.0.0.1', '10.0.0.2']) network.cut(member, '10.0.0.3')
    expect(await watch(10_000)).toContain('InDoubt')
    expect(await watch(1_000)).toEqual(['InTouch'])
  })
})

describe('the address of this host changes', () => {
  test('every member has our new address within a second, and no address was given up', async () => {
    const { has, joined, other, pass, reachable } = stage()
    const others = [await other('b', '10.0.0.2'), await other('c', '10.0.0.3')]
    const list = await joined('10.0.0.2', '10.0.0.3')
    has(on('eth0', '10.0.0.200', 32), on('eth0', '10.0.0.51'))
    await pass(1_000)
    expect([...others, list].map((one) => placeOf(one, 'a'))).toEqual(['10.0.0.51', '10.0.0.51', '10.0.0.51'])
    expect(reachable).toEqual([])
  })

  test.each(['10.0.0.1', '10.0.0.51'])('gossip returns to the address of its flag; the pod has %s', async (pod) => {
    const { gossip, has, joined, other, pass } = stage()
    const b = await other('b', '10.0.0.2')
    gossip.setPodAddress(ipOf(pod))
    await joined('10.0.0.2')
    for (const addresses of [['10.0.0.51', '10.0.0.1'], ['10.0.0.51'], ['10.0.0.51', '10.0.0.1']]) {
      has(...addresses.map((address) => on('eth0', address)))
      await pass(1_000)
      expect(placeOf(b, 'a')).toBe(addresses.at(-1))
    }
  })

  test('it is gone: when the others take over this node lets go, and it comes back with the next address', async () => {
    const { has, joined, other, pass, reachable } = stage()
    const b = await other('b', '10.0.0.2')
    await joined('10.0.0.2')
    has()
    await pass(4_900)
    expect(reachable).toEqual([])
    await pass(1_000)
    expect(reachable).toEqual([false])
    has(on('eth0', '10.0.0.51'))
    await pass(2_000)
    expect(reachable).toEqual([false, true])
    expect(placeOf(b, 'a')).toBe('10.0.0.51')
  })

  test('a container that starts again, and knows only the former address, binds to the present one', async () => {
    const { gossip, has, joined, other, pass, reports } = stage()
    has(on('docker0', '172.17.0.1', 16), on('eth0', '10.0.0.200', 32), on('eth0', '10.0.0.51'))
    gossip.setPodAddress(ipOf('10.0.0.1'))
    const b = await other('b', '10.0.0.2')
    const former = await other('a', '10.0.0.1')
    const met = former.join(['10.0.0.2'])
    await pass(1_000)
    await Promise.all([met, former.shutdown()])
    await joined('10.0.0.2')
    expect(placeOf(b, 'a')).toBe('10.0.0.51')
    const fields = { from: '10.0.0.1', to: '10.0.0.51' }
    expect(reports).toContainEqual({ type: 'log', level: 'warn', msg: 'gossip address changed', fields })
  })

  test('no node takes over from a node that is alone', async () => {
    const { has, joined, pass, reachable } = stage()
    await joined()
    has()
    await pass(20_000)
    expect(reachable).toEqual([])
  })
})

test('bound to a wildcard it is known by the address of its pod', async () => {
  const { gossip, has, joined, other } = stage('0.0.0.0')
  has(on('docker0', '172.17.0.1', 16), on('eth0', '10.0.0.1'))
  gossip.setPodAddress(ipOf('10.0.0.1'))
  const b = await other('b', '10.0.0.2')
  await joined('10.0.0.2')
  expect(placeOf(b, 'a')).toBe('10.0.0.1')
})

test('two members with one name are reported if that lasts, but not for a member that moves', async () => {
  const { joined, other, pass } = stage()
  const b = await other('b', '10.0.0.2')
  const list = await joined('10.0.0.2')
  const conflicts: string[] = []
  list.on((event) => {
    if (event.type === 'conflict') conflicts.push(event.other.address)
  })
  const twin = await other('b', '10.0.0.3')
  const meet = async () => {
    const met = twin.join(['10.0.0.1'])
    await pass(5_000)
    await met
  }
  await meet()
  await meet()
  expect(conflicts).toEqual([])
  await meet()
  expect(conflicts).toContain('10.0.0.3')
  await Promise.all([b.shutdown(), twin.shutdown()])
})

test('stopped while a predecessor has the port, it never joins', async () => {
  const { gossip, other, pass, reports } = stage()
  const predecessor = await other('former', '10.0.0.1')
  let isOpen = false
  void gossip.open(undefined).then(() => {
    isOpen = true
  })
  await pass(1_000)
  expect(reports).toContainEqual(expect.objectContaining({ fault: 'GossipNotBound' }))
  gossip.stop()
  await predecessor.shutdown()
  await pass(5_000)
  expect([isOpen, gossip.members()]).toEqual([false, []])
  await expect(other('next', '10.0.0.1')).resolves.toBeDefined()
})

test('an address that this host never had is replaced by one of its network, on any link', () => {
  const here = [
    on('docker0', '172.17.0.1', 16),
    on('eth1', '10.0.0.200', 32),
    on('eth1', '10.0.0.51'),
    on('eth1', '2001:db8::7', 64),
  ]
  expect(successor(on('', '10.0.0.1', 0), here)?.ip).toBe('10.0.0.51')
  expect(successor(on('', '2001:db8::1', 0), here)?.ip).toBe('2001:db8::7')
  expect(successor(on('', '10.0.1.1', 0), here)).toBeUndefined()
})

test.each<[string, HostAddress, string | undefined]>([
  ['another address of its link', on('eth0', '10.9.0.7'), '10.9.0.7'],
  ['no single address', on('eth0', '10.0.0.200', 32), undefined],
  ['none of another link', on('docker0', '10.0.0.7'), undefined],
  ['none of the other family', on('eth0', '2001:db8::1', 64), undefined],
])('the successor of an address is %s', (_, here, address) =>
  expect(successor(on('eth0', '10.0.0.1'), [on('docker0', '172.17.0.1'), here])?.ip).toBe(address),
)
