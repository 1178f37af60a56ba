/** The page with many pools, with failing requests, and with the keyboard. The tests share one cluster, and run in this order. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { openBrowser, type RunningUi, startUi, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Browser, Page } from 'playwright-core'
import { eventually } from '../support/lane.ts'
import { awaitVerdict, findBarriers, partOf } from './reading.ts'
import { FROM_FULL_POOL, openSmallCluster, type SmallCluster } from './small-cluster.ts'

/** A speaker forgets after 30 s without a carrier which node had an address. */
const LONG_ABSENCE_MS = 35_000
const LONG_IPV6 = '2001:db8:aaaa:bbbb:cccc:dddd:eeee:0'

describe('the page', { skip: whyNoLan() ?? whyNoBrowser() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let cluster: SmallCluster
  let browser: Browser
  let ui: RunningUi
  let page: Page

  const dialog = () => page.getByRole('dialog')
  const listServices = () => partOf(page, 'Services').locator('td[data-label=Service]').allInnerTexts()

  async function openDetails(text: string): Promise<void> {
    await page.getByRole('searchbox').fill(text)
    await page.keyboard.press('Enter')
    await dialog().getByText('In a terminal').waitFor()
  }

  before(async () => {
    cluster = await openSmallCluster(undefined, '3')
    ui = await startUi(['--kubeconfig', cluster.lane.server.kubeconfig('admin')], cluster.lifetime)
    browser = await openBrowser()
    page = await browser.newPage({ timezoneId: 'Asia/Tokyo' })
  })
  after(async () => {
    ui?.signal('SIGCONT')
    await browser?.close()
    await cluster?.end()
  })

  test('says so if its event stream fails at the first load, and recovers', async () => {
    await page.route('**/events', (route) => route.fulfill({ status: 500 }))
    await page.goto(ui.address)
    await awaitVerdict(page, 'unknown', 'clarion ui does not answer')
    await page.unroute('**/events')
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
  })

  test('repeats a failed request', async () => {
    await page.route('**/services?*', (route) => route.abort(), { times: 1 })
    await partOf(page, 'Services').getByLabel('Namespace').selectOption('shop')
    await page.getByText('The filters leave 3 of 12 Services.').waitFor({ timeout: 5_000 })
    assert.equal(await page.getByText('does not answer').count(), 0)
  })

  test('shows no old rows under a new filter while the server is frozen', async () => {
    ui.signal('SIGSTOP')
    await partOf(page, 'Services').getByLabel('Namespace').selectOption('git')
    await partOf(page, 'Services').getByText('Asking …').waitFor()
    assert.deepEqual(await listServices(), [])
    await awaitVerdict(page, 'unknown', 'clarion ui does not answer')
    ui.signal('SIGCONT')
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
    await eventually('the rows are those of the filter', async () => (await listServices()).join() === 'git/ssh')
    await page.getByRole('button', { name: 'Show all' }).click()
  })

  test('lists a quick failback after a long absence, with the same time in its details', async () => {
    const node = cluster.lan.node('n3')
    cluster.faults.pullCable(node)
    await awaitVerdict(page, 'bad', 'Node n3 is lost.')
    await sleep(LONG_ABSENCE_MS)
    cluster.faults.plugCable(node)
    const newest = partOf(page, 'Moves').locator('li:first-child', { hasText: 'n3 ranks higher, and took over' })
    // Each stall of a speaker restarts the delay of the failback.
    const time = await newest.locator('time').innerText({ timeout: 120_000 })
    await newest.click()
    await dialog()
      .getByRole('heading', { name: `took over at ${time}` })
      .waitFor()
    await page.keyboard.press('Escape')
  })

  test('counts a dual-stack pool once, parts ranges, and names only free IPs that a Service can get', async () => {
    const onRequest = { autoAssign: false }
    await cluster.makePool('buggy', ['10.9.0.1-10.9.1.6'], { ...onRequest, avoidBuggyIPs: true })
    await cluster.makePool('c-ranges', ['10.1.0.10-10.1.0.12', '10.1.1.10-10.1.1.12'], onRequest)
    for (const n of [2, 3])
      await cluster.makePool(`dual${n}`, [`10.${n}.0.0/30`, `${LONG_IPV6.slice(0, -1)}${n}00/126`], onRequest)
    for (const n of [4, 5]) await cluster.makePool(`single${n}`, [`10.${n}.0.0/30`], onRequest)
    const pools = partOf(page, 'Address pools')
    await pools.getByText('8 pools').waitFor()
    assert.match(await pools.locator('summary').innerText(), /^4 more, /)
    assert.match(await pools.innerText(), /10\.9\.0\.1-10\.9\.0\.254\s+254 free\s+10\.9\.1\.1-10\.9\.1\.6\s+6 free/)
    assert.deepEqual(await pools.locator('.range').allInnerTexts(), ['10.1.0.10-10.1.0.12', '10.1.1.10-10.1.1.12'])
  })

  test('finds a Service by a URL, by a port and by its name in DNS', async () => {
    for (const text of ['192.0.2.132:80', 'http://192.0.2.132/', 'web.shop']) {
      await openDetails(text)
      assert.equal(await dialog().locator('h2').innerText(), 'shop/web')
      await page.keyboard.press('Escape')
    }
  })

  test('keeps the focus after a link inside the details, and each step of Back changes something', async () => {
    await openDetails('shop/web')
    await dialog().getByRole('link', { name: 'lan', exact: true }).press('Enter')
    await dialog().getByRole('heading', { name: 'lan', exact: true }).waitFor()
    assert.equal(await dialog().locator(':focus').count(), 1)
    await page.keyboard.press('Escape')
    await page.waitForURL((url) => !url.hash.includes('pool='))
    for (const name of ['lan', 'shop/web']) {
      await page.goBack()
      await dialog().getByRole('heading', { name, exact: true }).waitFor()
    }
    await page.goBack()
    await dialog().waitFor({ state: 'hidden' })
  })

  test('shows the Service that waits for a full pool with that pool, and its reasons in words', async () => {
    await cluster.addService('shop/preview', FROM_FULL_POOL)
    await awaitVerdict(page, 'bad', '1 Service waits.')
    await partOf(page, 'Services').getByLabel('Pool').selectOption('dmz')
    await eventually('the waiting Service is listed', async () => (await listServices()).includes('shop/preview'))
    await openDetails('dmz')
    await dialog().getByRole('table', { name: 'Services that wait for it' }).getByText('shop/preview').click()
    await dialog().getByText('has room').waitFor()
    assert.doesNotMatch(await dialog().innerText(), /HasRoom|NotAutoAssign|PoolExhausted/)
    await page.keyboard.press('Escape')
  })

  test('breaks neither a group of an IPv6 address nor a label, even with large text', async () => {
    await page.setViewportSize({ width: 1_150, height: 800 })
    await page.evaluate(`document.documentElement.style.fontSize = '26px'`)
    await openDetails('dual2')
    const findBroken = (selector: string, pattern: RegExp): Promise<readonly string[]> =>
      page.evaluate(`[...document.querySelectorAll('${selector}')].flatMap((element) => {
        const texts = [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE)
        return texts.flatMap((node) => [...node.data.matchAll(${pattern})].flatMap((word) => {
          const range = new Range()
          range.setStart(node, word.index)
          range.setEnd(node, word.index + word[0].length)
          return range.getClientRects().length > 1 ? word[0] : []
        }))
      })`)
    assert.deepEqual([await findBroken('dialog .code', /\w+:/g), await findBroken('dt', /\w+/g)], [[], []])
    await page.evaluate(`document.documentElement.style.fontSize = ''`)
    assert.deepEqual(await findBarriers(page), [])
  })
})
