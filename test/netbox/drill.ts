/**
 * The first cluster of a history lives, is backed up, lives on for a short or a long time, and is lost. Then it is rebuilt with the steps in random order,
 * while the controller and the command die at random writes.
 * The history judges throughout that no address is doubled and that no person's data is gone.
 */
import { expect } from '@jest/globals'
import { isRestored, type RestoreReport, renderRestore } from '../../packages/cli/src/commands/backup/restore-report.ts'
import type { Saved } from '../../packages/kube/src/backup-port.ts'
import { killAfterWrites, watchWrites } from './failures.ts'
import { type Cluster, type History, RANGES } from './history.ts'
import type { Gate } from './site.ts'

const STEPS_OF_LIFE = 50
const STEPS_AFTER_OLD_BACKUP = 25
const NARROW_RANGES = ['192.0.2.0/30', '2001:db8::100/126']
const MAX_RUNS = 6
const MINUTE = 60_000
const DUAL = { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' }

type Step = () => unknown

/** What is left of the lost cluster. */
interface Remains {
  readonly id: string
  readonly saved: readonly Saved[]
  /** The addresses of its Services at the backup. */
  readonly held: ReadonlyMap<string, readonly string[]>
}

export async function playDrill(history: History): Promise<void> {
  const [cluster] = history.clusters
  const remains = await liveAndBackUp(history, cluster)
  const ips = [...remains.held.values()].flat()
  const blockedAtBackup = ips.filter((ip) => !history.isShared && history.isBlocked(cluster, ip) && cluster.closed.includes(ip))
  // Rows 1 and 2 of the order of precedence, by NetBox's own content.
  const outranked = new Set<string>()
  const isOutranked = (ip: string) =>
    blockedAtBackup.includes(ip) ? history.hasMachine(cluster, ip) : history.isClosedForRestore(cluster, ip)
  const noteOutranked = () => {
    for (const ip of ips.filter(isOutranked)) outranked.add(ip)
  }
  noteOutranked()
  const isOld = history.below(2) === 0
  if (isOld) await history.play(STEPS_AFTER_OLD_BACKUP)
  for (let i = history.below(4); i > 0; i--) await history.useCluster(cluster).then(() => history.pass(cluster))

  cluster.site.sim.stopController()
  Object.assign(cluster, {
    site: history.openSite('5e6f7a8b', cluster.tag),
    closed: [],
    noted: [],
    ofMachines: [],
    saved: remains.held,
  })
  cluster.services.clear()
  const reserved = isOld && ips.length > 0 ? [history.pick(ips)] : []
  history.steps.push(`the cluster is lost, and Git reserves [${reserved}] for another team`)
  if (reserved.length > 0)
    cluster.site.reserve('finance', { mode: 'Static', addresses: reserved, autoBindNamespaces: ['finance'] })
  const { doubled } = watchWrites(cluster.site, (write) => history.below(8) === 0 && Boolean(history.count(`died at ${write}`)))
  const isLost = (its: readonly string[]) => its.some((ip) => outranked.has(ip) || reserved.includes(ip))
  noteOutranked()
  for (const step of planRebuild(history, remains, isLost)) {
    await step()
    noteOutranked()
  }
  for (const [name, its] of remains.held) {
    history.count(isLost(its) ? 'outranked' : 'returned')
    if (!isLost(its)) expect([name, cluster.promised.get(name), cluster.site.addressesOf(name)]).toEqual([name, its, its])
  }
  expect([...doubled, ...[...cluster.services.values()].flat().filter((ip) => reserved.includes(ip))]).toEqual([])
  await adopt(history, cluster, remains.id)
  await history.settle(cluster)
}

async function liveAndBackUp(history: History, cluster: Cluster): Promise<Remains> {
  const { site, services, annotations } = cluster
  const create = () => createUnusual(history, cluster)
  if (history.isShared) site.pool(cluster.pool, NARROW_RANGES, annotations)
  await history.play(STEPS_OF_LIFE, create, create, () => history.pick([renamePool, reserveLate, widenPool])(history, cluster))
  const autoAssign = history.below(3) > 0
  site.pool(cluster.pool, RANGES, annotations, { autoAssign })
  await history.pass(cluster)
  history.steps.push(`backup, with autoAssign ${autoAssign}`)
  return { id: site.id, saved: await site.backUp(), held: new Map([...services].filter(([, ips]) => ips.length > 0)) }
}

function widenPool(history: History, cluster: Cluster): Promise<void> {
  history.steps.push(`${cluster.site.id}: the pool gets all ranges`)
  cluster.site.pool(cluster.pool, RANGES, cluster.annotations)
  if (history.isShared) history.count('widened')
  return history.create(cluster, {})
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
  site.sim.api.write(`pool-${former}.yaml`, undefined)
  if (await history.pass(cluster)) site.sim.api.write(`netbox-${former}.yaml`, undefined)
  history.count('renamed')
}

function reserveLate(history: History, { site, services }: Cluster): void {
  const spec = { mode: history.pick(['Static', 'Exclude']), addresses: history.pick([...services.values()]) ?? [] }
  if (spec.addresses.length === 0) return
  site.reserve(`late-${history.steps.push(`${site.id}: reservation ${JSON.stringify(spec)}`)}`, spec)
  history.count('reserved late')
}

function planRebuild(
  history: History,
  { id: lostId, saved, held }: Remains,
  isLost: (ips: readonly string[]) => boolean,
): readonly Step[] {
  const [cluster, other] = history.clusters
  const { site, manifests } = cluster
  const hasPool = () => site.sim.facts.config.pools.length > 0
  const pass = () => hasPool() && history.pass(cluster, history.pick([undefined, undefined, 'kill after', 'outage'] as const))
  const wait = () => {
    history.steps.push('six minutes pass')
    return site.sim.after(6 * MINUTE).then(() => history.judgeServices(cluster))
  }
  // Git may deliver the pool first, under another name. If Services come before the restore then, it is a late one.
  const fromGit = history.pick([undefined, cluster.pool, 'office'])
  const isLate = fromGit !== undefined && history.below(3) > 0
  const restoreStep = () => restore(history, cluster, saved, fromGit === 'office')
  if (fromGit !== undefined) {
    history.steps.push(`Git has the pool ${fromGit}`)
    cluster.pool = fromGit
    site.pool(fromGit, RANGES, cluster.annotations)
  }
  const steps: Step[] = isLate ? [] : [restoreStep]
  const insert = (step: Step, from = 0) => steps.splice(from + history.below(steps.length + 1 - from), 0, step)
  for (const step of [pass, pass, wait, wait, () => hasPool() && adopt(history, cluster, lostId)]) insert(step)
  for (const step of [() => history.annotate(cluster), () => history.useCluster(other), () => history.pass(other)]) insert(step)
  const earliest = fromGit === undefined || isLate ? 0 : steps.indexOf(restoreStep) + 1
  // In a full pool without spares, a new Service may take a restored address. So may one that has lost its own, which therefore comes last.
  const comesLast = (ips: readonly string[]) => isLost(ips) && !history.isShared && !isLate
  const create = (name: string) => () => history.create(cluster, manifests.get(name) ?? {}, name)
  for (const [name, ips] of held) if (!comesLast(ips)) insert(create(name), earliest)
  for (const [name, ips] of held) if (comesLast(ips)) steps.push(create(name))
  if (history.isShared) for (let i = 0; i < 3; i++) insert(() => history.create(cluster, {}), earliest)
  const settle = () => history.settle(cluster)
  if (isLate) return [...steps, settle, () => restoreLate(history, cluster, saved)]
  return history.isShared ? [...steps, settle] : steps
}

async function restore(history: History, cluster: Cluster, saved: readonly Saved[], hasTwin: boolean): Promise<void> {
  const { site } = cluster
  if (history.below(2) === 0) await interrupt(history, saved.length - 1, (gate) => site.restore(saved, { gate }))
  const preview = await site.restore(saved, { dryRun: true })
  notePromises(history, cluster, preview)
  expect(await site.restore(saved)).toEqual({ ...preview, dryRun: false })
  expect(isRestored(preview)).toBe(!hasTwin && preview.addresses.every(({ remedy }) => remedy === null))
  history.judgeServices(cluster)
}

/** The passes go on while the command waits. A shared pool has few spares at a time, so the operator repeats the command while it offers moves or advises it. */
async function restoreLate(history: History, cluster: Cluster, saved: readonly Saved[]): Promise<void> {
  const { site, services } = cluster
  const withPasses: Gate = (what, request) => (what === 'WAIT' ? history.pass(cluster).then(request) : request())
  const ranges = [...RANGES]
  for (let run = 0, repeats = true; repeats; run++) {
    expect(run).toBeLessThan(MAX_RUNS)
    if (renderRestore(await site.restore(saved, { dryRun: true })).includes('add a free address')) {
      history.steps.push('the operator adds free addresses, as the command advises')
      const added = [`198.51.100.${32 * run}/27`, `2001:db8:${run + 1}::/123`]
      for (const prefix of added) history.netbox.add('prefixes', { prefix, tags: [cluster.tag] })
      ranges.push(...added)
      site.pool(cluster.pool, ranges, cluster.annotations)
      await history.settle(cluster)
    }
    const served = [...services.keys()].filter((name) => site.addressesOf(name).length > 0)
    const preview = await site.restore(saved, { dryRun: true, move: true })
    notePromises(history, cluster, preview)
    cluster.moving = preview.moves.map(({ service }) => nameOf(service))
    for (const { reason } of preview.moves) history.count(reason)
    repeats = cluster.moving.length > 0 || renderRestore(preview).includes('wait for the next sync')
    const isKilled = run === 0 && cluster.moving.length > 0
    if (isKilled) await interrupt(history, 2 * saved.length, (gate) => site.restore(saved, { move: true, gate }))
    else history.steps.push(renderRestore(await site.restore(saved, { move: true, gate: withPasses })))
    await history.settle(cluster)
    expect(served.filter((name) => site.addressesOf(name).length === 0)).toEqual([])
  }
}

async function interrupt(history: History, mostWrites: number, run: (gate: Gate) => Promise<unknown>): Promise<void> {
  const writes = history.below(mostWrites)
  history.steps.push(`a restore is killed after ${writes} writes`)
  if (await killAfterWrites(writes, run)) history.count('restore killed')
  await history.clusters[0].site.sim.after(10_000)
}

const nameOf = (service: string): string => service.replace('shop/', '')

function notePromises(history: History, { promised }: Cluster, preview: RestoreReport): void {
  history.steps.push(renderRestore(preview))
  for (const { service, address, result, remedy } of preview.addresses) {
    const name = nameOf(service)
    if (remedy === null) promised.set(name, [...new Set(promised.get(name)).add(address)].sort())
    history.count(result)
  }
}

async function adopt(history: History, cluster: Cluster, id: string): Promise<void> {
  cluster.adopt = id
  await history.pass(cluster)
  cluster.adopt = undefined
}
