/** The page of `clarion ui` with 10,000 Services on 200 nodes: its CPU time at rest, and the time until it shows a change. */
import { openBrowser, whyNoBrowser } from '@clarion/lab/machine/browser'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { FIRST_VIEW_WITHIN_MS, measureRest, openLargeCluster } from '../test/apiserver/ui/large-cluster.ts'
import { awaitVerdict } from '../test/apiserver/ui/reading.ts'
import { type Bound, checkLimit } from './results/check-limit.ts'

const REST_MS = 10_000
const CPU_SHARE: Bound = { unit: '% of a core', goal: 5, limit: 20 }
const DELAY: Bound = { unit: 's', goal: 1, limit: 4 }

const reason = whyNoBrowser()
if (reason !== undefined) {
  console.log(`skipped: ${reason}`)
  process.exit(0)
}
await continueIsolated(bundle)
const lifetime = openLifetime()
const browser = await openBrowser()
try {
  const cluster = await openLargeCluster(lifetime)
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 } })
  await page.goto(cluster.ui.address)
  await awaitVerdict(page, 'well', 'All 10,000 Services are announced', FIRST_VIEW_WITHIN_MS)
  const { tab, command } = await measureRest(browser, cluster.ui, REST_MS)
  checkLimit('the tab at rest', tab.cpuPercent, CPU_SHARE)
  checkLimit('the command at rest', command.cpuPercent, CPU_SHARE)
  checkLimit('a changed Service is shown after', (await cluster.changeService(page, 'nowhere')) / 1_000, DELAY)
} finally {
  await browser.close()
  lifetime.end()
}
