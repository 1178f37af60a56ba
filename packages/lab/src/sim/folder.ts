/**
 * The folder backend without a disk. Manifests are YAML texts in a map, and the state folder is a map of objects. The real
 * backend's code reads and writes them, so faults, last valid forms and preconditions behave the same. Files, watches and locks
 * are left out. For a simulated API server, see api/.
 */

import { createHash } from 'node:crypto'
import type { Change, Cluster, ClusterFacts } from '@clarion/cluster'
import type { Effect, Outcome, RecordEvent, RecordOperatorEvent } from '@clarion/core'
import type { Clock } from '@clarion/program'
import { Changes } from '../../../cluster/src/changes.ts'
import { DONE } from '../../../cluster/src/cluster.ts'
import { LiveFacts } from '../../../folder/src/live-facts.ts'
import { CreationOrder, type Folded, fold } from '../../../folder/src/manifests/fold.ts'
import { type Manifest, readManifest } from '../../../folder/src/manifests/read-manifest.ts'
import { manifestFilterOf } from '../../../folder/src/read-folder.ts'
import { performInFolder } from '../../../folder/src/state/perform.ts'
import {
  isPartOfFacts,
  isSpeakerPath,
  nodeOfState,
  serviceFile,
  viewSpeakerStatus,
  viewState,
} from '../../../folder/src/state/state-files.ts'
import type { Edit } from '../../../folder/src/state/state-store.ts'
import { KINDS, type PlainObject } from '../../../kinds/src/index.ts'
import { NAMESPACE } from '../cluster/manifests.ts'
export const SPEAKERS = 'app=metallb,component=speaker'

const hash = (text: string) => createHash('sha256').update(text).digest('hex')

function mustRead<T extends object>(path: string, read: T | { readonly invalid: string }): T {
  if ('invalid' in read) throw new Error(`${path}: ${read.invalid}`)
  return read
}

/** An event on a Service, with its reporter and time. */
export interface RecordedEvent extends RecordEvent {
  readonly at: number
  readonly by: string
}

export interface SimFolder {
  readonly facts: ClusterFacts
  readonly events: readonly RecordedEvent[]
  /** Events about no single Service. */
  readonly operatorEvents: readonly RecordOperatorEvent[]
  /** The objects of the state folder by their paths. */
  readonly state: ReadonlyMap<string, PlainObject>
  /** Writes a manifest as an operator would, or removes it if `text` is undefined. */
  write(file: string, text: string | undefined): void
  read(file: string): string | undefined
  /** Writes a state file by hand, bypassing the programs. */
  writeState(path: string, object: PlainObject): void
  removeState(path: string): void
  /**
   * Opens the cluster for one program. `before` sees each effect first. If it returns false, the program counts as crashed: the
   * effect is not performed, and its promise never settles.
   */
  open(writer: string, clock: Clock, before?: (effect: Effect) => boolean): Cluster
}

/** `amend` can change the parsed manifests, so that a test gets facts that only an API server would deliver. */
export function simFolder(clock: Clock, amend = (folded: Folded) => folded): SimFolder {
  const reading = manifestFilterOf({ namespace: NAMESPACE, speakerSelector: SPEAKERS })
  const live = new LiveFacts()
  const order = new CreationOrder()
  const texts = new Map<string, string>()
  const manifests = new Map<string, Manifest>()
  const state = new Map<string, PlainObject>()
  const events: RecordedEvent[] = []
  const operatorEvents: RecordOperatorEvent[] = []
  /** The change queue of each program that has the cluster open, with that program's name. */
  const listeners = new Map<Changes, string>()
  let uids = 0

  const changed = (changes: readonly Change[]) => {
    for (const listener of listeners.keys()) listener.add(changes)
  }

  /** Applies a status object of a speaker. Only the controller is notified, because speakers do not watch these. */
  const setReport = (path: string, object: PlainObject | undefined) => {
    const node = nodeOfState(path)
    const changes =
      node === undefined
        ? live.setSpeakerStatus(path, object && mustRead(path, viewSpeakerStatus(path, object)).view)
        : live.setSpeakerReport(node, object && mustRead(path, KINDS.ConfigurationState.read(object)).view)
    for (const [listener, writer] of listeners) if (writer === 'controller') listener.add(changes)
  }

  /** Writes a state file, or deletes it if `object` is undefined, and updates the programs' view of the cluster. */
  const setState = (path: string, object: PlainObject | undefined) => {
    const before = state.get(path)
    if (object === undefined) state.delete(path)
    else state.set(path, object)
    if (!isPartOfFacts(path, 'controller')) return
    if (isSpeakerPath(path)) return setReport(path, object)
    // After a deletion, the former content tells which Service, reservation or claim to remove.
    const view = mustRead(path, viewState(path, object ?? before ?? {}))
    if ('service' in view) changed(live.setService(view.service.key, object === undefined ? undefined : view.service))
    else if ('reservation' in view) {
      changed(live.setChosen(view.reservation.name, object === undefined ? undefined : view.reservation))
    } else changed(live.setClaim(view.claim.address, object === undefined ? undefined : view.claim))
  }

  const edit = async (path: string, decide: (now: PlainObject | undefined) => Edit): Promise<Outcome> => {
    const wanted = decide(state.get(path))
    if ('done' in wanted) return wanted
    setState(path, 'write' in wanted ? wanted.write : undefined)
    return DONE
  }

  return {
    facts: live,
    events,
    operatorEvents,
    state,
    read: (file) => texts.get(file),
    write(file, text) {
      if (text === undefined) {
        texts.delete(file)
        manifests.delete(file)
      } else {
        texts.set(file, text)
        manifests.set(file, readManifest(text, file, manifests.get(file), reading))
      }
      const folded = amend(fold(manifests, order))
      changed([...live.setManifests(folded), ...live.setFaults(folded.faults)])
      // A deleted Service takes its status along, unless an unreadable file may be its manifest.
      if (live.faults.length === 0) for (const key of live.orphans()) setState(serviceFile(key), undefined)
    },
    writeState: setState,
    removeState: (path) => setState(path, undefined),
    open(writer, ownClock, before = () => true) {
      const changes = new Changes(ownClock)
      const by = writer.replace('speaker-', '')
      const performing = {
        facts: live,
        store: { edit },
        events: {
          async record(event: RecordEvent | RecordOperatorEvent) {
            if (event.do === 'record-event') events.push({ ...event, at: clock.now(), by })
            else operatorEvents.push(event)
            return DONE
          },
        },
        writer,
        namespace: NAMESPACE,
        hash,
        newUid: () => `uid-${++uids}`,
        wallNow: () => clock.now(),
      }
      listeners.set(changes, writer)
      changes.begin()
      return {
        facts: live,
        synced: Promise.resolve(),
        onChange: (listener) => changes.listen(listener),
        perform: (effect) => (before(effect) ? performInFolder(effect, performing) : new Promise(() => {})),
        async close() {
          listeners.delete(changes)
          changes.stop()
        },
      }
    },
  }
}
