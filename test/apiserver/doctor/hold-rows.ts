/** Release holds without any pool. The owners of Services see only the event, so these rows follow its advice. */
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { ipBatch, succeeds } from '@clarion/lab/machine/run'
import { edit } from './fix.ts'
import { addExtraPool, addShop, advertisement, endpoints, type Heal, pool, type Row, service } from './row.ts'
import type { Site } from './site.ts'

const WEB_POOL = pool('web', { addresses: ['192.0.2.128/30'] })
/** The IPs that the former load balancer has assigned, and has put on an interface of n2. */
const FORMER_IPS = { shop: '192.0.2.140', blog: '192.0.2.141' }

function stopFormerBalancer({ lan }: Site): void {
  for (const ip of Object.values(FORMER_IPS))
    succeeds('ip', ['-n', lan.node('n2').ns, 'address', 'del', `${ip}/32`, 'dev', 'eth0'])
}

/** Plays a migration up to the step at which Clarion runs, and has never had a pool. */
export async function installBeforeFirstPool(site: Site): Promise<Heal> {
  const { stage } = site
  const removed = [service('web'), advertisement('web', { ipAddressPools: ['web'] }), WEB_POOL]
  await site.deletePod('controller')
  for (const object of removed) await site.remove(object)
  await stage.lane.admin('DELETE', '/apis/clarion.dev/v1alpha1/addressclaims')
  await stage.lane.ask('DELETE', `/api/v1/namespaces/${NAMESPACE}/configmaps/clarion-kept-configuration`)
  for (const [name, ip] of Object.entries(FORMER_IPS)) {
    for (const object of [endpoints(name), service(name)]) await site.apply(object)
    await stage.setStatus(name, [ip])
    ipBatch(site.lan.node('n2').ns, [`address add ${ip}/32 dev eth0`])
  }
  await Promise.all([site.startController(), site.startSpeakers()])
  return async () => {
    stopFormerBalancer(site)
    for (const name of Object.keys(FORMER_IPS)) await site.remove(service(name))
    for (const object of removed.toReversed()) await site.restore(object)
  }
}

/** The steps 5 and 6 of the guide: a pool with its advertisement, and then the end of the former speakers. */
export async function takeOverIps(site: Site): Promise<void> {
  await addExtraPool(site, ...Object.values(FORMER_IPS).map((ip) => `${ip}/32`))
  stopFormerBalancer(site)
}

export const BEFORE_FIRST_POOL: Omit<Row, 'is'> = {
  name: 'a migration has no pool yet, and the owner of a Service follows its event',
  service: 'shop',
  says: /^(?!.*confirm-release).*WARNING +configuration +there is no IPAddressPool/s,
  followsEvent: 'MassReleaseHeld',
  fix: edit(
    /^if Services must keep the IPs of another load balancer, follow docs\/reference\/other-load-balancers\.md/,
    takeOverIps,
  ),
  arrange: installBeforeFirstPool,
}

export const POOLS_DELETED: Row = {
  name: 'all pools are deleted, and the owner of a Service follows its event',
  is: 'at risk',
  service: 'shop',
  says: /configuration +default\/shop, default\/web: release held.*restore the deleted pools, or leave the Services without IPs/s,
  explains: /^default\/shop is announced at/,
  followsEvent: 'MassReleaseHeld',
  fix: edit(/^restore the deleted pools\b/, (site) => site.restore(WEB_POOL)),
  async arrange(site) {
    await addShop(site)
    await site.stage.assigned('shop')
    await site.remove(WEB_POOL)
    return () => site.restore(WEB_POOL)
  },
}
