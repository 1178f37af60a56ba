/**
 * A client of low priority with work of its own at the same server: one patch of a ConfigMap at a time, on schedule. Prints the
 * milliseconds of each on a line. Arguments: server, certificate, token, path of the ConfigMap.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { bareClient } from '../../test/apiserver/support/bare-client.ts'
import { MERGE, well } from './services.ts'

const EVERY = 100 // ms

const [url = '', certificate = '', token = '', path = ''] = process.argv.slice(2)
const ask = bareClient({ url, certificate, token: () => token })
for (let due = performance.now(), turn = 0; ; due += EVERY, turn++) {
  await sleep(Math.max(0, due - performance.now()))
  await well(ask, 'PATCH', path, { data: { turn: String(turn) } }, MERGE)
  console.log((performance.now() - due).toFixed(2)) // counted from the schedule: a patch that waited for the one before includes that wait
}
