import type { ClusterFacts } from '@clarion/cluster'
import { type ClaimView, type ServiceKey, type ServiceView, spanOf, whyNetBoxClosed } from '@clarion/core'
import { didYouMean, isBgpKind } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import { findTroubles } from '../checks/find-troubles.ts'
import { whyNotYet } from '../checks/service-troubles.ts'
import { indexKnownFaults, joinTroubles, type Trouble, type TroubleLine } from '../checks/trouble.ts'
import { type ClusterConnection, whyUnread } from '../cluster/connection.ts'
import { type Decided, decideCluster, isHandled, whyUnjudged } from '../cluster/decide.ts'
import { readStates, type SpeakerStates } from '../cluster/speaker-answers.ts'
import { statusesOf } from '../cluster/statuses.ts'
import { tryServices } from '../connect/try-services.ts'
import { gatherEvidence, groupServices, hasOtherAnnouncer } from '../evidence/evidence.ts'
import { findConflict, findIdleExternalIps, findUnshared } from '../reports/address-faults.ts'
import { computedPart, reportedPart } from '../reports/announcement-part.ts'
import { bgpPart } from '../reports/bgp-part.ts'
import { decisionPart } from '../reports/decision-part.ts'
import type { AnnouncementPart, Explanation, Reason } from '../reports/explanation.ts'
import { nodeOf } from '../reports/foreign-addresses.ts'
import { reportOwners } from '../reports/owners.ts'
import { lacksSpeaker, RUN_SPEAKER } from '../reports/unannounced.ts'
import { judgeService, withConnection } from '../verdict.ts'
import { timeText } from '../words/times.ts'
import { describeService, nameCulprit } from './describe-service.ts'

/** A caller that knows the troubles of the cluster passes them. */
export async function explainService(
  key: ServiceKey,
  connection: ClusterConnection,
  at: string,
  troubles?: readonly Trouble[] | Promise<readonly Trouble[]>,
): Promise<Explanation> {
  const { facts } = connection
  const view = facts.services.get(key)
  const rests = [...facts.claims.values()].flatMap((claim) => restOf(claim, key))
  if (view === undefined) throw new CommandRefused(whyMissing(key, connection, rests))
  const decided = decideCluster(connection)
  const decision = decided.decisions.get(key)
  if (decision === undefined) throw new CommandRefused(`Nothing was decided about ${key}.`)
  const claims = [...facts.claims.values()].filter(({ holders }) => holders.some(({ service }) => service === key))
  const part = decisionPart(decision, view, decided.index, {
    namespace: connection.namespace,
    nodes: facts.nodes,
    pools: facts.config.pools,
  })
  const unjudged = whyUnjudged(connection.unread, facts.config)
  const foreign = addressesOfNodes(view, facts, decided)
  const layer2 = await nameCulprit(await announcementOf(key, connection, decided, at), view, connection, decided.config)
  const routes = bgpPart(view, connection, decided)
  const bgp = routes && (await nameCulprit(routes, view, connection, decided.config))
  const isLeftToBgp = bgp?.no === null && layer2.no?.why === 'NoMatchingAdvertisement'
  const isDelegated = layer2.no?.why === 'NoMatchingAdvertisement' && hasOtherAnnouncer(connection)
  const announcement = isLeftToBgp || isDelegated ? { ...layer2, no: null } : layer2
  const isAnswered =
    announcement.from !== 'computed' && announcement.no === null && announcement.owners.some(({ node }) => node !== null)
  const isContested = announcement.owners.some((owner) => findConflict({ ...owner, service: key }, facts))
  const isWell = (isAnswered || bgp?.no === null) && !facts.refusedWrites?.has(key) && !isContested
  const found = await (troubles ?? (isWell ? [] : gatherTroubles(connection, await askStates(connection))))
  const known = indexKnownFaults(found).get(key)
  const causes = isWell ? [] : listCauses(key, found)
  const rival = causes.find(({ kind }) => kind === 'other-allocator')
  // The usual remedy would add the other allocator's IP to a pool.
  const blameRival = (reason: Reason | null) =>
    rival && reason && ['OutsideEveryPool', 'IPNotAllowed'].includes(reason.why) ? { ...reason, remedy: rival.remedy } : reason
  const faults = [known, ...causes, isDelegated ? undefined : findIdleExternalIps(facts, decided.config).get(key)]
  const parts = {
    ...describeService(view, connection, at),
    claims: claims.map(({ address, pool, phase }) => ({ address, pool, phase })),
    rests,
    decision: { ...part, lost: blameRival(part.lost) },
    announcement: { ...announcement, no: blameRival(announcement.no) },
    bgp,
    notes: [
      ...faults.flatMap((fault) => (fault ? `${fault.message}. Fix: ${fault.remedy}` : [])),
      ...(isDelegated ? ['there is no speaker and no advertisement, so another program must announce it'] : []),
      ...(view.unknownAnnotations ?? []),
      ...(view.hints ?? []),
      ...foreign,
      ...closedByNetBox(view, decided),
      ...(findUnshared(facts, decided).get(key) ?? []).map(({ message }) => message),
      ...decided.faults.map(({ message }) => `the configuration is refused, and the last valid one stays in force: ${message}`),
      ...decided.bgpFaults.map(({ message }) => `the BGP objects are refused, and the last valid ones stay in force: ${message}`),
      ...(announcement.no?.why === 'NoMatchingAdvertisement' ? whyNotAdvertised(part.pool, announcement, decided) : []),
      ...facts.faults.map(({ where, message }) => `${where}: ${message}`),
      ...connection.unknownNames,
      ...(part.decision === 'Granted' && causes.length === 0 ? [whyNotYet(connection)] : []),
      ...[...connection.unread.values()]
        .filter(({ unread }) => !isBgpKind(unread) && unread !== 'ConfigurationState')
        .map(whyUnread),
      ...(unjudged === null ? [] : [unjudged]),
    ],
  }
  return { verdict: judgeService(parts, (known ?? causes[0])?.message), ...parts }
}

