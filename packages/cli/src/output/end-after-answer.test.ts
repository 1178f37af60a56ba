import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'

const MAIN = join(import.meta.dirname, '..', 'main.ts')
const WITHIN_MS = 60_000 // from source on a busy machine

test.each(['', 'clarion'])(
  'a command that is held after its answer ends with its own code, and says so only for debugging: %j',
  (NODE_DEBUG) => {
    const holding = '--import=data:text/javascript,setInterval(()=>{},1000)'
    const words = ['--disable-warning=ExperimentalWarning', holding, MAIN, 'pool']
    const { status, stderr } = spawnSync(process.execPath, words, {
      encoding: 'utf8',
      timeout: WITHIN_MS,
      env: { ...process.env, NODE_DEBUG },
    })
    expect(/ends without waiting for .*Timeout/.test(stderr)).toBe(NODE_DEBUG !== '')
    expect(status).toBe(2)
  },
  WITHIN_MS,
)
