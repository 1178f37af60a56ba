import { describe, expect, test } from '@jest/globals'
import {
  conditionsOf,
  configurationStateObject,
  configurationStateSchema,
  readLostNodes,
  viewControllerReport,
  viewSpeakerReport,
} from './configuration-state.ts'

test('each problem gets a True condition, and an empty list gets none', () => {
  const valid = { do: 'write-configuration-state', name: 'speaker-n1', result: 'Valid', errors: [], warnings: [] } as const
  const problemsOf = (fields: object) =>
    conditionsOf(configurationStateObject({ ...valid, ...fields }, { namespace: 'x', since: 0, hash: String })).slice(1)
  expect(problemsOf({ lostNodes: [], blockedNodes: [], refusedWrites: new Map() })).toEqual([])
  const refusedWrites = new Map([['shop/web', 'denied']])
  expect(problemsOf({ lacksGossipSecret: true, lostNodes: ['n2', 'n3'], blockedNodes: ['n4'], refusedWrites })).toMatchObject([
    { type: 'clarion.dev/GossipSecretMissing', status: 'True' },
    { type: 'clarion.dev/NodesLost', status: 'True', message: 'n2, n3' },
    { type: 'clarion.dev/NodesBlocked', status: 'True', message: 'n4' },
    { type: 'clarion.dev/WritesRefused', status: 'True', message: 'shop/web: denied' },
  ])
})

/** Never change a message here: released programs write them, and the programs of the next release read them. */
describe('a message is written and read', () => {
  const write = (name: string, fields: object) =>
    configurationStateSchema.parse(
      configurationStateObject(
        { do: 'write-configuration-state', name, result: 'Valid', errors: [], warnings: [], ...fields },
        { namespace: 'x', since: 0, hash: String },
      ),
    )
  const messageOf = (state: unknown) => conditionsOf(state)[1]?.message
  const UP = { peer: 'tor.rack-1', established: true, reason: 'Established', families: ['ipv4'], detail: '', since: 0 }
  const DOWN = { ...UP, established: false, reason: 'Refused', families: [] }

  test.each([
    ['sends ipv4', UP],
    ['sends ipv4 and ipv6; hold time 30 s; BFD', { ...UP, families: ['ipv4', 'ipv6'], detail: 'hold time 30 s; BFD' }],
    ['sends nothing; the router takes no ipv6', { ...UP, families: [], detail: 'the router takes no ipv6' }],
    ['sends ipv4; gateway 192.0.2.1, fe80::1%eth0.7', { ...UP, gateways: ['192.0.2.1', 'fe80::1%eth0.7'] }],
    ['gateway 192.0.2.1; refused', { ...DOWN, gateways: ['192.0.2.1'], detail: 'refused' }],
    ['the router says: sends ipv4; gateway down', { ...DOWN, detail: 'the router says: sends ipv4; gateway down' }],
    ['', DOWN],
  ])('of a session: %s', (message, session) => {
    const state = write('speaker-n1', { sessions: [session] })
    expect(messageOf(state)).toBe(message)
    expect(viewSpeakerReport(state)?.sessions).toEqual([session])
  })

  test('of Services by their reasons', () => {
    const reasons = new Map([
      ['shop/web', 'NoEndpoints: none. Start one.'],
      ['0/a-1', 'NoEndpoints: none. Start one.'],
      ['shop/dns', 'webhook "x": denied: no'],
    ])
    const [speaker, controller] = [write('speaker-n1', { unanswered: reasons }), write('controller', { refusedWrites: reasons })]
    const message = 'shop/web 0/a-1: NoEndpoints: none. Start one.\nshop/dns: webhook "x": denied: no'
    expect([messageOf(speaker), messageOf(controller)]).toEqual([message, message])
    expect([viewSpeakerReport(speaker)?.unanswered, viewControllerReport(controller)?.refusedWrites]).toEqual([reasons, reasons])
  })

  test('of more Services than fit', () => {
    const all = Array.from({ length: 5_000 }, (_, i) => [`shop/web-${i}`, 'NoEndpoints: none'] as const)
    const read = [...(viewSpeakerReport(write('speaker-n1', { unanswered: new Map(all) }))?.unanswered ?? [])]
    expect(read.length).toBeGreaterThan(2_000)
    expect(read).toEqual(all.slice(0, read.length))
  })

  test.each(['RanksLast', 'NoBetterNode', 'ReportOnly'])('of a node’s health: %s', (effect) => {
    const health = { reason: 'Isolated', effect }
    const state = write('speaker-n1', { health })
    expect(messageOf(state)).toMatch(new RegExp(`^${effect}: `))
    expect(viewSpeakerReport(state)?.health).toEqual(health)
  })

  test.each([
    ['n1', ['n1']],
    ['10-0-0-7.lan, and, more', ['10-0-0-7.lan', 'and', 'more']],
    [`${'n, '.repeat(299)}n`, Array(300).fill('n')],
  ])('of nodes: row %#', (message, nodes) => {
    const [speaker, controller] = [write('speaker-n1', { lostNodes: nodes }), write('controller', { blockedNodes: nodes })]
    expect([messageOf(speaker), messageOf(controller)]).toEqual([message, message])
    expect([readLostNodes(speaker), viewControllerReport(controller)?.blockedNodes]).toEqual([nodes, nodes])
  })
})
