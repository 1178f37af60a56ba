/** Whether the speakers' gossip port can be reached from here. */

import { createSocket } from 'node:dgram'
import type { SpeakerPodView } from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import { dial } from '../../cluster/dial.ts'
import { GOSSIP_PORT, gossipPorts } from '../../cluster/gossip-ports.ts'
import { nameSome } from '../../cluster/speaker-answers.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'

const WITHIN = 2_000 // ms
const MOST_ASKED = 50
const BY_SOCKET = { dial, refusesDatagrams }

export async function gossipPortFindings(
  pods: Iterable<SpeakerPodView>,
  { dial, refusesDatagrams } = BY_SOCKET,
): Promise<readonly Finding[]> {
  const asked = [...pods].slice(0, MOST_ASKED)
  if (asked.length === 0) return [skipped('gossip-port', 'no working speaker is known')]
  const found = await Promise.all(
    asked.map(async ({ node, ip, gossipPort: port = GOSSIP_PORT }) => {
      const [tcp, udp] = await Promise.all([dial(ip, port, WITHIN), refusesDatagrams(ip, port)])
      const wrong = [...(tcp === 'accepted' ? [] : [`TCP: ${tcp}`]), ...(udp ? ['UDP: refused'] : [])]
      return { node, ip, port, wrong }
    }),
  )
  const ports = gossipPorts(asked)
  const wrong = found.filter((one) => one.wrong.length > 0)
  const remedy = `open port ${ports}, TCP and UDP, between the nodes`
  return [
    ...Array.from(
      Map.groupBy(wrong, (one) => one.wrong.join(', ')),
      ([how, alike]) => {
        const names = nameSome(alike.map(({ ip, port, node }) => `${ip}:${port} of ${node}`))
        return problem('gossip-port', `${names} cannot be reached from here: ${how}`, remedy)
      },
    ),
    // Speakers never answer a gossip message without the key, so silence proves nothing.
    ...(wrong.length < found.length
      ? [
          ok(
            'gossip-port',
            `${found.length - wrong.length} of ${found.length} accept TCP on ${ports} from here. None refused UDP, which does not prove that it is open`,
          ),
        ]
      : []),
  ]
}

/** An empty datagram; a closed port answers it by ICMP. */
function refusesDatagrams(host: Ip, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(familyOf(host) === 'ipv6' ? 'udp6' : 'udp4')
    const end = (refused: boolean) => {
      clearTimeout(timer)
      socket.close()
      resolve(refused)
    }
    const timer = setTimeout(() => end(false), WITHIN / 4)
    socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED'))
    socket.on('connect', () => socket.send('')) // a callback of connect would be called without a route too
    socket.connect(port, host)
  })
}
