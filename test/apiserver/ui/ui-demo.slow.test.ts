/** `npm run demo -- --ui` as a person uses it: with a browser and a terminal. */

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { awaitPageAddress, openBrowser, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import { pathInLab } from '@clarion/lab/path-in-lab'

const DEMO = pathInLab('demo/packaged.ts')
const skip = whyNoLan() ?? whyNoBrowser() ?? false

test('the page of the demo shows the takeover of the story, and a cable that the user pulls', {
  skip,
  timeout: HUNG_AFTER_MS,
}, async (t) => {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const demo = start({ name: 'demo', ...nodeProgram(DEMO, ['--ui', '--no-open']) }, lifetime)
  const awaitText = (what: string) => demo.log.waitFor(({ text }) => text.includes(what), { what, within: 150_000 })
  const address = await awaitPageAddress(demo)
  const owner = /n\d/.exec((await awaitText('loses its cable')).text)?.[0]
  await awaitText('Type `pull n1`')

  const browser = await openBrowser()
  t.after(() => browser.close())
  const page = await browser.newPage()
  const awaitVerdict = (name: RegExp) => page.locator('h1', { hasText: name }).waitFor()
  await page.goto(address)
  await awaitVerdict(/are announced/)
  await page
    .getByText(/\d\.\d+\ss/)
    .first()
    .waitFor()

  await page.getByTitle('192.0.2.175 is reserved: reservation finance for finance').waitFor()
  await page.getByText('3 of 4 IPv4 addresses').waitFor()

  demo.tell('pull n7')
  await awaitText('The nodes are n1, n2, n3.')
  demo.tell(`pull ${owner}`)
  await awaitVerdict(new RegExp(`${owner} is lost`))
  await page.getByText(`Came from ${owner}`).first().waitFor()
  demo.tell(`plug ${owner}`)
  await awaitVerdict(/are announced/)

  demo.tell('quit')
  assert.equal(await demo.ended, 'ended with code 0')
  await assert.rejects(fetch(address))
})
