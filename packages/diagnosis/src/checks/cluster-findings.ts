/** Turns the troubles of the cluster into findings. Each check ends as a problem, as ok, or as skipped with the reason. */
import { SLOW_REMEDIES, type SpeakerState } from '@clarion/core'
import { countOf } from '@clarion/ui'
import { leaderOf } from '../cluster/ask-controllers.ts'
import { whyUnjudged } from '../cluster/decide.ts'
import { nameSome, type SilentSpeaker, silenceNotes } from '../cluster/speaker-answers.ts'
import { type Evidence, hasOtherAnnouncer } from '../evidence/evidence.ts'
import { type Check, type Finding, note, ok, problem, skipped, warning } from './finding.ts'
import { listFitSpeakers, whyGossipUnchecked, whyHeartbeatsUnchecked } from './gossip-troubles.ts'
import { areOwnersKnown } from './service-troubles.ts'
import { listNodesWithoutSpeaker } from './speaker-troubles.ts'
import { joinTroubles, type Trouble, type TroubleKind } from './trouble.ts'

/** `sessionFindings` reports the sessions, because it also names those that are down on purpose. A workload at zero or an unread one is no problem. */
const CHECK_OF: Readonly<Record<TroubleKind, Check | undefined>> = {
  'lost-pods': 'pods',
  'other-allocator': 'neighbours',
  'no-leader': 'controller',
  controller: 'controller',
  'gossip-key': 'speakers',
  speaker: 'speakers',
  lost: 'speakers',
  link: 'carrier',
  gossip: 'ring',
  heartbeats: 'heartbeats',
  unsteady: 'heartbeats',
  'held-release': 'configuration',
  configuration: 'configuration',
  'no-pools': 'configuration',
  warning: 'configuration',
  session: undefined,
  waiting: 'services',
  'other-class': 'services',
  'external-ip': 'services',
  refused: 'services',
  unanswered: 'owners',
  idle: 'owners',
  'idle-unjudged': undefined,
  'scaled-to-zero': undefined,
  doubled: 'owners',
  conflict: 'owners',
  marking: 'marking',
}

const MOST_LINES_OF_A_CHECK = 10

export function clusterFindings(
  evidence: Evidence,
  all: readonly Trouble[],
  silent: readonly SilentSpeaker[],
): readonly Finding[] {
  // A new installation has no pool yet, and that hurts nobody.
  const troubles = all.filter(({ kind }) => kind !== 'no-pools' || evidence.allocation.services.length > 0)
  const judge = (check: Check, otherwise: readonly Finding[]): readonly Finding[] => {
    const own = troubles.filter(({ kind }) => CHECK_OF[kind] === check)
    return own.length === 0 ? otherwise : [...listProblems(check, own), ...listConsequences(check, own)]
  }
  const { connection, allocation, states = [] } = evidence
  const unjudged = whyUnjudged(connection.unread, connection.facts.config)
  const hasPools = allocation.config?.pools.length !== 0
  const ofAddresses = [
    ...judge('pods', []),
    ...judge('neighbours', []),
    ...judge('controller', [describeLeader(evidence)]),
    ...judge('configuration', [
      ok('configuration', hasPools ? 'pools and advertisements have no faults' : 'there is no pool yet'),
    ]),
    ...(unjudged === null ? [] : [skipped('configuration', unjudged)]),
    ...judge('services', [ok('services', 'no Service waits for an address')]),
    ...noteScaledToZero(troubles),
    ...warnOfUnjudged(troubles),
    ...judge('marking', []),
  ]
  if (hasOtherAnnouncer(connection)) {
    const why = 'there is no speaker and no advertisement, so another program must announce the addresses'
    return [...ofAddresses, ok('speakers', why), ...judge('owners', [skipped('owners', 'that program is not checked')])]
  }
  const addresses = new Set(evidence.speakers.owners.filter(({ from }) => from !== 'nobody').map(({ address }) => address)).size
  const [asked, reachable] = [states.length + silent.length, connection.speakers().length]
  const source = states.length > 0 ? '' : ', as the speakers have last reported to the cluster'
  return [
    ...ofAddresses,
    ...judge('speakers', describeSpeakers(evidence)),
    ...(asked < reachable ? [skipped('speakers', `only ${asked} of ${reachable} speakers were asked`)] : []),
    ...silenceNotes(silent).map((note) => skipped('speakers', note)),
    ...judge('carrier', states.length === 0 ? [] : [ok('carrier', 'every link that announces has a carrier')]),
    ...judge('ring', [describeGossip(evidence, troubles)]),
    ...judge('heartbeats', describeHeartbeats(evidence, troubles)),
    ...slowFindings(states),
    ...judge('owners', [
      areOwnersKnown(evidence)
        ? ok('owners', `${countOf(addresses, 'address is', 'addresses are')} announced, none by two nodes${source}`)
        : skipped('owners', 'no speaker could be asked, and no report of a speaker can be read'),
    ]),
  ]
}

