/** Keeps the facts of a folder up to date for a command. It takes no lock and writes nothing. */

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

export async function followFolder(
  options: Pick<FolderOptions, 'path' | 'namespace' | 'speakerSelector'>,
  changed: (change: Change) => void,
): Promise<FollowedFacts> {
  const { path: root } = options
  const folder = new FolderFacts(root, manifestFilterOf(options))
  const dirtyPaths = new Debouncer(systemClock, MANIFEST_PACE, (paths) => {
    // Scans are chained, so that they never overlap.
    lastScan = lastScan.then(() => readPaths(paths))
  })
  const watches = new Watches(
    root,
    (path) => dirtyPaths.add(path),
    () => {},
  )
  const tree = new Tree({
    root,
    descends: (path) => isPartOfFacts(path, 'controller'),
    wants: (path) => isYamlName(path) && isPartOfFacts(path, 'controller'),
    entered: (path) => watches.enter(path),
    left: (path) => watches.leave(path),
  })

  async function readPaths(paths: Iterable<string>): Promise<void> {
    const treeChanges = await tree.scan(paths)
    for (const change of await folder.updateManifests(treeChanges)) changed(change)
    const stateChanges = treeChanges.filter(({ path, is }) => isStateFile(path) && (is === 'changed' || is === 'gone'))
    for (const { path } of stateChanges) for (const change of await folder.readStateFile(path)) changed(change)
    for (const path of folder.unread()) tree.markDirty(path)
  }

  // The empty path is the root of the tree.
  let lastScan = readPaths([''])
  await lastScan
  const timer = setInterval(() => dirtyPaths.add(''), RESCAN_INTERVAL_MS)
  return {
    facts: folder.facts,
    unread: new Map(),
    polled: new Set(),
    close() {
      clearInterval(timer)
      folder.stop()
      void lastScan.then(() => {
        watches.close()
        dirtyPaths.stop()
      })
    },
  }
}
