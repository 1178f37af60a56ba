import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { GossipCluster } from '../testing/cluster.ts'
import { sealingOf } from '../testing/node-aead.ts'
import { Keyring } from './keyring.ts'
import { virtualClock } from './virtual-clock.ts'

const [OLD, NEW, NEWER] = [16, 24, 32].map((length) => new Uint8Array(length).fill(length)) as [
  Uint8Array,
  Uint8Array,
  Uint8Array,
]
const [OLD_ALIAS, NEW_ALIAS] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)]
const SECOND = 1_000
const MINUTE = 60 * SECOND

describe('a keyring', () => {
  const open = (...keys: readonly Uint8Array[]) => {
    const clock = virtualClock()
    const keyring = new Keyring(sealingOf({ keys }), clock)
    /** The keys of the copies of a packet. */
    const seals = (address: string) => keyring.to(address).map(({ keys: [first] }) => first)
    return { clock, keyring, seals }
  }

  test('sends to an address with the key that it used last, and offers the newest every ten seconds', () => {
    const { clock, keyring, seals } = open(OLD)
    keyring.heard('b', OLD)
    keyring.add(NEW)
    expect(seals('b')).toEqual([OLD, NEW])
    expect(seals('b')).toEqual([OLD])
    clock.advance(10 * SECOND)
    expect(seals('b')).toEqual([OLD, NEW])
    expect(keyring.behind()).toEqual(['b'])
    keyring.heard('b', NEW)
    expect([seals('b'), keyring.behind()]).toEqual([[NEW], []])
  })

  test('sends to an unheard address with each key', () => {
    const { keyring, seals } = open(OLD)
    keyring.add(NEW)
    expect(seals('b')).toEqual([NEW, OLD])
    expect(keyring.toDial('b').map(({ keys: [first] }) => first)).toEqual([NEW, OLD])
  })

  test('forgets a former key ten minutes after its replacement, and one that an address uses a day after its last message', () => {
    const { clock, keyring, seals } = open(OLD)
    keyring.add(NEW)
    keyring.heard('b', NEW)
    clock.advance(10 * MINUTE)
    expect([seals('b'), keyring.sealing.keys]).toEqual([[NEW], [NEW]])

    keyring.add(NEWER)
    clock.advance(11 * MINUTE)
    expect(seals('b')).toEqual([NEW, NEWER])
    clock.advance(24 * 60 * MINUTE)
    expect([seals('b'), keyring.sealing.keys, keyring.behind()]).toEqual([[NEWER], [NEWER], []])
  })

  test('takes a key that comes back as the newest', () => {
    const { keyring } = open(OLD)
    keyring.add(NEW)
    keyring.add(OLD)
    expect(keyring.sealing.keys).toEqual([OLD, NEW])
  })

  test('has eight keys at most', () => {
    const { keyring } = open(OLD)
    for (let i = 0; i < 20; i++) keyring.add(new Uint8Array(16).fill(100 + i))
    expect(keyring.sealing.keys.map(([first]) => first)).toEqual([119, 118, 117, 116, 115, 114, 113, 112])
  })

  test('keeps an alias as long as its key, and sends with it only while a member uses it', () => {
    const { clock, keyring, seals } = open(OLD)
    keyring.add(OLD, [OLD_ALIAS])
    clock.advance(100 * 24 * 60 * MINUTE)
    expect(seals('unheard')).toEqual([OLD])
    keyring.heard('b', OLD_ALIAS)
    expect([seals('b'), seals('b'), keyring.behind()]).toEqual([[OLD_ALIAS, OLD], [OLD_ALIAS], []])
    expect(seals('unheard')).toEqual([OLD, OLD_ALIAS])
    clock.advance(MINUTE)
    expect(seals('unheard')).toEqual([OLD])
  })

  test('replaces an alias together with its key', () => {
    const { clock, keyring, seals } = open(OLD)
    keyring.add(OLD, [OLD_ALIAS])
    keyring.add(NEW, [NEW_ALIAS])
    expect(keyring.sealing.keys).toEqual([NEW, NEW_ALIAS, OLD, OLD_ALIAS])
    clock.advance(10 * MINUTE)
    expect([seals('b'), keyring.sealing.keys]).toEqual([[NEW], [NEW, NEW_ALIAS]])
  })

  test('removes an alias that is in use, and never the newest key', () => {
    const { keyring, seals } = open(OLD)
    keyring.add(NEW, [NEW_ALIAS])
    keyring.heard('b', NEW_ALIAS)
    for (const key of [NEW_ALIAS, NEW]) keyring.remove(key.slice())
    expect(keyring.sealing.keys).toEqual([NEW, OLD])
    expect(seals('b')).toEqual([NEW, OLD])
  })

  test('without a key stays without one', () => {
    const { keyring, seals } = open()
    keyring.add(NEW)
    expect([keyring.sealing.keys, seals('b')]).toEqual([[], [undefined]])
  })
})

