import type { ConflictPolicy, Effect, ServiceKey } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { clusterFacts, quietLog, servedService } from '../testing/sample-facts.ts'
import { createConflictReport, describeConflicts } from './conflict-report.ts'
import type { AnnouncementDecision } from './decider.ts'
import { createObserved } from './observed.ts'

const [VIP, MAC] = [ip('192.0.2.40'), '02:00:00:00:00:99']
const SERVICES = ['http', 'https'].map((name) => servedService(name, VIP))

/** The reports of node a, which answers for an address of two Services. */
function stage() {
  const observed = createObserved(() => 0)
  const events: string[] = []
  const changed: ServiceKey[] = []
  const counts: number[] = []
  const lines: string[] = []
  const line = (message: string) => void lines.push(message)
  const decisions = SERVICES.map(({ key }): [ServiceKey, AnnouncementDecision] => [
    key,
    { service: key, ips: [VIP], candidates: ['a'], pool: 'web', advertisements: [], outOfTheRunning: [] },
  ])
  const report = createConflictReport({
    node: 'a',
    log: { ...quietLog(), info: line, warn: line },
    metrics: { conflicts: (count) => void counts.push(count) },
    facts: clusterFacts({ services: new Map(SERVICES.map((view) => [view.key, view])) }),
    decisions: () => new Map(decisions),
    observed,
    async perform(effect: Effect) {
      if (effect.do === 'record-event') events.push(`${effect.reason} ${effect.service}: ${effect.message}`)
    },
    changed: (service) => void changed.push(service),
  })
  const conflict = (policy: ConflictPolicy, isThere = true) => {
    const machine = isThere ? { mac: MAC, link: 'eth0' } : undefined
    const message = { type: 'conflict', address: VIP, machine, policy } as const
    observed.take(message)
    report(message)
  }
  return { observed, report, conflict, events, changed, counts, lines }
}

test('each Service of the address gets an event and a remark, which ends with the conflict', () => {
  const { observed, conflict, events, changed, counts, lines } = stage()
  observed.take({ type: 'answering', addresses: new Map([[VIP, ['eth0']]]) })
  conflict('warn')
  expect(events).toEqual(
    ['shop/http', 'shop/https'].map(
      (service) =>
        `addressConflict ${service}: another machine (${MAC}) answers for "${VIP}" on interface "eth0" of node "a": clients may reach either of them`,
    ),
  )
  expect(describeConflicts([VIP], observed)).toBe(`another machine answers for ${VIP} too: ${MAC}`)
  conflict('warn', false)
  expect([events.length, describeConflicts([VIP], observed), counts]).toEqual([2, undefined, [1, 0]])
  expect(changed).toEqual(['shop/http', 'shop/https', 'shop/http', 'shop/https'])
  expect(lines).toEqual(['address conflict', 'address conflict over'])
})

test('the remark on an unanswered address names the machine that has it', () => {
  const { observed, conflict, events } = stage()
  conflict('yield')
  expect(describeConflicts([VIP], observed)).toBe(`${VIP} is left to another machine: ${MAC}`)
  expect(events[0]).toMatch(/no node announces it while that machine answers$/)
})

test('another node that answers too is named', () => {
  const { observed, report, events } = stage()
  const machine = { mac: MAC, link: 'eth0', node: 'b' }
  const message = { type: 'conflict', address: VIP, machine, policy: 'warn' } as const
  observed.take(message)
  report(message)
  expect(events[0]).toContain(`node "b" (${MAC}) answers for "${VIP}" beside node "a" on interface "eth0": clients may reach`)
  expect(describeConflicts([VIP], observed)).toBe(`node b answers for ${VIP} too: ${MAC}`)
})

test('a proxy causes a line in the log, and no event or remark', () => {
  const { report, events, changed, lines } = stage()
  report({ type: 'arp-proxy', mac: MAC, link: 'eth0', addresses: [VIP] })
  expect([events, changed, lines.length]).toEqual([[], [], 1])
})
