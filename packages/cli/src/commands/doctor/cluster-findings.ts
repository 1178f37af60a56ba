/** The findings from the cluster's objects and the speakers' reports. */
import { describeLosses, findUnsteadyNodes, SLOW_REMEDIES, type SpeakerState, UNSTEADY_REMEDY } from '@clarion/core'
import { describeHeldRelease } from '../../cluster/address-words.ts'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { type Decided, decideAll, judgeable, whyUnjudged } from '../../cluster/decide.ts'
import { findRivals, indexAnswering, nameSome, type SpeakerStates, silenceNotes } from '../../cluster/speaker-answers.ts'
import { reportOwners } from '../owners.ts'
import { refusedWriteFindings, remedyOfUnready } from './controller-findings.ts'
import { type Finding, ok, problem, skipped } from './finding.ts'
import { gossipPorts } from './gossip-port.ts'
import { limitFindings } from './limit-findings.ts'
import { sessionFindings } from './session-findings.ts'

/** `taints` has, by node, those that keep its speaker away. */
export function clusterFindings(
  connection: ClusterConnection,
  answers: SpeakerStates,
  lbClass: string | undefined,
  taints: ReadonlyMap<string, readonly string[]> = new Map(),
): readonly Finding[] {
  const { facts, unread, namespace } = connection
  const decided = decideAll(facts, lbClass, { written: judgeable(facts.config, unread) })
  const held = decided.blocked && describeHeldRelease(decided.blocked, namespace)
  return [
    ...(held === undefined ? [] : [problem('configuration', `${held.why}: ${held.message}`, held.remedy)]),
    controllerFinding(connection),
    ...refusedWriteFindings(connection),
    ...configurationFindings(connection, decided),
    ...speakerFindings(connection, answers, taints),
    ...limitFindings(connection.facts),
    ...ringFindings(answers.states, gossipPorts(connection.facts.speakers.values())),
    ...formerKeyFindings(answers.states),
    ...heartbeatFindings(answers.states),
    ...carrierFindings(answers.states),
    ...sessionFindings(connection),
    ...ownerFindings(connection, answers, lbClass),
  ]
}

function controllerFinding({ lease, client, namespace }: ClusterConnection): Finding {
  if (client === undefined) return skipped('controller', 'a folder has no Lease that names the leader')
  if (lease === undefined) return skipped('controller', 'the Lease of the controllers may not be read')
  if (lease === 'absent')
    return problem(
      'controller',
      'no controller has led here yet',
      'apply manifests/clarion.yaml, or see why its pod does not start',
    )
  if (lease.holder === '')
    return problem('controller', 'no controller leads: the last one has left', `start one: kubectl -n ${namespace} get pods`)
  return ok('controller', `${lease.holder.split('_')[0]} leads`)
}

function configurationFindings({ facts, unread }: ClusterConnection, decided: Decided): readonly Finding[] {
  const { faults, bgpFaults, warnings, blocked } = decided
  const unjudged = whyUnjudged(unread, facts.config)
  const messages = [
    ...[...faults, ...bgpFaults].map(({ message }) => message),
    ...facts.faults.map(({ where, message }) => `${where}: ${message}`),
    ...warnings.map(({ message }) => message),
  ]
  const mend = 'docs/reference.md#configuration-faults lists each fault with its remedy'
  return [
    ...(messages.length === 0 && blocked === undefined ? [ok('configuration', 'pools and advertisements have no faults')] : []),
    ...messages.map((message) => problem('configuration', message, mend)),
    ...(unjudged === null ? [] : [skipped('configuration', unjudged)]),
  ]
}

function speakerFindings(
  { facts, unread }: ClusterConnection,
  { states, silent }: SpeakerStates,
  taints: ReadonlyMap<string, readonly string[]>,
): readonly Finding[] {
  const known = !unread.has('Node') && !unread.has('Pod')
  const without = known
    ? [...facts.nodes.keys()].filter((name) => ![...facts.speakers.values()].some(({ node }) => node === name))
    : []
  const waiting = states.filter(({ missing }) => missing.length > 0)
  return [
    ...(known ? [] : [skipped('speakers', 'Nodes or pods may not be listed, so missing speakers are not found')]),
    ...without.map((node) => missingSpeakerFinding(node, taints.get(node) ?? [], facts.speakers.size)),
    ...waiting.map(({ node, missing }) =>
      problem('speakers', `the speaker of ${node} is not ready: ${missing.join(', ')}`, remedyOfUnready(missing)),
    ),
    ...silenceNotes(silent).map((note) => skipped('speakers', note)),
    ...(states.length > 0 && waiting.length === 0
      ? [ok('speakers', `ready on ${states.map(({ node }) => node).join(', ')}`)]
      : []),
  ]
}

/** An operator taints a node on purpose. That does harm only if no second speaker is left for a failover. */
function missingSpeakerFinding(node: string, taints: readonly string[], speakers: number): Finding {
  const missing = `no speaker runs on ${node}`
  if (taints.length === 0) return problem('speakers', missing, 'see the DaemonSet: tolerations, image, events of its pods')
  const message = `${missing}, because speakers do not tolerate its taint ${taints.join(', ')}`
  const remedy = 'add the taint to speaker.tolerations'
  return speakers < 2 ? problem('speakers', message, remedy) : ok('speakers', `${message}. If the node should answer, ${remedy}`)
}

