/** From a Service to the verdict, on a network that ends each connection as a test prescribes. */

import { type Cidr, type Ip, parseCidr } from '@clarion/inet'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { expect, test } from '@jest/globals'
import { checkConnections } from '../checks/connections.ts'
import type { CheckFinding } from '../checks/run-checks.ts'
import { endpointsYaml, nodeYaml, serviceYaml, testCluster } from '../cluster/testing/test-cluster.ts'
import type { Evidence, Sample } from '../evidence/evidence.ts'
import type { OwnerReport } from '../ownership/owners.ts'
import { evaluateInstallation, listAttempts } from '../verdict.ts'
import type { ExchangeResult } from './exchange.ts'
import { tryServices } from './try-services.ts'

const ENDS: Readonly<Record<string, ExchangeResult>> = {
  '+': { result: 'accepted', reply: 'replied' },
  a: { result: 'accepted', reply: 'acknowledged' },
  s: { result: 'accepted', reply: 'silent' },
  h: { result: 'accepted', reply: 'hung up' },
  p: { result: 'accepted', reply: 'plain HTTP' },
  r: { result: 'accepted', reply: 'replied', dnsCode: 'REFUSED' },
  '-': { result: 'timed out' },
}

const serving = (names: readonly string[], spec: object) =>
  new FixtureApi(names.map((name) => ({ kind: 'Service', metadata: { namespace: 'shop', name }, spec }))).client

/** The Service has pods on three nodes. The last letter of `ends` holds for all further connections. */
async function examine(ends: string, { port = {}, spec = {}, isLocal = false, owner = 'n1' as string | null } = {}) {
  const client = serving(['web'], { ports: [{ port: 80, targetPort: 80, ...port }], ...spec })
  const web = serviceYaml('web', { ip: '192.0.2.128', spec: isLocal ? ', externalTrafficPolicy: Local' : '' })
  const cluster = await testCluster(nodeYaml('n1') + web + endpointsYaml('web', 'n1', 'n2', 'n3'), { client })
  let dials = 0
  const network = {
    exchange: async () => ENDS[ends.charAt(Math.min(dials++, ends.length - 1))] as ExchangeResult,
    reachNode: async () => true,
  }
  const owners = [{ address: '192.0.2.128', node: owner } as OwnerReport]
  const trials = await tryServices(
    [...cluster.facts.services.values()],
    cluster,
    { states: [], owners, sample: ['shop/web'] },
    network,
  )
  const own = [{ ip: '192.0.2.9' as Ip, subnet: parseCidr('192.0.2.0/24') as Cidr }]
  const sample: Sample = { trials: trials.map((trial) => ({ ...trial, own, vantage: 'outside' })), others: [] }
  const found = checkConnections({ sample } as Evidence).map((one): CheckFinding => ({ ...one, kind: 'connect', causes: [] }))
  const { verdict, findings } = evaluateInstallation(found, listAttempts({ sample }, found), ['shop/web'])
  return `${dials} ${verdict.outcome} ${findings[0]?.level}: ${findings[0]?.message} ${JSON.stringify(verdict)}`
}

test.each<[string, string, Parameters<typeof examine>[1], RegExp]>([
  ['all reply', '+', {}, /^8 Works ok: .*8 of 8 .*"services":\[\]/],
  ['session affinity', '+', { spec: { sessionAffinity: 'ClientIP' } }, /^1 Works .*session affinity/],
  ['Local with an owner', '+', { isLocal: true }, /^1 Works (?!.*missed)/],
  ['Local by BGP', '+', { isLocal: true, owner: null }, /^8 Works/],
  ['SSH', '+', { port: { port: 22 } }, /^1 Works .*1 connection is too few/],
  ['VNC', '+', { port: { port: 5900 } }, /^1 Works/],
  ['VNC on another port', '+', { port: { port: 6000, name: 'vnc' } }, /^1 Works/],
  ['an unknown protocol', 'a', { port: { port: 6000 } }, /^8 Works .*Ports of unknown protocols got no data/],
  [
    'a port that cannot be tested',
    '+',
    {
      spec: {
        ports: [
          { port: 80, targetPort: 80 },
          { port: 123, targetPort: 123, protocol: 'UDP' },
        ],
      },
    },
    /^8 Works .*Port 123\/UDP of shop\/web was not tested/,
  ],
  ['silence', 's', {}, /^8 CannotTell warning: .*stateful router.*PROXY.*MTU/],
  ['one silent pod', '+s+', {}, /^8 CannotTell warning: .*nothing comes back \(1 of 8/],
  ['a server that hangs up', 'h', {}, /^8 CannotTell note: .*PROXY/],
  ['a rate limit', '+++++-', {}, /^12 CannotTell warning: .*accepted 5 connections.*rate limit/],
  ['bad luck that begins like a limit', '++++++--+', {}, /^13 Fails problem: .*11 of 13/],
  ['a broken pod', '+-+', {}, /^8 Fails problem: .*7 of 8/],
  ['none works', '-', {}, /^8 Fails problem: .*times out/],
  ['DNS', '+', { port: { port: 53, protocol: 'UDP' } }, /^8 Works ok: .*53\/UDP works/],
  ['DNS that refuses', 'r', { port: { port: 53 } }, /^8 Works ok: .*works with the DNS code REFUSED/],
  ['plain HTTP', 'p', { port: { port: 443 } }, /^8 CannotTell warning: .*does not terminate TLS/],
  ['silent DNS', '-', { port: { port: 53, protocol: 'UDP' } }, /^8 CannotTell warning: .*only certain clients/],
  ['other UDP', '+', { port: { protocol: 'UDP' } }, /^0 CannotTell skipped: .*"services":\["shop\/web"\]/],
])('%s', async (_, ends, setting, expected) => expect(await examine(ends, setting)).toMatch(expected))

test.each([[[22]], [[22, 80]]])('of the ports %j, SSH gets one connection in the sample, and none beyond it', async (numbers) => {
  const ips = Array.from({ length: 18 }, (_, i) => `192.0.2.${i + 100}`)
  const client = serving(
    ips.map((_, i) => `s${i + 10}`),
    { ports: numbers.map((port) => ({ port, targetPort: port })) },
  )
  const cluster = await testCluster(ips.map((ip, i) => serviceYaml(`s${i + 10}`, { ip })).join(''), { client })
  const visited: string[] = []
  // The last Service fails, so it is tried again beside a control.
  const exchange = async (ip: string, port: number) => {
    if (port === 22) visited.push(ip)
    return ENDS[ip === ips.at(-1) ? '-' : '+'] as ExchangeResult
  }
  const views = [...cluster.facts.services.values()]
  const knowledge = { states: [], owners: [], sample: views.slice(0, 16).map(({ key }) => key) }
  const network = { exchange, reachNode: async () => true }
  const sample: Sample = { trials: await tryServices(views, cluster, knowledge, network), others: [] }
  await tryServices(views.slice(16), cluster, knowledge, network) // A later round of --wait.
  expect(visited.sort()).toEqual(ips.slice(0, 16))
  expect(checkConnections({ sample } as Evidence).at(-1)).toMatchObject({
    level: 'note',
    message: expect.stringContaining(': shop/s26:22, shop/s27:22.'),
  })
})
