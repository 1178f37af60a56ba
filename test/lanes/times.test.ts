import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { SUITE_ENV } from './suites.ts'
import { readTimes, sortLongestFirst, writeTimes } from './times.ts'

test('the longest file starts first, after those without a time', () => {
  expect(sortLongestFirst(['short', 'long', 'new'], { short: 0, long: 90 })).toEqual(['new', 'long', 'short'])
})

test('a run renews the times of its files and its size, and forgets deleted files', () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-times-'))
  const [arp, ndp, unit] = ['test/lan/arp.test.ts', 'test/lan/ndp.test.ts', 'test/lanes/times.test.ts']
  try {
    writeFileSync(join(folder, 'lan.normal.json'), JSON.stringify({ [arp]: 1, [ndp]: 2, 'test/lan/deleted.test.ts': 3 }))
    writeTimes({ [arp]: 10, [unit]: 4 }, SUITE_ENV.normal, folder)
    writeTimes({ [arp]: 100 }, SUITE_ENV.slow, folder)

    expect(readTimes(SUITE_ENV.rest, folder)).toEqual({ [arp]: 10, [ndp]: 2, [unit]: 4 })
    expect(readTimes(SUITE_ENV.slow, folder)).toEqual({ [arp]: 100 })
    expect(readdirSync(folder).sort()).toEqual(['lan.normal.json', 'lan.slow.json', 'unit.normal.json'])
  } finally {
    rmSync(folder, { recursive: true })
  }
})
