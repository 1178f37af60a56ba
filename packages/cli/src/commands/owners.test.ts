import type { AnnouncingNode, ServiceKey } from '@clarion/core'
import { describe, expect, test } from '@jest/globals'
import type { ClusterConnection } from '../../../diagnosis/src/cluster/connection.ts'
import { AT, poolYaml, serviceYaml, testCluster } from '../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { ownerReports } from '../../../diagnosis/src/reports/owners.ts'
import { PLAIN } from '../output/paint.ts'
import { renderOwners } from './owners.ts'

const LAN = poolYaml('lan', '192.0.2.128/30')
const WEB = serviceYaml('web', { ip: '192.0.2.128' })

/** A speaker's /state; it has these addresses. */
const says = (node: string, held: readonly string[], more: object = {}, inSubnet?: boolean) => ({
  from: node,
  answer: {
    status: 200,
    body: {
      apiVersion: 'clarion.dev/state/v1',
      kind: 'SpeakerState',
      node,
      version: '0.1.0',
      at: AT,
      started: AT,
      missing: [],
      members: { items: ['n1', 'n2'], more: 0 },
      links: { items: [{ name: 'eth0', carrier: true, refused: null }], more: 0 },
      addresses: {
        items: held.map((address) => {
          const owner = { owner: node, since: '2026-05-01T09:57:55.000Z', because: 'MemberLost', member: 'n9' }
          return { address, service: 'shop/web', ...owner, inSubnet, interfaces: ['eth0'] }
        }),
        more: 0,
      },
      ...more,
    },
  },
})

const rendered = async (connection: ClusterConnection) => renderOwners(await ownerReports(connection, AT), PLAIN)
const withStatuses = (
  connection: ClusterConnection,
  announced: ReadonlyMap<ServiceKey, readonly AnnouncingNode[]>,
): ClusterConnection => ({
  ...connection,
  facts: { ...connection.facts, services: connection.facts.services, announced },
})

describe('owners', () => {
  test.each([
    [[false, true], ['n2']],
    [
      [true, true],
      ['n1', 'n2'],
    ],
    [
      [false, false],
      ['n1', 'n2'],
    ],
    [
      [undefined, true],
      ['n1', 'n2'],
    ],
  ])('of two holders with the address in their subnets: %j, are %j', async (inSubnets, nodes) => {
    const replies = inSubnets.map((inSubnet, i) => says(`n${i + 1}`, ['192.0.2.128'], {}, inSubnet))
    const { owners } = await ownerReports(await testCluster(LAN + WEB, {}, replies), AT)
    expect(owners.map(({ node }) => node)).toEqual(nodes)
  })

  test('from the speakers, with time and reason', async () => {
    const connection = await testCluster(LAN + WEB + serviceYaml('idle', { ip: '192.0.2.129' }), {}, [
      says('n1', ['192.0.2.128']),
      says('n2', []),
    ])
    expect(await rendered(connection)).toBe(`\
ADDRESS       SERVICE     NODE     INTERFACES   SINCE   WHY
192.0.2.129   shop/idle   nobody   -            -       -
192.0.2.128   shop/web    n1       eth0         2m5s    MemberLost n9

\`clarion explain shop/idle\` shows why no node answers, and how to fix it.
`)
  })

  test('from the last status of an unreachable speaker; the answer of a reachable one replaces its status', async () => {
    const said = new Map([['shop/web', ['n1', 'n2'].map((node) => ({ node, interfaces: ['eth1'] }))]])
    const connection = await testCluster(LAN + WEB, {}, [says('n2', []), { from: 'n1', answer: { failure: 'Unreachable' } }])
    expect(await rendered(withStatuses(connection, said))).toBe(`\
ADDRESS       SERVICE    NODE   INTERFACES   SINCE   WHY
192.0.2.128   shop/web   n1     eth1         -       as its ServiceL2Status says

n1 did not answer: Unreachable
`)
  })

  test('not from a node that no speaker hears any more; with the reason why an address came to an unreachable one', async () => {
    const said = new Map([
      [
        'shop/web',
        [
          { node: 'n2', interfaces: ['eth0'], lastMove: 'MemberLost gone' },
          { node: 'gone', interfaces: ['eth0'] },
        ],
      ],
    ])
    const connection = await testCluster(LAN + WEB, {}, [says('n1', [])])
    expect(await rendered(withStatuses(connection, said))).toBe(`\
ADDRESS       SERVICE    NODE   INTERFACES   SINCE   WHY
192.0.2.128   shop/web   n2     eth0         -       MemberLost gone, as its ServiceL2Status says
`)
  })

  test('a speaker that names only its first addresses leaves the others to its statuses', async () => {
    const said = new Map([['shop/web', [{ node: 'n1', interfaces: ['eth0'] }]]])
    for (const [held, from] of [[[], 'status'] as const, [['192.0.2.128'], 'speaker'] as const]) {
      const { addresses } = says('n1', held).answer.body
      const connection = await testCluster(LAN + WEB, {}, [says('n1', held, { addresses: { ...addresses, more: 1 } })])
      expect((await ownerReports(withStatuses(connection, said), AT)).owners).toMatchObject([{ node: 'n1', from }])
    }
  })

  test('after a power loss the status of the dead node does not count, although gossip still lists it', async () => {
    const said = new Map([['shop/web', ['n1', 'n2'].map((node) => ({ node, interfaces: ['eth0'] }))]])
    const connection = withStatuses(await testCluster(LAN + WEB, {}, [says('n2', ['192.0.2.128'])]), said)
    expect((await ownerReports(connection, AT)).owners).toMatchObject([{ node: 'n2' }])
  })

  test('two answering nodes are two lines, and the speakers’ own problems are shown', async () => {
    const dark = { links: { items: [{ name: 'eth0', carrier: false, refused: null }], more: 0 }, missing: ['NotJoined'] }
    const connection = await testCluster(LAN + WEB, {}, [says('n2', ['192.0.2.128'], dark), says('n1', ['192.0.2.128'])])
    const text = await rendered(connection)
    expect(text.split('\n').slice(1, 3)).toEqual([expect.stringContaining(' n1 '), expect.stringContaining(' n2 ')])
    expect(text).toContain('\n\nn2 is not ready: NotJoined\nn2 has no carrier on eth0\n')
  })

  test('without addresses there are no lines', async () => {
    expect(await rendered(await testCluster(LAN))).toBe('No Service has an address.\n')
  })

  test('manifests without the pods of speakers: a note says that explain computes the owners', async () => {
    const silent = [{ from: '127.0.0.1:1', answer: { failure: 'no speaker listens there' } }]
    const { notes } = await ownerReports(await testCluster(LAN + WEB, {}, silent), AT)
    expect(notes).toContain('no pod of a speaker is in the test: `clarion explain` computes which node would answer')
    const { notes: inCluster } = await ownerReports(await testCluster(LAN + WEB, { client: {} as never }, silent), AT)
    expect(inCluster).toEqual(['127.0.0.1:1 did not answer: no speaker listens there'])
  })

  test('Services that cannot be read are named: their addresses are missing', async () => {
    const mistyped = WEB.replace('type: LoadBalancer', 'type: Loadbalancer')
    expect(await rendered(await testCluster(LAN + mistyped))).toMatch(
      /^No Service has an address\.\n\n.*: Service shop\/web: spec\.type: .*\n$/,
    )
  })
})
