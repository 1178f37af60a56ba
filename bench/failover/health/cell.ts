/** `cell.ts SITUATION PROGRAM QUEUE` measures one cell. It is a process of its own, so that it can run beside others or in a second kernel. */
import assert from 'node:assert/strict'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { assertIsolated } from '@clarion/lab/network/isolation'
import { CLARION_AT_API_SERVER, PROGRAMS } from '../programs.ts'
import { SERVICE_IP, Site } from './site.ts'
import { SITUATIONS } from './situations.ts'

const [row = '', column = '', queue] = process.argv.slice(2)
const situation = SITUATIONS[row] ?? assert.fail(`no situation is called ${row}`)
const programs: typeof PROGRAMS = situation.needsApiServer ? { ...PROGRAMS, Clarion: CLARION_AT_API_SERVER } : PROGRAMS
const program = programs[column] ?? assert.fail(`no program is called ${column}`)
assert.ok(queue === 'pfifo_fast' || queue === 'fq_codel', `no queue is called ${queue}`)
assertIsolated()

const lifetime = openLifetime()
let end: (() => Promise<unknown>) | undefined
try {
  const site = new Site(lifetime)
  const start = async (further?: readonly object[]): Promise<void> => {
    end = await program.start(site.lan, [[SERVICE_IP]], lifetime, further)
  }
  const figures = await situation.measure({ site, queue, start, speaksBgp: column !== 'keepalived' })
  console.log(JSON.stringify({ msg: 'result', figures }))
} finally {
  await end?.()
  lifetime.end()
}
