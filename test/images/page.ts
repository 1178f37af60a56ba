import assert from 'node:assert/strict'
import { awaitPageAddress } from '@clarion/lab/machine/browser'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import type { Unprivileged } from './unprivileged.ts'

async function assertPageAt(address: string, found: RegExp): Promise<void> {
  const expected = { '': /src="main\.js"/, 'main.js': /Who announces what/, 'style.css': /\.verdict/, 'find?q=lan': found }
  for (const [path, text] of Object.entries(expected)) assert.match(await (await fetch(address + path)).text(), text)
}

/** An installed `clarion demo --ui` plays all its acts in namespaces, and its page shows that cluster. */
export async function assertPlaysDemo(command: string, user: Pick<Unprivileged, 'start'>): Promise<void> {
  const lifetime = openLifetime()
  try {
    const demo = start({ name: 'clarion demo', ...user.start, command, args: ['demo', '--ui', '--no-open'] }, lifetime)
    const address = await awaitPageAddress(demo)
    await demo.log.waitFor(({ text }) => text.includes('Type `pull n1`'), { what: 'the end of the last act', within: 180_000 })
    await assertPageAt(address, /[1-9]\d* found/)
    demo.tell('quit')
    assert.equal(await demo.ended, 'ended with code 0')
  } finally {
    lifetime.end()
  }
}

/** An installed `clarion ui` has the files of its page, and reads a folder with the pool `lan`. */
export async function assertServesPage(command: string, manifests: string, user: Pick<Unprivileged, 'start'>): Promise<void> {
  const lifetime = openLifetime()
  try {
    const args = ['ui', '--no-open', '--cluster', `folder:${manifests}`]
    const ui = start({ name: 'clarion ui', ...user.start, command, args }, lifetime)
    await assertPageAt(await awaitPageAddress(ui), /1 found/)
    assert.equal(await ui.stop(), 'ended with code 0')
  } finally {
    lifetime.end()
  }
}
