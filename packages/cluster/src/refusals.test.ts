import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { DONE, refuse } from './cluster.ts'
import { Refusals } from './refusals.ts'

function stage({ gapMs = 0, answerMs = 0 } = {}) {
  const clock = virtualClock()
  const logged: string[] = []
  const refusals = new Refusals({ clock, random: () => 0.5, log: ({ level }) => logged.push(level), gapMs: () => gapMs })
  const server = { allows: (_: string) => false, repetitions: 0, open: 0, mostOpen: 0, done: 0 }
  const write = (service: string) => {
    const denied = refuse('Invalid', `${service}: ValidatingAdmissionPolicy 'teams' denied request`)
    if (server.allows(service)) server.done++
    refusals.note({ object: service, service, effect: 'write-status' }, server.allows(service) ? DONE : denied, async () => {
      server.repetitions++
      server.mostOpen = Math.max(server.mostOpen, ++server.open)
      await (answerMs > 0 && new Promise<void>((resolve) => clock.after(answerMs, resolve)))
      server.open--
      write(service)
    })
  }
  const writeMany = (count: number, name: (i: number) => string) => {
    for (let i = 0; i < count; i++) write(name(i))
  }
  return { clock, logged, refusals, server, write, writeMany }
}

test.each([1, 500])(
  '5,000 refused Services in %i namespaces cost one request a second and one line, and end together',
  async (teams) => {
    const { clock, logged, server, writeMany } = stage()
    writeMany(5_000, (i) => `team${i % teams}/s${i}`)
    await clock.pass(100_000)
    expect([server.repetitions, logged]).toEqual([100, ['warn']])
    server.allows = () => true
    await clock.pass(2_000)
    expect([server.done, server.mostOpen, logged, clock.waiting()]).toEqual([5_000, 8, ['warn', 'info'], 0])
  },
)

test('a team that is refused for ever does not hold up one that is allowed again', async () => {
  const { clock, server, writeMany } = stage()
  writeMany(5_000, (i) => `${i < 4_900 ? 'a' : 'b'}/s${i}`)
  await clock.pass(60_000)
  server.allows = (service) => service.startsWith('b/')
  await clock.pass(2_000)
  expect(server.done).toBe(100)
  expect(server.repetitions).toBeLessThan(60 + 100 + 40)
})

test('a brief refusal goes before old ones', async () => {
  const { clock, server, write, writeMany } = stage()
  writeMany(50, (i) => `team${i}/web`)
  await clock.pass(200_000)
  write('new/web')
  await clock.pass(1_000)
  server.allows = (service) => service === 'new/web'
  await clock.pass(2_000)
  expect(server.done).toBe(1)
})

test('a few writes back off, and each is still tried within 20 s', async () => {
  const { clock, server, writeMany } = stage()
  writeMany(3, (i) => `shop/s${i}`)
  await clock.pass(300_000)
  expect(server.repetitions).toBeLessThan(70)
  server.allows = (service) => service === 'shop/s1'
  await clock.pass(20_000)
  expect(server.done).toBe(1)
})

test.each([{ answerMs: 9_500 }, { gapMs: 10_000 }])('with %j one request runs at a time, ten in 100 s', async (options) => {
  const { clock, server, writeMany } = stage(options)
  writeMany(100, (i) => `shop/s${i}`)
  await clock.pass(100_000)
  expect([server.repetitions, server.mostOpen]).toEqual([10, 1])
})

test('a writer that reports no outcome loses its turn, and closing ends all turns', async () => {
  const { clock, refusals, server, write } = stage()
  refusals.note({ object: 'silent', effect: 'keep-config' }, refuse('Forbidden', 'no'), () => {})
  write('shop/web')
  server.allows = () => true
  await clock.pass(18_000)
  refusals.close()
  expect([server.done, clock.waiting()]).toEqual([1, 0])
})

test('a refused write stays listed and repeated during an outage, and an outage alone adds none', async () => {
  const { clock, refusals, write } = stage()
  const repeated: string[] = []
  const noteOutage = (object: string) =>
    refusals.note({ object, effect: 'write-status' }, refuse('Unavailable', 'no answer'), () => repeated.push(object))
  write('shop/refused')
  expect(['shop/refused', 'shop/new'].map(noteOutage)).toEqual([true, false])
  await clock.pass(2_000)
  expect(repeated).toEqual(['shop/refused'])
})
