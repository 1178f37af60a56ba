/**
 * The BGP side of a history: a router that gets all addresses, and five established Services of policy Local.
 * Their pool `near` is announced in both ways, and their pool `far` only by BGP.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { bgpAdvertisement, bgpPeer } from '@clarion/lab/bgp/objects'
import { type Router, readBirdRoutes, startRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { Host } from '@clarion/lab/network/topology'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { eventually, MERGE, METALLB_AT, objectOf } from '../support/lane.ts'
import { makeServed } from '../support/nodes.ts'
import { POOLS_AT } from '../support/stage.ts'
import type { Dice } from './dice.ts'
import type { Fault } from './faults.ts'
import type { Wanted } from './judge.ts'
import type { Rig } from './rig.ts'

export const KEPT_AT = `/api/v1/namespaces/${NAMESPACE}/configmaps/clarion-kept-configuration`
const PEERS_AT = `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`
const ADVERTISEMENTS_AT = `${METALLB_AT}/bgpadvertisements`
const SLICES_AT = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices'

const POOLS = { near: '192.0.2.192/30', far: '203.0.113.0/30' }
export const NEAR_ADDRESSES = ['192.0.2.193', '192.0.2.194', '192.0.2.195']
const SERVICES = new Map([...NEAR_ADDRESSES, '203.0.113.1', '203.0.113.2'].map((address, i) => [`local${i + 1}`, address]))

export class RoutedSite {
  readonly wanted: Wanted = new Map(Array.from(SERVICES, ([name, own]) => [name, (address) => address === own]))
  readonly #rig: Rig
  readonly #dice: Dice
  /** Each of the five lacks a pod on at most one node, so it outlives the fault of another one. */
  readonly #withoutPod = new Map<string, Host>()
  #edits = 0

  constructor(rig: Rig, dice: Dice) {
    this.#rig = rig
    this.#dice = dice
  }

  /** The last valid advertisement gives it to every route. */
  get community(): string {
    return `64512:${this.#edits}`
  }

  nodesWithPods(service: string): readonly Host[] {
    return this.#rig.lan.nodes.filter((node) => node !== this.#withoutPod.get(service))
  }

  async begin(): Promise<Router> {
    const { stage, lan } = this.#rig
    const sessions = lan.nodes.map(
      ({ ip }) =>
        `protocol bgp { local as 64500; neighbor ${ip} as 64512; passive; error wait time 1, 10; ipv4 { import all; export none; }; }`,
    )
    const router = await startRouter('bird', lan.client, ['protocol device {}', ...sessions].join('\n'), stage.lifetime)
    await this.#patch(`${METALLB_AT}/l2advertisements/all`, { ipAddressPools: ['web', 'manual', 'extra', 'near'] })
    await stage.lane.admin('POST', PEERS_AT, objectOf(bgpPeer({ peerAddress: lan.client.ip, holdTime: '9s' })))
    const advertisement = bgpAdvertisement({ ipAddressPools: [], communities: [this.community] })
    await stage.lane.admin('POST', ADVERTISEMENTS_AT, objectOf(advertisement))
    await this.#makePools()
    for (const [name, address] of SERVICES) {
      const makeService = (_: string, spec?: PlainObject) =>
        stage.makeService(name, { ...spec, externalTrafficPolicy: 'Local' }, { 'metallb.io/loadBalancerIPs': address })
      await makeServed({ ...stage, makeService }, name, lan.nodes)
    }
    return router
  }

  async movePods(): Promise<string> {
    for (const name of SERVICES.keys()) {
      this.#withoutPod.set(name, this.#dice.pick(this.nodesWithPods(name)))
      const endpoints = this.nodesWithPods(name).map((node) => ({ addresses: [node.ip], nodeName: node.name }))
      await this.#rig.stage.lane.admin('PATCH', `${SLICES_AT}/${name}-1`, { endpoints }, MERGE)
    }
    return `move pods: ${Array.from(this.#withoutPod, ([name, node]) => `${name} leaves ${node.name}`).join(', ')}`
  }

  async editCommunity(): Promise<string> {
    this.#edits++
    await this.#patch(`${ADVERTISEMENTS_AT}/routed`, { communities: [this.community] })
    return `set the community ${this.community}`
  }

  /** Waits until the kept copy and all speakers have the last edit. A program that gets it together with a mistake never sees it as valid. */
  async awaitEdit(router: Router): Promise<void> {
    const { stage, lan } = this.#rig
    const isKept = async () => (await stage.lane.ask('GET', KEPT_AT)).text.includes(this.community)
    const isSent = async () => {
      const routes = await readBirdRoutes(router)
      const paths = [...routes.values()].flat().filter(({ communities }) => communities.includes(this.community))
      return lan.nodes.every(({ ip }) => paths.some(({ nextHop }) => nextHop === ip))
    }
    await eventually(`the community ${this.community} to be kept`, isKept)
    await eventually(`the community ${this.community} to come from all nodes`, isSent)
  }

  async mistypeBgp(): Promise<Fault> {
    const [path, wrong, right] = this.#dice.pick<readonly [string, PlainObject, PlainObject]>([
      [`${PEERS_AT}/tor`, { bfdProfile: 'mistyped' }, { bfdProfile: null }],
      [`${ADVERTISEMENTS_AT}/routed`, { communities: ['mistyped'] }, { communities: [this.community] }],
    ])
    await this.#patch(path, wrong)
    return { words: `mistype ${Object.keys(wrong)}`, mend: () => this.#patch(path, right) }
  }

  async holdRelease(): Promise<Fault> {
    const { stage } = this.#rig
    await stage.lane.admin('DELETE', `${POOLS_AT}/near`)
    await sleep(this.#dice.pick([0, 2_500])) // The kept configuration gets one earlier version, or two.
    await stage.lane.admin('DELETE', `${POOLS_AT}/far`)
    await stage.stateSays('controller', 'Invalid', /MassReleaseHeld/)
    return { words: 'delete two pools, whose release is held', mend: () => this.#makePools() }
  }

  async #makePools(): Promise<void> {
    for (const [name, cidr] of Object.entries(POOLS)) await this.#rig.stage.makePool(name, [cidr], { autoAssign: false })
  }

  #patch(path: string, spec: PlainObject): Promise<unknown> {
    return this.#rig.stage.lane.admin('PATCH', path, { spec }, MERGE)
  }
}
