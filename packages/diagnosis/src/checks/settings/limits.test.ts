import type { NodeView, ServiceView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { nodeYaml, testCluster } from '../../cluster/testing/test-cluster.ts'
import { limitFindings } from './limits.ts'

/** Each node has a speaker with these limits, and a sidecar with a very low one. */
async function listProblems(limits: readonly string[], serviceCount = 0, nodeCount = 3, heard = 2): Promise<readonly string[]> {
  const pods = limits.map((one, i) => {
    const containers = `[{name: sidecar, resources: {limits: {cpu: 10m}}}, {name: speaker, resources: {limits: ${one}}}]`
    return nodeYaml(`n${i + 1}`).replace('spec: {nodeName', `spec: {containers: ${containers}, nodeName`)
  })
  const { speakers } = (await testCluster(pods.join(''))).facts
  const services = new Map(
    Array.from({ length: serviceCount }, (_, i) => [`shop/s${i}`, { isLoadBalancer: true } as ServiceView]),
  )
  const nodes = new Map(Array.from({ length: nodeCount }, (_, i) => [`n${i}`, {} as NodeView]))
  const states = [{ node: 'n1', heartbeatsFrom: { items: ['n2'], more: heard - 1 } }]
  return limitFindings({ speakers, services, nodes }, states).flatMap(({ message, remedy }) =>
    remedy === null ? [] : `${message}; ${remedy}`,
  )
}

test.each([
  [['{cpu: 100m, memory: 100Mi}'], ['CPU limit on n1 is 100m', 'memory limit on n1 is 100Mi']],
  [['{cpu: 0.5, memory: 1Gi}'], ['CPU limit on n1 is 500m']],
  [['{memory: 128M}'], ['memory limit on n1 is 122Mi']],
  [['{memory: "1e8"}'], ['memory limit on n1 is 95Mi']],
  [['{cpu: 1, memory: 128Mi}', '{cpu: 0, memory: much}'], []],
  [Array(3).fill('{cpu: 100m}'), ['on n1, n2, n3 is 100m']],
  [Array(5).fill('{cpu: 100m}'), ['on n1, n2, n3, n4, n5 is 100m']],
  [
    ['{cpu: 100m}', '{cpu: 200m}', '{cpu: 2}', '{cpu: 100m}'],
    ['on n1, n4 is 100m', 'on n2 is 200m'],
  ],
])('judges the limits %j', async (limits, expected) => {
  expect(await listProblems(limits)).toEqual(expected.map((text) => expect.stringContaining(text)))
})

test('the memory that a speaker needs grows with the number of Services', async () => {
  expect(await listProblems(['{memory: 128Mi}'], 400)).toEqual([])
  expect(await listProblems(['{memory: 256Mi}'], 10_000)).toEqual([expect.stringContaining('to 320Mi or more')])
  expect(await listProblems(['{memory: 320Mi}'], 10_000)).toEqual([])
})

test.each([
  [500, 200, 160],
  [1_000, 200, 176],
  [1_000, 1_000, 320],
])('%i nodes with %i Services need %iMi', async (nodes, services, mib) => {
  expect(await listProblems(['{memory: 128Mi}'], services, nodes)).toEqual([expect.stringContaining(`to ${mib}Mi or more`)])
})

test('a LAN may have 250 speakers', async () => {
  expect(await listProblems(['{}'], 0, 500, 249)).toEqual([])
  expect(await listProblems(['{}'], 0, 500, 250)).toEqual([expect.stringMatching(/n1 hears 250 other.*speaker\.nodeSelector/)])
})
