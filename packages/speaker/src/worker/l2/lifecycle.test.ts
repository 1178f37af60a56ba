import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { Speakers } from '../gossip/speakers.ts'
import { Lifecycle, type LifecycleOptions } from './lifecycle.ts'

test('a speaker that gossip leaves alone dials once each time that heartbeats return', () => {
  const clock = virtualClock()
  const lifecycle = new Lifecycle({
    node: 'a',
    clock,
    speakers: new Speakers('a', true, clock),
  } as Partial<LifecycleOptions> as LifecycleOptions)
  let dials = 0
  lifecycle.rejoin.soon = () => void dials++
  lifecycle.phase = 'serving'
  for (const times of [1, 2]) {
    lifecycle.dialIfAlone()
    lifecycle.dialIfAlone()
    clock.advance(5_000)
    expect(dials).toBe(times)
  }
})
