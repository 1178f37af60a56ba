/** A page that stays open for a day meets these troubles. After each, it is live again without a reload or a restart. */
import { readFileSync, writeFileSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { textAt } from '@clarion/kinds'
import { openBrowser, type RunningUi, startUi, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { freeze } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Browser, Page } from 'playwright-core'
import { awaitVerdict } from './reading.ts'
import { bindViewerRoles, openSmallCluster, type SmallCluster } from './small-cluster.ts'
import { startTcpRelay, type TcpRelay } from './tcp-relay.ts'

const ACCOUNTS_AT = '/api/v1/namespaces/default/serviceaccounts'

describe('a page that is left open', { skip: whyNoLan() ?? whyNoBrowser() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let cluster: SmallCluster
  let kubeconfig: string
  let relay: TcpRelay
  let browser: Browser
  let ui: RunningUi
  let page: Page
  let services = 12

  const addService = () => cluster.addService(`team-${++services}/web`)
  const awaitWell = () => awaitVerdict(page, 'well', `All ${services} Services are announced`, 90_000)

  async function logIn(): Promise<void> {
    await cluster.lane.admin('POST', ACCOUNTS_AT, { metadata: { name: 'operator' } })
    const token = textAt(await cluster.lane.admin('POST', `${ACCOUNTS_AT}/operator/token`, { spec: {} }), 'status', 'token')
    writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replace(/token: '.*'/, `token: '${token}'`))
  }

  before(async () => {
    cluster = await openSmallCluster()
    relay = await startTcpRelay(cluster.lane.server.port, cluster.lifetime)
    kubeconfig = cluster.lane.server.kubeconfig('stranger', relay.url)
    await bindViewerRoles(cluster, 'system:serviceaccount:default:operator')
    await logIn()
    ui = await startUi(['--kubeconfig', kubeconfig], cluster.lifetime)
    browser = await openBrowser()
    page = await browser.newPage()
    await page.goto(ui.address)
    await awaitWell()
  })
  after(async () => {
    await browser?.close()
    await cluster?.end()
  })

  test('connections die silently, as after a change of the VPN', async () => {
    const thaw = relay.freeze()
    await addService()
    await awaitVerdict(page, 'unknown', 'Not known since', 12_000).finally(thaw)
    await awaitWell()
  })

  test('the laptop sleeps, and its connections die meanwhile', async () => {
    const wake = freeze(ui)
    const thaw = relay.freeze()
    await addService()
    await awaitVerdict(page, 'unknown', 'clarion ui does not answer').finally(thaw).finally(wake)
    await awaitWell()
  })

  test('the login expires, and the user logs in again', async () => {
    await cluster.lane.admin('DELETE', `${ACCOUNTS_AT}/operator`)
    await page.getByText('The API server does not know you').waitFor()
    await addService()
    await logIn()
    await awaitWell()
  })

  test('only the watches die, behind a proxy that speaks HTTP/1.1', async () => {
    const { server, proxy } = cluster.lane
    await page.goto((await startUi(['--kubeconfig', server.kubeconfig('admin', proxy.url)], cluster.lifetime)).address)
    await awaitWell()
    proxy.freezeWatches()
    await addService()
    await awaitVerdict(page, 'well', `All ${services} Services are announced`, 60_000)
  })
})
