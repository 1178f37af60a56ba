import { expect, test } from '@jest/globals'
import { endpoints } from '../../../../core/src/announce/testing/sample-facts.ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import type { OwnerChange } from '../../protocol.ts'
import { createTally } from '../../worker/l2/tally.ts'
import { PIECE } from '../table-sender.ts'
import { bgpStage } from '../testing/bgp-stage.ts'
import { servedService, WHOLE } from '../testing/sample-facts.ts'

const VIP = ip('192.0.2.40')

function serving() {
  const stage = bgpStage('unread', { reportsLostNodes: true })
  stage.facts.config = { ...WHOLE, bgp: undefined }
  stage.main.serve(undefined)
  return stage
}

test.each<[string, Partial<OwnerChange>, Partial<OwnerChange>, number, string | undefined]>([
  ['a new interface', {}, {}, 1, undefined],
  ['a new interface after a takeover', { before: 'n2' }, {}, 1, 'Vacant n2'],
  ['a takeover on a second LAN', {}, { silentMs: 300 }, 2, undefined],
  ['the end of a stand-in', { standsInFor: 'n2' }, { member: 'n2' }, 2, 'Vacant n2'],
])('the count of moves and the last move after %s', async (_, first, second, moves, lastMove) => {
  const { main, web, effects, metrics } = serving()
  const change = { address: VIP, service: web.key, owner: 'n1', because: 'Vacant', member: undefined } as const
  main.receive({ type: 'owners', changes: [{ ...change, before: undefined, ...first }] })
  main.receive({ type: 'owners', changes: [{ ...change, before: 'n1', ...second }] })
  main.receive({ type: 'answering', addresses: new Map([[VIP, ['eth0', 'eth1']]]) })
  expect(await metrics()).toMatch(new RegExp(`failover_moves_total.*Vacant.* ${moves}\n`))
  expect(effects.at(-1)).toMatchObject({ do: 'write-l2-status', lastMove })
})

test('the status follows the node that gets the traffic, while this node goes on answering', () => {
  const { main, web, effects } = serving()
  const change = { address: VIP, service: web.key, owner: 'n1', because: 'Vacant', member: undefined, before: undefined } as const
  main.receive({ type: 'owners', changes: [change] })
  main.receive({ type: 'answering', addresses: new Map([[VIP, ['eth0']]]) })
  for (const standsInFor of ['n2', 'n3', undefined]) {
    main.receive({ type: 'owners', changes: [{ ...change, standsInFor }] })
    expect(effects.at(-1)).toMatchObject({ do: 'write-l2-status', node: 'n1', standsInFor })
  }
})

test.each(['services', 'endpoints'] as const)(
  'a conflict is not reported after its end, although %s went first',
  async (kind) => {
    const { main, facts, web, effects, change, sent } = serving()
    const reasonsAfter = async (machine?: { mac: string; link: string }) => {
      main.receive({ type: 'conflict', address: VIP, machine, policy: 'yield' })
      await sent(10)
      return effects.findLast((effect) => effect.do === 'write-configuration-state')?.unanswered?.size
    }
    expect(await reasonsAfter({ mac: '02:00:00:00:00:99', link: 'eth0' })).toBe(1)
    facts[kind].clear()
    change({ kind: 'service', key: web.key })
    expect(await reasonsAfter()).toBe(0)
  },
)

test('the reports of several parts share the ConfigurationState, and statuses go at the end', async () => {
  const { main, web, effects, setNode, addSpeaker, sent } = serving()
  const change = { address: VIP, service: web.key, owner: 'n1', because: 'Vacant', member: undefined, before: undefined } as const
  main.receive({ type: 'owners', changes: [change] })
  main.receive({ type: 'answering', addresses: new Map([[VIP, ['eth0']]]) })
  main.reportGossipSecret(true)
  for (const node of ['n1', 'n2', 'n3']) {
    setNode(node)
    addSpeaker(node)
  }
  for (const heardNodes of [['n2', 'n3'], ['n2']]) {
    await sent(1_000)
    main.receive({ type: 'counters', counters: { ...createTally().read(0), heardNodes } })
  }
  await main.end()
  expect(effects.slice(-2)).toMatchObject([{ lacksGossipSecret: true, lostNodes: ['n3'] }, { do: 'delete-l2-status' }])
})

test('a report that comes after the Service has lost its pods is logged with that reason', () => {
  const { main, facts, web, change, logged } = serving()
  facts.endpoints.clear()
  change({ kind: 'endpoints', key: web.key })
  const gain = { address: VIP, service: web.key, owner: 'n1', because: 'Vacant', member: undefined, before: undefined } as const
  main.receive({ type: 'owners', changes: [gain, { ...gain, owner: undefined, before: 'n1' }] })
  expect(logged.slice(-2)).toMatchObject([
    ['announcing', { others: [] }],
    ['withdrawn', { reason: 'NoEndpoints' }],
  ])
})

test('the first piece of a table already names its final size', () => {
  const pieces: unknown[] = []
  const { main, facts } = bgpStage('unread', {
    send: (message) => void (message.type === 'table' && pieces.push([message.deltas.length, message.finalSize])),
  })
  facts.config = { ...WHOLE, bgp: undefined }
  for (let i = 0; i < PIECE; i++) {
    const service = servedService(`s${i}`, `192.0.2.${100 + i}`)
    facts.services.set(service.key, service)
    facts.endpoints.set(service.key, [endpoints(service.key, ['n1'])])
  }
  main.serve(undefined)
  expect(pieces).toEqual([[PIECE, PIECE + 1]])
})
