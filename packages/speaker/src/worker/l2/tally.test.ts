import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { speakerMetrics } from '../../main/metrics.ts'
import { createTally } from './tally.ts'

const [A, B] = [ip('192.0.2.1'), ip('192.0.2.2')]

describe('the counts', () => {
  test('of addresses are reported once', () => {
    const tally = createTally()
    tally.answered(A)
    tally.answered(A)
    tally.announced(B)
    expect(tally.read(0)).toMatchObject({ answered: new Map([[A, 2]]), gratuitous: new Map([[B, 1]]), gone: new Set() })
    tally.answered(A)
    expect(tally.read(0)).toMatchObject({ answered: new Map([[A, 1]]), gratuitous: new Map(), gone: new Set() })
    expect(tally.read(0)).toMatchObject({ answered: new Map(), gratuitous: new Map(), gone: new Set() })
  })
  test('of a deleted address are forgotten, and the deletion is reported once', () => {
    const tally = createTally()
    tally.answered(A)
    tally.read(0)
    tally.forget(A)
    tally.forget(B) // was never counted
    tally.answered(A)
    expect(tally.read(0)).toMatchObject({ gone: new Set([A, B]), answered: new Map([[A, 1]]) })
    tally.answered(A)
    tally.forget(A)
    expect(tally.read(0)).toMatchObject({ gone: new Set([A]), answered: new Map() })
    expect(tally.read(0).gone.size).toBe(0)
  })
  test('of drops are reported once too, and the number of reasons is limited', () => {
    const tally = createTally()
    for (let i = 0; i < 300; i++) tally.drop(`word-${i}`, 2)
    tally.drop('word-0', 1)
    expect(tally.read(3)).toMatchObject({ gossipHealth: 3 })
    const drops = tally.drops()
    expect([drops.size, drops.get('word-0'), drops.get('other')]).toEqual([201, 3, 200])
    tally.drop('word-1', 1)
    expect([...tally.read(0).drops]).toEqual([['word-1', 1]])
    expect(tally.read(0).drops.size).toBe(0)
  })
})

test('make series that grow, end and begin again', async () => {
  const tally = createTally()
  const metrics = speakerMetrics('0', 'a')
  const series = async () => {
    metrics.take(tally.read(0))
    return (await metrics.registry.metrics()).split('\n').filter((line) => line.startsWith('metallb_layer2_requests_received'))
  }
  tally.answered(A)
  tally.answered(B)
  expect(await series()).toEqual([
    `metallb_layer2_requests_received{ip="${A}"} 1`,
    `metallb_layer2_requests_received{ip="${B}"} 1`,
  ])
  tally.answered(B)
  tally.forget(A)
  expect(await series()).toEqual([`metallb_layer2_requests_received{ip="${B}"} 2`])
  tally.forget(B)
  tally.answered(B)
  expect(await series()).toEqual([`metallb_layer2_requests_received{ip="${B}"} 1`])
})