/** Every speaker should have all others among its gossip members. */
function ringFindings(states: readonly SpeakerState[], ports: string): readonly Finding[] {
  const gossiping = states.flatMap(({ node, members }) => (members === null ? [] : [{ node, members: new Set(members.items) }]))
  if (gossiping.length < 2) return [skipped('ring', 'fewer than two speakers with gossip answered')]
  const apart = gossiping.flatMap(({ node, members }) =>
    gossiping.filter((other) => !members.has(other.node)).map((other) => `${node} does not know ${other.node} by gossip`),
  )
  const open = `open port ${ports}, TCP and UDP, between the nodes in both directions, and check that all speakers have the same gossip key`
  return apart.length > 0
    ? apart.map((message) => problem('ring', message, open))
    : [ok('ring', 'all speakers that answered know each other')]
}

/** They read the key when they start: if the others restart first, these would be alone. */
function formerKeyFindings(states: readonly SpeakerState[]): readonly Finding[] {
  const addresses = new Set(states.flatMap(({ onFormerKey = [] }) => onFormerKey))
  return Array.from(addresses, (address) =>
    problem('ring', `the speaker at ${address} uses a former gossip key`, 'restart it before any other speaker'),
  )
}

/** A speaker that hears no heartbeats, although others send them: gossip decides for it. */
function heartbeatFindings(states: readonly SpeakerState[]): readonly Finding[] {
  const sending = states.flatMap(({ node, heartbeatsFrom }) => (heartbeatsFrom === undefined ? [] : [{ node, heartbeatsFrom }]))
  const unheard = states.flatMap(unheardFindings)
  const calm = [...unsteadyFindings(states), ...states.flatMap(slowFindings)]
  if (sending.length < 2) return [...unheard, ...calm]
  const deaf = sending.filter(({ heartbeatsFrom }) => heartbeatsFrom.items.length === 0)
  const remedy = 'let frames of EtherType 0x88B5 pass between the nodes (docs/network.md); until then failover takes seconds'
  const problems = [
    ...deaf.map(({ node }) => problem('heartbeats', `${node} hears no heartbeats of other nodes`, remedy)),
    ...unheard,
    ...calm,
  ]
  return problems.length > 0 ? problems : [ok('heartbeats', 'all that were asked hear heartbeats')]
}

function unsteadyFindings(states: readonly SpeakerState[]): readonly Finding[] {
  return findUnsteadyNodes(states.map(({ losses = [] }) => losses)).map(({ node, count }) =>
    problem('heartbeats', `${node} is lost again and again: ${describeLosses(count)}`, UNSTEADY_REMEDY),
  )
}

/** A longer interval is no fault, because the bond or the number of speakers needs it. */
function slowFindings({ node, slowInterfaces = [] }: SpeakerState): readonly Finding[] {
  return Array.from(
    Map.groupBy(slowInterfaces, ({ why }) => why),
    ([why, slow]) => {
      const names = nameSome(slow.map((one) => one.interface))
      const ms = Math.max(...slow.map(({ intervalMs }) => intervalMs))
      const remedy = why in SLOW_REMEDIES ? `. To shorten that, ${SLOW_REMEDIES[why]}` : ''
      return ok('heartbeats', `${why}: ${node} sends only every ${ms} ms on ${names}, so failover takes longer there${remedy}`)
    },
  )
}

const UNHEARD_REMEDY =
  'check their cables, and let EtherType 0x88B5 pass. If the switch isolates the ports of the nodes, each node answers for every address: ' +
  'let these ports reach each other, or set speaker.fastFailureDetection=false (docs/network.md)'

/** Names the living members that share the subnet of an interface and are not heard there. */
function unheardFindings({ node, unheard }: SpeakerState): readonly Finding[] {
  return Array.from(
    Map.groupBy(unheard?.items ?? [], (member) => member.interface),
    ([link, members]) => {
      const names = members.map((member) => member.node).join(', ')
      return problem(
        'heartbeats',
        `HeartbeatsNotHeard: ${node} reaches ${names} by gossip, and hears no heartbeats from there on ${link}`,
        UNHEARD_REMEDY,
      )
    },
  )
}

function carrierFindings(states: readonly SpeakerState[]): readonly Finding[] {
  const dark = states.flatMap(({ node, links }) =>
    links.items.filter(({ carrier }) => carrier === false).map(({ name }) => `${node} has no carrier on ${name}`),
  )
  const cable = 'check the cable and the switch, or exclude the interface: announcedInterfacesToExclude'
  if (dark.length > 0) return dark.map((message) => problem('carrier', message, cable))
  return states.length === 0 ? [] : [ok('carrier', 'every link that announces has a carrier')]
}

function ownerFindings(
  connection: ClusterConnection,
  { states, silent }: SpeakerStates,
  lbClass: string | undefined,
): readonly Finding[] {
  if (states.length === 0) return [skipped('owners', 'no speaker could be asked')]
  const answering = indexAnswering(states)
  const byAddress = Map.groupBy(reportOwners(connection, states, lbClass), ({ address }) => address)
  const findings = [...byAddress].flatMap(([address, owners]): readonly Finding[] => {
    const [first] = owners
    const holders = findRivals(answering.get(address) ?? [])
    if (holders.length > 0)
      return [
        problem(
          'owners',
          `${address} is held by ${holders.join(' and ')}`,
          'it ends within seconds. If not, the speakers do not hear each other: see above',
        ),
      ]
    // A speaker that was not reached may have it.
    if (first?.from !== 'nobody' || silent.length > 0) return []
    return [
      problem('owners', `no node answers for ${address} of ${first.service}`, `see clarion explain service ${first.service}`),
    ]
  })
  return findings.length > 0 ? findings : [ok('owners', `${byAddress.size} addresses, none with two owners`)]
}
