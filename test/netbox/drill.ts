/**
 * The first cluster of a history lives, is backed up, lives a little longer, and is lost. Then it is rebuilt with the steps in random order.
 * The history judges throughout that no address is doubled and that no person's data is gone.
 */
import { expect } from '@jest/globals'
import { isRestored, renderRestore } from '../../packages/cli/src/commands/backup/restore.ts'
import type { Saved } from '../../packages/kube/src/backup-port.ts'
import { type Cluster, type History, RANGES } from './history.ts'

const STEPS_OF_LIFE = 50
const MINUTE = 60_000
const DUAL = { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' }

type Step = () => unknown

export async function playDrill(history: History): Promise<void> {
  const [cluster] = history.clusters
  const create = () => createUnusual(history, cluster)
  await history.play(STEPS_OF_LIFE, create, create, () => history.pick([renamePool, reserveLate])(history, cluster))
  const autoAssign = history.below(3) > 0
  cluster.site.pool(cluster.pool, RANGES, cluster.annotations, { autoAssign })
  history.steps.push(`backup, with autoAssign ${autoAssign}`)
  const saved = await cluster.site.backUp()
  const held = new Map([...cluster.services].filter(([, ips]) => ips.length > 0))
  for (let i = history.below(4); i > 0; i--) await history.useCluster(cluster).then(() => history.pass(cluster))

  const lost = cluster.site
  lost.sim.stopController()
  Object.assign(cluster, { site: history.openSite('5e6f7a8b', cluster.tag), closed: [], noted: [] })
  cluster.services.clear()
  for (const step of planRebuild(history, saved, [...held.keys()], lost.id)) await step()
  expect(cluster.promised).toEqual(held)
  expect(new Map(held.keys().map((name) => [name, cluster.site.addressesOf(name)]))).toEqual(cluster.promised)
  await adopt(history, cluster, lost.id)
  await history.settle(cluster)
}

function createUnusual(history: History, cluster: Cluster): Promise<void> {
  const sharing = { annotations: { 'metallb.io/allow-shared-ip': 'key' }, spec: { ports: [{ port: 80 + history.below(3) }] } }
  const inPool = { annotations: { 'metallb.io/address-pool': cluster.pool } }
  return history.create(cluster, history.pick([sharing, sharing, sharing, { spec: DUAL }, inPool]))
}

/** Services that request the former name keep their addresses. */
async function renamePool(history: History, cluster: Cluster): Promise<void> {
  const { site, pool: former } = cluster
  cluster.pool = `lan-${history.steps.push(`${site.id}: the pool is renamed`)}`
  site.pool(cluster.pool, RANGES, cluster.annotations)
  site.sim.folder.write(`pool-${former}.yaml`, undefined)
  if (await history.pass(cluster)) site.sim.folder.write(`netbox-${former}.yaml`, undefined)
  history.count('renamed')
}

function reserveLate(history: History, { site, services }: Cluster): void {
  const spec = { mode: history.pick(['Static', 'Exclude']), addresses: history.pick([...services.values()]) ?? [] }
  if (spec.addresses.length === 0) return
  site.reserve(`late-${history.steps.push(`${site.id}: reservation ${JSON.stringify(spec)}`)}`, spec)
  history.count('reserved late')
}

function planRebuild(history: History, saved: readonly Saved[], names: readonly string[], lostId: string): readonly Step[] {
  const [cluster, other] = history.clusters
  const { site, manifests } = cluster
  const hasPool = () => site.sim.folder.facts.config.pools.length > 0
  const pass = () => hasPool() && history.pass(cluster, history.pick([undefined, undefined, 'kill after', 'outage'] as const))
  const wait = () => {
    history.steps.push('six minutes pass')
    return site.sim.after(6 * MINUTE).then(() => history.judgeServices(cluster))
  }
  // Git may deliver the pool first, under another name. That pool would serve Services before the restore, so they come after it.
  const fromGit = history.pick([undefined, undefined, cluster.pool, 'office'])
  const restoreStep = () => restore(history, cluster, saved, fromGit === 'office')
  if (fromGit !== undefined) {
    history.steps.push(`Git has the pool ${fromGit}`)
    cluster.pool = fromGit
    site.pool(fromGit, RANGES, cluster.annotations)
  }
  const steps: Step[] = [restoreStep]
  const insert = (step: Step, from = 0) => steps.splice(from + history.below(steps.length + 1 - from), 0, step)
  for (const step of [pass, pass, wait, wait, () => hasPool() && adopt(history, cluster, lostId)]) insert(step)
  for (const step of [() => history.annotate(cluster), () => history.useCluster(other), () => history.pass(other)]) insert(step)
  const earliest = fromGit === undefined ? 0 : steps.indexOf(restoreStep) + 1
  for (const name of names) insert(() => history.create(cluster, manifests.get(name) ?? {}, name), earliest)
  // In a full pool without spares, a new Service may take a restored address.
  if (history.isShared) for (let i = 0; i < 3; i++) insert(() => history.create(cluster, {}), earliest)
  return steps
}

async function restore(history: History, cluster: Cluster, saved: readonly Saved[], hasTwin: boolean): Promise<void> {
  const preview = await cluster.site.restore(saved, true)
  history.steps.push(renderRestore(preview))
  expect(await cluster.site.restore(saved)).toEqual({ ...preview, dryRun: false })
  expect(isRestored(preview)).toBe(!hasTwin)
  for (const { service, address, result, remedy } of preview.addresses) {
    const name = service.replace('shop/', '')
    if (remedy === null) cluster.promised.set(name, [...(cluster.promised.get(name) ?? []), address].sort())
    history.count(result)
  }
  history.judgeServices(cluster)
}

async function adopt(history: History, cluster: Cluster, id: string): Promise<void> {
  cluster.adopt = id
  await history.pass(cluster)
  cluster.adopt = undefined
}
