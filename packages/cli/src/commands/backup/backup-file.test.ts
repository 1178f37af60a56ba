import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { writeBackupFile } from './backup-file.ts'

const pool = (name: string, ...addresses: string[]) => ({ kind: 'IPAddressPool', metadata: { name }, spec: { addresses } })
const claim = (uid: string) => ({ kind: 'AddressClaim', spec: { holders: [{ uid }] } })
const textOf = (items: readonly object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items })

const [LAN, DMZ] = [pool('lan', '192.0.2.0/28'), pool('dmz', '203.0.113.0/28')]
const GOOD = textOf([LAN, DMZ, claim('web'), claim('shop')])

describe('whether the former file is kept', () => {
  test.each<[string, string, readonly object[], boolean]>([
    ['nothing has changed', GOOD, [LAN, DMZ, claim('web'), claim('shop')], false],
    ['one Service is replaced by another', GOOD, [LAN, DMZ, claim('web'), claim('new')], false],
    ['a pool has one more range', GOOD, [pool('lan', '192.0.2.0/28', '192.0.2.64/28'), DMZ, claim('web')], false],
    ['the first Service has come', textOf([LAN]), [LAN, claim('web')], false],
    ['it is empty', '', [LAN], false],
    ['a pool is gone', GOOD, [LAN, claim('web'), claim('shop')], true],
    ['a range has a typo', GOOD, [pool('lan', '192.0.3.0/28'), DMZ, claim('web'), claim('shop')], true],
    ['the cluster is rebuilt, and has no Services yet', GOOD, [LAN, DMZ], true],
    ['the cluster is rebuilt, and its Services have new uids', GOOD, [LAN, DMZ, claim('web-2'), claim('shop-2')], true],
    ['it is no backup', 'my: notes\n', [LAN], true],
    ['it is cut off', GOOD.slice(0, -30), [LAN, DMZ, claim('web')], true],
  ])('if %s', async (_, former, items, isKept) => {
    const folder = mkdtempSync(join(tmpdir(), 'clarion-backup-'))
    const file = join(folder, 'nightly.yaml')
    writeFileSync(file, former)
    const kept = await writeBackupFile(file, textOf(items), items.length)
    const found = readdirSync(folder).map((name) => [join(folder, name), readFileSync(join(folder, name), 'utf8')])
    rmSync(folder, { recursive: true })
    expect(found.sort()).toEqual([[file, textOf(items)], ...(isKept ? [[kept, former]] : [])])
  })
})
