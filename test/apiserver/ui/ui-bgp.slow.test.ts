/** The page for a cluster that announces by BGP to a real BIRD. The tests share one open page, and run in this order. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { openBrowser, startUi, whyNoBrowser } from '@clarion/lab/machine/browser'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { freeze, type Program } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Browser, Page } from 'playwright-core'
import { clarion } from '../support/clarion.ts'
import { MERGE, METALLB_AT } from '../support/lane.ts'
import { addRouter } from '../support/router.ts'
import { awaitVerdict, findBarriers, needOf, partOf } from './reading.ts'
import { bindViewerRoles, openSmallCluster, type SmallCluster } from './small-cluster.ts'

describe('the page with BGP', {
  skip: whyNoLan() ?? whyNoBrowser() ?? whyNoRouter('bird') ?? false,
  timeout: HUNG_AFTER_MS,
}, () => {
  let cluster: SmallCluster
  let router: Program
  let browser: Browser
  let page: Page

  const asViewer = () => ['--kubeconfig', cluster.lane.server.kubeconfig('viewer')]
  const awaitText = (part: string, text: string) => partOf(page, part).getByText(text).waitFor()

  before(async () => {
    cluster = await openSmallCluster()
    await bindViewerRoles(cluster, 'viewer')
    router = await addRouter(cluster, cluster.lan.watcher, cluster.lan.nodes, 'lan')
    await cluster.lane.admin('PATCH', `${METALLB_AT}/l2advertisements/all`, { spec: { ipAddressPools: ['dmz'] } }, MERGE)
    browser = await openBrowser()
    page = await browser.newPage()
    await page.goto((await startUi(asViewer(), cluster.lifetime)).address)
  })
  after(async () => {
    await browser?.close()
    await cluster?.end()
  })

  test('shows the sessions of each peer and node, and the addresses that the peer gets', async () => {
    await awaitText('BGP peers', '3 of 3 BGP sessions up')
    await awaitText('Node n1', '1 of 1 BGP session up')
    const rows = partOf(page, 'Announced only by BGP').getByRole('row')
    await rows.nth(9).waitFor()
    assert.match(await rows.first().innerText(), /^192\.0\.2\.131\s+dns\/resolver\s+sent by BGP to tor$/)
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
    assert.deepEqual(await findBarriers(page), [])
  })

  test('finds no fault in the details of a Service that only BGP announces', async () => {
    await page.getByRole('link', { name: 'shop/web' }).first().click()
    const details = page.getByRole('dialog')
    await details.getByRole('link', { name: 'tor' }).waitFor()
    const faults = await details.locator('.needs li, .bad').allInnerTexts()
    await page.keyboard.press('Escape')
    assert.deepEqual(faults, [])
  })

  test('gives the reason and remedy of peers while the router hangs', async () => {
    const thaw = freeze(router)
    try {
      await awaitVerdict(page, 'bad', '10 Services are not announced. 3 BGP sessions are down.')
      // The reason changes from BFD to that of the next attempt to connect, and the page and the command read it at different times.
      let [ofCommand, ofPage]: (readonly string[])[] = []
      await eventually('the page to agree with `clarion peers`', async () => {
        const { problem, detail } = JSON.parse((await clarion(['peers', '-o', 'json', ...asViewer()])).printed).sessions[0]
        ofCommand = [`${problem.message} (${detail})`, problem.remedy]
        ofPage = await needOf(page, 'down on n1').locator('dd').allInnerTexts()
        return isDeepStrictEqual(ofPage, ofCommand)
      }).catch((error: unknown) => assert.fail(`${error}\n${JSON.stringify({ ofPage, ofCommand })}`))
    } finally {
      thaw()
    }
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
  })

  test('does not count the session of a dead node, whose last report says that it is up', async () => {
    await cluster.speakers[0]?.kill()
    await awaitVerdict(page, 'bad', 'Node n1 is lost.')
    await awaitText('BGP peers', '2 of 3 BGP sessions up')
    await awaitText('Node n1', '0 of 1 BGP session up')
  })
})