function noteScaledToZero(troubles: readonly Trouble[]): readonly Finding[] {
  const [first, ...others] = troubles.filter(({ kind }) => kind === 'scaled-to-zero')
  const likewise = others.length === 0 ? '' : `. Likewise: ${nameSome(others.map(({ name }) => name))}`
  return first === undefined ? [] : [note('services', `${first.name} is not announced, because ${first.message}${likewise}`)]
}

const warnOfUnjudged = (troubles: readonly Trouble[]): readonly Finding[] =>
  joinTroubles(troubles.filter(({ kind }) => kind === 'idle-unjudged')).map(({ message, remedy }) =>
    warning('owners', message, remedy),
  )

function listProblems(check: Check, troubles: readonly Trouble[]): readonly Finding[] {
  const lines = joinTroubles(troubles.filter(({ follows }) => follows === undefined))
  const more = lines.length - MOST_LINES_OF_A_CHECK
  return [
    ...lines.slice(0, MOST_LINES_OF_A_CHECK).map(({ message, remedy }) => problem(check, message, remedy)),
    ...(more > 0 ? [skipped(check, `${more} more problems are not listed: clarion explain shows those of one Service`)] : []),
  ]
}

function listConsequences(check: Check, troubles: readonly Trouble[]): readonly Finding[] {
  return [...Map.groupBy(troubles, ({ follows }) => follows)].flatMap(([cause, those]) =>
    cause === undefined ? [] : skipAfter(check, cause, `${nameSome(those.map(({ name }) => name))}: ${those[0]?.state}. `),
  )
}

const skipAfter = (check: Check, cause: TroubleKind, symptom = ''): Finding =>
  skipped(check, `${symptom}${symptom === '' ? 'solve' : 'Solve'} the problem of the check "${CHECK_OF[cause]}" first`)

function describeLeader({ connection: { client, lease } }: Evidence): Finding {
  if (client === undefined) return skipped('controller', 'a folder has no Lease that names the leader')
  if (lease === undefined) return skipped('controller', 'the Lease of the controllers may not be read')
  return ok('controller', `${leaderOf(lease)} leads`)
}

function describeSpeakers({ connection, speakers }: Evidence): readonly Finding[] {
  const { unread } = connection
  const without = listNodesWithoutSpeaker(connection)
  const others =
    without.length === 0 ? '' : `. None runs on ${nameSome(without)}: see speaker.tolerations and speaker.nodeSelector`
  const names = speakers.nodes.map(({ name }) => name)
  return [
    ...(unread.has('Node') || unread.has('Pod')
      ? [skipped('speakers', 'Nodes or pods may not be listed, so missing speakers are not found')]
      : []),
    ...(names.length === 0
      ? []
      : [ok('speakers', `${speakers.isLive ? 'they' : 'their pods'} run on ${nameSome(names)}${others}`)]),
  ]
}

function describeGossip(evidence: Evidence, troubles: readonly Trouble[]): Finding {
  const cause = whyGossipUnchecked(troubles)
  if (cause !== undefined) return skipAfter('ring', cause)
  if (listFitSpeakers(evidence).filter(({ members }) => members !== null).length < 2)
    return skipped('ring', 'fewer than two ready speakers with gossip answered')
  return ok('ring', 'all speakers that answered know each other')
}

function describeHeartbeats(evidence: Evidence, troubles: readonly Trouble[]): readonly Finding[] {
  const cause = whyHeartbeatsUnchecked(troubles)
  if (cause !== undefined) return [skipAfter('heartbeats', cause)]
  if (listFitSpeakers(evidence).filter(({ heartbeatsFrom }) => heartbeatsFrom !== undefined).length < 2)
    return [skipped('heartbeats', 'fewer than two ready speakers with heartbeats answered')]
  return [ok('heartbeats', 'all that were asked hear heartbeats')]
}

/** A longer interval is no fault, because the bond or the number of speakers needs it. */
function slowFindings(states: readonly SpeakerState[]): readonly Finding[] {
  const all = states.flatMap(({ node, slowInterfaces = [] }) => slowInterfaces.map((one) => ({ node, ...one })))
  return Array.from(
    Map.groupBy(all, ({ why }) => why),
    ([why, slow]) => {
      const [nodes, links] = (['node', 'interface'] as const).map((field) =>
        nameSome([...new Set(slow.map((one) => one[field]))]),
      )
      const ms = Math.max(...slow.map(({ intervalMs }) => intervalMs))
      const remedy = why in SLOW_REMEDIES ? `. To shorten that, ${SLOW_REMEDIES[why]}` : ''
      return ok(
        'heartbeats',
        `${nodes}: heartbeats only every ${ms} ms on ${links} (${why}), so failover takes longer there${remedy}`,
      )
    },
  )
}
