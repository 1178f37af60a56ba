/** Uses `clarion ui` as a person does, in Chromium. The tests share one cluster and one open page, and run in this order. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { openBrowser, type RunningUi, startUi, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Browser, Page } from 'playwright-core'
import { readAudit, rightsOf, unused } from '../install/audit.ts'
import { clarion } from '../support/clarion.ts'
import { eventually, MERGE } from '../support/lane.ts'
import { POOLS_AT } from '../support/stage.ts'
import { awaitVerdict, findBarriers, needOf, partOf } from './reading.ts'
import {
  bindRole,
  bindViewerRoles,
  FROM_FULL_POOL,
  openSmallCluster,
  RBAC,
  type SmallCluster,
  VIEWER_ROLES,
} from './small-cluster.ts'
import { watchTakeover } from './takeover.ts'

/** The shown outage is rounded, and is that of the slowest address. The client's ends with an answer, not with the announcement. */
const OUTAGE_TOLERANCE_MS = 100

/** The page's name for each right. ServiceCIDRs are missing here: many clusters have none, and no verdict depends on them. */
const RIGHTS = {
  services: 'Service',
  namespaces: 'Namespace',
  nodes: 'Node',
  endpointslices: 'EndpointSlice',
  addressclaims: 'AddressClaim',
  addressreservations: 'AddressReservation',
  addressquotas: 'AddressQuota',
  ipaddresspools: 'IPAddressPool',
  l2advertisements: 'L2Advertisement',
  bgpadvertisements: 'BGPAdvertisement',
  servicel2statuses: 'ServiceL2Status',
  configurationstates: 'ConfigurationState',
  pods: 'Pod',
  leases: 'Lease',
  'pods/portforward': 'Speakers',
}