describe('a cluster whose key is replaced', () => {
  let cluster: GossipCluster
  afterEach(() => cluster.end())

  const start = async (keys: Readonly<Record<string, Uint8Array>>) => {
    cluster = new GossipCluster()
    for (const [name, key] of Object.entries(keys)) await cluster.add(name, { secretKeys: [key] })
    for (const name of Object.keys(keys).slice(1)) await cluster.join(name, 'a')
  }
  const losses = () => cluster.told.filter(({ what }) => what.startsWith('leave'))

  test('keeps its members, whenever each of them gets the key, and all use the new one in the end', async () => {
    await start({ a: OLD, b: OLD, c: OLD, d: OLD })
    for (const name of ['a', 'c', 'b', 'd']) {
      cluster.get(name).addKey(NEW)
      cluster.clock.advance(15 * SECOND)
    }
    cluster.clock.advance(MINUTE)
    expect(losses()).toEqual([])
    expect([...cluster.nodes.values()].flatMap((node) => node.behind())).toEqual([])
  })

  test('keeps a member that has only the former key, and names it', async () => {
    await start({ a: OLD, b: OLD, c: OLD })
    for (const name of ['a', 'b']) cluster.get(name).addKey(NEW)
    cluster.clock.advance(20 * MINUTE)
    expect(losses()).toEqual([])
    expect([cluster.get('a').behind(), cluster.get('b').behind()]).toEqual([[cluster.address('c')], [cluster.address('c')]])
  })

  test('accepts a member that starts with only the new key, as long as one member has both', async () => {
    await start({ a: OLD, b: OLD })
    for (const name of ['a', 'b']) cluster.get(name).addKey(NEW)
    await cluster.add('c', { secretKeys: [NEW] })
    expect(await cluster.join('c', 'b')).toBe(1)
    cluster.clock.advance(MINUTE)
    expect(cluster.views).toEqual({ a: 'abc', b: 'abc', c: 'abc' })
  })

  test('answers a node that has only the former key with that key', async () => {
    await start({ a: OLD })
    cluster.get('a').addKey(NEW)
    await cluster.add('b', { secretKeys: [OLD] })
    expect(await cluster.join('b', 'a')).toBe(1)
  })

  test('refuses a node without any of its keys, which learns the reason', async () => {
    await start({ a: OLD })
    await cluster.add('b', { secretKeys: [NEW] })
    await expect(cluster.join('b', 'a')).rejects.toThrow('gossip-no-key-opens')
  })
})

describe('a cluster with members that have only an alias', () => {
  let cluster: GossipCluster
  let drops: string[]
  beforeEach(() => {
    cluster = new GossipCluster()
    drops = []
  })
  afterEach(() => cluster.end())

  const addWithBoth = async (name: string) => {
    await cluster.add(name, { secretKeys: [OLD] })
    cluster.get(name).addKey(OLD, [OLD_ALIAS])
  }
  const addWithOne = (name: string, key: Uint8Array) =>
    cluster.add(name, { secretKeys: [key], onDrop: (word) => drops.push(word) })
  const losses = () => cluster.told.filter(({ what }) => what.startsWith('leave'))

  test.each([
    ['a', 'x'],
    ['x', 'a'],
  ])('stays whole when %s joins %s, also among members that never dialled each other', async (dialler, dialled) => {
    for (const name of ['a', 'b']) await addWithBoth(name)
    for (const name of ['x', 'y']) await addWithOne(name, OLD_ALIAS)
    await cluster.join('b', 'a')
    await cluster.join('y', 'x')
    expect(await cluster.join(dialler, dialled)).toBe(1)
    cluster.clock.advance(20 * MINUTE)
    expect([cluster.views, losses()]).toEqual([{ a: 'abxy', b: 'abxy', x: 'abxy', y: 'abxy' }, []])
    expect(cluster.get('a').behind()).toEqual([])
  })

  test('sends no alias to a member with only the key, while no member uses one', async () => {
    for (const name of ['a', 'b']) await addWithBoth(name)
    await addWithOne('c', OLD)
    for (const name of ['b', 'c']) await cluster.join(name, 'a')
    cluster.clock.advance(5 * MINUTE)
    expect([cluster.views, drops]).toEqual([{ a: 'abc', b: 'abc', c: 'abc' }, []])
  })

  test('members with both change from the alias to the key', async () => {
    await addWithBoth('a')
    await addWithOne('b', OLD_ALIAS)
    await cluster.join('b', 'a')
    cluster.clock.advance(MINUTE)
    cluster.get('b').addKey(OLD, [OLD_ALIAS])
    cluster.clock.advance(MINUTE)
    for (const name of ['a', 'b']) cluster.get(name).addKey(OLD) // From now on, the user of an alias is behind.
    expect([cluster.get('a').behind(), cluster.get('b').behind(), losses()]).toEqual([[], [], []])
  })

  test('keeps them while the key is replaced, names them, and accepts the new alias', async () => {
    await addWithBoth('a')
    await addWithOne('x', OLD_ALIAS)
    await cluster.join('a', 'x')
    cluster.get('a').addKey(NEW, [NEW_ALIAS])
    cluster.clock.advance(20 * MINUTE)
    expect([losses(), cluster.get('a').behind()]).toEqual([[], [cluster.address('x')]])
    await addWithOne('y', NEW_ALIAS)
    expect(await cluster.join('y', 'a')).toBe(1)
  })

  test('refuses an alias of a wrong length', async () => {
    await addWithBoth('a')
    expect(() => cluster.get('a').addKey(NEW, [new Uint8Array(5)])).toThrow(RangeError)
  })
})
