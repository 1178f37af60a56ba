/**
 * Asks the planner whether each Service gets back the address that it has in a backup. The rehearsal begins five minutes after the
 * restore, when other Services can take an address. Then a stand-in arrives for each Service that does not exist yet.
 */
import {
  type AddressIndex,
  CLAIM_WAITS_MS,
  type ClaimView,
  claimRestsUntil,
  type Decision,
  type Refusal,
  type ServiceKey,
  type ServiceView,
  sentence,
  spanOf,
  whyNetBoxClosed,
  whyNotKeep,
} from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import type { ClusterFacts } from '@clarion/kube'
import { timeText } from '../../output/times.ts'
import { addressesOf, findEdits, rehearseGroups } from '../../predict/predict.ts'
import { Rehearsal } from '../../predict/rehearsal.ts'
import { remedyFor } from '../../reports/remedies.ts'

export interface Prospect {
  readonly service: ServiceKey
  readonly address: Ip
  readonly result: 'Has' | 'Gets' | 'Awaited' | 'HasOther' | 'NotClaimed' | 'NotOurs' | Refusal['why']
  /** The Service that has the address instead. */
  readonly by: ServiceKey | null
  readonly message: string
  /** It is null if the Service has or gets the address. */
  readonly remedy: string | null
}

export interface Surroundings {
  /** Clarion's namespace. */
  readonly namespace: string
  readonly lbClass: string | undefined
  readonly now: number
}

/** One Service of the backup at the end of the rehearsal. */
interface Rehearsed extends Surroundings {
  readonly view: ServiceView
  /** Its addresses in the backup. */
  readonly ips: readonly Ip[]
  readonly decision: Decision | undefined
  readonly index: AddressIndex
}

type Verdict = Omit<Prospect, 'service' | 'address'>

const REQUEST_IT = 'request this address by the annotation metallb.io/loadBalancerIPs'

/** The usual remedies of these refusals lead to another address. */
const REMEDIES: Partial<Record<Refusal['why'], string>> = {
  RequestChanged: `${REQUEST_IT}, in place of its present request`,
  PoolChanged: `remove its annotation metallb.io/address-pool, and ${REQUEST_IT}`,
  FamiliesChanged: `give it its former ipFamilies, and ${REQUEST_IT}`,
  NoPools: 'restore or create the pool of this address',
}

/** `facts` are those after the restore. */
export function findProspects(saved: readonly ClaimView[], facts: ClusterFacts, around: Surroundings): readonly Prospect[] {
  const { lbClass, now } = around
  const holdings = saved.flatMap((claim) => claim.holders.map(({ service }) => ({ service, claim })))
  const byService = Map.groupBy(holdings, ({ service }) => service)
  const claimsOf = (key: ServiceKey) => byService.get(key)?.map(({ claim }) => claim) ?? []
  const viewOf = (key: ServiceKey) => facts.services.get(key) ?? standInFor(key, claimsOf(key), lbClass)
  const services = new Map([...facts.services, ...byService.keys().map((key) => [key, viewOf(key)] as const)])
  const after = { ...facts, services, config: withoutServiceSelectors(facts.config) }
  const scene = { before: facts, after, lbClass, now: now + CLAIM_WAITS_MS }
  const rehearsal = new Rehearsal(scene)
  const prospects: Prospect[] = []
  for (const exists of [true, false]) {
    const { decisions } = rehearseGroups(rehearsal, [exists ? [] : findEdits(scene)])
    for (const [i, { service, claim }] of holdings.entries()) {
      if (facts.services.has(service) !== exists) continue
      const ips = claimsOf(service).map(({ address }) => address)
      const rehearsed = { ...around, view: viewOf(service), ips, decision: decisions.get(service), index: rehearsal.index }
      const verdict = describeSuccess(claim.address, rehearsed, facts) ?? describeFailure(claim, rehearsed)
      prospects[i] = { service, address: claim.address, ...verdict }
    }
  }
  return prospects
}

