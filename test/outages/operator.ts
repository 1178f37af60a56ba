/**
 * The people of a cluster: they create, change and delete Services, roll out pods, and edit pools. These are the Services:
 *
 *     web-N     come and go in the pool `lan`. Every third one may share its IP, and the first three request the same IP
 *     team-N    stay in the pool `team`. They alone are older than an hour, so renumbering that pool causes a hold
 *     guest-N   each come with a pool of their own, which a controller with stale facts would not know. Every second one also has a
 *               reservation, whose IP the controller chooses
 *     solo      stays in the pool `solo`. It is young, so an edit of that pool only delays the release of its IP
 *     late-N    each come just after the first IP of their pool was excluded
 *
 * The reservations host-N never change, and so neither do their statuses.
 */
import { isDeepStrictEqual } from 'node:util'
import { type PlainObject, textAt } from '@clarion/kinds'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { SimApiCluster } from '@clarion/lab/sim/api/cluster'
import type { Dice } from '../edits/draw.ts'
import { findToken } from '../edits/token.ts'
import { annotationOf, externalIpOf, isLoadBalancer, listAt, nameOf } from './objects.ts'

export const SHARING_KEY = 'metallb.io/allow-shared-ip'
const POOL_REQUEST = 'metallb.io/address-pool'
const RESERVATION_REQUEST = 'clarion.dev/reservation'
const WEB_SERVICES = 12
const TEAM_SERVICES = 6
const TEAM_AGE_MS = 2 * 3_600_000
/** These Services have had IPs of the pool before. A first IP would be young, however old its Service is. */
const TEAM_ANNOTATIONS = { [POOL_REQUEST]: 'team', 'metallb.io/ip-allocated-from-pool': 'team' }
const TEAM_POOL = `${NAMESPACE}/team`
const SOLO_POOL = `${NAMESPACE}/solo`
const SOLO_RANGE = '10.4.0.0/29'
const HOST_RESERVATIONS = 2
/** A rollout leaves a Service without ready endpoints for up to so long. */
const MAX_ROLLOUT_MS = 1_500

export class Operator {
  /** The operator has decided that the Services of the team may lose their IPs. */
  isConfirming = false
  readonly #cluster: SimApiCluster
  readonly #dice: Dice
  #rangesUsed = 0
  #guests = 0
  #latecomers = 0

  constructor(cluster: SimApiCluster, dice: Dice) {
    this.#cluster = cluster
    this.#dice = dice
  }

  install(hasBgp: boolean): void {
    const { admin, nodes } = this.#cluster
    admin.create('Namespace', 'shop')
    for (const { name } of nodes) {
      const spec = { nodeName: name, containers: [{ name: 'app', image: 'app' }] }
      admin.create('Pod', `shop/app-${name}`, { spec })
    }
    this.#addPool('lan', `10.1.0.1-10.1.0.${WEB_SERVICES}`, true)
    this.#addPool('door', '10.1.1.1/32')
    this.#addPool('team', this.#takeRange())
    this.#addPool('solo', SOLO_RANGE)
    for (let i = 1; i <= HOST_RESERVATIONS; i++) this.#exclude(`host-${i}`, `10.6.0.${i}`)
    admin.create('L2Advertisement', `${NAMESPACE}/all`, { spec: {} })
    if (hasBgp) {
      admin.create('BGPPeer', `${NAMESPACE}/router`, { spec: { myASN: 64_512, peerASN: 64_500, peerAddress: '10.0.0.254' } })
      admin.create('BGPAdvertisement', `${NAMESPACE}/all`, { spec: {} })
    }
    for (let i = 0; i < TEAM_SERVICES; i++) this.#addService(`team-${i}`, TEAM_ANNOTATIONS)
    this.#cluster.clock.sleep(TEAM_AGE_MS)
    for (let i = 1; i < WEB_SERVICES - 2; i++) this.#addWebService(i)
    this.#addService('solo', { [POOL_REQUEST]: 'solo' })
  }

  editService(): void {
    const { admin } = this.#cluster
    const { below, pick } = this.#dice
    const index = below(WEB_SERVICES)
    const edit = pick(['delete', 'delete', 'recreate', 'recreate', 'type', 'type', 'label', 'guest'] as const)
    const key = `shop/web-${index}`
    const service = admin.get('Service', key)
    if (edit === 'guest') this.addGuest()
    else if (service === undefined) this.#addWebService(index)
    else if (edit === 'label')
      admin.patch('Service', key, { metadata: { labels: { edited: `at-${this.#cluster.server.version}` } } })
    else if (edit === 'type')
      admin.patch('Service', key, { spec: { type: isLoadBalancer(service) ? 'ClusterIP' : 'LoadBalancer' } })
    else {
      admin.delete('Service', key)
      admin.delete('EndpointSlice', key)
      if (edit === 'recreate') this.#addWebService(index)
    }
  }

  /** The speakers withdraw the Service and announce it again, so the deletion and the creation of a status follow each other closely. */
  rollOut(): void {
    const name = `team-${this.#dice.below(TEAM_SERVICES)}`
    this.#setEndpoints(name, false)
    this.#cluster.clock.after(this.#dice.below(MAX_ROLLOUT_MS), () => this.#setEndpoints(name, true))
  }

