/**
 * `answerer.ts INTERFACE COUNT`: answers for so many IPv6 addresses, without announcements, as a speaker does in its fast worker. Prints
 * {msg: joined, seconds, each, sockets} when it is in the group of each address: the time for all, that of each of the last hundred in
 * microseconds, and the sockets that they needed.
 */
import { readdirSync, readlinkSync } from 'node:fs'
import { parseIp } from '@clarion/inet'
import { createResponder } from '@clarion/l2'
import { linkNamed } from '@clarion/lab/instruments/arp-port'
import { openPacketSocket } from '@clarion/link/net'
import { systemClock as clock } from '@clarion/program'
import { addressOf } from './addresses.ts'

const LAST = 100

const [name = 'eth0', count = '1'] = process.argv.slice(2)
const sockets = () =>
  readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith('socket:')
    } catch {
      return false // the folder's own
    }
  }).length

const joinedAt: number[] = []
let begun = 0
let before = 0
const responder = createResponder({
  clock,
  open: (on, options) =>
    openPacketSocket(on, {
      ...options,
      onJoined(_, fault) {
        if (fault !== undefined) throw fault
        const now = clock.now()
        if (joinedAt.push(now) < Number(count)) return
        const each = (1_000 * (now - (joinedAt.at(-LAST - 1) ?? begun))) / Math.min(LAST, joinedAt.length)
        console.log(JSON.stringify({ msg: 'joined', seconds: (now - begun) / 1_000, each, sockets: sockets() - before }))
      },
    }),
  onDrop() {},
  onAnswered() {},
  onAnnounced() {},
  onForeign() {},
  onFault(_, why) {
    throw new Error(why)
  },
})
responder.setLinks([linkNamed(name)])
responder.quiet()
before = sockets()
begun = clock.now()
for (let i = 0; i < Number(count); i++) {
  const address = parseIp(addressOf(i))
  if (address !== undefined) responder.announce(address, 'all')
}
