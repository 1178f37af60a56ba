import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { checkPrintedBackup, readBackupObjects, writeBackupFile } from './backup-file.ts'

const LAN = { kind: 'IPAddressPool', metadata: { name: 'lan' }, spec: { addresses: ['192.0.2.0/28'] } }
const textOf = (items: readonly object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items })

describe('the size of a backup', () => {
  const withNote = (mebibytes: number) => ({ ...LAN, note: 'x'.repeat(mebibytes * 2 ** 20) })

  test('may exceed that of a manifest', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'clarion-backup-'))
    const file = join(folder, 'nightly.yaml')
    const text = textOf([withNote(17), LAN])
    await writeBackupFile(file, text, 2)
    const { objects, unread } = await readBackupObjects(file)
    rmSync(folder, { recursive: true })
    expect([objects.length, unread]).toEqual([2, []])
  })

  test('is checked before it is printed', () => {
    expect(() => checkPrintedBackup(textOf([LAN, LAN]), 2)).not.toThrow()
    expect(() => checkPrintedBackup(' '.repeat(128 * 2 ** 20 + 1), 1)).toThrow('larger than 128 MiB')
    expect(() => checkPrintedBackup(textOf([JSON.parse(`${'['.repeat(300)}${']'.repeat(300)}`)]), 1)).toThrow('levels deep')
  })
})