  /** Renumbers the team's pool, which causes a hold. If there is one already, it undoes or confirms that edit. */
  editPool(): void {
    const { admin } = this.#cluster
    const undoes = this.#dice.below(2) === 0
    const [strandedIp] = this.findStrandedIps()
    if (strandedIp === undefined) admin.patch('IPAddressPool', TEAM_POOL, { spec: { addresses: [this.#takeRange()] } })
    else if (undoes) admin.patch('IPAddressPool', TEAM_POOL, { spec: { addresses: [rangeOf(strandedIp)] } })
    else {
      this.isConfirming = true
      this.#confirmRelease()
    }
  }

  addGuest(): void {
    const name = `guest-${++this.#guests}`
    this.#addPool(name, `10.3.${this.#guests}.1/32`)
    this.#addServiceIn(name, this.#guests % 2 === 0)
  }

  /** Takes the range of the pool `solo` away by mistake. Returns the function that undoes this. */
  mistypePool(): () => void {
    const setRange = (range: string) => this.#cluster.admin.patch('IPAddressPool', SOLO_POOL, { spec: { addresses: [range] } })
    setRange('10.4.1.0/29')
    return () => setRange(SOLO_RANGE)
  }

  /**
   * Adds a pool of two IPs. Returns the function that excludes the first one, and then creates a Service in that pool. Every second one
   * gets its IP through a reservation, which must not choose the excluded IP either.
   */
  prepareLatecomer(): () => void {
    const name = `late-${++this.#latecomers}`
    const network = `10.5.${this.#latecomers}`
    this.#addPool(name, `${network}.1-${network}.2`)
    const hasReservation = this.#latecomers % 2 === 0
    return () => {
      this.#exclude(`${name}-router`, `${network}.1`)
      this.#addServiceIn(name, hasReservation)
    }
  }

  /** Completes what a fault has interrupted: a restore of etcd can undo a confirmation or the end of a rollout. */
  finishEdits(): void {
    for (let i = 0; i < TEAM_SERVICES; i++) this.#setEndpoints(`team-${i}`, true)
    if (this.isConfirming) this.#confirmRelease()
  }

  /** Returns the IPs of the team's Services that lie outside of its pool. */
  findStrandedIps(): readonly string[] {
    const { admin } = this.#cluster
    const ranges = listAt(admin.get('IPAddressPool', TEAM_POOL), 'spec', 'addresses')
    const ips = admin
      .all('Service')
      .filter(isOfTeam)
      .flatMap((service) => externalIpOf(service) ?? [])
    return ips.filter((ip) => !ranges.includes(rangeOf(ip)))
  }

  /** Returns the token that the controller asks to have confirmed. */
  readToken(): string | undefined {
    return findToken(this.#cluster.admin.get('ConfigurationState', `${NAMESPACE}/controller`))
  }

  #confirmRelease(): void {
    const token = this.readToken()
    if (token === undefined) return
    this.#cluster.admin.patch('Namespace', NAMESPACE, { metadata: { annotations: { 'clarion.dev/confirm-release': token } } })
  }

  #takeRange(): string {
    return `10.2.${++this.#rangesUsed}.0/29`
  }

  #addPool(name: string, range: string, autoAssign = false): void {
    this.#cluster.admin.create('IPAddressPool', `${NAMESPACE}/${name}`, { spec: { addresses: [range], autoAssign } })
  }

  #exclude(name: string, ip: string): void {
    this.#cluster.admin.create('AddressReservation', name, { spec: { mode: 'Exclude', addresses: [`${ip}/32`] } })
  }

  /** Adds a Service to the pool of the same name. */
  #addServiceIn(name: string, hasReservation: boolean): void {
    if (hasReservation) {
      const spec = { mode: 'Static', fromPool: { pool: name, ipv4: 1 }, allow: [{ namespaces: ['shop'] }] }
      this.#cluster.admin.create('AddressReservation', name, { spec })
    }
    this.#addService(name, { [hasReservation ? RESERVATION_REQUEST : POOL_REQUEST]: name })
  }

  #addWebService(index: number): void {
    const requestsDoor = index < 3
    const annotations = {
      ...((requestsDoor || index % 3 === 0) && { [SHARING_KEY]: 'web' }),
      ...(requestsDoor && { 'metallb.io/loadBalancerIPs': '10.1.1.1' }),
    }
    this.#addService(`web-${index}`, annotations, 8_000 + index)
  }

  #addService(name: string, annotations: PlainObject, port = 80): void {
    const { admin } = this.#cluster
    const ports = [{ protocol: 'TCP', port }]
    admin.create('Service', `shop/${name}`, { metadata: { annotations }, spec: { type: 'LoadBalancer', ports } })
    const metadata = { labels: { 'kubernetes.io/service-name': name } }
    admin.create('EndpointSlice', `shop/${name}`, { metadata, addressType: 'IPv4', ports, endpoints: this.#listEndpoints(true) })
  }

  #setEndpoints(name: string, ready: boolean): void {
    const { admin } = this.#cluster
    const key = `shop/${name}`
    const endpoints = this.#listEndpoints(ready)
    if (!isDeepStrictEqual(admin.get('EndpointSlice', key)?.endpoints, endpoints))
      admin.patch('EndpointSlice', key, { endpoints })
  }

  /** All Services select the same pods, one on each node. */
  #listEndpoints(ready: boolean): readonly PlainObject[] {
    const { admin, nodes } = this.#cluster
    return nodes.map(({ name: nodeName }, i) => {
      const pod = admin.get('Pod', `shop/app-${nodeName}`)
      const targetRef = { kind: 'Pod', namespace: 'shop', name: nameOf(pod), uid: textAt(pod, 'metadata', 'uid') ?? '' }
      return { addresses: [`10.244.${i}.2`], nodeName, targetRef, conditions: { ready } }
    })
  }
}

export const isOfTeam = (service: PlainObject): boolean => annotationOf(service, POOL_REQUEST) === 'team'

const rangeOf = (teamIp: string): string => teamIp.replace(/\d+$/, '0/29')
