/**
 * The page must give the answers of the commands and of the wire: which IPs can be had, and who announces them. The tests share one
 * cluster and one open page, and run in this order. The browser's time zone is not UTC.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { bgpAdvertisement, bgpPeer } from '@clarion/lab/bgp/objects'
import { startRouter, whyNoRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { openBrowser, type RunningUi, startUi, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { freeze } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Browser, Locator, Page } from 'playwright-core'
import { clarion } from '../support/clarion.ts'
import { eventually, MERGE, SERVICES_AT } from '../support/lane.ts'
import { numberedNames, POOLS_AT } from '../support/stage.ts'
import { awaitVerdict, needOf, partOf } from './reading.ts'
import { openSmallCluster, type SmallCluster } from './small-cluster.ts'

const UTC_TIME = /\d\d:\d\d:\d\dZ/

describe('the page’s answers', {
  skip: whyNoLan() ?? whyNoBrowser() ?? whyNoRouter('bird') ?? false,
  timeout: HUNG_AFTER_MS,
}, () => {
  let cluster: SmallCluster
  let browser: Browser
  let ui: RunningUi
  let page: Page

  const asAdmin = () => ['--kubeconfig', cluster.lane.server.kubeconfig('admin')]
  const ask = async (...words: readonly string[]) => JSON.parse((await clarion([...words, '-o', 'json', ...asAdmin()])).printed)
  const poolOf = (name: string): Locator => page.locator('main .pool', { has: page.getByRole('link', { name, exact: true }) })
  const deleteService = (name: string) => cluster.lane.admin('DELETE', `${SERVICES_AT}/${name}`)

  async function addService(name: string, pool: string): Promise<string | undefined> {
    await cluster.addService(`default/${name}`, { 'metallb.io/address-pool': pool })
    await eventually(`${name} has an IP`, async () => cluster.address(name) !== undefined)
    return cluster.address(name)
  }

  /** Opens a dialog, waits for the text, and returns all of it. */
  async function readDialog(route: string, text: string): Promise<string> {
    await page.goto(`${ui.address}#/${route}`)
    const dialog = page.getByRole('dialog')
    await dialog.getByText(text).first().waitFor()
    const whole = await dialog.innerText()
    await page.keyboard.press('Escape')
    return whole
  }

  /** Waits until the page shows `text` for the pool, and compares its figure with the commands and the pool's status. */
  async function compareFree(pool: string, text: string): Promise<void> {
    await poolOf(pool).getByText(text).waitFor()
    const [, shown] = /(\d+|none) free/.exec(await poolOf(pool).locator('p.soft').first().innerText()) ?? []
    const free = shown === 'none' ? 0 : Number(shown)
    const [{ pools }, { addresses }] = await Promise.all([ask('pools', pool), ask('addresses', pool, '--free', '500')])
    assert.deepEqual([pools[0].families[0].free, addresses.length], [free, free])
    await eventually('the status agrees', async () =>
      JSON.stringify(await cluster.lane.admin('GET', `${POOLS_AT}/${pool}`)).includes(`"availableIPv4":${free},`),
    )
  }

  /** Returns a function that lists the headlines, each with its second line, that the page has shown since. */
  async function recordHeadlines(): Promise<() => Promise<readonly string[]>> {
    await page.evaluate(`window.headlines = new Set()
      new MutationObserver(() => headlines.add(document.querySelector('.verdict h1').textContent + ' | ' + document.querySelector('.verdict .soft').textContent))
        .observe(document.querySelector('main'), { subtree: true, childList: true, characterData: true })`)
    return () => page.evaluate('[...headlines]')
  }

  before(async () => {
    cluster = await openSmallCluster()
    await cluster.lane.admin('DELETE', '/apis/clarion.dev/v1alpha1/addressquotas/teams')
    await cluster.makePool('four', ['192.0.2.208/30'], { autoAssign: false })
    browser = await openBrowser()
    ui = await startUi(asAdmin(), cluster.lifetime)
    page = await browser.newPage({ timezoneId: 'Asia/Tokyo' })
    await page.goto(ui.address)
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
  })
  after(async () => {
    await browser?.close()
    await cluster?.end()
  })

  test('during a cool-down, the page counts the free IPs of `clarion pools`, and the next Service gets one', async () => {
    const listHeadlines = await recordHeadlines()
    for (const name of ['a', 'b', 'c', 'd']) await addService(name, 'four')
    await compareFree('four', 'none free')
    assert.doesNotMatch((await listHeadlines()).join(), /cannot be read/)
    for (const name of ['b', 'c', 'd']) await deleteService(name)
    await compareFree('four', '3 free for new Services')
    const details = await readDialog('address=192.0.2.209', 'Kept for its former Service')
    assert.match(details, /It is in cool-down, until \d+ \w+ \d\d:\d\d\..*metallb.io\/loadBalancerIPs: "192.0.2.209"/s)
    assert.equal(await addService('e', 'four'), '192.0.2.209')
    await compareFree('four', '2 free for new Services')
  })

  test('a strict cool-down leaves none free', async () => {
    const metadata = { annotations: { 'clarion.dev/rest-released': '24h,strict' } }
    await cluster.lane.admin('PATCH', `${POOLS_AT}/four`, { metadata }, MERGE)
    await compareFree('four', 'none free')
  })

  test('neighbouring IPs in cool-down are one row, so that the free ranges are on the first page', async () => {
    await cluster.makePool('wide', ['198.18.0.0-198.18.1.3'], { autoAssign: false })
    const names = numberedNames('s', 30)
    for (const name of names) await cluster.makeService(name, {}, { 'metallb.io/address-pool': 'wide' })
    await eventually('all have IPs', async () => names.every((name) => cluster.address(name) !== undefined), 120_000)
    for (const name of names) await deleteService(name)
    assert.match(
      await readDialog('pool=wide', '30 in cool-down'),
      /Addresses\s+198\.18\.0\.0-198\.18\.0\.29\s+30 in cool-down[^\n]*\s.*230 free/s,
    )
    await readDialog('address=198.18.0.0-198.18.0.29', '1–25 of 30')
    await readDialog('address=198.18.0.99', 'annotate a Service with metallb.io/loadBalancerIPs')
  })

  test('a search for a pasted IP finds that IP, and none that begins like it', async () => {
    const search = page.getByRole('searchbox')
    const findings = { 'http://192.0.2.13/': 'Nothing has', '192.0.2.129/health': 'shop/api', '192.0.2.129:80/': 'shop/api' }
    for (const [text, hit] of Object.entries({ ...findings, '192.0.2.129/32': 'shop/api' })) {
      await search.fill('')
      await search.fill(text)
      await page.locator('.hits').getByText(hit).waitFor()
    }
    await search.fill('')
  })

  test('a declined IP names the machine that has it, in local time', async () => {
    const { ns, mac } = cluster.lan.watcher
    await run('ip', ['-n', ns, 'address', 'add', '192.0.2.216/24', 'dev', 'eth0'])
    await cluster.makePool('printer', ['192.0.2.216/30'], { autoAssign: false })
    await addService('f', 'printer')
    await needOf(page, mac).waitFor()
    await compareFree('printer', '3 free for new Services')
    assert.match(await readDialog('address=192.0.2.216', 'so exclude it'), new RegExp(`another machine \\(${mac}\\)`))
    assert.doesNotMatch(await page.innerText('main'), UTC_TIME)
    assert.doesNotMatch(await partOf(page, 'Moves').innerText(), /handed over\s+default\/f/)
  })

  test('a Service that is about to lose its IP is marked in the table, and listed for its pool', async () => {
    await cluster.lane.admin('PATCH', `${POOLS_AT}/printer`, { spec: { addresses: ['192.0.2.218/31'] } }, MERGE)
    await partOf(page, 'Services').getByRole('row', { name: 'default/f' }).getByText('about to lose it').waitFor()
    assert.doesNotMatch(await readDialog('pool=printer', 'Services that are about to lose their IP'), UTC_TIME)
    assert.doesNotMatch(await readDialog('service=default/f', 'Ports:'), /Allocation, Allocation/)
    await eventually('it has moved', async () => cluster.address('f') === '192.0.2.218', 60_000)
  })

  test('a node that is cut off stays lost while the others stall, and its BGP session does not count', async () => {
    const { lan, lane, lifetime, faults, speakers } = cluster
    const sessions = lan.nodes.map(
      ({ ip }) => `protocol bgp { local as 64500; neighbor ${ip} as 64512; passive; ipv4 { import all; export none; }; }`,
    )
    await startRouter('bird', lan.watcher, ['protocol device {}', ...sessions].join('\n'), lifetime)
    for (const object of [bgpPeer({ peerAddress: lan.watcher.ip }), bgpAdvertisement({ ipAddressPools: ['dmz'] })])
      await lane.admin(
        'POST',
        `/apis/${object.apiVersion}/namespaces/${NAMESPACE}/${object.kind.toLowerCase()}s`,
        JSON.parse(JSON.stringify(object)),
      )
    await partOf(page, 'BGP peers').getByText('3 of 3 BGP sessions up').waitFor()
    await readDialog('peer=tor', 'vpn/gateway')

    const mend = faults.cutUplink(lan.node('n2'))
    await needOf(page, 'it is cut off from the other nodes on eth0').waitFor()
    await partOf(page, 'Node n2').getByText('0 of 1 BGP session up').waitFor()
    const listHeadlines = await recordHeadlines()
    // After a stall of two seconds, a speaker doubts for a while that clients reach it.
    for (let round = 0; round < 4; round++) {
      const thaws = speakers.filter((_, i) => i !== 1).map(freeze)
      await page.waitForTimeout(2_200)
      for (const thaw of thaws) thaw()
      await page.waitForTimeout(7_800)
    }
    const headlines = await listHeadlines()
    await partOf(page, 'Node n2').getByText('0 of 1 BGP session up').waitFor()
    mend()
    assert.deepEqual(
      headlines.filter((text) => !text.includes('Node n2 is lost')),
      [],
    )
  })

  test('a page that is opened while all speakers hang says that none answers', async () => {
    const thaws = cluster.speakers.map(freeze)
    try {
      const late = await browser.newPage()
      await late.goto((await startUi(asAdmin(), cluster.lifetime)).address)
      await late.locator('.pace').waitFor()
      assert.match(await late.innerText('h1'), /No speaker has answered since \d\d:\d\d/)
      assert.equal(await late.innerText('.pace'), 'not live')
      for (const thaw of thaws.splice(0)) thaw()
      await late.getByText('live', { exact: true }).waitFor()
      await late.close()
    } finally {
      for (const thaw of thaws) thaw()
    }
  })

  test('Share repeats the options, and after a restart on the same port the old tab asks for the new address', async () => {
    const share = await partOf(page, 'Services').getByRole('button', { name: 'Share' }).getAttribute('title')
    assert.match(share ?? '', /^clarion ui --kubeconfig=\S+ --view '/)
    await ui.kill()
    await page.locator('h1', { hasText: 'clarion ui does not answer' }).waitFor()
    await startUi([...asAdmin(), '--port', new URL(ui.address).port], cluster.lifetime)
    await page.locator('h1', { hasText: 'clarion ui was started again' }).waitFor()
  })
})
