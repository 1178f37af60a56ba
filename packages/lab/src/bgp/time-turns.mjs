// A speaker that imports this first prints each turn of its fast worker's loop that takes more than 2 ms of CPU time.
import { writeSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'

if (!isMainThread) {
  let before = process.threadCpuUsage()
  setInterval(() => {
    const { user, system } = process.threadCpuUsage(before)
    const cpuMs = (user + system) / 1_000
    if (cpuMs > 2) writeSync(2, `${JSON.stringify({ cpuMs })}\n`)
    before = process.threadCpuUsage()
  }, 1)
}
