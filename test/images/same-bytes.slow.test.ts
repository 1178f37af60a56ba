/** Two releases of one commit have the same files: made in different folders, with different umasks, in different time zones. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, describe, test } from 'node:test'
import { ROOT } from '../../scripts/tools.ts'
import { makeRelease, releaseFolder } from './release.ts'

describe('two releases', { timeout: 900_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-bytes-'))
  after(() => rmSync(folder, { recursive: true, force: true }))

  test('have the same bytes', () => {
    const copy = join(folder, 'elsewhere')
    const files = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
      cwd: ROOT,
      encoding: 'utf8',
    })
    for (const file of files.split('\0').filter((name) => name !== '')) {
      mkdirSync(dirname(join(copy, file)), { recursive: true })
      cpSync(join(ROOT, file), join(copy, file), { preserveTimestamps: false })
    }
    makeRelease(copy, join(folder, 'release'), { TZ: 'Asia/Tokyo' }, '077')
    const sums = (release: string) => readFileSync(join(release, 'SHA256SUMS'), 'utf8').split('\n')
    assert.deepEqual(sums(join(folder, 'release')), sums(releaseFolder()))
  })
})
