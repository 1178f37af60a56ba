/**
 * `arp-watch.ts INTERFACE EVERY_MS ADDRESS…`: records all ARP claims of addresses, as JSON lines {msg: claim, at, kind, ip, mac}, and sends
 * requests for the given addresses all the time, so that the answering node is always known. The first answer to each request also has its
 * duration ({micros}). Its input can add addresses, one per line.
 */
import { createInterface } from 'node:readline'
import { type ArpPort, openArpPort } from './arp-port.ts'

const [name = 'eth0', every = '20', ...given] = process.argv.slice(2)
const print = (line: object) => void process.stdout.write(`${JSON.stringify(line)}\n`)
const asked = new Set(given)
const askedAt = new Map<string, number>()

const port: ArpPort = openArpPort(name, ({ at, kind, ip, mac }) => {
  const since = kind === 'answer' ? askedAt.get(ip) : undefined
  askedAt.delete(ip)
  print({ msg: 'claim', at, kind, ip, mac, ...(since === undefined ? {} : { micros: Math.round((at - since) * 1_000) }) })
})

setInterval(() => {
  for (const ip of asked) askedAt.set(ip, port.ask(ip))
}, Number(every))
createInterface(process.stdin).on('line', (ip) => void asked.add(ip.trim()))
print({ msg: 'watching' })
