/** `flood.ts INTERFACE RATE SECONDS TARGET`: ARP requests for an address that no speaker has. Prints {msg: flooded, sent} at the end. */
import { question } from './arp-frame.ts'
import { openArpPort } from './arp-port.ts'

const [name = 'eth0', rate = '20000', seconds = '5', target = '192.0.2.250'] = process.argv.slice(2)
const port = openArpPort(name, () => {})
const frame = question(target, { mac: '02:00:00:00:00:09', ip: '192.0.2.9' })
const begun = performance.now()
let sent = 0
const timer = setInterval(() => {
  const passed = Math.min(performance.now() - begun, Number(seconds) * 1_000)
  for (const due = (passed / 1_000) * Number(rate); sent < due; sent++) port.throw(frame)
  if (passed < Number(seconds) * 1_000) return
  clearInterval(timer)
  port.close()
  console.log(JSON.stringify({ msg: 'flooded', sent }))
}, 1)
