/** Services with new names come and go. Each is deleted when it has its address, or, if it has endpoints, when a speaker reports it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { UDP_PORT } from '@clarion/lab/cluster/manifests'
import { at, textAt } from '../../packages/kinds/src/plain.ts'
import { METALLB_AT, SERVICES_AT } from '../../test/apiserver/support/lane.ts'
import { FIXED_IP, ROUTED, type Site } from './site.ts'

const SLICES_AT = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices'
const PORTS = [{ name: 'echo', protocol: 'TCP', port: UDP_PORT }]
const IN_FLIGHT = 48
/** Of the Services with endpoints, one of so many is announced by BGP too. */
const ROUTED_EVERY = 4
/** A Service with endpoints lives on for so long, so that all speakers write their reports about it. */
const LIFE_MS = 1_000
const WITHIN_MS = 240_000

export class Services {
  readonly #site: Site
  readonly #endpointsEvery: number
  /** By what is awaited, and the name of the Service. */
  readonly #waiting = new Map<string, () => void>()
  #begun = 0
  /** The Services that have got an address, those that a speaker has reported, and those of them with the label for BGP. */
  readonly counts = { assigned: 0, announced: 0, routed: 0 }

  constructor(site: Site, endpointsEvery: number) {
    this.#site = site
    this.#endpointsEvery = endpointsEvery
    site.admin.follow(SERVICES_AT, (service) => {
      if (at(service, 'status', 'loadBalancer', 'ingress'))
        this.#waiting.get(`address of ${textAt(service, 'metadata', 'name')}`)?.()
    })
    site.admin.follow(`${METALLB_AT}/servicel2statuses`, (status) => {
      this.#waiting.get(`report of ${textAt(status, 'status', 'serviceName')}`)?.()
    })
  }

  createFixed(): Promise<void> {
    return this.#announce('fixed', { labels: ROUTED, annotations: { 'metallb.io/loadBalancerIPs': FIXED_IP } })
  }

  /** Resolves when so many more have come and gone. None begins after the deadline, which is a time of `performance.now()`. */
  async pass(count: number, deadline: number): Promise<void> {
    const end = this.#begun + count
    const work = async () => {
      while (this.#begun < end && performance.now() < deadline) await this.#passOne(this.#begun++)
    }
    await Promise.all(Array.from({ length: IN_FLIGHT }, work))
  }

  async #passOne(number: number): Promise<void> {
    const { admin } = this.#site
    const name = `web-${number}`
    if (number % this.#endpointsEvery === 0) {
      const isRouted = (number / this.#endpointsEvery) % ROUTED_EVERY === 0
      await this.#announce(name, { labels: isRouted ? ROUTED : {}, annotations: { 'metallb.io/address-pool': 'announced' } })
      this.counts.announced++
      this.counts.routed += Number(isRouted)
      await sleep(LIFE_MS)
      await admin.send('DELETE', `${SLICES_AT}/${name}`)
    } else await this.#expect(`address of ${name}`, () => this.#create(name, {}))
    this.counts.assigned++
    await admin.send('DELETE', `${SERVICES_AT}/${name}`)
  }

  #create(name: string, metadata: object): Promise<unknown> {
    const spec = { type: 'LoadBalancer', allocateLoadBalancerNodePorts: false, ports: PORTS }
    return this.#site.admin.send('POST', SERVICES_AT, { metadata: { name, ...metadata }, spec })
  }

  #announce(name: string, metadata: object): Promise<void> {
    const { admin, lan } = this.#site
    const endpoints = lan.nodes.map((node) => ({ addresses: [node.ip], nodeName: node.name, conditions: { ready: true } }))
    const labels = { 'kubernetes.io/service-name': name }
    return this.#expect(`report of ${name}`, async () => {
      await this.#create(name, metadata)
      await admin.send('POST', SLICES_AT, { metadata: { name, labels }, addressType: 'IPv4', ports: PORTS, endpoints })
    })
  }

  async #expect(what: string, cause: () => Promise<unknown>): Promise<void> {
    const seen = Promise.withResolvers<boolean>()
    this.#waiting.set(what, () => seen.resolve(true))
    await cause()
    const timer = setTimeout(() => seen.resolve(false), WITHIN_MS)
    const isSeen = await seen.promise
    clearTimeout(timer)
    this.#waiting.delete(what)
    if (!isSeen) throw new Error(`no ${what} within ${WITHIN_MS / 1_000} s`)
  }
}
