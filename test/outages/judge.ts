/** Judges a history by what the API server has stored, what the nodes answer, and what the router has learnt. It imports no rule of the product. */
import { at, type Kind, type PlainObject, textAt } from '@clarion/kinds'
import type { SimApiCluster } from '@clarion/lab/sim/api/cluster'
import type { StoredWrite } from '@clarion/lab/sim/api/server'
import { type FaultName, findMaxLoad, type Load } from './faults.ts'
import { annotationOf, externalIpOf, isLoadBalancer, listAt, nameOf } from './objects.ts'
import { isOfTeam, type Operator, SHARING_KEY } from './operator.ts'
import type { Programs } from './programs.ts'

/** The name of a broken promise, a colon, and the evidence. */
export type Breach = string

export interface World {
  readonly cluster: SimApiCluster
  readonly programs: Programs
  readonly operator: Operator
  readonly hasBgp: boolean
}

/** These promises hold at every moment, whatever the faults. */
export function judgeWrite(world: World, { plural, before, after }: StoredWrite): readonly Breach[] {
  if (after === undefined) return []
  if (plural === 'services') return judgeAssignment(world, before, after)
  if (plural === 'addressreservations') return judgeChoice(world, after)
  const node = world.cluster.nodes.find(({ name }) => name === at(after, 'spec', 'nodeName'))
  return plural === 'pods' && isMarked(after) && node?.port.link.carrier ? [`MarkedOnLivingNode: ${nameOf(after)}`] : []
}

function judgeAssignment({ cluster, operator }: World, before: PlainObject | undefined, after: PlainObject): readonly Breach[] {
  const [name, formerIp, ip] = [nameOf(after), externalIpOf(before), externalIpOf(after)]
  if (ip === formerIp) return []
  const mayLoseIp = !isLoadBalancer(after) || (isOfTeam(after) && operator.isConfirming)
  if (formerIp !== undefined && !mayLoseIp) return [`IpChanged: ${name} from ${formerIp} to ${ip}`]
  if (isExcluded(cluster, ip)) return [`ExcludedIpAssigned: ${ip} for ${name}`]
  const holders = cluster.admin.all('Service').filter((service) => ip !== undefined && externalIpOf(service) === ip)
  const mayShare = holders.every((service) => annotationOf(service, SHARING_KEY) !== undefined)
  return holders.length > 1 && !mayShare ? [`IpDoubled: ${ip} for ${holders.map(nameOf)}`] : []
}

function judgeChoice({ cluster }: World, reservation: PlainObject): readonly Breach[] {
  const excluded = listAt(reservation, 'status', 'chosen').filter((ip) => isExcluded(cluster, String(ip)))
  return excluded.map((ip) => `ExcludedIpChosen: ${ip} for ${nameOf(reservation)}`)
}

const isExcluded = ({ admin }: SimApiCluster, ip: string | undefined): boolean =>
  admin
    .all('AddressReservation')
    .some(({ spec }) => at(spec, 'mode') === 'Exclude' && listAt(spec, 'addresses').includes(`${ip}/32`))

export const isMarked = (pod: PlainObject): boolean =>
  listAt(pod, 'status', 'conditions').some((condition) => textAt(condition, 'status') === 'False')

/** The pods of a dead node are marked, unless the controllers cannot watch the endpoints. */
export function judgeMarks(faults: readonly FaultName[], marks: number): readonly Breach[] {
  if (faults.includes('node-death') && marks === 0) return ['NotMarked: the pod of the dead node stayed ready']
  if (faults.includes('node-death-unwatched') && marks > 0)
    return ['MarkedFromStaleFacts: the watch of EndpointSlices was broken']
  return []
}

/** Slow writes are no outage, so each Service has its IP before they end. */
export function judgeSlowAdmission({ cluster }: World): readonly Breach[] {
  const waiting = cluster.admin.all('Service').filter((service) => isLoadBalancer(service) && externalIpOf(service) === undefined)
  return waiting.map((service) => `NoIpAtSlowAdmission: ${nameOf(service)}`)
}

export function judgeLoad({ hasBgp }: World, faults: readonly FaultName[], load: Load): readonly Breach[] {
  return (['lists', 'largeLists', 'reads', 'writes'] as const).flatMap((measure) => {
    const bound = findMaxLoad(faults, hasBgp)[measure]
    return load[measure] > bound ? [`TooMuchLoad: ${load[measure]} ${measure}, and ${bound} are allowed`] : []
  })
}

/** These promises hold once the cluster has recovered: each Service is served, and all reports match reality. */
export function judgeState(world: World): readonly Breach[] {
  const services = world.cluster.admin.all('Service')
  const stale = world.programs.all().filter((program) => !program.isCurrent())
  return [
    ...stale.map(({ name }) => `StaleWatch: ${name}`),
    ...services.flatMap(judgeService),
    ...judgeClaims(world, services),
    ...judgeHold(world),
    ...judgeReservations(world),
    ...judgeLayer2(world, services),
    ...(world.hasBgp ? judgeBgp(world, services) : []),
  ]
}

