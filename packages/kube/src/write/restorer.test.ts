import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { Follower } from '../watch/watch-named.ts'
import { Restorer } from './restorer.ts'

const object = (name: string, version: number) => ({ metadata: { name, uid: `uid-${version}`, resourceVersion: `${version}` } })

test('only objects that others have deleted are restored, whether the list or the watch shows it', async () => {
  const clock = virtualClock()
  const [stays, deleted, unwanted] = [object('stays', 2), object('deleted', 3), object('unwanted', 4)]
  const watch = Promise.withResolvers<(text: string) => void>()
  const restorer = new Restorer(
    {
      clock,
      random: () => 0,
      client: {
        request: async () => ({ ok: true, body: { metadata: { resourceVersion: '7' }, items: [stays, deleted, unwanted] } }),
        watch: ({ line }) => new Promise(() => watch.resolve(line)),
      },
    },
    { path: '/reports', query: {} },
  )
  const restored: string[] = []
  for (const kept of [stays, deleted, unwanted, object('unlisted', 5), object('newer-than-list', 8)])
    restorer.keep(kept.metadata.name, kept, () => restored.push(kept.metadata.name))
  const sendLine = await watch.promise
  const replaced = object('stays', 1)
  for (const gone of [replaced, deleted, unwanted]) sendLine(JSON.stringify({ type: 'DELETED', object: gone }))
  restorer.forget('unwanted')
  clock.advance(60_000)
  expect(restored).toEqual(['unlisted', 'deleted'])
})

test('a status that somebody has overwritten is restored, and the steps of our own writes are not', async () => {
  const clock = virtualClock()
  const watch = Promise.withResolvers<(text: string) => void>()
  const client: Follower['client'] = {
    request: async () => ({ ok: true, body: { metadata: { resourceVersion: '1' }, items: [] } }),
    watch: ({ line }) => new Promise(() => watch.resolve(line)),
  }
  const restorer = new Restorer({ clock, random: () => 0, client }, { path: '/reports', query: {} })
  const restored: string[] = []
  const keep = (name: string, version: number, status: string) =>
    restorer.keep(name, { ...object(name, version), status }, () => restored.push(name))
  for (const name of ['overwritten', 'late-event', 'early-event', 'labelled']) keep(name, 5, 'ours')
  const sendLine = await watch.promise
  const modify = (name: string, version: number, status: string) =>
    sendLine(JSON.stringify({ type: 'MODIFIED', object: { ...object(name, version), status } }))
  modify('late-event', 4, 'ours before')
  modify('overwritten', 6, 'theirs')
  modify('labelled', 7, 'ours')
  modify('early-event', 8, 'ours next')
  keep('early-event', 8, 'ours next')
  clock.advance(60_000)
  expect(restored).toEqual(['overwritten'])
})

test.each([
  [true, ['undone']],
  [false, []],
])('a write that a restore of etcd has undone is repeated if the program leads: %s', async (leads, expected) => {
  const clock = virtualClock()
  const at = (name: string, version: number) => ({
    metadata: { name, uid: name, resourceVersion: `${version}` },
    status: version,
  })
  const items = [at('undone', 3), at('intact', 4), at('written-since', 5)]
  const client: Follower['client'] = {
    request: async () => ({ ok: true, body: { metadata: { resourceVersion: '1000' }, items } }),
    watch: () => new Promise(() => {}),
  }
  const restorer = new Restorer({ clock, random: () => 0, client }, { path: '/reports', query: {} }, undefined, () => leads)
  const restored: string[] = []
  for (const kept of [at('undone', 9), at('intact', 4), at('written-since', 1_001)])
    restorer.keep(kept.metadata.name, kept, () => restored.push(kept.metadata.name))
  await clock.pass(60_000)
  expect(restored).toEqual(expected)
})

test('a late answer about a deleted object does not cancel its restore, but a new object does', async () => {
  const clock = virtualClock()
  const watch = Promise.withResolvers<(text: string) => void>()
  const client: Follower['client'] = {
    request: async () => ({ ok: true, body: { metadata: { resourceVersion: '1' }, items: [] } }),
    watch: ({ line }) => new Promise(() => watch.resolve(line)),
  }
  const restorer = new Restorer({ clock, random: () => 0, client }, { path: '/reports', query: {} })
  const restored: string[] = []
  const keep = (name: string, version: number) => restorer.keep(name, object(name, version), () => restored.push(name))
  for (const name of ['late', 'recreated']) keep(name, 5)
  const sendLine = await watch.promise
  for (const name of ['late', 'recreated']) sendLine(JSON.stringify({ type: 'DELETED', object: object(name, 5) }))
  keep('late', 5)
  keep('recreated', 6)
  clock.advance(60_000)
  expect(restored).toEqual(['late'])
})
