import { expect, test } from '@jest/globals'
import { lanConfig, virtualClock, wanConfig } from 'memberlist-ts'
import { stubCluster } from '../../cluster/src/testing/stub-cluster.ts'
import { speakerFlags } from './flags.ts'
import { speakerMetrics } from './main/metrics.ts'
import { clusterFacts, quietLog } from './main/testing/sample-facts.ts'
import { type SpeakerHost, startSpeaker } from './start-speaker.ts'

const GOSSIP = '--ml-bindaddr=192.0.2.11 --ml-labels=a=b'
const metrics = speakerMetrics('0', 'n1')

/** Returns the worker's options, and then the messages that it gets. */
async function start(args: string, more: Partial<SpeakerHost<string>> = {}) {
  const flags = speakerFlags('0', ['--node-name=n1', ...args.split(' ')], {})
  if ('exit' in flags) throw new Error(flags.text)
  const [clock, given] = [virtualClock(), [] as object[]]
  const startWorker = (options: object) => {
    given.push(options)
    return (message: object) => void given.push(message)
  }
  const host = { cluster: stubCluster({ facts: clusterFacts({}) }), clock, wallNow: clock.now, log: quietLog(), metrics }
  startSpeaker(flags.values, { ...host, exclude: [], startWorker, ...more }).serve(undefined)
  await clock.pass(100)
  return given
}

test.each([
  ['--ml-bindaddr=192.0.2.11', { gossip: undefined }],
  [GOSSIP, { gossip: { bindAddress: '192.0.2.11', bindPort: 7946, config: lanConfig() } }],
  [`${GOSSIP} --ml-wan-config`, { gossip: { config: wanConfig() } }],
  ['--fast-failure-detection=false --announce-every=60', { heartbeats: undefined, refreshMs: 60_000 }],
  ['--failover-profile=steady --move-on-cordon=false', { heartbeats: { intervalMs: 200, staysOnCordon: true } }],
])('%s reaches the worker', async (args, options) => expect((await start(args))[0]).toMatchObject(options))

test('the file of gossip settings replaces the profile', async () => {
  const [options] = await start(`${GOSSIP} --ml-wan-config`, { gossipConfig: lanConfig() })
  expect(options).toMatchObject({ gossip: { config: lanConfig() } })
})

test('a speaker that binds to all addresses joins none of its own', async () => {
  const given = await start('--ml-bindaddr=0.0.0.0 --join=127.0.0.1,192.0.2.12')
  expect(given).toContainEqual(expect.objectContaining({ type: 'peers', addresses: ['192.0.2.12'] }))
})

test('a node with an IPv6 address must forward IPv6', async () => {
  const nodeChecks = { uptimeMs: 0, forwards: (family: string) => family === 'ipv4', isProxyHealthy: async () => true }
  const given = await start('--ml-bindaddr=2001:db8::11', { nodeChecks })
  expect(given).toContainEqual({ type: 'checks', results: { failed: ['ForwardingOff'], lacksRules: false } })
})
