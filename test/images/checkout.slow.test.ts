/** An ordinary user with the README's programs works in a fresh copy. Each test goes on where the last one has ended. */
import assert from 'node:assert/strict'
import { chmodSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { VERSION } from '@clarion/program'
import { readCommands } from '../kubernetes/shell.ts'
import { copySources } from './fresh-copy.ts'
import { IN_README, unprivileged } from './unprivileged.ts'

/** It imports several packages, and needs a certificate. */
const TEST = 'test/netbox/socket.test.ts'

test('a fresh copy', { timeout: 1_200_000 }, async (t) => {
  const user = unprivileged(IN_README)
  t.after(user.end)
  const copy = copySources(join(user.home, 'my clarion'))
  user.own(copy)
  const shell = (script: string) => user.run(copy, 'sh', '-ec', `exec 2>&1; ${script}`)
  const assertRefused = (command: string, remedy: string) => assert.match(shell(`! ${command}`), new RegExp(`^.*${remedy}.*\n$`))
  const assertPasses = (command: string) => assert.match(shell(`${command} ${TEST}`), /^[1-9]\d* passed, 0 failed$/m)

  await t.test('says that it is not built', () => assertRefused('node bin/clarion.mjs pools', 'npm run build'))

  await t.test('installs the command line', () => {
    const [install] = readCommands('docs/reference/release.md', 'Install the command line from a checkout')
    assert.ok(shell(`${install}cd; clarion --version`).endsWith(`\n${VERSION}\n`))
  })

  await t.test('plays the demo', () => assert.match(shell('npm run demo'), /loses its cable/))

  for (const manager of ['npm', 'npx -y pnpm@10.34.10', 'npm', 'npm run pnpm --'])
    await t.test(`works after \`${manager} install\``, () => {
      shell(`${manager} install`)
      assertPasses(`${manager} test`)
    })

  await t.test('repairs its packages, once', () => {
    for (const path of ['node_modules/.bin/jest', 'node_modules/@peculiar', 'packages/netbox/node_modules']) {
      rmSync(join(copy, path), { recursive: true })
      assertPasses('npm test')
    }
    assert.equal(shell('npm run -s build'), '')
  })

  await t.test('says in one sentence what cannot work', () => {
    assertRefused('npx jest', 'npm test')
    assertRefused(`npm run -s image -- --archive clarion.tar --arch ${process.arch === 'x64' ? 'arm64' : 'amd64'}`, 'g\\+\\+')
    chmodSync(join(copy, 'dist'), 0o555)
    try {
      assertRefused('npm run -s build', 'chown')
    } finally {
      chmodSync(join(copy, 'dist'), 0o755)
    }
  })
})
