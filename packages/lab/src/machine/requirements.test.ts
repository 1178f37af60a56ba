import { expect, test } from '@jest/globals'
import { ensure, JUDGES, LAB_NEEDS, type TestMachine } from './requirements.ts'

/** A machine with these commands; an installation adds those of `repository`. */
function machine(
  commands: readonly string[],
  { root = true, repository = ['nft', 'setpriv'] } = {},
): TestMachine & { installed: string[] } {
  const has = new Set(commands)
  const installed: string[] = []
  return {
    installed,
    has: (command) => has.has(command),
    helpOf: (command) => (installed.includes(command) ? 'ARPing 2.23, by Thomas Habets' : 'Usage: arping [options]'),
    isRoot: () => root,
    install(packages) {
      installed.push(...packages)
      for (const command of repository) has.add(command)
      return undefined
    },
  }
}
const sentence = 'Missing on this machine: nft, setpriv (Debian: apt-get install nftables util-linux).'
const lines: string[] = []
const check = (m: TestMachine) => ensure(LAB_NEEDS, (line) => lines.push(line), m)

test('all present: nothing is installed, nothing printed', () => {
  const full = machine(LAB_NEEDS.map((need) => need.command))
  expect(check(full)).toBeUndefined()
  expect([full.installed, lines]).toEqual([[], []])
})
test('root with apt-get: missing ones are installed, with a line of progress', () => {
  const bare = machine(['ip', 'unshare', 'apt-get'])
  expect(check(bare)).toBeUndefined()
  expect(bare.installed).toEqual(['nftables', 'util-linux'])
  expect(lines).toEqual(['Installing nftables, util-linux …'])
})
test.each([
  ['no root', machine(['ip', 'unshare', 'apt-get'], { root: false })],
  ['no apt-get', machine(['ip', 'unshare'])],
  ['the installation brings too little', machine(['ip', 'unshare', 'apt-get'], { repository: ['nft'] })],
])('%s: one sentence', (_, poor) => expect(check(poor)).toBe(sentence))

test('another program of the same name is neither accepted nor replaced', () => {
  const withIputils = machine([...JUDGES.map(({ command }) => command), 'apt-get'])
  expect(ensure(JUDGES, () => {}, withIputils)).toBe(
    'Missing on this machine: arping (another program has this name) (Debian: apt-get install arping).',
  )
  expect(withIputils.installed).toEqual([])
})
