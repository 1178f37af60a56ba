import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Change } from '@clarion/cluster'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { findGossipSecret, GossipKeys, gossipKey, reportMissingSecret, watchGossipSecret } from './gossip-key.ts'

let folder: string
let warnings: string[]
let notes: string[]
let clock: ReturnType<typeof virtualClock>
let facts: { gossipSecret: Uint8Array | undefined }
let changed: (changes: readonly Change[]) => void

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'clarion-key-'))
  warnings = []
  notes = []
  clock = virtualClock()
  facts = { gossipSecret: undefined }
})
afterEach(() => rmSync(folder, { recursive: true }))

const bytes = (text: string) => Buffer.from(text)

const find = (where: string, hasGossip = true) => {
  const ignore = () => {}
  const onChange = (listener: typeof changed) => {
    changed = listener
    return () => {}
  }
  const warn = (message: string) => void warnings.push(message)
  const log = { debug: ignore, info: (message: string) => void notes.push(message), warn, error: ignore }
  return findGossipSecret({ folder: where, cluster: { facts, onChange }, clock, log, hasGossip })
}

test('one secret gives the keys of all versions of MetalLB', () => {
  const secret = bytes('A'.repeat(22))
  const hex = (key: Uint8Array | undefined) => Buffer.from(key ?? []).toString('hex')
  expect(hex(gossipKey(secret))).toBe(`${'41'.repeat(22)}e3b0c44298fc1c149afb`)
  expect(metallbKeys(secret).map(hex)).toEqual([
    '8a5bdb4cc15164126c6ef2668de9dd240d299ce6397a42c95a9411b93d080ed8',
    '41'.repeat(16),
  ])
  expect(metallbKeys(bytes(''))).toEqual([])
})

test('an empty secret does not replace the key', () => {
  const keys = new GossipKeys(() => {})
  for (const text of ['first', '']) keys.setSecret(bytes(text))
  expect(keys.newest).toEqual(gossipKey(bytes('first')))
})

test.each([
  ['is mounted', '/key', undefined, [true, false, true]],
  ['existed at the start', '', bytes('old'), [true, false, true]],
  ['was never there', '', undefined, []],
])('each loss and return of a Secret that %s', (_, where, atStart, expected) => {
  const reports: boolean[] = []
  const listeners: (typeof changed)[] = []
  const onChange = (listener: typeof changed) => {
    listeners.push(listener)
    return () => {}
  }
  facts.gossipSecret = atStart
  reportMissingSecret({ folder: where, cluster: { facts, onChange } }, (isMissing) => reports.push(isMissing))
  for (const secret of [undefined, undefined, bytes('new'), bytes('newer'), undefined]) {
    facts.gossipSecret = secret
    for (const listener of listeners) listener([])
  }
  expect(reports).toEqual(expected)
})

describe('the gossip secret', () => {
  test('is that of the mounted file, whatever the cluster has', async () => {
    writeFileSync(join(folder, 'secretkey'), 'mounted')
    facts.gossipSecret = bytes('of the cluster')
    expect(await find(folder)).toEqual(bytes('mounted'))
    expect(warnings).toEqual([])
  })
  test('is made of the bytes of the file, which need not be text', async () => {
    const secret = Buffer.from([0xef, 0xbb, 0xbf, 0xff, 0, 0xc3, 0x28, 0x0a])
    writeFileSync(join(folder, 'secretkey'), secret)
    expect(await find(folder)).toEqual(secret)
  })
  test('is that of the cluster if nothing is mounted', async () => {
    facts.gossipSecret = bytes('of the cluster')
    expect(await find('')).toEqual(bytes('of the cluster'))
    expect(warnings).toEqual([])
  })
  test('is that of the cluster if the volume is empty', async () => {
    facts.gossipSecret = bytes('of the cluster')
    expect(await find(folder)).toEqual(bytes('of the cluster'))
    expect(warnings).toEqual([])
  })
  test('is waited for by a speaker that should have one', async () => {
    let found: Uint8Array | undefined | 'not yet' = 'not yet'
    const finding = find(folder).then((key) => {
      found = key
    })
    while (notes.length === 0) await new Promise(setImmediate)
    expect([notes, warnings]).toEqual([['waiting for the gossip secret'], []])
    clock.advance(60_000)
    expect(warnings).toEqual(['still waiting for the gossip secret'])
    changed([{ kind: 'speakers' }])
    await new Promise(setImmediate)
    expect(found).toBe('not yet')
    facts.gossipSecret = bytes('made')
    changed([{ kind: 'gossip-secret' }])
    await finding
    expect(found).toEqual(bytes('made'))
  })
  test('is missing without a folder and a Secret, and that is reported', async () => {
    expect(await find('')).toBeUndefined()
    expect(warnings).toEqual(['gossip is not encrypted: no secret was found'])
  })
  test('is the common one without gossip too, for heartbeats, and is not waited for', async () => {
    expect(await find(folder, false)).toBeUndefined()
    writeFileSync(join(folder, 'secretkey'), 'mounted')
    expect(await find(folder, false)).toEqual(bytes('mounted'))
    expect(warnings).toEqual([])
  })
  test('an unreadable file is an error, and no reason to continue without a key', async () => {
    writeFileSync(join(folder, 'file'), '')
    await expect(find(join(folder, 'file'))).rejects.toThrow('ENOTDIR')
  })
})

describe('the mounted file', () => {
  test('is read every ten seconds, and each new secret is reported once; a missing file changes nothing', async () => {
    const secrets: Uint8Array[] = []
    const waits: number[] = []
    let next: (() => unknown) | undefined
    const clock = {
      now: () => 0,
      after(ms: number, run: () => void) {
        waits.push(ms)
        next = run
        return () => {
          next = undefined
        }
      },
    }
    const stop = new AbortController()
    watchGossipSecret({ folder, secret: bytes('first'), clock, stop: stop.signal, onSecret: (now) => secrets.push(now) })
    const look = async (text: string | undefined) => {
      if (text === undefined) rmSync(join(folder, 'secretkey'))
      else writeFileSync(join(folder, 'secretkey'), text)
      await next?.()
    }
    for (const text of ['first', 'second', 'second', undefined, '', 'second', 'third']) await look(text)
    expect(secrets).toEqual(['second', 'third'].map(bytes))
    expect(waits).toEqual(Array(8).fill(10_000))
    stop.abort()
    expect(next).toBeUndefined()
  })
})

/** Returns the aliases that the worker gets beside MetalLB. */
function metallbKeys(secret: Uint8Array): readonly Uint8Array[] {
  const aliases: Uint8Array[] = []
  const keys = new GossipKeys((message) => message.type === 'key' && aliases.push(...message.aliases))
  keys.setMetalLB(true)
  keys.setSecret(secret)
  return aliases
}
