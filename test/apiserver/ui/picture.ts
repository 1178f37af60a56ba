/** `npm run ui-picture` writes docs/ui.png: the real page, after a real takeover. It looks best with Debian's fonts-inter. */
import { join } from 'node:path'
import { openBrowser, startUi } from '@clarion/lab/machine/browser'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../../../scripts/build.ts'
import { ROOT } from '../../../scripts/tools.ts'
import { downloadFor } from '../../lanes/downloads.ts'
import { awaitVerdict, partOf } from './reading.ts'
import { FROM_FULL_POOL, openSmallCluster } from './small-cluster.ts'
import { watchTakeover } from './takeover.ts'

await continueIsolated(() => Promise.all([downloadFor(['test/apiserver/ui/']), bundle()]))
/** The takeover kills n3, which has the most IPs. Pods there would fill the picture with warnings about them. */
const PODS_ON = [
  ['n1', 'n2'],
  ['n1', 'n2', 'n1'],
  ['n1', 'n2', 'n1', 'n2'],
]
const cluster = await openSmallCluster((key) => PODS_ON[key.length % PODS_ON.length] ?? [])
const browser = await openBrowser()
try {
  const { address } = await startUi([], cluster.lifetime, { KUBECONFIG: cluster.lane.server.kubeconfig('admin') })
  const page = await browser.newPage({ viewport: { width: 1400, height: 600 }, deviceScaleFactor: 1.5, reducedMotion: 'reduce' })
  await page.goto(address)
  await awaitVerdict(page, 'well', 'All 12 Services are announced')
  await cluster.addService('shop/preview', FROM_FULL_POOL)
  await watchTakeover(page, cluster)
  await awaitVerdict(page, 'bad', /^1 Service waits\. Node n\d is lost\.$/)
  const height = (await partOf(page, 'Reservations').boundingBox())?.y ?? 600
  await page.screenshot({ path: join(ROOT, 'docs', 'ui.png'), fullPage: true, clip: { x: 0, y: 0, width: 1400, height } })
} finally {
  await browser.close()
  await cluster.end()
}
