import { expect, test } from '@jest/globals'
import { NodeIds } from './node-ids.ts'

function stage() {
  const used = { names: new Set<string>(), ids: new Set<string>() }
  const ids = new NodeIds(() => used)
  const passNodes = (count: number) => Array.from({ length: count }, (_, n) => ids.idOf(`passing-${n}`))
  return { used, ids, passNodes }
}

test('of a thousand replaced nodes only the latest keep their names', () => {
  const { ids, passNodes } = stage()
  const named = passNodes(1_000)
    .toReversed()
    .filter((id) => ids.nameOf(id) !== id)
  expect(named.length).toBeGreaterThan(0)
  expect(named.length).toBeLessThanOrEqual(128)
})

test('nodes in use keep their names, however many they are', () => {
  const { used, ids, passNodes } = stage()
  const names = Array.from({ length: 500 }, (_, n) => `node-${n}`)
  used.names = new Set(names)
  const heard = ids.idOf('heard')
  used.ids.add(heard)
  const all = names.map((name) => ids.idOf(name))
  passNodes(1_000)
  expect([heard, ...all].map(ids.nameOf)).toEqual(['heard', ...names])
})

test('the id of a forgotten node passes to no other node, and returns with its own', () => {
  const { ids, passNodes } = stage()
  const id = ids.idOf('old')
  expect(passNodes(1_000)).not.toContain(id)
  expect(ids.nameOf(id)).toBe(id)
  expect(ids.idOf('old')).toBe(id)
  expect(ids.nameOf(id)).toBe('old')
})

test('an id without a name converts back while it is heard, and does not take a later name with it', () => {
  const { used, ids, passNodes } = stage()
  const [heard, late] = ['heard', 'late'].map((name) => stage().ids.idOf(name)) as [string, string]
  used.ids.add(heard)
  used.names.add('late')
  expect([heard, late].map(ids.nameOf)).toEqual([heard, late])
  ids.idOf('late')
  passNodes(1_000)
  expect([ids.idOf(heard), ids.nameOf(late)]).toEqual([heard, 'late'])
})

test('a list of names can be searched by id', () => {
  const { ids } = stage()
  const among = ids.among(['n1', 'n2'])
  expect(['n2', 'n3'].map((name) => among.includes(ids.idOf(name)))).toEqual([true, false])
})
