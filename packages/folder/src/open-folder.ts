import { randomUUID } from 'node:crypto'
import { readdir, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { Changes, type Cluster, type ClusterFacts, DONE, Serial } from '@clarion/cluster'
import type { Effect, Outcome } from '@clarion/core'
import { type Clock, systemClock } from '@clarion/program/clock'
import { messageOf, StartRefused } from '@clarion/program/error-of'
import { FolderFacts } from './folder-facts.ts'
import type { FolderLog, FolderOptions } from './folder-options.ts'
import type { ManifestFilter } from './manifests/read-manifest.ts'
import { readingOf } from './read-folder.ts'
import { hasControllerRun, listDormantPeers, readDormantPeers } from './state/dormant-peers.ts'
import { EventLog } from './state/event-log.ts'
import { type Lock, takeLock } from './state/lock.ts'
import { performInFolder, poolFile } from './state/perform.ts'
import { counts as countsFor, isStateFile, isYamlName, STATE, serviceFile } from './state/state-files.ts'
import { StateStore } from './state/state-store.ts'
import { Tree, type TreeChange } from './tree.ts'
import { Gathering, MANIFESTS, STATE_FILES, Watches } from './watches.ts'

const WRITER = /^(?:controller|speaker-[a-z0-9](?:[-a-z0-9]|\.(?=[a-z0-9]))*)$/

/**
 * Opens a folder of manifests as a cluster, for one writer. Rejects with a sentence if the folder does not exist or is not writable, or if
 * another process writes under that name.
 */
export async function openFolder(options: FolderOptions): Promise<Cluster> {
  const { path: root, writer, onLog: log = () => {}, clock = systemClock, wallNow = Date.now } = options
  if (!WRITER.test(writer)) throw new StartRefused(`${JSON.stringify(writer)} is neither controller nor speaker-<node>`)
  const reading = readingOf(options)
  await mustBeDirectory(root)
  const own = join(root, STATE, writer)
  const lock = await takeLock(own)
  if (lock.takenFrom !== undefined) log({ level: 'info', msg: `took ${own} over from process ${lock.takenFrom}, which is gone` })
  try {
    await tidy(own)
    const openEvents = (store: Parameters<typeof EventLog.open>[0]['store']) =>
      EventLog.open({ root, writer, namespace: reading.namespace, store, hash: reading.hash, wallNow })
    return await runFolder({ root, writer, reading, lock, clock, openEvents, newUid: randomUUID, wallNow, log })
  } catch (error) {
    await lock.release()
    throw error
  }
}

async function mustBeDirectory(path: string): Promise<void> {
  const stats = await stat(path).catch((error: unknown) => {
    throw new StartRefused(`${path} cannot be opened: ${messageOf(error)}`)
  })
  if (!stats.isDirectory()) throw new StartRefused(`${path} is not a directory`)
}

/** Removes half-written files of a crash, and a speaker's statuses: they describe a running program, and this one announces nothing yet. */
async function tidy(own: string): Promise<void> {
  for (const statuses of ['servicel2statuses', 'servicebgpstatuses'])
    await rm(join(own, statuses), { recursive: true, force: true })
  for (const entry of await readdir(own, { recursive: true, withFileTypes: true })) {
    if (entry.isFile() && /^\.(?!lock\.).*\.tmp$/.test(entry.name)) await rm(join(entry.parentPath, entry.name), { force: true })
  }
}

const LOOK_AGAIN = 10_000 // ms: changes that no watch reported are seen then
const LOOK_SHARE = 50 // a look takes at most a fiftieth of the time
const AT_ONCE = 64 // files open at the same time

export interface OpenFolderDeps {
  readonly root: string
  readonly writer: string
  readonly reading: ManifestFilter
  readonly lock: Lock
  readonly clock: Clock
  readonly openEvents: (store: StateStore) => Promise<EventLog>
  readonly newUid: () => string
  readonly wallNow: () => number
  readonly log: (line: FolderLog) => void
}

/** The folder as a cluster. Looks at files run one after the other; writes run in parallel and are known at once. */
async function runFolder({
  root,
  writer,
  reading,
  lock,
  clock,
  openEvents,
  newUid,
  wallNow,
  log,
}: OpenFolderDeps): Promise<Cluster> {
  const counts = (path: string) => countsFor(path, writer)
  const folder = new FolderFacts(root, reading)
  const changes = new Changes(clock)
  const serial = new Serial()
  const store = new StateStore({
    root,
    lock,
    serial,
    saw: (path, object) => {
      if (counts(path)) changes.add(folder.takeState(path, object))
    },
    wrote: (path, stamp) => {
      if (counts(path)) tree.wrote(path, stamp)
    },
  })
  const manifests = new Gathering(clock, MANIFESTS, (paths) => look(paths))
  const states = new Gathering(clock, STATE_FILES, (paths) => look(paths))
  const watches = new Watches(root, (path) => (isStateFile(path) ? states : manifests).add(path), log)
  const tree = new Tree({
    root,
    descends: counts,
    wants: (path) => isYamlName(path) && counts(path),
    entered: (path) => watches.enter(path),
    left: (path) => watches.leave(path),
  })
  if (writer === 'controller' && !hasControllerRun(root)) await listDormantPeers([], store)
  const events = await openEvents(store)
  const performing = {
    facts: folder.facts,
    store,
    events,
    writer,
    namespace: reading.namespace,
    hash: reading.hash,
    newUid,
    wallNow,
  }
  let closed = false
  let cancelNext = () => {}

  async function take(found: readonly TreeChange[]): Promise<void> {
    const changed = await folder.takeManifests(found)
    changes.add(changed)
    const paths = found.filter(({ path, is }) => isStateFile(path) && (is === 'changed' || is === 'gone')).map(({ path }) => path)
    for (let i = 0; i < paths.length && !closed; i += AT_ONCE) {
      const some = paths.slice(i, i + AT_ONCE)
      await Promise.all(some.map((path) => serial.run(path, async () => changes.add(await folder.lookAtState(path)))))
    }
    for (const path of folder.unread()) tree.lookAgain(path)
    if (writer === 'controller' && !closed) await removeOrphans(changed.some(({ kind }) => kind === 'config'))
  }

  /** A deleted Service takes its status along, as at the API server; its claims stay until the controller releases them. */
  async function removeOrphans(poolsToo: boolean): Promise<void> {
    if (poolsToo && folder.facts.complete) await removeOrphanPools(root, folder.facts, store)
    for (const key of folder.orphans()) {
      await store.edit(serviceFile(key), () => (folder.facts.services.has(key) ? DONE : { remove: true }))
    }
  }

  async function lookAtAll(): Promise<void> {
    const begun = clock.now()
    try {
      await take(await tree.lookAtAll())
    } finally {
      if (!closed) cancelNext = clock.after(Math.max(LOOK_AGAIN, LOOK_SHARE * (clock.now() - begun)), () => look(undefined))
    }
  }

  const synced = lookAtAll().then(() => changes.begin())
  let looking = synced.catch(() => {}) // callers that wait for `synced` get the error

  function look(paths: ReadonlySet<string> | undefined): void {
    looking = looking.then(async () => {
      if (closed) return
      try {
        await (paths === undefined ? lookAtAll() : take(await tree.lookAt(paths)))
      } catch (error) {
        log({ level: 'warn', msg: `${root} could not be looked at`, error: messageOf(error) })
      }
    })
  }

  return {
    facts: folder.facts,
    synced,
    onChange: (listener) => changes.listen(listener),
    health: () => ({ stale: [], emptied: [] }), // an unreadable file is a fault, and stands in the facts
    dormantPeers: () => readDormantPeers(root),
    perform: (effect: Effect): Promise<Outcome> => performInFolder(effect, performing),
    async close() {
      closed = true
      folder.stop()
      cancelNext()
      manifests.stop()
      states.stop()
      watches.close()
      changes.stop()
      await looking
      await serial.idle()
      watches.close() // a look in progress may have entered another directory
      await lock.release()
    },
  }
}

/** Removes the statuses of deleted pools. */
async function removeOrphanPools(root: string, facts: ClusterFacts, store: StateStore): Promise<void> {
  const names = await readdir(join(root, dirname(poolFile('any')))).catch(() => []) // none was written yet
  for (const name of names.filter((name) => !name.startsWith('.')).map((name) => basename(name, '.yaml'))) {
    const isThere = () => facts.config.pools.some((pool) => pool.name === name)
    if (!isThere()) await store.edit(poolFile(name), () => (isThere() ? { done: true } : { remove: true }))
  }
}
