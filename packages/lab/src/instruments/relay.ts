/** `relay.ts SOCKET PORT`: forwards each connection to a Unix socket to 127.0.0.1:PORT of its network namespace. forward.ts does the reverse. */
import { connect, createServer } from 'node:net'
import { joinBoth } from './join-both.ts'

const [socket = '', port = ''] = process.argv.slice(2)
createServer({ allowHalfOpen: true }, (near) =>
  joinBoth(near, connect({ host: '127.0.0.1', port: Number(port), allowHalfOpen: true })),
).listen(socket, () => console.log(JSON.stringify({ msg: 'relaying' })))
