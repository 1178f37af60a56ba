/** `hold-lan.ts PREFIX`: builds a LAN with a backend in it and keeps it until this program is ended, in any way. */
import { serve } from '@clarion/lab/instruments/instruments'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { buildLan } from '@clarion/lab/network/topology'

const [prefix = 'clarion-held'] = process.argv.slice(2)
const lifetime = openLifetime()
const lan = buildLan({ prefix, nodes: 1, lifetime })
const backend = await serve(lan.node('n1'), { http: 80, udp: 7 }, lifetime)
console.log(JSON.stringify({ msg: 'held', backend: backend.pid }))
setInterval(() => {}, 60_000)
