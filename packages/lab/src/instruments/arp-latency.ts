/**
 * `arp-latency.ts INTERFACE COUNT PAUSE_MS VIP OTHER` measures how fast ARP or NDP requests are answered. It alternates between
 * an address of a speaker and one of a kernel, so that both meet the same load. A time runs from before the send to the answer's
 * kernel timestamp. The one line of output has {asked, unanswered, micros} for each address.
 */
import { isIPv4, isIPv6 } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { summarize } from '../judges/measure.ts'
import { openArpPort } from './arp-port.ts'
import { openNdpPort } from './ndp-port.ts'

const ANSWER_TIMEOUT_MS = 200
/** The first rounds are discarded, because the kernel turns timestamps on with a delay, and this program is slow at first. */
const WARM_UP_ROUNDS = 5
const [name = 'eth0', count = '200', pause = '2', ...targets] = process.argv.slice(2)

let onAnswer: (ip: string, at: number) => void = () => {}
const ports = {
  4: targets.some(isIPv4) ? openArpPort(name, ({ at, kind, ip }) => kind === 'answer' && onAnswer(ip, at)) : undefined,
  6: targets.some(isIPv6) ? openNdpPort(name, (ip, at) => onAnswer(ip, at)) : undefined,
}

/** Sends one request, and returns the microseconds until its answer, or undefined on timeout. */
function timeOf(ip: string): Promise<number | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), ANSWER_TIMEOUT_MS)
    onAnswer = (who, at) => {
      if (who !== ip) return
      clearTimeout(timer)
      resolve((at - asked) * 1_000)
    }
    const asked = (isIPv6(ip) ? ports[6] : ports[4])?.ask(ip) ?? 0
  })
}

const times = targets.map((ip) => ({ ip, micros: [] as number[], unanswered: 0 }))
for (let i = -WARM_UP_ROUNDS; i < Number(count); i++) {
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
