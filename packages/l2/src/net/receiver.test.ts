import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { request } from '../testing/client.ts'
import { link } from '../testing/fake-sockets.ts'
import { testResponder } from '../testing/test-responder.ts'

const VIP = ip('192.0.2.40')

function begin(beforeAnswer = () => {}) {
  const stage = testResponder({ delayAnswer: () => 300, beforeAnswer })
  stage.responder.setLinks([link('eth0', 2)])
  stage.responder.announce(VIP, 'all')
  return { ...stage, ask: () => stage.sockets.on('eth0').receive(request(VIP)) }
}

test('a thousand answers can wait at a time, and each waits once', () => {
  const { ask, clock, answered } = begin()
  for (const _ of [1, 2]) {
    for (let i = 0; i < 1_001; i++) ask()
    clock.advance(299)
    expect(answered.splice(0)).toHaveLength(1)
    clock.advance(1)
    expect(answered.splice(0)).toHaveLength(1_000)
  }
})

test('a delayed answer is dropped if a waiting heartbeat takes the address away', () => {
  const { ask, clock, answered, responder } = begin(() => void (clock.now() > 0 && responder.withdraw(VIP)))
  ask()
  clock.advance(300)
  expect(answered).toEqual([])
})
