import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { Confirmations } from './confirmations.ts'

const [A, B] = [ip('192.0.2.40'), ip('192.0.2.41')]

function stage() {
  const clock = virtualClock()
  const probes: string[] = []
  const counted: string[] = []
  const confirmations = new Confirmations(clock, ({ address }) => void probes.push(`${address} @${clock.now()}`))
  const hear = (address = A, link = 'eth0') =>
    confirmations.hear({ link, address, mac: mac('02:00:00:00:00:12') }, () => void counted.push(address))
  return { clock, probes, counted, confirmations, hear }
}

test('one confirmation vouches for all answers of the MAC on that link, for about two seconds', () => {
  const { clock, probes, counted, hear } = stage()
  hear(A)
  clock.advance(20)
  hear(B)
  expect(counted).toEqual([])
  hear(A)
  clock.advance(2_099)
  hear(B)
  hear(B, 'eth1')
  clock.advance(1)
  hear(B)
  expect([counted, probes]).toEqual([[A, B, B], [`${A} @20`]])
})

test('answers that the network doubles, or that follow another probe to all, confirm nothing', () => {
  const { clock, probes, counted, confirmations, hear } = stage()
  hear()
  hear()
  for (const ms of [20, 50]) {
    clock.advance(ms)
    confirmations.noteProbeToAll('eth0', A)
    hear()
  }
  clock.advance(1_000)
  expect([counted, probes]).toEqual([[], [`${A} @20`, `${A} @140`]])
})

test('the third try counts, whatever was probed for other addresses and links', () => {
  const { clock, probes, counted, confirmations, hear } = stage()
  hear()
  clock.advance(150)
  confirmations.noteProbeToAll('eth0', B)
  confirmations.noteProbeToAll('eth1', A)
  hear()
  expect([counted, probes.length]).toEqual([[A], 3])
})

test('after a miss, a real answer of the MAC does not vouch for a cached one', () => {
  const { clock, counted, hear } = stage()
  hear(B)
  clock.advance(300)
  hear(A)
  hear(B)
  clock.advance(20)
  hear(A)
  clock.advance(300)
  hear(B)
  expect(counted).toEqual([A])
})

test('a flood of answers causes a bounded number of probes', () => {
  const { clock, probes, counted, hear } = stage()
  for (let i = 0; i < 600; i++) hear(A, `vlan${i}`)
  clock.advance(20)
  expect([probes.length, counted.length]).toEqual([500, 100])
})
