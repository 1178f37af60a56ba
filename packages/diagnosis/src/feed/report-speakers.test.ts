import { expect, test } from '@jest/globals'
import { serviceYaml, testCluster } from '../cluster/testing/test-cluster.ts'
import { MoveLog } from './move-log.ts'
import { reportSpeakers } from './report-speakers.ts'

test.each([
  ['web', 'BetterCandidate', '00:02', 0],
  ['web', 'BetterCandidate', '01:30', 1],
  ['web', 'MemberLost', '00:02', 1],
  ['web', 'HolderUnfit', '01:30', 1],
  ['deleted', 'HolderUnfit', '01:30', 0],
  ['deleted', 'MemberLost', '01:30', 1],
])('%s: %s at the age of %s makes %i moves', async (name, because, age, moves) => {
  const log = new MoveLog()
  const at = `2026-01-01T00:${age}.000Z`
  log.add('key', { address: '192.0.2.1', service: `shop/${name}`, from: 'n1', to: 'n2', at, because, outageMs: null })
  expect(
    reportSpeakers(await testCluster(serviceYaml('web')), [], { testimonies: [], areOld: false }, { moves: log }).moves,
  ).toHaveLength(moves)
})
