/** The thread that uses links never waits in the kernel. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

test('frames arrive while lists, memberships and closing wait for a lock of the kernel, and these finish afterwards', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-lock-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const library = join(folder, 'held-lock.so')
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'held-lock.c')])
  const { status, stderr } = spawnSync('unshare', ['--net', process.execPath, join(import.meta.dirname, 'behind-lock.ts')], {
    env: { ...process.env, LD_PRELOAD: `${process.env.LD_PRELOAD ?? ''} ${library}`, HELD_LOCK: join(folder, 'held') },
    encoding: 'utf8',
    timeout: 30_000,
  })
  assert.equal(status, 0, stderr || 'a call has waited for the lock')
})
