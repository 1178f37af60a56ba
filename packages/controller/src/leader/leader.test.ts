import type { LeaseAnswer, LeaseRequest, LeaseView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { type Leader, startLeader } from './leader.ts'

/** One Lease, answered 10 ms later; withheld messages wait. */
function stage() {
  const clock = virtualClock()
  let lease: LeaseView | undefined = { holder: '', seconds: 1, transitions: 2, version: '0' }
  let versions = 0
  let away: string | undefined
  const asked: string[] = []
  const serve = (request: LeaseRequest): LeaseAnswer => {
    if (request.do === 'read') return { lease: lease ?? 'absent' }
    if (request.do === 'create' ? lease !== undefined : lease?.version !== request.version) return { failure: 'refused' }
    const version = String(++versions)
    if (request.do === 'release') lease = { holder: '', seconds: 1, transitions: lease?.transitions ?? 0, version }
    else if (request.do === 'object') lease = lease && { ...lease, alone: false, version }
    else lease = { ...request, transitions: 'transitions' in request ? request.transitions : 0, version, renewedAt: clock.now() }
    return { lease: lease ?? 'absent' }
  }
  const candidate = (me: string): { readonly leader: Leader; readonly changes: boolean[] } => {
    const changes: boolean[] = []
    const leader = startLeader({
      me,
      clock,
      random: () => 0.5,
      requestLease: (request) => {
        asked.push(`${me} ${request.do}`)
        const answer = away === me ? undefined : serve(request)
        return new Promise((resolve) => {
          if (answer !== undefined) clock.after(10, () => resolve(answer))
        })
      },
    })
    leader.join()
    leader.onChange((leads) => changes.push(leads))
    return { leader, changes }
  }
  return {
    clock,
    candidate,
    asked,
    lease: () => lease,
    setLease: (stored: LeaseView | undefined) => {
      lease = stored
    },
    /** Messages of this candidate are lost from now on. */
    setAway: (who: string | undefined) => {
      away = who
    },
  }
}

test('one leads, the other stands by and follows when the first releases the Lease', async () => {
  const { clock, candidate, lease } = stage()
  const [a, b] = [candidate('a'), candidate('b')]
  await clock.pass(10_000)
  expect([a.changes, b.changes, lease()?.transitions]).toEqual([[true], [], 3])
  expect([a.leader.whyNotWrite(), b.leader.whyNotWrite()]).toEqual([undefined, 'another controller may be leading'])
  const released = a.leader.stop(async () => true)
  expect([a.leader.leads(), a.changes]).toEqual([false, [true, false]])
  await clock.pass(1_500)
  await released
  expect([b.leader.leads(), lease()?.transitions]).toEqual([true, 4])
})

test('a release waits for an open renewal', async () => {
  const { clock, candidate, lease, asked } = stage()
  const { leader } = candidate('a')
  await clock.pass(100)
  while (asked.at(-1) !== 'a renew') await clock.pass(1)
  const released = leader.stop(async () => true)
  await clock.pass(20)
  await released
  expect([asked.at(-1), lease()?.holder]).toEqual(['a release', ''])
})

test('a former leader that stops does not release the Lease of its successor', async () => {
  const { clock, candidate, lease, setAway } = stage()
  const a = candidate('a')
  await clock.pass(1_000)
  setAway('a')
  const b = candidate('b')
  await clock.pass(20_000)
  expect([a.leader.leads(), a.leader.isInTerm(), b.leader.leads()]).toEqual([false, true, true])
  const stopped = a.leader.stop(async () => {
    setAway(undefined)
    return true
  })
  await clock.pass(10_000)
  await stopped
  expect([lease()?.holder, b.changes, a.leader.isInTerm()]).toEqual(['b', [true], false])
})

test('the Lease is not released while a write is unanswered', async () => {
  const { clock, candidate, lease } = stage()
  const { leader } = candidate('a')
  await clock.pass(500)
  await leader.stop(async () => false)
  expect(lease()?.holder).toBe('a')
})

test('a silent server: after the deadline no write may begin, and open writes end in time', async () => {
  const { clock, candidate, setAway } = stage()
  const { leader, changes } = candidate('a')
  await clock.pass(1_000)
  setAway('a')
  const renewed = leader.writeWithin()
  await clock.pass(renewed - 900 - 1)
  expect([leader.leads(), Math.round(leader.writeWithin())]).toEqual([true, 901])
  await clock.pass(2)
  expect([leader.leads(), leader.whyNotWrite(), changes]).toEqual([false, 'another controller may be leading', [true, false]])
  setAway(undefined)
  await clock.pass(5_000)
  expect(changes).toEqual([true, false, true])
})

test('a suspended program finds writing forbidden when it wakes, before any timer has run', async () => {
  const { clock, candidate } = stage()
  const { leader } = candidate('a')
  await clock.pass(1_000)
  expect(leader.whyNotWrite()).toBeUndefined()
  clock.sleep(60_000)
  expect(leader.whyNotWrite()).toBe('another controller may be leading')
  expect(leader.writeWithin()).toBe(0)
})

test('a renewal that is answered after the deadline, before any timer has run: the pause is reported', async () => {
  const { clock, candidate, asked } = stage()
  const { leader, changes } = candidate('a')
  await clock.pass(1_000)
  const renewals = asked.length
  while (asked.length === renewals) await clock.pass(1)
  clock.sleep(1_400)
  expect(leader.leads()).toBe(false) // a pass that begins now plans nothing
  await clock.pass(1)
  expect([leader.leads(), changes]).toEqual([true, [true, false, true]])
})

test('a killed leader: the standby leads within 5 s', async () => {
  for (const lives of [5_000, 5_300, 5_600, 62_000, 62_700, 63_400, 70_000]) {
    const { clock, candidate, setAway } = stage()
    const [a, b] = [candidate('a'), candidate('b')]
    await clock.pass(lives)
    expect([a.leader.leads(), b.leader.leads()]).toEqual([true, false])
    setAway('a')
    const died = clock.now()
    while (!b.leader.leads() && clock.now() < died + 10_000) await clock.pass(10)
    expect(clock.now() - died).toBeLessThan(5_000)
    expect(a.leader.leads()).toBe(false)
  }
})

test('a lone controller writes fewer than 1,200 times an hour, and leads all the time', async () => {
  const { clock, candidate, asked } = stage()
  const { changes } = candidate('a')
  await clock.pass(600_000)
  expect(6 * asked.length).toBeLessThan(1_200)
  expect(changes).toEqual([true])
})

test('the Lease is short for as long as a second controller stands by', async () => {
  const { clock, candidate, lease, setAway } = stage()
  const { changes } = candidate('a')
  await clock.pass(20_000)
  expect(lease()?.seconds).toBe(10)
  candidate('b')
  await clock.pass(8_000)
  for (let second = 0; second < 150; second++) {
    expect(lease()?.seconds).toBe(3)
    await clock.pass(1_000)
  }
  setAway('b')
  await clock.pass(70_000)
  expect([lease()?.seconds, changes]).toEqual([10, [true]])
})

test.each([100, 2_000, 5_000])('a lone controller that stops %i ms after its successor came is followed at once', async (ms) => {
  const { clock, candidate } = stage()
  const a = candidate('a')
  await clock.pass(20_000)
  const b = candidate('b')
  await clock.pass(ms)
  void a.leader.stop(async () => true)
  await clock.pass(900)
  expect(b.leader.leads()).toBe(true)
})

test('a late renewal keeps the term, and another leader in between ends it', async () => {
  const { clock, candidate, setAway } = stage()
  const a = candidate('a')
  await clock.pass(1_000)
  const first = a.leader.term()
  setAway('a')
  await clock.pass(30_000)
  setAway(undefined)
  await clock.pass(30_000)
  expect([a.changes, a.leader.term()]).toEqual([[true, false, true], first])

  setAway('a')
  const b = candidate('b')
  await clock.pass(60_000)
  const released = b.leader.stop(async () => true)
  setAway(undefined)
  await clock.pass(30_000)
  await released
  expect([b.changes, a.leader.leads()]).toEqual([[true, false], true])
  expect(a.leader.term()).not.toBe(first)
})

test.each([
  ['restored', ['leads', 'pauses', 'restored', 'leads']],
  ['restored and objected to', ['leads', 'pauses', 'restored', 'leads']],
  ['deleted', ['leads', 'pauses', 'leads']],
  ['unchanged', ['leads', 'pauses', 'leads']],
] as const)('a leader whose Lease is %s during an outage hears %j', async (fate, expected) => {
  const { clock, candidate, lease, setLease, setAway } = stage()
  const { leader } = candidate('a')
  const heard: string[] = []
  leader.onChange((leads) => heard.push(leads ? 'leads' : 'pauses'))
  leader.onRestored(() => heard.push('restored'))
  await clock.pass(1_000)
  const snapshot = lease()
  await clock.pass(60_000)
  setAway('a')
  await clock.pass(30_000)
  const objectedTo = snapshot && { ...snapshot, alone: false, version: lease()?.version ?? '' }
  setLease({ restored: snapshot, 'restored and objected to': objectedTo, deleted: undefined, unchanged: lease() }[fate])
  setAway(undefined)
  await clock.pass(60_000)
  expect(heard).toEqual(expected)
})

test('a new holder whose clock is behind shows no restore', async () => {
  const { clock, candidate, setLease } = stage()
  const held = { seconds: 12, transitions: 3 }
  setLease({ ...held, holder: 'b', version: '1', renewedAt: 60_000 })
  const { leader } = candidate('a')
  const heard: string[] = []
  leader.onRestored(() => heard.push('restored'))
  await clock.pass(2_000)
  setLease({ ...held, holder: 'c', version: '2', renewedAt: 1_000 })
  await clock.pass(2_000)
  setLease({ ...held, holder: 'c', version: '3', renewedAt: 1_000 })
  await clock.pass(2_000)
  expect(heard).toEqual([])
  setLease({ ...held, holder: 'b', version: '1', renewedAt: 60_000 })
  await clock.pass(2_000)
  expect(heard).toEqual(['restored'])
})