describe('the page', { skip: whyNoLan() ?? whyNoBrowser() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let cluster: SmallCluster
  let browser: Browser
  let ui: RunningUi
  let page: Page
  const requested: string[] = []
  const errors: Error[] = []

  const as = (user: 'viewer' | 'stranger') => ['--kubeconfig', cluster.lane.server.kubeconfig(user)]
  const fileOf = (name: string) => join(cluster.lane.server.folder, name)

  /** Starts the command for an account that has the viewer's rights without this resource or verb. */
  async function startWithout(word: string): Promise<RunningUi> {
    const rules = JSON.parse(JSON.stringify(VIEWER_ROLES.flatMap((role) => role.rules)).replaceAll(`"${word}"`, '"none"'))
    await cluster.lane.admin('PUT', `/apis/${RBAC}/v1/clusterroles/fewer`, { metadata: { name: 'fewer' }, rules })
    return startUi(as('stranger'), cluster.lifetime)
  }

  before(async () => {
    cluster = await openSmallCluster()
    await bindViewerRoles(cluster, 'viewer')
    await bindRole(cluster, 'ClusterRole', 'fewer', 'stranger')
    writeFileSync(fileOf('browser'), '#!/bin/sh\necho "$1" > "$0.new" && mv "$0.new" "$0.txt"\n', { mode: 0o755 })
    ui = await startUi(as('viewer'), cluster.lifetime, { BROWSER: fileOf('browser') })
    browser = await openBrowser()
    page = await browser.newPage()
    page.on('pageerror', (error) => errors.push(error))
  })
  after(async () => {
    await browser?.close()
    await cluster?.end()
  })

  test('opens in the browser and says that all is well; without the secret there is no page', async () => {
    await eventually('the browser is started', async () => existsSync(fileOf('browser.txt')))
    const given = readFileSync(fileOf('browser.txt'), 'utf8').trim()
    await page.goto(given, { waitUntil: 'commit' })
    await page.waitForURL(ui.address)
    page.on('request', (request) => requested.push(request.url()))
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
    assert.equal(await page.innerText('.pace'), 'live')
    assert.equal(await page.innerText('header .soft'), 'lab')
    assert.match(
      await partOf(page, 'Address pools').innerText(),
      /dmz 192.0.2.200\/31 · only on request\s+2 used\s+none free.*lan 192.0.2.128\/26\s+10 used\s+8 excluded\s+46 free/s,
    )
    assert.match(await partOf(page, 'Reservations').innerText(), /printers\s+192\.0\.2\.184\/29\s+excluded/)
    assert.match(await partOf(page, 'Quotas').innerText(), /teams\s+3 of 8 IPv4 addresses\s+in shop/)
    for (const address of [new URL('/', ui.address), new URL('/events', ui.address)])
      assert.equal((await fetch(address)).status, 404)
  })

  test('finds a Service by a part of its address, opens and closes it, by keyboard alone', async () => {
    await page.keyboard.press('Tab')
    await page.keyboard.type('2.135')
    await page.keyboard.press('Enter')
    const details = page.getByRole('dialog')
    await details.getByRole('heading', { name: 'monitoring/grafana' }).waitFor()
    assert.match(await details.getByRole('table', { name: 'Announced by' }).innerText(), /192\.0\.2\.135\s+n\d\s+on eth0/)
    assert.match(await details.getByRole('table', { name: 'Pods by node' }).innerText(), /no node\s+ready\s+198\.51\.100\.1/)
    assert.match(await details.getByRole('table', { name: 'Recent events' }).innerText(), /permission to list events/)
    await page.keyboard.press('Escape')
    await details.waitFor({ state: 'hidden' })
    assert.equal(await page.locator(':focus').inputValue(), '2.135')
    await page.keyboard.press('Escape')
    await page.getByText('1 found').waitFor({ state: 'hidden' })
  })

  test('opens an address of the map, and sorts and filters the Services', async () => {
    await page.getByTitle('192.0.2.185 is excluded').click()
    await page.getByRole('dialog').getByRole('link', { name: 'printers' }).waitFor()
    await page.keyboard.press('Escape')
    const services = partOf(page, 'Services')
    await services.getByLabel('Namespace').selectOption('shop')
    await services.getByRole('button', { name: 'External IP' }).click()
    await services.locator('tbody tr:first-child', { hasText: /shop\/search.*192.0.2.138.*9200\/TCP.*lan.*n\d/ }).waitFor()
    assert.equal(await services.locator('tbody tr').count(), 3)
    await services.getByRole('button', { name: 'Show all' }).click()
  })

  test('opens a shared view in the browser of another command, whatever else the text has', async () => {
    rmSync(fileOf('browser.txt'))
    const view = `${ui.address}#/namespace=shop&service=shop/web&other='$(id)`
    const shared = await startUi([...as('viewer'), '--view', view], cluster.lifetime, { BROWSER: fileOf('browser') })
    await eventually('the browser is started', async () => existsSync(fileOf('browser.txt')))
    const other = await browser.newPage()
    await other.goto(readFileSync(fileOf('browser.txt'), 'utf8').trim(), { waitUntil: 'commit' })
    await other.getByRole('dialog').getByRole('heading', { name: 'shop/web' }).waitFor()
    await other.getByText('The filters leave 3 of 12 Services.').waitFor()
    assert.equal(other.url(), shared.address)
    assert.match(shared.address, /\/#\/namespace=shop&service=shop\/web$/)
    await Promise.all([other.close(), shared.stop()])
  })

  test('names each right that the account lacks, and is not green without it', async () => {
    const other = await browser.newPage()
    for (const [resource, name] of Object.entries(RIGHTS)) {
      const limited = await startWithout(resource)
      await other.goto(limited.address)
      await awaitVerdict(other, 'unknown', name === 'Speakers' ? 'All 12 Services are reported as announced' : /./)
      assert.match(await needOf(other, 'you may not').innerText(), new RegExp(`^${name} not .*bind the role clarion-`, 's'))
      assert.equal(await limited.stop(), 'ended with code 0')
    }
    await other.close()
  })

  test('gives the reason and remedy of explain for a full pool, until the pool grows; also without the right to watch', async () => {
    const [other, polling] = await Promise.all([browser.newPage(), startWithout('watch')])
    await other.goto(polling.address)
    await other.getByText('every 10 s').waitFor()
    await cluster.addService('shop/preview', FROM_FULL_POOL)
    const { no } = JSON.parse((await clarion(['explain', 'shop/preview', '-o', 'json', ...as('viewer')])).printed).decision
    assert.equal(no.why, 'PoolExhausted')
    for (const one of [page, other]) {
      await awaitVerdict(one, 'bad', '1 Service waits.')
      assert.deepEqual(await needOf(one, 'shop/preview').locator('dd').allInnerTexts(), [no.message, no.remedy])
    }
    await Promise.all([other.close(), polling.stop()])
    await cluster.lane.admin('PATCH', `${POOLS_AT}/dmz`, { spec: { addresses: ['192.0.2.200/30'] } }, MERGE)
    await awaitVerdict(page, 'well', 'All 13 Services are announced')
    assert.equal(await partOf(page, 'Needs attention').count(), 0)
  })

  test('is not green without the API server, and is live again without a reload', async () => {
    await cluster.lane.server.stop()
    await awaitVerdict(page, 'unknown', /^Not known since .*\d\d:\d\d/, 12_000)
    assert.equal(await page.innerText('.pace'), 'not live')
    assert.equal(await page.locator('.old .card li').count(), 13)
    const { width = 0, height = 0 } = page.viewportSize() ?? {}
    await page.setViewportSize({ width, height: 300 })
    await partOf(page, 'Services').locator('tr').last().scrollIntoViewIfNeeded()
    const [headline, banner] = await Promise.all([page.locator('h1').boundingBox(), page.locator('main > .stale').boundingBox()])
    assert.deepEqual([Number(headline?.y) < 0, banner?.y], [true, 0], 'the banner stays when the headline has scrolled away')
    await page.setViewportSize({ width, height })
    assert.deepEqual(await findBarriers(page), [])
    await cluster.lane.server.start()
    await awaitVerdict(page, 'well', 'All 13 Services are announced', 90_000)
    assert.equal(await page.innerText('.pace'), 'live')
    assert.equal(await page.locator('.stale').count(), 0)
  })

  test('shows a takeover at once, with the outage that a client measured', async (t) => {
    const takeover = await watchTakeover(page, cluster)
    t.diagnostic(JSON.stringify(takeover))
    await awaitVerdict(page, 'bad', `Node ${takeover.node} is lost.`)
    const came = await page
      .locator('.came', { hasText: `Came from ${takeover.node}` })
      .locator('.code')
      .allInnerTexts()
    assert.deepEqual(
      takeover.addresses.filter((address) => !came.includes(address)),
      [],
    )
    assert.ok(takeover.delayMs < 4_000, 'four times the goal')
    const sinceHeartbeatMs = takeover.silentBeforeMs + takeover.meteredOutageMs
    assert.ok(Math.abs(takeover.shownOutageMs - sinceHeartbeatMs) <= OUTAGE_TOLERANCE_MS, JSON.stringify(takeover))
  })

  test('shows markup in an annotation as text, and requests nothing for it', async () => {
    await cluster.addService(`shop/${'long'.repeat(15)}`, { 'metallb.io/loadBalancerIPs': '<img src=x>\u202e' })
    await needOf(page, '<img src=x>\\u202e').getByRole('link').click()
    await page.getByRole('dialog').getByText('<img src=x>\\u202e').first().waitFor()
    assert.equal(await page.locator('img').count(), 0)
    const paths = new Set(requested.map((url) => url.replace(ui.address, '').split('?')[0]))
    assert.deepEqual([...paths].filter((path) => path !== 'events').sort(), ['details', 'find', 'services'])
  })

  test('cuts nothing off and passes axe: narrow and dark, at 200 % zoom, and wide', async () => {
    const screens = [
      { viewport: { width: 360, height: 740 }, colorScheme: 'dark', reducedMotion: 'reduce' },
      { viewport: { width: 640, height: 400 }, deviceScaleFactor: 2 },
      { viewport: { width: 1100, height: 800 } },
    ] as const
    for (const screen of screens) {
      const other = await browser.newPage(screen)
      await other.goto(ui.address)
      await other.getByRole('searchbox').fill('shop')
      await other.getByText('5 found').waitFor()
      assert.deepEqual(await findBarriers(other), [])
      await other.getByRole('link', { name: 'shop/web' }).first().click()
      await other.getByText('In a terminal').waitFor()
      assert.deepEqual(await findBarriers(other), [])
      await other.close()
    }
  })

  test('says when the command has ended, which has only read, and no Secret', async () => {
    assert.equal(await ui.stop(), 'ended with code 0')
    await awaitVerdict(page, 'bad', /is lost\. clarion ui has ended/)
    const asked = readAudit(cluster.lane.server).filter(({ user }) => user === 'viewer')
    assert.deepEqual(new Set(asked.map(({ verb }) => verb)), new Set(['get', 'list', 'watch']))
    assert.deepEqual(
      unused(
        rightsOf(VIEWER_ROLES).filter(({ verb }) => verb === 'watch'),
        asked,
      ),
      [],
    )
    assert.doesNotMatch(JSON.stringify(asked), /secrets/)
    assert.deepEqual([errors, ui.complaints.lines], [[], []])
  })
})