function judgeService(service: PlainObject): readonly Breach[] {
  const name = nameOf(service)
  const conditions = listAt(service, 'status', 'conditions').map((entry) => `${at(entry, 'type')}=${at(entry, 'status')}`)
  if (!isLoadBalancer(service)) {
    const leftovers = [...conditions, annotationOf(service, 'metallb.io/ip-allocated-from-pool') ?? []].flat()
    return leftovers.length > 0 ? [`Leftover: ${name} is no load balancer, but has ${leftovers}`] : []
  }
  if (externalIpOf(service) === undefined) return [`NoIp: ${name}`]
  return compare(`WrongCondition: ${name}`, conditions, ['clarion.dev/AddressAssigned=True', 'clarion.dev/Announced=True'])
}

function judgeClaims({ cluster: { admin }, operator }: World, services: readonly PlainObject[]): readonly Breach[] {
  const claimed = admin.all('AddressClaim').flatMap((claim) => {
    if (at(claim, 'status', 'phase') === 'Resting' && listAt(claim, 'spec', 'holders').length === 0) return []
    const holders = listAt(claim, 'spec', 'holders').map((holder) => at(holder, 'name'))
    return (holders.length > 0 ? holders : ['nobody']).map((holder) => `${holder} ${at(claim, 'spec', 'address')}`)
  })
  const assigned = services.filter(externalIpOf).map((service) => `${nameOf(service)} ${externalIpOf(service)}`)
  const counted = admin.all('IPAddressPool').reduce((sum, pool) => sum + Number(at(pool, 'status', 'assignedIPv4') ?? 0), 0)
  const inPools = listIps(services).length - operator.findStrandedIps().length
  return [
    ...compare('WrongClaims', claimed, assigned),
    ...(counted === inPools ? [] : [`WrongPoolStatus: the pools count ${counted} of ${inPools} IPs`]),
  ]
}

function judgeHold({ operator }: World): readonly Breach[] {
  const stranded = operator.findStrandedIps()
  const isAsked = operator.readToken() !== undefined
  if (stranded.length === 0) return isAsked ? ['NeedlessHold: all IPs are in their pools'] : []
  if (operator.isConfirming) return [`NotReleased: ${stranded}`]
  return isAsked ? [] : [`HoldNotReported: ${stranded}`]
}

function judgeReservations({ cluster }: World): readonly Breach[] {
  const isReady = (reservation: PlainObject) =>
    listAt(reservation, 'status', 'conditions').some((entry) => at(entry, 'type') === 'Ready' && at(entry, 'status') === 'True')
  return cluster.admin.all('AddressReservation').flatMap((one) => (isReady(one) ? [] : `ReservationNotReady: ${nameOf(one)}`))
}

function judgeLayer2({ cluster, programs }: World, services: readonly PlainObject[]): readonly Breach[] {
  const answers = [...programs.speakers].flatMap(([{ name }, speaker]) =>
    Array.from(speaker.answering().keys(), (ip) => ({ ip, node: name })),
  )
  return [
    ...compare(
      'NotOneOwner',
      answers.map(({ ip }) => ip),
      listIps(services),
    ),
    ...compare('WrongL2Status', listStatuses(cluster, 'ServiceL2Status'), listAnnouncements(services, answers)),
  ]
}

/** Each node announces each IP to the router. */
function judgeBgp({ cluster }: World, services: readonly PlainObject[]): readonly Breach[] {
  const { nodes, router } = cluster
  const routes = nodes.flatMap(({ name, ip }) => Array.from(router.neighbor(ip).routes.keys(), (prefix) => `${prefix} ${name}`))
  const wanted = nodes.flatMap(({ name }) => listIps(services).map((ip) => ({ ip, node: name })))
  return [
    ...compare(
      'WrongRoutes',
      routes,
      wanted.map(({ ip, node }) => `${ip}/32 ${node}`),
    ),
    ...compare('WrongBgpStatus', listStatuses(cluster, 'ServiceBGPStatus'), listAnnouncements(services, wanted)),
  ]
}

const listIps = (services: readonly PlainObject[]): readonly string[] => [
  ...new Set(services.flatMap((service) => externalIpOf(service) ?? [])),
]

const listStatuses = ({ admin }: SimApiCluster, kind: Kind): readonly string[] =>
  admin.all(kind).map(({ status }) => `${at(status, 'serviceName')} ${at(status, 'node')}`)

/** Returns each Service with each node that announces its IP. */
function listAnnouncements(
  services: readonly PlainObject[],
  announced: readonly { ip: string; node: string }[],
): readonly string[] {
  return services.flatMap((service) =>
    announced.filter(({ ip }) => ip === externalIpOf(service)).map(({ node }) => `${nameOf(service)} ${node}`),
  )
}

/** An entry that is found twice counts as surplus. */
function compare(title: string, found: readonly string[], wanted: readonly string[]): readonly Breach[] {
  const missing = wanted.filter((entry) => !found.includes(entry))
  const surplus = found.filter((entry, i) => !wanted.includes(entry) || found.indexOf(entry) < i)
  return missing.length + surplus.length === 0 ? [] : [`${title}: missing [${missing}], surplus [${surplus}]`]
}
