import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { type KeptFacts, readFacts, saveInTurn, writeFacts } from './kept-facts.ts'

const NOW = 1_800_000_000_000
const HOUR = 3_600_000
const [VIP, SECOND] = [ip('192.0.2.40'), ip('192.0.2.41')]
const FACTS: KeptFacts = {
  entries: [
    { address: VIP, service: 'shop/web', candidates: ['a', 'b'], rankedBy: VIP, interfaces: 'all' },
    {
      address: SECOND,
      service: 'shop/web',
      candidates: ['a', 'b'],
      lasting: ['b'],
      unavailable: ['a'],
      rankedBy: VIP,
      interfaces: ['eth1'],
    },
  ],
  clusterUid: 'uid',
  hasMetalLB: true,
  peers: ['192.0.2.12'],
}

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'clarion-facts-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

test('written facts can be read again, for a day and on the same node', async () => {
  expect(await readFacts(folder, 'a', NOW)).toBeUndefined()
  await writeFacts(folder, 'a', FACTS, NOW)
  expect(await readFacts(folder, 'a', NOW + 24 * HOUR)).toEqual(FACTS)
  expect(await readFacts(folder, 'a', NOW + 24 * HOUR + 1)).toEqual({ refused: 'FactsTooOld' })
  expect(await readFacts(folder, 'b', NOW)).toEqual({ refused: 'FactsOfOtherNode' })
})

test('a file that is damaged anywhere is refused', async () => {
  await writeFacts(folder, 'a', FACTS, NOW)
  const path = join(folder, 'facts.json')
  const text = readFileSync(path, 'utf8')
  for (const damaged of [
    '',
    '\n',
    text.slice(0, 300),
    text.replace('192.0.2.40', '192.0.2.49'),
    text.replace('"node"', 'node'),
  ]) {
    writeFileSync(path, damaged)
    expect(await readFacts(folder, 'a', NOW)).toEqual({ refused: 'FactsDamaged' })
  }
  writeFileSync(path, text.replace('"version":1', '"version":2'))
  expect(await readFacts(folder, 'a', NOW)).toEqual({ refused: 'FactsOfOtherVersion' })
})

test('a save that hangs keeps all others waiting, and only the newest one follows', async () => {
  const saved: unknown[] = []
  let finish = () => {}
  const keep = saveInTurn(({ clusterUid }) => {
    saved.push(clusterUid)
    return new Promise((resolve) => {
      finish = resolve
    })
  })
  for (const clusterUid of 'abc') keep({ ...FACTS, clusterUid })
  expect(saved).toEqual(['a'])
  for (const _ of 'ac') await Promise.resolve(finish())
  keep({ ...FACTS, clusterUid: 'd' })
  expect(saved).toEqual(['a', 'c', 'd'])
})