/** A Service that nobody announces is not tried, because the explanation has its reason. */
export async function explainAndConnect(key: ServiceKey, cluster: ClusterConnection, at: string): Promise<Explanation> {
  const asking = askStates(cluster)
  const troubles = asking.then((answers) => gatherTroubles(cluster, answers))
  const known = troubles.then(indexKnownFaults)
  const connecting = asking.then(({ states }) => {
    const views = [cluster.facts.services.get(key) ?? []].flat().filter((view) => isHandled(view, cluster))
    const owners = reportOwners(cluster, states)
    return tryServices(groupServices(cluster, views, owners).announced, cluster, states, owners, known)
  })
  const [explanation, [attempt]] = await Promise.all([explainService(key, cluster, at, troubles), connecting, known])
  return withConnection(explanation, attempt)
}

const askStates = (connection: ClusterConnection): Promise<SpeakerStates> => connection.ask('/state').then(readStates)

async function gatherTroubles(connection: ClusterConnection, answers: SpeakerStates): Promise<readonly Trouble[]> {
  return findTroubles(await gatherEvidence(connection, answers))
}

/** The troubles of the controller and the speakers from which this Service suffers. Faults of the configuration have their own notes. */
function listCauses(key: ServiceKey, troubles: readonly Trouble[]): readonly TroubleLine[] {
  const own = troubles.filter(({ name }) => name === key)
  const isCause = ({ kind, is, name }: Trouble) =>
    is === 'service'
      ? kind === 'controller' && name === key
      : kind !== 'configuration' && kind !== 'no-pools' && own.some(({ follows }) => follows === kind)
  return joinTroubles(troubles.filter(isCause))
}

