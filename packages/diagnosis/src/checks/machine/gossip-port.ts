/** Whether the speakers' gossip port can be reached from here. */

import { GOSSIP_PORT, gossipPorts } from '../../cluster/gossip-ports.ts'
import { type Machine, ON_A_NODE } from '../../evidence/machine.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'

export function checkGossipPorts({
  isElsewhere,
  gossipPorts: asked,
}: Pick<Machine, 'isElsewhere' | 'gossipPorts'>): readonly Finding[] {
  if (isElsewhere) return [skipped(`only nodes need to reach it, and this machine is not a node. ${ON_A_NODE}`)]
  if (asked.length === 0) return [skipped('no working speaker is known')]
  const ports = gossipPorts(asked.map(({ pod }) => pod))
  const remedy = `open port ${ports}, TCP and UDP, between the nodes`
  const problems = asked.flatMap(({ pod: { node: name, ip, gossipPort = GOSSIP_PORT }, tcp, udp }): readonly Finding[] => {
    const how = [tcp === 'accepted' ? [] : `TCP: ${tcp}`, udp === 'refused' ? 'UDP: refused' : []].flat().join(', ')
    const line = `${ip}:${gossipPort} of ${name} cannot be reached from here: ${how}`
    return how === '' ? [] : [{ ...problem(line, remedy), name, is: 'node', state: 'not reached', line, likeness: how }]
  })
  const open = asked.length - problems.length
  // Speakers never answer a gossip message without the key, so silence proves nothing.
  const message = `${open} of ${asked.length} accept TCP on ${ports} from here. None refused UDP, which does not prove that it is open`
  return open === 0 ? problems : [...problems, ok(message)]
}
