/** A cluster that is rebuilt from a backup, for the tests of `clarion restore`. */
import type { ServiceWords } from '../sim/manifests.ts'
import { FakeNetBox } from './fake.ts'
import { openSite, type Site } from './site.ts'

export const MINUTE = 60_000
export const at = (n: number): string => `192.0.2.${n}`
export const annotated = (key: string, value: string): ServiceWords => ({ annotations: { [`metallb.io/${key}`]: value } })
const KINDS: Readonly<Record<string, ServiceWords>> = {
  http: { ...annotated('allow-shared-ip', 'web'), spec: { ports: [{ port: 80 }] } },
  https: { ...annotated('allow-shared-ip', 'web'), spec: { ports: [{ port: 443 }] } },
  dual: { spec: { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' } },
}

export const tableOf = ({ sim }: Site) =>
  Object.fromEntries(sim.facts.services.values().map(({ name, ips }) => [name, ips.join()]))
export const movesIn = ({ sim }: Site) => [...sim.facts.claims.values()].flatMap(({ move }) => move ?? [])

function write({ sim }: Site, apiVersion: string, kind: string, name: string, more: object): Promise<void> {
  sim.api.write(`${kind}-${name}.yaml`, JSON.stringify({ apiVersion, kind, metadata: { name }, ...more }))
  return sim.after(1_000)
}

export const addNode = (site: Site, address: string) =>
  write(site, 'v1', 'Node', 'n9', { status: { addresses: [{ type: 'InternalIP', address }] } })
export const limit = (site: Site, most: number) =>
  write(site, 'clarion.dev/v1alpha1', 'AddressQuota', 'team', {
    spec: { scope: 'EachNamespace', namespaces: ['shop'], ipv4: most, ipv6: most },
  })

/** Backs up a cluster with these Services, and opens an empty one with the same pool. */
export async function rebuild(former: string, size = 9) {
  const [lost, site] = ['lost', 'new'].map((id) => openSite(new FakeNetBox({ tags: [] }), { id })) as [Site, Site]
  for (const one of [lost, site]) one.pool('lan', [`${at(1)}-${at(size)}`, '2001:db8::1-2001:db8::9'], {})
  const createIn = async (one: Site, names: string) => {
    for (const name of names.split(' ')) await one.create(name, KINDS[name.replace(/\d+$/, '')])
  }
  await createIn(lost, former)
  return { site, saved: await lost.backUp(), wanted: tableOf(lost), create: (names: string) => createIn(site, names) }
}
