import type { EndpointView, NodeView, ServiceKey, ServiceView } from '@clarion/core'
import { describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { node } from '../../../../core/src/announce/testing/sample-facts.ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { quietLog, servedService } from '../testing/sample-facts.ts'
import { MAX_WAITING, ProxyReadiness } from './readiness.ts'

/** Node n1, whose proxy passes its checks from `readyAtMs` on. */
function stage(uptimeMs: number, readyAtMs: number) {
  const clock = virtualClock()
  const facts = {
    services: new Map<ServiceKey, ServiceView>(),
    endpoints: new Map<ServiceKey, EndpointView[]>(),
    nodes: new Map<string, NodeView>(),
  }
  const check = async () => clock.now() >= readyAtMs
  const checks = { uptimeMs, isSynced: check, hasLocalEndpoint: check }
  const proxy = new ProxyReadiness({ node: 'n1', facts, checks, clock, log: quietLog() })
  const endedAt: number[] = []
  proxy.onChange(() => endedAt.push(clock.now()))
  return {
    proxy,
    /** Lets time pass, and then shows the node with or without Cilium's taint. */
    lacksAgentAfter(ms: number, isTainted: boolean): boolean {
      clock.advance(ms)
      facts.nodes.set('n1', node('n1', isTainted ? { cniAgentNotReady: true } : {}))
      proxy.update([])
      return proxy.bootWait() === 'WaitsForCNIAgent'
    },
    serve(name: string, ...servingNodes: string[]): ServiceKey {
      const view = { ...servedService(name, ip('192.0.2.40')), healthCheckNodePort: 30_000 }
      facts.services.set(view.key, view)
      facts.endpoints.set(view.key, [{ slice: name, service: view.key, servingNodes, servingElsewhere: false }])
      return view.key
    },
    async endsOfWaits(): Promise<readonly number[]> {
      for (; clock.now() < 40_000; clock.advance(50)) await undefined
      return endedAt
    },
  }
}

test.each([
  [4_000, 4_000],
  [Infinity, 30_000],
])('after a boot, with a proxy that needs %d ms, the wait ends after %d ms', async (readyAtMs, endMs) => {
  const { proxy, endsOfWaits } = stage(20_000, readyAtMs)
  expect([proxy.isReady(), await endsOfWaits(), proxy.isReady()]).toEqual([false, [endMs], true])
})

test.each([
  [700, 700],
  [Infinity, 2_000],
])('for the first local endpoint, with a proxy that needs %d ms, the wait ends after %d ms', async (readyAtMs, endMs) => {
  const { proxy, serve, endsOfWaits } = stage(Infinity, readyAtMs)
  const web = serve('web', 'n1')
  proxy.update([web, serve('elsewhere', 'n2')])
  expect([[...proxy.waitsFor()], await endsOfWaits()]).toEqual([[web], [endMs]])
  proxy.update([serve('web', 'n1', 'n2')])
  expect(proxy.waitsFor().size).toBe(0)
})

test('a speaker that restarts on a running node waits for nothing', () => {
  const { proxy, serve } = stage(600_000, Infinity)
  const web = serve('web', 'n1')
  proxy.update(undefined)
  proxy.update([web])
  expect([proxy.isReady(), proxy.waitsFor().size]).toEqual([true, 0])
})

test('waits are limited in number, and end with their endpoints', async () => {
  const { proxy, serve, endsOfWaits } = stage(Infinity, Infinity)
  const names = Array.from({ length: 100 }, (_, i) => `s${i}`)
  proxy.update(names.map((name) => serve(name, 'n1')))
  expect(proxy.waitsFor().size).toBe(MAX_WAITING)
  proxy.update(names.map((name) => serve(name)))
  expect([proxy.waitsFor().size, await endsOfWaits()]).toEqual([0, []])
})

describe("Cilium's taint", () => {
  test('counts from a boot until it goes, and never again', () => {
    const { lacksAgentAfter } = stage(20_000, 0)
    expect([lacksAgentAfter(0, true), lacksAgentAfter(3_600_000, true)]).toEqual([true, true])
    expect([lacksAgentAfter(0, false), lacksAgentAfter(0, true)]).toEqual([false, false])
  })

  test('counts if the API server answers long after the boot', () =>
    expect(stage(20_000, 0).lacksAgentAfter(600_000, true)).toBe(true))

  test.each([
    [20_000, 29_000, true],
    [20_000, 31_000, false],
    [600_000, 0, false],
  ])('at an uptime of %d ms, and %d ms after the first facts, counts: %s', (uptimeMs, ms, counts) => {
    const { lacksAgentAfter } = stage(uptimeMs, 0)
    expect([lacksAgentAfter(0, false), lacksAgentAfter(ms, true)]).toEqual([false, counts])
  })
})
