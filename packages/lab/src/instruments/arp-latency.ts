/**
 * `arp-latency.ts INTERFACE COUNT PAUSE_MS VIP OTHER`: sends COUNT requests for each of two addresses, in turn, under the same load: one
 * that a speaker answers for, and one that a kernel answers for, by ARP or by neighbour discovery. Prints one line: for each address {asked, unanswered, micros: min, p50,
 * p90, p99, max}; the time is measured from before the send to the answer's kernel timestamp.
 */
import { isIPv4, isIPv6 } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { summarize } from '../judges/measure.ts'
import { openArpPort } from './arp-port.ts'
import { openNdpPort } from './ndp-port.ts'

const PATIENCE_MS = 200
/** Rounds that do not count: the kernel dates frames only some time after the first socket asks for it, and this program is slow at first. */
const WARM_UP = 5
const [name = 'eth0', count = '200', pause = '2', ...targets] = process.argv.slice(2)

let heard: (ip: string, at: number) => void = () => {}
const ports = {
  4: targets.some(isIPv4) ? openArpPort(name, ({ at, kind, ip }) => kind === 'answer' && heard(ip, at)) : undefined,
  6: targets.some(isIPv6) ? openNdpPort(name, (ip, at) => heard(ip, at)) : undefined,
}

/** Microseconds, or undefined without an answer. */
function timeOf(ip: string): Promise<number | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), PATIENCE_MS)
    heard = (who, at) => {
      if (who !== ip) return
      clearTimeout(timer)
      resolve((at - asked) * 1_000)
    }
    const asked = (isIPv6(ip) ? ports[6] : ports[4])?.ask(ip) ?? 0
  })
}

const times = targets.map((ip) => ({ ip, micros: [] as number[], unanswered: 0 }))
for (let i = -WARM_UP; i < Number(count); i++) {
  for (const series of times) {
    const micros = await timeOf(series.ip)
    if (i >= 0 && micros === undefined) series.unanswered++
    if (i >= 0 && micros !== undefined) series.micros.push(micros)
    await sleep(Number(pause))
  }
}
ports[4]?.close()
ports[6]?.close()
const figures = times.map(({ ip, micros, unanswered }) => [
  ip,
  { asked: Number(count), unanswered, micros: micros.length === 0 ? undefined : summarize(micros) },
])
console.log(JSON.stringify({ msg: 'result', of: Object.fromEntries(figures) }))
