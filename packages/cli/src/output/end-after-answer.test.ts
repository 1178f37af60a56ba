import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'

const MAIN = join(import.meta.dirname, '..', 'main.ts')
const WITHIN_MS = 60_000 // from source on a busy machine

test(
  'a command that is held after its answer ends with its own code, and says so',
  () => {
    const holding = '--import=data:text/javascript,setInterval(()=>{},1000)'
    const words = ['--disable-warning=ExperimentalWarning', holding, MAIN, 'pool']
    const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: WITHIN_MS })
    expect(stderr).toMatch(/ends without waiting for .*Timeout/)
    expect(status).toBe(2)
  },
  WITHIN_MS,
)
