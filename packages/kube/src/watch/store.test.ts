import { at } from '@clarion/kinds'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { isNewer, ObjectStore } from './store.ts'

const object = (name: string, version: number, value: string, uid = name) => ({
  metadata: { name, namespace: 'x', uid, resourceVersion: String(version) },
  value,
})

function store(mayDelete?: (key: string) => boolean) {
  const views = new Map<string, unknown>()
  const faults = new Map<string, string>()
  const told: string[] = []
  const flags: unknown[] = []
  const one = new ObjectStore<unknown>({
    kind: 'Thing',
    project: (thing) => {
      const view = at(thing, 'value')
      return view === 'bad' ? { invalid: 'value: is bad' } : { view: view === 'dull' ? undefined : view }
    },
    changed: (key, view) => {
      told.push(`${key} ${view}`)
      if (view === undefined) views.delete(key)
      else views.set(key, view)
    },
    fault: (where, message) => void (message === undefined ? faults.delete(where) : faults.set(where, message)),
    emptied: (lost) => flags.push(lost),
    mayDelete,
  })
  return { one, views, faults, told, flags }
}

const list = (one: ObjectStore<unknown>, version: number, objects: readonly object[], rewound = false) => {
  one.begin(rewound)
  for (const object of objects) one.put(object, String(version))
  one.end(String(version))
}

