/** The probe goes to a closed port of this machine, or to an address to which the kernel sends nothing. */
import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { probeGossipPort } from '../../evidence/machine.ts'
import { checkGossipPorts } from './gossip-port.ts'

test.each([
  ['127.0.0.1', 1, '127.0.0.1:1 of n1 cannot be reached from here: TCP: refused, UDP: refused'],
  ['255.255.255.255', undefined, '255.255.255.255:7946 of n1 cannot be reached from here: TCP: unreachable'],
])('the port of a speaker at %s is tried and named', async (ip, gossipPort, message) => {
  const probed = await probeGossipPort({
    name: 's1',
    node: 'n1',
    ip: ip as Ip,
    state: 'ready',
    ...(gossipPort && { gossipPort }),
  })
  const remedy = expect.stringContaining(`open port ${gossipPort ?? 7946},`)
  expect(checkGossipPorts({ isElsewhere: false, gossipPorts: [probed] })).toMatchObject([{ level: 'problem', message, remedy }])
})
