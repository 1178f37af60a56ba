/** The least that heartbeats cost in Node: `bare.mjs OWN_IP` sends ten signed datagrams a second, and checks those of the others. */
import { createHmac } from 'node:crypto'
import { createSocket } from 'node:dgram'

const [GROUP, PORT, INTERVAL_MS] = ['239.1.1.1', 9000, 100]
const [key, heartbeat] = [Buffer.alloc(32), Buffer.alloc(80)]
const sign = (bytes) => createHmac('sha256', key).update(bytes).digest()

const socket = createSocket('udp4', sign)
socket.bind(PORT, () => {
  socket.addMembership(GROUP, process.argv[2])
  socket.setMulticastInterface(process.argv[2])
  socket.setMulticastLoopback(false)
  setInterval(() => {
    sign(heartbeat)
    socket.send(heartbeat, PORT, GROUP)
  }, INTERVAL_MS)
})
