import { expect, test } from '@jest/globals'
import { serviceYaml, testCluster } from '../cluster/testing/test-cluster.ts'
import { MoveLog } from './move-log.ts'
import { reportSpeakers } from './report-speakers.ts'

test.each([
  ['BetterCandidate', '00:02', 0],
  ['BetterCandidate', '01:30', 1],
  ['MemberLost', '00:02', 1],
])('%s at the age of %s makes %i moves', async (because, age, moves) => {
  const log = new MoveLog()
  const at = `2026-01-01T00:${age}.000Z`
  log.add('key', { address: '192.0.2.1', service: 'shop/web', from: 'n1', to: 'n2', at, because, outageMs: null })
  expect(reportSpeakers(await testCluster(serviceYaml('web')), [], log).moves).toHaveLength(moves)
})