/** The Service may be there with a typing error. */
function whyMissing(key: ServiceKey, { name, facts }: ClusterConnection, rests: Explanation['rests']): string {
  const faults = facts.faults.map(({ where, message }) => `${where}: ${message}`)
  const its = faults.find((fault) => fault.includes(`Service ${key}: `))
  if (its !== undefined) return `The Service ${key} cannot be read: ${its}.`
  const meant = likelyService(key, [...facts.services.keys()]) || '.'
  const kept = rests.map(({ address, until }) => ` ${address} is kept for it until ${until}.`)
  const nameless = faults.filter((fault) => !NAMES_OBJECT.test(fault)).slice(0, MOST_NAMELESS)
  const perhaps = nameless.length === 0 ? '' : ` It may be among the objects that cannot be read: ${nameless.join('; ')}.`
  return `There is no Service ${key} of type LoadBalancer in ${name}${meant}${kept.join('')}${perhaps}`
}

const NAMES_OBJECT = /(^|: )[A-Z]\w+ \S+: /
const MOST_NAMELESS = 5

/** People often leave out the namespace, or give it with -n as for kubectl. */
function likelyService(key: ServiceKey, known: readonly ServiceKey[]): string {
  const elsewhere = known.filter((one) => one.endsWith(key.slice(key.indexOf('/')))).slice(0, MOST_MEANT)
  return elsewhere.length === 0 ? didYouMean(key, known) : `: did you mean ${elsewhere.join(' or ')}?`
}

const MOST_MEANT = 3

/** An advertisement that is meant for the Service may have a wrong name or selector. */
function whyNotAdvertised(pool: string | null, { advertisements }: AnnouncementPart, decided: Decided): readonly string[] {
  const others = (decided.config?.l2Advertisements ?? []).filter(
    ({ name, pools }) => pools.has(pool ?? '') && !advertisements.includes(name),
  )
  return [
    ...others.map(
      ({ name }) => `L2Advertisement/${name} covers the pool, but its spec.serviceSelectors do not match the Service`,
    ),
    ...decided.warnings
      .filter(({ object }) => object === `IPAddressPool/${pool}` || object.startsWith('L2Advertisement/'))
      .map(({ message }) => message),
  ]
}

/** Without this note the remedies are misleading: they would add the address to a pool. */
function addressesOfNodes({ ips }: ServiceView, { nodes }: ClusterFacts, { index: { pools } }: Decided): readonly string[] {
  if (pools === undefined) return []
  return ips.flatMap((ip) => {
    const home = nodeOf(ip, nodes)
    if (home === undefined || pools.find(ip) !== undefined) return []
    return [
      `${ip} belongs to node ${home.name}: another load balancer has written it, such as ServiceLB of K3s. Stop that program, and do not add the address to a pool`,
    ]
  })
}

function closedByNetBox({ ips }: ServiceView, { index }: Decided): readonly string[] {
  return ips.flatMap((ip) => {
    const why = whyNetBoxClosed(index.restraints.reserved.of(ip), spanOf(ip))
    return why === undefined ? [] : `the Service keeps ${ip}, but would not get it again. It is closed by NetBox: ${why}`
  })
}

function restOf({ address, pool, rest }: ClaimView, key: ServiceKey): Explanation['rests'] {
  return rest?.for === key ? [{ address, pool, until: timeText(rest.until) }] : []
}

async function announcementOf(
  key: ServiceKey,
  connection: ClusterConnection,
  decided: Decided,
  at: string,
): Promise<AnnouncementPart> {
  const replies = await connection.ask(`/explain?service=${encodeURIComponent(key)}`)
  const reports = statusesOf(key, connection.facts)
  const reported = reportedPart(replies, reports, at)
  const part = 'silent' in reported ? computedPart(key, connection, decided, at) : reported
  const candidates = part.candidates.map((one) =>
    one.standing === 'NoSpeaker' && lacksSpeaker(one.node, connection.facts) ? { ...one, remedy: RUN_SPEAKER } : one,
  )
  return { ...part, candidates, notes: [...part.notes, ...('silent' in reported ? reported.silent : [])] }
}
