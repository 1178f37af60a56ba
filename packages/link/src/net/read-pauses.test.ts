import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { createReadPauses } from './read-pauses.ts'

function open() {
  const clock = virtualClock()
  const told: string[] = []
  const read = createReadPauses(clock, 30, (rests) => told.push(`${rests ? 'rests' : 'reads'} @${clock.now()}`))
  return { clock, told, read }
}

test('the heartbeats of a few nodes cause no rest, even if they arrive together', () => {
  const { clock, told, read } = open()
  for (let round = 0; round < 50; round++) {
    read(1)
    read(3)
    clock.advance(100)
  }
  expect(told).toEqual([])
})

test('a socket rests while many frames come, and no longer', () => {
  const { clock, told, read } = open()
  for (let frame = 0; frame < 12; frame++) {
    clock.advance(5)
    read(1)
  }
  clock.advance(10)
  read(5_000) // by `receive`, while it rests: nothing older than this reading waits
  clock.advance(30)
  read(6)
  clock.advance(200)
  read(1)
  expect(told).toEqual(['rests @60', 'reads @100', 'rests @100', 'reads @130'])
})
