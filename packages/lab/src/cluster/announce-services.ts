/** Starts speakers for Services that have their IPs already, so that no controller has to run. */
import { randomBytes } from 'node:crypto'
import type { Lifetime } from '../machine/lifetime.ts'
import type { Program } from '../machine/processes.ts'
import { DOCUMENTATION, type Host } from '../network/topology.ts'
import { clusterManifests } from './manifests.ts'
import { openPrograms, type Programs } from './programs.ts'

/** The IPs of each Service. */
export type ServiceIps = readonly (readonly string[])[]

export const DUAL_STACK = ['192.0.2.128', '2001:db8:1:0:8000::1'] as const

export const listIpv4Services = (count: number): ServiceIps => Array.from({ length: count }, (_, i) => [`192.0.2.${128 + i}`])

/** Resolves when the speakers have joined each other. The Services appear after that, so each IP goes straight to its node. */
export async function announceServices(
  nodes: readonly Host[],
  services: ServiceIps,
  lifetime: Lifetime,
  distOf: (node: Host) => string | undefined = () => undefined,
): Promise<readonly Program[]> {
  const programs = prepareCluster(nodes, lifetime)
  const speakers = nodes.map((node) => programs.speaker(node, [], [], distOf(node)))
  await waitForMembers(speakers)
  writeServices(programs, services)
  return speakers
}

/** Writes the manifests of a cluster with a pool but without Services. It starts no program. */
export function prepareCluster(nodes: readonly Host[], lifetime: Lifetime): Programs {
  const programs = openPrograms(lifetime)
  const manifests = clusterManifests({ nodes, addresses: DOCUMENTATION.pools, secret: randomBytes(16).toString('base64') })
  for (const [name, text] of manifests) if (name !== 'services.yaml') programs.write(name, text)
  return programs
}

export async function waitForMembers(speakers: readonly Program[]): Promise<void> {
  const wait = { what: 'all members', within: 180_000 }
  for (const { log } of speakers)
    await log.waitFor(({ fields: { members } }) => Array.isArray(members) && members.length === speakers.length, wait)
}

export function writeServices(programs: Programs, services: ServiceIps): void {
  programs.write('services.yaml', services.map(manifestOf).join(''))
}

const manifestOf = (ips: readonly string[], i: number): string => `---
apiVersion: v1
kind: Service
metadata: {name: s${i}, namespace: shop}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status: {loadBalancer: {ingress: ${JSON.stringify(ips.map((ip) => ({ ip })))}}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: s${i}-1, namespace: shop, labels: {kubernetes.io/service-name: s${i}}}
addressType: IPv4
endpoints: [{addresses: [10.244.0.2], conditions: {ready: true}}]
`
