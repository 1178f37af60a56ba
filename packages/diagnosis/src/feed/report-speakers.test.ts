import { expect, test } from '@jest/globals'
import { resting, serviceYaml, testCluster } from '../cluster/testing/test-cluster.ts'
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

test.each([
  ['', 1],
  ["status.clarion.dev/declined-to: '02:00:00:00:00:09'", 0],
])('a hand-over of an IP in cool-down with the annotations {%s} makes %i moves', async (annotations, moves) => {
  const log = new MoveLog()
  const move = { address: '192.0.2.1', service: 'shop/web', from: 'n1', to: 'n2', because: 'HolderUnfit', outageMs: null }
  log.add('key', { ...move, at: '2026-01-01T00:00:02.000Z' })
  const annotate = (text: string): string =>
    text.replace('metadata: {', `metadata: {annotations: {${annotations}}, `).replace(/, restingFor: {.*?}/, '')
  const claims = Object.fromEntries(Object.entries(resting(1, 'web')).map(([name, text]) => [name, annotate(text)]))
  const cluster = await testCluster(serviceYaml('web'), {}, [], claims)
  expect(reportSpeakers(cluster, [], { testimonies: [], areOld: false }, { moves: log }).moves).toHaveLength(moves)
})