function describeSuccess(address: Ip, { view, decision, index, now }: Rehearsed, facts: ClusterFacts): Verdict | undefined {
  const good = (result: Verdict['result'], message: string): Verdict => ({ result, by: null, message, remedy: null })
  const gets = addressesOf(decision).includes(address)
  const moves = decision !== undefined && 'lost' in decision && decision.lost !== undefined
  if (view.ips.includes(address) && (gets || !moves)) return good('Has', 'it has the address')
  if (!gets) return undefined
  const although = describeExclusion(address, index)
  if (facts.services.has(view.key)) return good('Gets', `it gets the address${although}`)
  // Without a claim that names it, the stand-in was only lucky.
  const claim = facts.claims.get(address)
  const isNamed = claim?.rest?.for === view.key || claim?.holders.some(({ service }) => service === view.key)
  const until = claim && isNamed ? (claim.rest?.until ?? claimRestsUntil(claim, now)) : undefined
  if (until === undefined) return undefined
  const when = claim?.restoredAt === now ? 'within a day' : `before ${timeText(until)}`
  return good('Awaited', `it gets the address if you create it ${when}${although}`)
}

/** Another machine may have an excluded address by now. */
function describeExclusion(address: Ip, { restraints }: AddressIndex): string {
  const reservation = restraints.reserved.of(address)
  if (reservation?.mode !== 'Exclude') return ''
  const why = whyNetBoxClosed(reservation, spanOf(address))
  return `, although ${why === undefined ? `the reservation ${reservation.name} excludes it` : `NetBox closes it: ${why}`}`
}

function describeFailure({ address, holders }: ClaimView, { view, ips, decision, index, namespace, now }: Rehearsed): Verdict {
  const bad = (result: Verdict['result'], message: string, remedy: string): Verdict => ({ result, by: null, message, remedy })
  const restsFor = index.claimAt(address)?.rest?.for
  const by = [...index.concerned(address), restsFor].find((key) => !holders.some(({ service }) => service === key))
  if (by !== undefined && (by === restsFor || index.whyNotHold(address, view) !== undefined)) {
    const remedy = `request another address for ${by}, and ${REQUEST_IT}. A Service that moves loses its connections`
    return { ...bad('AddressTaken', `${by} has the address, or takes it after five minutes`, remedy), by }
  }
  if (decision === undefined || !('ips' in decision))
    return bad('NotOurs', 'it is no load balancer of this installation', 'correct its type or its loadBalancerClass')
  const no = whyNotKeep(ips, view, index, now) ?? ('refusal' in decision ? decision.refusal : undefined)
  const remedy = no === undefined ? REQUEST_IT : (REMEDIES[no.why] ?? remedyFor(no, namespace))
  const keepsOther = view.ips.length > 0 && !view.ips.includes(address) && no?.why !== 'OutsideEveryPool'
  if (keepsOther) return bad('HasOther', `it keeps ${view.ips.join(' and ')}`, remedy)
  return no === undefined ? bad('NotClaimed', 'no claim keeps the address for it', remedy) : bad(no.why, sentence(no), remedy)
}

/** A backup has no Services. The claims tell the families, the ports and the sharing key. */
function standInFor(key: ServiceKey, claims: readonly ClaimView[], lbClass: string | undefined): ServiceView {
  const [namespace = '', name = ''] = key.split('/')
  const families = [...new Set(claims.map(({ address }) => familyOf(address)))]
  const { sharing, holders = [] } = claims[0] ?? {}
  return {
    key,
    namespace,
    name,
    uid: `stand-in for ${key}`,
    resourceVersion: '',
    created: 0,
    labels: new Map(),
    isLoadBalancer: true,
    loadBalancerClass: lbClass,
    clusterFamilies: families,
    familyPolicy: families.length > 1 ? 'RequireDualStack' : 'SingleStack',
    primaryFamily: families[0] ?? 'ipv4',
    ips: [],
    unreadableIps: [],
    allocatedFromPool: undefined,
    // With this request, a stand-in that is refused does not take the address of another one.
    request: { ips: claims.map(({ address }) => address), fault: undefined, pool: undefined, reservation: undefined },
    onlyLocalEndpoints: Boolean(sharing?.backend),
    ports: holders.find(({ service }) => service === key)?.ports ?? [],
    sharingKey: sharing?.key ?? '',
    backendKey: sharing?.backend ?? '',
    deprecatedAnnotations: [],
    assignedCondition: undefined,
    announcedCondition: undefined,
  }
}

/** The labels of a missing Service are unknown, and they fitted its pool before. */
function withoutServiceSelectors(config: ClusterFacts['config']): ClusterFacts['config'] {
  const pools = config.pools.map((pool) => {
    const { serviceAllocation } = pool.spec
    if (!serviceAllocation?.serviceSelectors?.length) return pool
    return { ...pool, spec: { ...pool.spec, serviceAllocation: { ...serviceAllocation, serviceSelectors: [] } } }
  })
  return { ...config, pools }
}