describe('a store', () => {
  test('an equal view is no change', () => {
    const { one, told } = store()
    one.put(object('a', 1, 'v'))
    one.put(object('a', 2, 'v'))
    expect(told).toEqual(['x/a v'])
    expect(one.version('x/a')).toBe('2')
  })

  test('a known version is not read again: the watch repeats each of our own writes', () => {
    const { one, told, faults } = store()
    one.put(object('a', 3, 'v'))
    one.put(object('a', 3, 'bad'))
    expect([told, [...faults]]).toEqual([['x/a v'], []])
    list(one, 2, [object('a', 3, 'w')], true)
    expect(told).toEqual(['x/a v', 'x/a w'])
  })

  test('a list removes the objects that it does not have, and newer ones stay', () => {
    const { one, views, flags } = store()
    list(one, 5, [object('a', 1, 'v'), object('b', 2, 'v')])
    one.put(object('own', 9, 'v'))
    list(one, 8, [object('b', 2, 'v')])
    expect([...views.keys()]).toEqual(['x/b', 'x/own'])
    expect(flags).toEqual([])
  })

  test('a list ends the faults of the objects that it does not have', () => {
    const { one, faults } = store()
    list(one, 5, [object('a', 1, 'bad'), object('b', 2, 'bad')])
    list(one, 8, [object('b', 2, 'bad')])
    expect([...faults.keys()]).toEqual(['Thing x/b'])
  })

  test('an empty list is flagged until there is an object again', () => {
    const { one, views, flags } = store()
    list(one, 5, [])
    list(one, 6, [object('a', 6, 'v'), object('b', 6, 'v')])
    list(one, 7, [])
    expect(views.size).toBe(0)
    expect(flags).toEqual([{ lost: 2, rewound: false }])
    one.put(object('c', 8, 'v'))
    expect(flags[1]).toBeUndefined()
    expect(flags).toHaveLength(2)
  })

  test('a server with an older history is believed', () => {
    const { one, views, flags } = store()
    list(one, 50, [object('a', 40, 'new'), object('b', 41, 'new')])
    list(one, 7, [object('a', 3, 'old')], true)
    expect([...views]).toEqual([['x/a', 'old']])
    list(one, 6, [], true)
    expect(flags).toEqual([{ lost: 1, rewound: true }])
  })

  test('a restored server is believed too if its revision was raised, and our newer writes stay', () => {
    const { one, views } = store()
    list(one, 50, [object('a', 40, 'lost')])
    one.put(object('own', 1_060, 'later than the list'))
    list(one, 1_050, [object('a', 30, 'restored'), object('own', 45, 'before')])
    expect([...views]).toEqual([
      ['x/a', 'restored'],
      ['x/own', 'later than the list'],
    ])
    one.put(object('a', 20, 'an answer that was late'))
    expect(views.get('x/a')).toBe('restored')
  })

  test('an object that we deleted does not come back by older events, and a recreated one does', () => {
    const { one, views } = store()
    one.put(object('a', 1, 'v', 'first'))
    one.addTombstone('x/a', 'first', '2')
    one.put(object('a', 2, 'late news', 'first'))
    expect(views.size).toBe(0)
    one.put(object('a', 4, 'anew', 'second'))
    one.remove(object('a', 3, 'v', 'first'))
    expect([...views]).toEqual([['x/a', 'anew']])
    one.put(object('a', 2, 'late news', 'first'))
    expect([...views]).toEqual([['x/a', 'anew']])
  })

  test('nor if it was deleted during a look-up, until the watch reports it', async () => {
    const { one, views } = store()
    one.put(object('a', 1, 'v'))
    await one.duringLookUp(async () => one.addTombstone('x/a', 'a', '2'))
    one.put(object('a', 2, 'late news'))
    expect(views.size).toBe(0)
  })

  test('an object that was recreated before we hear that we deleted the former one stays', () => {
    const { one, views } = store()
    one.put(object('a', 1, 'v', 'first'))
    one.remove(object('a', 2, 'v', 'first'))
    one.put(object('a', 3, 'anew', 'second'))
    one.addTombstone('x/a', 'first', '1')
    expect([...views]).toEqual([['x/a', 'anew']])
  })

  test('an object that the watch deletes during a look-up stays deleted', async () => {
    const { one, views } = store()
    one.put(object('a', 1, 'v'))
    await one.duringLookUp(async () => {
      one.remove(object('a', 5, 'v'))
      one.put(object('a', 4, 'as it was when it was looked up'))
    })
    expect(views.size).toBe(0)
    one.put(object('a', 6, 'again', 'another'))
    expect(views.size).toBe(1)
  })

  test('a response updates a cached object, and brings back none that the watch or a list has removed', () => {
    const { one, views } = store()
    for (const name of ['a', 'b', 'c']) one.put(object(name, 1, 'v'))
    one.remove(object('a', 3, 'v'))
    list(one, 4, [object('c', 1, 'v')])
    one.update(object('a', 2, 'late'))
    one.update(object('b', 2, 'late'))
    one.update(object('c', 5, 'written'))
    expect([...views]).toEqual([['x/c', 'written']])
  })

  test('an object that may not go yet stays until it is dropped', () => {
    const asked: string[] = []
    const { one, views } = store((key) => {
      asked.push(key)
      return false
    })
    one.put(object('a', 1, 'v'))
    one.remove(object('a', 2, 'v'))
    list(one, 3, [])
    expect(asked).toEqual(['x/a', 'x/a'])
    expect(views.size).toBe(1)
    one.drop('x/a')
    expect(views.size).toBe(0)
  })

  test('the last valid form of an unreadable object stays, and is deleted with it', () => {
    const { one, views, faults } = store()
    one.put(object('a', 1, 'good'))
    one.put(object('a', 2, 'bad'))
    one.put({})
    expect([...views.values()]).toEqual(['good'])
    expect([...faults]).toEqual([
      ['Thing x/a', 'value: is bad'],
      ['Thing', 'an object without a name'],
    ])
    one.remove(object('a', 3, 'bad'))
    expect([...faults.keys()]).toEqual(['Thing'])
    expect(views.size).toBe(0)
  })

  test('an object without interest is removed', () => {
    const { one, views } = store()
    one.put(object('a', 1, 'v'))
    one.put(object('a', 2, 'dull'))
    expect(views.size).toBe(0)
  })

  test('for any order of versions, the newest stays', () => {
    const changes = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { minLength: 1 })
    fc.assert(
      fc.property(changes, (versions) => {
        const { one, views } = store()
        for (const version of versions) one.put(object('a', version, `v${version}`))
        expect([...views]).toEqual([['x/a', `v${Math.max(...versions)}`]])
      }),
    )
  })
})

test('compares like whole numbers, of any length', () => {
  const version = fc.bigInt({ min: 0n, max: 2n ** 64n })
  fc.assert(
    fc.property(version, version, (a, b) => {
      expect(isNewer(String(a), String(b))).toBe(a > b)
    }),
  )
})
