/** `knock.ts URL TOKEN`: asks for the URL on a new connection every 0.1 s, for at most half an hour, and prints each result in the order of asking. */
import { get } from 'node:https'
import { setInterval as every } from 'node:timers/promises'
import { epoch } from '@clarion/lab/instruments/epoch'

const EVERY_MS = 100
const MAX_KNOCKS = 18_000
/** The kernel repeats a SYN after one second, which would hide a failure. */
const CONNECTED_WITHIN_MS = 900
const ANSWERED_WITHIN_MS = 4_000

const [url = '', token = ''] = process.argv.slice(2)
const headers = { authorization: `Bearer ${token}` }

const knock = (): Promise<boolean> =>
  new Promise((resolve) => {
    const options = { headers, agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(ANSWERED_WITHIN_MS) }
    const request = get(url, options, (response) => resolve(response.resume().statusCode === 200))
    request.on('error', () => resolve(false))
    setTimeout(() => request.socket?.connecting && request.destroy(), CONNECTED_WITHIN_MS)
  })

let printed: Promise<void> = Promise.resolve()
let count = 0
for await (const _ of every(EVERY_MS)) {
  const [at, result] = [epoch(), knock()]
  printed = printed.then(async () => console.log(JSON.stringify({ at, isAnswered: await result })))
  if (++count === MAX_KNOCKS) break
}
