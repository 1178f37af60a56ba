/**
 * The digest of a simulated history: a hash of every Ethernet frame, every write to the cluster and every log line, each with its time. A
 * change of structure must leave it as it is. The bytes of gossip and BGP are not hashed.
 */
import { createHash } from 'node:crypto'
import type { History } from './history.ts'
import { playHistory } from './play.ts'
import { openMemoryStage, type Taps } from './stages/memory.ts'
import type { OpenStage, Stage } from './stages/stage.ts'

export async function digestHistory(history: History): Promise<string> {
  const hashes = { frames: createHash('sha256'), writes: createHash('sha256'), log: createHash('sha256') }
  let stage: Stage | undefined
  const add = (part: keyof typeof hashes, data: string | Uint8Array): void => {
    hashes[part].update(`${stage?.clock.now()} `).update(data)
  }
  const taps: Taps = {
    onFrame: (frame) => add('frames', frame),
    onEffect: (node, effect) => add('writes', JSON.stringify([node, effect], listCollections)),
    onLog: (source, text) => add('log', `${source} ${text}`),
  }
  const open: OpenStage = async (setting) => {
    stage = await openMemoryStage(setting, false, taps)
    return stage
  }
  for await (const { breaches } of playHistory(history, open)) add('log', JSON.stringify(breaches))
  return Object.entries(hashes)
    .map(([part, hash]) => `${part} ${hash.digest('hex').slice(0, 12)}`)
    .join(', ')
}

/** JSON would show every Map and Set as empty. */
const listCollections = (_key: string, value: unknown): unknown =>
  value instanceof Map || value instanceof Set ? [...value] : value
