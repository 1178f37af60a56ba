import { PassThrough } from 'node:stream'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts/net'
import { createViewStream } from './view-stream.ts'

function openStream({ workMs = 0, padding = '' } = {}) {
  const clock = virtualClock()
  let builds = 0
  const stream = createViewStream(() => {
    clock.sleep(workMs)
    return { same: 1, changing: `${++builds}${padding}` }
  }, clock)
  return {
    clock,
    builds: () => builds,
    openPage() {
      const page = new PassThrough({ encoding: 'utf8' })
      stream.follow(page)
      return page
    },
    changeFor(ms: number) {
      for (const end = clock.now() + ms; clock.now() < end; clock.advance(10)) stream.refresh()
    },
  }
}

test('a new page gets all fields, an open one only those that changed, and pings at rest', () => {
  const { clock, openPage } = openStream()
  const first = openPage()
  clock.advance(1_000)
  expect(first.read()).toBe('event: view\ndata: {"same":1,"changing":"1"}\n\n')
  const second = openPage()
  clock.advance(1_000)
  expect(first.read()).toBe('event: view\ndata: {"changing":"2"}\n\n')
  expect(second.read()).toContain('"same":1')
  clock.advance(5_000)
  expect(first.read()).toBe('event: ping\ndata: {}\n\n')
})

test('steady change costs nothing without a page, and a third of the time with one', () => {
  const { builds, openPage, changeFor } = openStream({ workMs: 1_000 })
  changeFor(30_000)
  expect(builds()).toBe(0)
  openPage()
  changeFor(30_000)
  expect(builds()).toBe(10)
})

test('a fifth page replaces the oldest', () => {
  const pages = Array.from({ length: 5 }, openStream().openPage)
  expect(pages.map((page) => page.read())).toEqual(['event: replaced\ndata: {}\n\n', null, null, null, null])
})

test('a page that does not read loses its connection', () => {
  const { openPage, changeFor } = openStream({ padding: 'x'.repeat(60_000) })
  const page = openPage()
  changeFor(20_000)
  expect(page.destroyed).toBe(true)
})
