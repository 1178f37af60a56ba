import { basename } from 'node:path'
import type { TarEntry } from '@clarion/program'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { checkPacked } from '../../../scripts/image/check-packed.ts'
import { compileStarter } from '../../../scripts/image/elf.ts'
import { librariesOf } from '../../../scripts/image/libraries.ts'

const onLinux = process.platform === 'linux' ? describe : describe.skip

onLinux('the packed files', () => {
  let entries: readonly TarEntry[]
  beforeAll(() => {
    entries = [
      { path: '/speaker', bytes: Buffer.from('#!/usr/bin/start-node --flag\n') },
      { path: '/usr/bin/start-node', bytes: compileStarter('cc') },
      ...librariesOf([process.execPath]),
    ].map(({ path, bytes }) => ({ kind: 'file', path: path.slice(1), mode: 0o755, bytes }))
  })

  test('pass if they are complete', () => {
    expect(() => checkPacked(entries)).not.toThrow()
  })

  test.each([
    ['start-node', '/speaker would not find /usr/bin/start-node in the image'],
    ['ld-linux', /start-node would not find \/lib(64)?\/ld-linux/],
    ['libc.so', 'start-node would not find libc.so.6'],
    ['libgcc_s', 'libstdc++.so.6 would not find libgcc_s.so.1'],
  ])('fail if %s is missing, or in another folder', (name, sentence) => {
    const others = entries.filter(({ path }) => !path.includes(name))
    const moved = entries.filter((one) => !others.includes(one)).map((one) => ({ ...one, path: `opt/${basename(one.path)}` }))
    expect(() => checkPacked(others)).toThrow(sentence)
    expect(() => checkPacked([...others, ...moved])).toThrow(sentence)
  })
})
