import { expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { clusterFacts, quietLog, servedService } from '../testing/sample-facts.ts'
import { createRouterReport } from './router-report.ts'

const [SHARED, OTHER] = [ip('192.0.2.40'), ip('192.0.2.41')]
const SERVICES = [servedService('http', SHARED), servedService('https', SHARED), servedService('dns', OTHER)]

test('each Service of an ignored address gets one event, and the log one line for its beginning and one for its end', () => {
  const told: string[] = []
  const decided = { candidates: ['a'], pool: 'web', advertisements: [], outOfTheRunning: [] }
  const report = createRouterReport({
    node: 'a',
    log: {
      ...quietLog(),
      info: () => void told.push('end'),
      warn: (_, fields) => void told.push(`${fields?.router} ${fields?.ips}`),
    },
    facts: clusterFacts({ services: new Map(SERVICES.map((view) => [view.key, view])) }),
    decisions: () => new Map(SERVICES.map(({ key, ips }) => [key, { service: key, ips, ...decided }])),
    perform: async (effect) => void told.push(effect.do === 'record-event' ? `${effect.reason} ${effect.service}` : effect.do),
  })
  const ignored = [{ link: 'eth0', address: SHARED, router: ip('192.0.2.1') }]
  for (const list of [[], ignored, ignored, [], []]) report(list)
  const events = SERVICES.slice(0, 2).map(({ key }) => `routerNotAnswering ${key}`)
  expect(told).toEqual([`192.0.2.1 ${SHARED}`, ...events, 'end'])
})
