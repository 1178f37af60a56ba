/** The page of `clarion ui` in Chromium: its size, how soon it shows a takeover, and what it needs for a large cluster. */
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import type { Page } from 'playwright-core'
import { bundle } from '../scripts/build.ts'
import { measureRest, openLargeCluster, type Usage } from '../test/apiserver/ui/large-cluster.ts'
import { awaitVerdict, timeOfText } from '../test/apiserver/ui/reading.ts'
import { openSmallCluster } from '../test/apiserver/ui/small-cluster.ts'
import { watchTakeover } from '../test/apiserver/ui/takeover.ts'
import { openBrowser, startUi } from '../test/lab/machine/browser.ts'
import { openLifetime } from '../test/lab/machine/lifetime.ts'
import { continueIsolated } from '../test/lab/network/isolation.ts'
import { downloadFor } from '../test/lanes/downloads.ts'
import { residentMegabytes } from './lab/usage.ts'

const RUNS = 3
const SETTLE_MS = 15_000
const REST_MS = 60_000

const print = (what: string, figure: string): void => console.log(`  ${what.padEnd(44)}${figure}`)
const describeUsage = ({ megabytes, cpuPercent }: Usage): string =>
  `${cpuPercent.toFixed(1)} % of a core, ${megabytes} MB private`

await continueIsolated(() => Promise.all([downloadFor(['test/apiserver/ui/']), bundle()]))
const browser = await openBrowser()
try {
  console.log('12 Services, 3 speakers and an API server; the cable of a node is pulled')
  for (let run = 0; run < RUNS; run++) await measureTakeover()
  console.log('10,000 Services in a folder, 200 scripted speakers')
  await measureLarge()
} finally {
  await browser.close()
}

async function openPage(address: string): Promise<Page> {
  const page = await browser.newPage()
  await page.goto(address)
  await awaitVerdict(page, 'well', 'All ')
  return page
}

async function measureTakeover(): Promise<void> {
  const cluster = await openSmallCluster()
  const { address } = await startUi(['--kubeconfig', cluster.lane.server.kubeconfig('admin')], cluster.lifetime)
  const page = await openPage(address)
  const { delayMs, shownOutageMs, meteredOutageMs } = await watchTakeover(page, cluster)
  print('from the takeover to the page', `${delayMs} ms; outage ${shownOutageMs} ms shown, ${meteredOutageMs} ms at the client`)
  await page.close()
  await cluster.end()
}

async function measureLarge(): Promise<void> {
  const lifetime = openLifetime()
  const { ui, changeService } = await openLargeCluster(lifetime)
  const page = await openPage(ui.address)
  await sleep(SETTLE_MS)
  const { tab, command } = await measureRest(browser, ui, REST_MS)
  print('the tab at rest', describeUsage(tab))
  print('clarion ui at rest', `${describeUsage(command)}, ${residentMegabytes(ui)} MB resident`)
  for (let run = 0; run < RUNS; run++) {
    print('from the change of a Service to the page', `${await changeService(page, `pool-${run}`)} ms`)
    await sleep(SETTLE_MS / RUNS)
  }
  await measureTable(page)
  let bytes = 0
  for (const file of ['', 'main.js', 'style.css']) bytes += gzipSync(await (await fetch(ui.address + file)).text()).length
  print('HTML, script and style, gzipped', `${(bytes / 1_000).toFixed(1)} kB`)
  lifetime.end()
}

/** Each step changes the address, as a link does, and ends when the page has the text. */
async function measureTable(page: Page): Promise<void> {
  const steps = [
    ['to the last page of Services', 'page=400', '9,976–10,000 of'],
    ['to sort them by port', 'sort=Ports&page=2', '26–50 of'],
    ['to filter them', 'text=s99', 'leave 111 of'],
    ['to the last holders of a pool', 'pool=lan&detailsPage=400', '9,976–10,000 of 10,001'],
  ] as const
  for (const [what, route, text] of steps) {
    const [shown, begun] = [timeOfText(page, text), Date.now()]
    await page.evaluate(`location.hash = '#/${route}'`)
    print(what, `${(await shown) - begun} ms`)
  }
}
