/** Evaluates this machine's probes of the speakers' gossip ports (evidence/machine.ts). */

import { GOSSIP_PORT, gossipPorts } from '../../cluster/gossip-ports.ts'
import { type Machine, ON_A_NODE } from '../../evidence/machine.ts'
import { type Finding, ok, problem, skipped } from '../finding.ts'

export function checkGossipPorts({
  isElsewhere,
  gossipPorts: probes,
}: Pick<Machine, 'isElsewhere' | 'gossipPorts'>): readonly Finding[] {
  if (isElsewhere) return [skipped(`only nodes need to reach it, and this machine is not a node. ${ON_A_NODE}`)]
  if (probes.length === 0) return [skipped('no working speaker is known')]
  const ports = gossipPorts(probes.map(({ pod }) => pod))
  const remedy = `open port ${ports}, TCP and UDP, between the nodes`
  const problems = probes.flatMap(({ pod: { node: name, ip, gossipPort = GOSSIP_PORT }, tcp, udp }): readonly Finding[] => {
    const failures = [tcp === 'accepted' ? [] : `TCP: ${tcp}`, udp === 'refused' ? 'UDP: refused' : []].flat().join(', ')
    const line = `${ip}:${gossipPort} of ${name} cannot be reached from here: ${failures}`
    return failures === '' ? [] : [{ ...problem(line, remedy), name, is: 'node', state: 'not reached', line, groupKey: failures }]
  })
  const openCount = probes.length - problems.length
  // Speakers never answer a gossip message without the key, so silence proves nothing.
  const message = `${openCount} of ${probes.length} accept TCP on ${ports} from here. None refused UDP, which does not prove that it is open`
  return openCount === 0 ? problems : [...problems, ok(message)]
}
