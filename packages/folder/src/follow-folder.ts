/**
 * Keeps the facts (the parsed objects) of a folder of manifests up to date, for a command that keeps running. It reads the same
 * files as the controller, but takes no lock and writes nothing.
 *
 * `Watches` reports touched paths, `Debouncer` batches them, `Tree` finds the files that really differ, and `FolderFacts` parses
 * those.
 */

import type { Change, FollowedFacts } from '@clarion/cluster'
import { systemClock } from '@clarion/program/clock'
import { FolderFacts } from './folder-facts.ts'
import type { FolderOptions } from './folder-options.ts'
import { manifestFilterOf } from './read-folder.ts'
import { isPartOfFacts, isStateFile, isYamlName } from './state/state-files.ts'
import { Tree } from './tree.ts'
import { Debouncer, MANIFEST_PACE, Watches } from './watches.ts'

/** A periodic scan finds the changes that no watch has reported. */
const RESCAN_INTERVAL_MS = 30_000
/** Paths are relative to the folder, and scans are recursive. */
const WHOLE_FOLDER = ''

/** Resolves after the first scan. `changed` gets each change, including those of that scan, and must not throw. */
export async function followFolder(
  options: Pick<FolderOptions, 'path' | 'namespace' | 'speakerSelector'>,
  changed: (change: Change) => void,
): Promise<FollowedFacts> {
  const { path: root } = options
  const folder = new FolderFacts(root, manifestFilterOf(options))
  const dirtyPaths = new Debouncer(systemClock, MANIFEST_PACE, (paths) => {
    // Scans are chained, so that they never overlap. The chain needs no `catch`: an unreadable or invalid file becomes an entry
    // of `facts.faults`, so a rejection is a bug, which ends the process as an unhandled rejection.
    lastScan = lastScan.then(() => readPaths(paths))
  })
  const ignoreFailedWatch = () => {} // The periodic scan covers its directory.
  const watches = new Watches(root, (path) => dirtyPaths.add(path), ignoreFailedWatch)
  const isReadByController = (path: string) => isPartOfFacts(path, 'controller')
  const tree = new Tree({
    root,
    descends: isReadByController,
    wants: (path) => isYamlName(path) && isReadByController(path),
    entered: (path) => watches.enter(path),
    left: (path) => watches.leave(path),
  })

  async function readPaths(paths: Iterable<string>): Promise<void> {
    const treeChanges = await tree.scan(paths)
    for (const change of await folder.updateManifests(treeChanges)) changed(change)
    // State files are what the programs write under .clarion/, such as claims. `updateManifests` has not read them.
    const stateChanges = treeChanges.filter(({ path, is }) => isStateFile(path) && (is === 'changed' || is === 'gone'))
    for (const { path } of stateChanges) for (const change of await folder.readStateFile(path)) changed(change)
    // Unreadable files are retried at their next scan, even if they look unchanged.
    for (const path of folder.unread()) tree.markDirty(path)
  }

  let lastScan = readPaths([WHOLE_FOLDER])
  await lastScan
  const timer = setInterval(() => dirtyPaths.add(WHOLE_FOLDER), RESCAN_INTERVAL_MS)
  return {
    facts: folder.facts,
    // These two describe watches at an API server, so they stay empty.
    unread: new Map(),
    polled: new Set(),
    close() {
      clearInterval(timer)
      folder.stop()
      // The running scan may still watch a new directory, which would keep the process alive, so the watches close after it. The
      // debouncer stops last, because a watch's event would restart its timer.
      void lastScan.then(() => {
        watches.close()
        dirtyPaths.stop()
      })
    },
  }
}
