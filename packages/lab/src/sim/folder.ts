/**
 * A cluster in memory: manifests as YAML texts by file name, read by the same code as the folder home's files (so faulty objects give the
 * same faults, and their last valid form stays in use), and a state folder of objects, written by the same code with the same
 * preconditions. It leaves out the disk: files, watches, locks. It imitates no API server.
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
import { readingOf } from '../../../folder/src/read-folder.ts'
import { performInFolder } from '../../../folder/src/state/perform.ts'
import { counts, serviceFile, viewState } from '../../../folder/src/state/state-files.ts'
import type { Edit } from '../../../folder/src/state/state-store.ts'
import type { PlainObject } from '../../../kinds/src/plain.ts'
import { NAMESPACE } from '../cluster/manifests.ts'
export const SPEAKERS = 'app=metallb,component=speaker'

const hash = (text: string) => createHash('sha256').update(text).digest('hex')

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
  /** A person writes a manifest, or removes it (undefined). */
  write(file: string, text: string | undefined): void
  read(file: string): string | undefined
  /** A person writes a state file, or removes it. */
  writeState(path: string, object: PlainObject): void
  removeState(path: string): void
  /** The port of one program. `before`: gets every effect first; false: the program died with it. */
  open(writer: string, clock: Clock, before?: (effect: Effect) => boolean): Cluster
}

/** `amend` changes the facts into ones that only an API server can give. */
export function simFolder(clock: Clock, amend = (folded: Folded) => folded): SimFolder {
  const reading = readingOf({ namespace: NAMESPACE, speakerSelector: SPEAKERS })
  const live = new LiveFacts()
  const order = new CreationOrder()
  const texts = new Map<string, string>()
  const manifests = new Map<string, Manifest>()
  const state = new Map<string, PlainObject>()
  const events: RecordedEvent[] = []
  const operatorEvents: RecordOperatorEvent[] = []
  const listeners = new Set<Changes>()
  let uids = 0

  const changed = (changes: readonly Change[]) => {
    for (const listener of listeners) listener.add(changes)
  }

  const setState = (path: string, object: PlainObject | undefined) => {
    const before = state.get(path)
    if (object === undefined) state.delete(path)
    else state.set(path, object)
    if (!counts(path)) return
    const view = viewState(path, object ?? before ?? {})
    if ('invalid' in view) throw new Error(`${path}: ${view.invalid}`)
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
      listeners.add(changes)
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
