/** The objects of the clusters that grow. Each `install` function makes the usual size, times `factor`. */
import { randomUUID } from 'node:crypto'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { SimAdmin } from '@clarion/lab/sim/api/admin'
import { BACKUP } from '../../packages/kinds/src/clarion/backup.ts'
import { KINDS, type Kind } from '../../packages/kinds/src/kinds.ts'
import { isPlainObject, type Plain, type PlainObject } from '../../packages/kinds/src/plain.ts'

export const USUAL = { teams: 30, servicesOfTeam: 10, cooldowns: 2_000, reservations: 100, peers: 30 }
/** The size of what does not grow. */
const FEW_SERVICES = 20
/** One pool keeps at most 10,000 IPs in cool-down. */
const COOLING_POOLS = 4
const HOUR_MS = 3_600_000

export const range = (length: number): readonly number[] => Array.from({ length }, (_, i) => i)
export const nodeName = (i: number): string => `node-${i}`
export const inSystem = (name: string): string => `${NAMESPACE}/${name}`
const inHours = (hours: number): string => new Date(Date.now() + hours * HOUR_MS).toISOString().replace(/\.\d+/, '')
/** Returns an address of 198.18.0.0/15, the network for benchmarks. */
export const ipAt = (offset: number): string => `198.${18 + (offset >> 16)}.${(offset >> 8) & 255}.${offset & 255}`
/** Returns the first `size` addresses of a team's block, which has 64. */
export const rangeOfTeam = (team: number, size: number): string => `${ipAt(64 * team)}-${ipAt(64 * team + size - 1)}`

/** Creates an object with the metadata that `kubectl apply` leaves, which is most of its size. */
function apply(admin: SimAdmin, kind: Kind, key: string, spec: PlainObject, annotations: PlainObject = {}): void {
  const { apiVersion } = KINDS[kind]
  const manifest = { apiVersion, kind, metadata: { annotations, name: key }, spec }
  const all = { ...annotations, 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(manifest) }
  const fieldsV1 = listFields({ metadata: { annotations: all }, spec })
  const entry = { apiVersion, fieldsType: 'FieldsV1', fieldsV1, manager: 'kubectl-client-side-apply', operation: 'Update' }
  const metadata = { annotations: all, creationTimestamp: inHours(-2), managedFields: [{ ...entry, time: inHours(-2) }] }
  admin.create(kind, key, { metadata, spec })
}

function listFields(value: Plain | undefined): PlainObject {
  if (!isPlainObject(value)) return {}
  return Object.fromEntries(Object.entries(value).map(([field, part]) => [`f:${field}`, listFields(part)]))
}

export function installBasics(admin: SimAdmin): void {
  for (const name of ['default', NAMESPACE]) admin.create('Namespace', name)
  admin.create('Service', 'default/kubernetes', { spec: { type: 'ClusterIP', ports: [{ port: 443 }] } })
  createNode(admin, 0)
}

function createNode(admin: SimAdmin, i: number): void {
  const [name, address] = [nodeName(i), i === 0 ? '192.0.2.1' : ipAt(0x1_8000 + i)]
  const conditions = [{ type: 'Ready', status: 'True' }]
  admin.create('Node', name, {
    metadata: { labels: { 'kubernetes.io/hostname': name } },
    status: { conditions, addresses: [{ type: 'InternalIP', address }] },
  })
  admin.create('Pod', inSystem(`speaker-${name}`), {
    metadata: { labels: { app: 'metallb', component: 'speaker' } },
    spec: { nodeName: name, containers: [{ name: 'speaker', image: 'clarion' }] },
    status: { phase: 'Running', podIP: address, conditions },
  })
}

export function createService(admin: SimAdmin, namespace: string, name: string): void {
  const ports = [{ name: 'http', protocol: 'TCP', port: 80 }]
  apply(admin, 'Service', `${namespace}/${name}`, { type: 'LoadBalancer', selector: { app: name }, ports })
  admin.create('EndpointSlice', `${namespace}/${name}`, {
    metadata: { labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports,
    endpoints: [{ addresses: ['10.244.0.2'], nodeName: nodeName(0), conditions: { ready: true } }],
  })
}

function createFewServices(admin: SimAdmin): void {
  for (const i of range(FEW_SERVICES)) createService(admin, 'default', `app-${i}`)
}

/** Each team has a namespace, a pool, an advertisement and some Services. */
export function installTeams(admin: SimAdmin, factor: number): void {
  for (const team of range(USUAL.teams * factor)) {
    const name = `team-${team}`
    admin.create('Namespace', name)
    const spec = { addresses: [rangeOfTeam(team, 32)], serviceAllocation: { namespaces: [name] } }
    apply(admin, 'IPAddressPool', inSystem(name), spec)
    apply(admin, 'L2Advertisement', inSystem(name), { ipAddressPools: [name] })
    for (const i of range(USUAL.servicesOfTeam)) createService(admin, name, `app-${i}`)
  }
}

export function installCooldowns(admin: SimAdmin, factor: number): void {
  for (const pool of range(COOLING_POOLS)) {
    const spec = { addresses: [`${ipAt(pool << 14)}/18`] }
    apply(admin, 'IPAddressPool', inSystem(`pool-${pool}`), spec, { 'clarion.dev/rest-released': '24h' })
    for (const i of range((USUAL.cooldowns * factor) / COOLING_POOLS)) {
      const address = ipAt((pool << 14) + i)
      const restingFor = { namespace: 'default', name: `gone-${pool}-${i}` }
      const status = { phase: 'Resting', since: inHours(-1), restsUntil: inHours(22), restingFor }
      const key = `v4-${address.replaceAll('.', '-')}`
      const metadata = { uid: randomUUID(), annotations: { [BACKUP]: JSON.stringify(status) } }
      admin.create('AddressClaim', key, { metadata, spec: { address, pool: `pool-${pool}`, holders: [] }, status })
    }
  }
  apply(admin, 'L2Advertisement', inSystem('all'), {})
  createFewServices(admin)
}

export function installReservations(admin: SimAdmin, factor: number): void {
  apply(admin, 'IPAddressPool', inSystem('lan'), { addresses: ['198.18.0.0/16'] })
  apply(admin, 'L2Advertisement', inSystem('lan'), {})
  for (const i of range(USUAL.reservations * factor)) {
    const spec = { mode: 'Static', addresses: [ipAt(0x1000 + 4 * i)], autoBind: [{ namespace: 'default', name: `door-${i}` }] }
    apply(admin, 'AddressReservation', `door-${i}`, spec)
  }
  createFewServices(admin)
}

/** Each node has a router and an advertisement of its own. */
export function installPeers(admin: SimAdmin, factor: number): void {
  apply(admin, 'IPAddressPool', inSystem('routed'), { addresses: ['198.18.0.0/24'] })
  for (const i of range(USUAL.peers * factor)) {
    if (i > 0) createNode(admin, i)
    const nodeSelectors = [{ matchLabels: { 'kubernetes.io/hostname': nodeName(i) } }]
    const session = { myASN: 64_512, peerASN: 64_513, peerAddress: ipAt(0x1_0001 + i) }
    apply(admin, 'BGPPeer', inSystem(`tor-${i}`), { ...session, nodeSelectors })
    apply(admin, 'BGPAdvertisement', inSystem(`tor-${i}`), { ipAddressPools: ['routed'], peers: [`tor-${i}`], nodeSelectors })
  }
  createFewServices(admin)
}
