import { expect, test } from '@jest/globals'
import { createPodMembers, type PodMembers } from './pod-members.ts'

const alive = (pods: PodMembers) => ['a', 'b', 'c', 'd'].filter(pods.isAlive).join(' ')

/** `a b?`: a's pod is ready, b's is not. */
const list = (text: string) => new Map(text.split(' ').map((word) => [word.charAt(0), !word.endsWith('?')]))

/** Speaker a, with an earlier list in which these are ready. */
function after(ready: string): PodMembers {
  const pods = createPodMembers('a')
  pods.update(list(ready))
  return pods
}

test('every speaker counts as alive until the list has our own pod: it may be a list of other pods', () => {
  const pods = createPodMembers('a')
  expect(alive(pods)).toBe('a b c d')
  pods.update(list('b'))
  expect(alive(pods)).toBe('a b c d')
  pods.update(list('a?'))
  expect(alive(pods)).toBe('a')
})

test('a replaced speaker counts from its first announcement, or when its pod is ready', () => {
  const pods = after('a b c d')
  pods.update(list('a c d'))
  expect(alive(pods)).toBe('a c d')
  pods.update(list('a b? c d'))
  expect(alive(pods)).toBe('a c d')
  expect([pods.markClaimantAlive(['b']), alive(pods)]).toEqual([true, 'a b c d'])

  pods.update(list('a b'))
  pods.update(list('a b c?'))
  pods.update(list('a b c'))
  expect(alive(pods)).toBe('a b c')
})

test('a pod that is not ready any more proves nothing: the cluster may have lost contact with a node that serves', () => {
  const pods = after('a b')
  pods.update(list('a b?'))
  expect(alive(pods)).toBe('a b')
})

test('an announcement that may come from several nodes changes nothing', () => {
  const pods = after('a')
  pods.update(list('a b? c?'))
  expect([pods.markClaimantAlive(['b', 'c']), pods.markClaimantAlive([]), alive(pods)]).toEqual([false, false, 'a'])
})

test('a better candidate that works all the time was not waited for', () => {
  const pods = after('a d')
  pods.update(list('a b? d'))
  expect([pods.markClaimantAlive(['d', 'b']), alive(pods)]).toEqual([false, 'a d'])
})
