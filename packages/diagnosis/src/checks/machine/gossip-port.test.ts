import { parseIp } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { gossipPortFindings } from './gossip-port.ts'

const [ip, nowhere] = ['192.0.2.1', '255.255.255.255'].map(parseIp)
if (ip === undefined || nowhere === undefined) throw new Error('no address')

test('the port that a speaker uses is tried and named', async () => {
  const tried: string[] = []
  const probes = {
    async dial(host: string, port: number) {
      tried.push(`${host}:${port}`)
      return 'refused' as const
    },
    refusesDatagrams: async () => false,
  }
  const pods = [{ name: 's1', node: 'n1', ip, gossipPort: 7947, state: 'ready' as const }]
  expect(await gossipPortFindings(pods, probes)).toMatchObject([
    {
      level: 'problem',
      message: '192.0.2.1:7947 of n1 cannot be reached from here: TCP: refused',
      remedy: expect.stringContaining('open port 7947'),
    },
  ])
  expect(tried).toEqual(['192.0.2.1:7947'])
})

test('a speaker to which there is no way from here is a problem, and no crash', async () => {
  // The kernel refuses to connect to the broadcast address, and sends nothing.
  expect(await gossipPortFindings([{ name: 's1', node: 'n1', ip: nowhere, state: 'ready' }])).toMatchObject([
    {
      level: 'problem',
      message: expect.stringMatching(/^255\.255\.255\.255:7946 of n1 cannot be reached from here: TCP: unreachable$/),
    },
  ])
})
