/** The rows find what a test prescribes, as the rows of new checks might. */
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import {
  AT,
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../cluster/testing/test-cluster.ts'
import { gatherEvidence } from '../evidence/evidence.ts'
import { explainService } from '../explain/explain-service.ts'
import { evaluateInstallation } from '../verdict.ts'
import { type Finding, note, ok, problem, skipped, warning } from './finding.ts'
import { runChecks, writeLines } from './run-checks.ts'
import { CHECKS, type CheckKind } from './table.ts'

const IP = '192.0.2.128'
const openCluster = () =>
  testCluster(poolYaml('lan', `${IP}/30`) + nodeYaml('n1') + serviceYaml('web', { ip: IP }) + endpointsYaml('web', 'n1'))
const check = async () => runChecks(await gatherEvidence(await openCluster(), { states: [], silent: [] }))

function prescribe(kind: CheckKind, ...names: readonly string[]): void {
  jest
    .spyOn(CHECKS[kind], 'find')
    .mockReturnValue(names.map((name): Finding => ({ ...problem(`${kind} fails`, 'mend it'), name })))
}

describe('the table of checks', () => {
  afterEach(() => void jest.restoreAllMocks())

  test('a finding two causes deep stands under the root cause', async () => {
    prescribe('connect', 'shop/web')
    prescribe('gossip', 'n1')
    prescribe('doubled', IP)
    expect(writeLines(await check()).filter(({ cause }) => cause === 'ring')).toMatchObject([
      { check: 'owners' },
      { check: 'connect' },
    ])
  })

  test.each([
    ['NoMatchingAdvertisement', 'NoEndpoints', ['mistake', 'unserved']],
    ['NoEndpoints', 'NoMatchingAdvertisement', ['unserved', 'mistake']],
  ])('two IPs that are down, by %s and by %s, are each traced to their root', async (first, second, roots) => {
    const misspelt = advertisementYaml('six', 'ipAddressPools: [lna]')
    const cluster = await testCluster(poolYaml('lan', `${IP}/30`) + serviceYaml('web', { ip: IP }) + misspelt)
    const unserved = [first, second].map((why): Finding => ({ ...problem(why, 'mend it'), name: 'shop/web', why }))
    jest.spyOn(CHECKS.unserved, 'find').mockReturnValue(unserved)
    prescribe('connect', 'shop/web')
    const findings = runChecks(await gatherEvidence(cluster, { states: [], silent: [] }))
    expect(findings.find(({ kind }) => kind === 'connect')?.causes.map(({ kind }) => kind)).toEqual(roots)
  })

  test('a lost node comes first, equal findings share a line that names them, and each problem counts', async () => {
    prescribe('mistake')
    prescribe('lost', 'n1')
    prescribe('lost-pods', 'shop/a', 'shop/b')
    prescribe('connect', 'shop/a', 'shop/b')
    const { findings, verdict } = evaluateInstallation(await check(), [], [])
    expect([...findings.slice(0, 3), verdict].map(({ message }) => message)).toEqual([
      'n1: lost fails',
      'shop/a, shop/b: lost-pods fails',
      'shop/a, shop/b: connect fails',
      '3 problems were found.',
    ])
  })

  test('a fault that no row has seen as a failure is a warning, and explains nothing that works', async () => {
    prescribe('limits', 'n1')
    prescribe('no-arp', IP)
    jest.spyOn(CHECKS.connect, 'find').mockReturnValue([{ ...ok('it works'), name: 'shop/web' }])
    expect((await check()).filter(({ kind }) => ['no-arp', 'connect', 'limits'].includes(kind))).toMatchObject([
      { level: 'warning' },
      { level: 'ok', causes: [] },
      { level: 'warning' },
    ])
  })

  test('such a fault is a problem only for the subject whose failure it explains', async () => {
    prescribe('no-arp', IP, '192.0.2.129')
    prescribe('connect', 'shop/web')
    expect((await check()).filter(({ kind }) => kind === 'no-arp' || kind === 'connect')).toMatchObject([
      { level: 'problem', name: IP },
      { level: 'warning' },
      { level: 'problem', causes: [{ name: IP }] },
    ])
  })

  test.each([
    ['a warning about the same Service', { ...warning('odd', 'look'), name: 'shop/web' }],
    ['a problem of another Service', { ...problem('taken', 'mend it'), name: 'shop/mail' }],
  ])('%s explains no failure', async (_, finding) => {
    jest.spyOn(CHECKS.conflict, 'find').mockReturnValue([finding])
    prescribe('connect', 'shop/web')
    expect((await check()).filter(({ kind }) => kind === 'connect')).toMatchObject([{ level: 'problem', causes: [] }])
  })

  test.each([
    ['a general remark', note('so'), 0],
    ['a skipped check', { ...skipped('so'), name: IP }, 0],
    ['a note with a subject', { ...note('so'), name: IP }, 1],
    ['a problem without a subject', problem('so', 'mend it'), 1],
  ])('whether %s stands under a problem that explains its whole row', async (_, finding, count) => {
    prescribe('gossip', 'n1')
    jest.spyOn(CHECKS.doubled, 'find').mockReturnValue([finding])
    expect((await check()).find(({ kind }) => kind === 'doubled')?.causes).toHaveLength(count)
  })

  test.each([
    ['limits', false],
    ['conflict', true],
  ] as const)('explain takes a problem of %s for the reason: %s', async (kind, isReason) => {
    prescribe(kind, 'shop/web')
    const { verdict, notes } = await explainService('shop/web', await openCluster(), AT)
    expect([verdict.message, notes.join()].map((text) => text.includes(`${kind} fails`))).toEqual([isReason, true])
  })
})
