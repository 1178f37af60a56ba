/**
 * `visitor.ts RATE SITE…` sends RATE requests a second to each site, which is written as `HOST@ADDRESS`. Each has a connection of its own.
 * It prints {msg: failed, site, at, cause} for an error, a status other than 200 or no answer within PATIENCE_MS, and {msg: slow, site, at}
 * for an answer that took over a second. `at` is the start of the request. A line of input is answered by {msg: checked} when all
 * requests until then have ended.
 */
import { get } from 'node:http'
import { createInterface } from 'node:readline'
import { epoch } from '@clarion/lab/instruments/epoch'

const SLOW_MS = 1_000
const PATIENCE_MS = 5_000
/** Source ports are used in turn, for the reason that client.ts gives. The next visitor begins behind those that this one has used. */
const SOURCE_PORTS = { first: 1_024, count: 31_000 }
let opened = Math.floor(Date.now() / 10)

const [rate, ...sites] = process.argv.slice(2)
const print = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`)
const requests = new Set<Promise<void>>()

/** Resolves with the cause of the failure, or with undefined for a whole answer. */
function fetchPage(site: string): Promise<string | undefined> {
  const [host, address] = site.split('@')
  const localPort = SOURCE_PORTS.first + (opened++ % SOURCE_PORTS.count)
  const options = { host: address, headers: { host }, localPort, agent: false, signal: AbortSignal.timeout(PATIENCE_MS) }
  return new Promise((resolve) => {
    const fail = ({ code }: NodeJS.ErrnoException): void => resolve(code === 'ABORT_ERR' ? 'no answer' : (code ?? 'an error'))
    get(options, (response) => {
      const { statusCode } = response
      response.on('error', fail).on('end', () => resolve(statusCode === 200 ? undefined : `status ${statusCode}`))
      response.resume()
    }).on('error', fail)
  })
}

async function visit(site: string): Promise<void> {
  const at = epoch()
  const cause = await fetchPage(site)
  if (cause !== undefined) print({ msg: 'failed', site, at, cause })
  else if (epoch() - at > SLOW_MS) print({ msg: 'slow', site, at })
}

setInterval(() => {
  for (const site of sites) {
    const request = visit(site).finally(() => requests.delete(request))
    requests.add(request)
  }
}, 1_000 / Number(rate))
createInterface(process.stdin).on('line', () => Promise.all(requests).then(() => print({ msg: 'checked' })))
