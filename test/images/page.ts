import assert from 'node:assert/strict'
import { awaitPageAddress } from '@clarion/lab/machine/browser'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import type { Unprivileged } from './unprivileged.ts'

/** An installed `clarion ui` has the files of its page, and reads a folder with the pool `lan`. */
export async function assertServesPage(command: string, manifests: string, user: Pick<Unprivileged, 'start'>): Promise<void> {
  const lifetime = openLifetime()
  try {
    const args = ['ui', '--no-open', '--cluster', `folder:${manifests}`]
    const ui = start({ name: 'clarion ui', ...user.start, command, args }, lifetime)
    const address = await awaitPageAddress(ui)
    const expected = { '': /src="main\.js"/, 'main.js': /Who announces what/, 'style.css': /\.verdict/, 'find?q=lan': /1 found/ }
    for (const [path, text] of Object.entries(expected)) assert.match(await (await fetch(address + path)).text(), text)
    assert.equal(await ui.stop(), 'ended with code 0')
  } finally {
    lifetime.end()
  }
}
