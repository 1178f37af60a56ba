/**
 * A measured program loads this module first. It then ends its standard error with its resource usage. SIGUSR2 starts a CPU profile of
 * its main thread, and the next one writes it to PROFILE_FILE. With PROFILE_ALL, the profile covers the whole run.
 */
import { writeFileSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'

let session

function toggleProfile() {
  if (session === undefined) {
    session = new (process.getBuiltinModule('node:inspector').Session)()
    session.connect()
    session.post('Profiler.enable')
    session.post('Profiler.start', () => console.error('{"msg":"profile started"}'))
    return
  }
  session.post('Profiler.stop', (_, { profile }) => writeFileSync(process.env.PROFILE_FILE, JSON.stringify(profile)))
  session.disconnect()
  session = undefined
  console.error('{"msg":"profile written"}')
}

if (isMainThread) {
  process.on('SIGUSR2', toggleProfile)
  if (process.env.PROFILE_ALL) toggleProfile()
  process.on('exit', () => {
    if (session !== undefined) toggleProfile()
    console.error(`\n${JSON.stringify(process.resourceUsage())}`)
  })
}
