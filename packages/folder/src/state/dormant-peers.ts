/**
 * Stores the "dormant peers" of a folder: the BGPPeers that existed before the upgrade from a Clarion without BGP. Speakers do
 * not dial them unasked, because another program may serve them.
 */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DONE, type DormantPeers } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { isAbsence } from '@clarion/program/error-of'
import * as z from 'zod'
import { readFileText } from '../files.ts'
import { ownFile, parseStateFile, STATE } from './state-files.ts'
import type { StateStore } from './state-store.ts'

const PEERS_FILE = `${STATE}/controller/dormant-peers.yaml`
const peersFileSchema = z.object({ object: z.object({ peers: z.array(z.string()) }) })

/**
 * Whether a controller of any release has run here, as its ConfigurationState shows. In a new folder, this release first writes
 * an empty list of peers. So a ConfigurationState without that list means an upgrade.
 */
export const hasControllerRun = (root: string): boolean =>
  existsSync(join(root, dirname(ownFile('controller', 'configurationstates', 'any'))))

export async function readDormantPeers(root: string): Promise<DormantPeers> {
  const hasRun = hasControllerRun(root)
  try {
    return peersFileSchema.parse(parseStateFile(await readFileText(join(root, PEERS_FILE)))).object.peers
  } catch (error) {
    if (!isAbsence(error)) return 'unread'
    return hasRun ? 'unlisted' : []
  }
}

/** Writes the list, unless one exists already. */
export const writeDormantPeers = (peers: readonly string[], store: Pick<StateStore, 'edit'>): Promise<Outcome> =>
  store.edit(PEERS_FILE, (current) => (current === undefined ? { write: { peers } } : DONE))
