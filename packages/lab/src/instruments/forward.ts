/**
 * `forward.ts PORT SOCKET`: forwards each connection to 127.0.0.1:PORT, in its network namespace, to a Unix socket, which does not depend
 * on namespaces.
 */
import { connect, createServer } from 'node:net'
import { joinBoth } from './join-both.ts'

const [port = '', socket = ''] = process.argv.slice(2)
createServer({ allowHalfOpen: true }, (near) => joinBoth(near, connect({ path: socket, allowHalfOpen: true }))).listen(
  Number(port),
  '127.0.0.1',
  () => console.log(JSON.stringify({ msg: 'forwarding' })),
)
