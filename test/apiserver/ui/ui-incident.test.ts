/**
 * Follows an incident on the page and with the commands: a node is cut off, it returns, all cables are pulled and plugged,
 * the node dies, and then the other nodes die. The tests share one cluster and one open page, and run in this order.
 * The speakers are asked past the LAN, as by a management network.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { openBrowser, startUi, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import type { Mend } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Browser, Page } from 'playwright-core'
import { clarion } from '../support/clarion.ts'
import { eventually, MERGE } from '../support/lane.ts'
import { awaitVerdict, findBarriers, needOf, partOf } from './reading.ts'
import { openSmallCluster, type SmallCluster } from './small-cluster.ts'

/** This Service has the policy Local, and its only pod on n1. */
const LOCAL = 'git/ssh'

describe('an incident', { skip: whyNoLan() ?? whyNoBrowser() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let cluster: SmallCluster
  let browser: Browser
  let page: Page
  let endCut: Mend

  const asAdmin = () => ['--kubeconfig', cluster.lane.server.kubeconfig('admin')]
  const run = async (...words: readonly string[]) => JSON.parse((await clarion([...words, '-o', 'json', ...asAdmin()])).printed)
  const readMoves = async (from: Page) => [...new Set(await partOf(from, 'Moves').locator('li b:first-of-type').allInnerTexts())]
  const readLosses = async (from: Page) => (await readMoves(from)).filter((what) => what.endsWith('was lost'))

  async function openPage(): Promise<Page> {
    const [{ address }, opened] = await Promise.all([startUi(asAdmin(), cluster.lifetime), browser.newPage()])
    await opened.goto(address)
    return opened
  }

  /** Returns the column Node by Service. */
  async function readColumn(): Promise<ReadonlyMap<string, string>> {
    const cells = (column: string) => partOf(page, 'Services').locator(`td[data-label="${column}"]`).allInnerTexts()
    const [services, nodes] = await Promise.all([cells('Service'), cells('Node')])
    return new Map(services.map((service, i) => [service, nodes[i] ?? '']))
  }

  const awaitNoServiceOn = (node: string) =>
    eventually(`no Service is shown on ${node}`, async () => ![...(await readColumn()).values()].join().includes(node))

  /** Opens a Service's details, and returns each candidate with its role. */
  async function readCandidates(service: string): Promise<readonly string[]> {
    await partOf(page, 'Services').getByRole('link', { name: service }).click()
    const rows = page.getByRole('table', { name: 'Who may announce it' }).locator('tr')
    await rows.first().waitFor()
    const texts = await rows.allInnerTexts()
    await page.keyboard.press('Escape')
    return texts.map((text) =>
      text
        .split(/[\t\n]+/)
        .slice(0, 2)
        .join(' '),
    )
  }

  function freezeAndUnplug(index: number): void {
    cluster.speakers[index]?.signal('SIGSTOP')
    cluster.faults.pullCable(cluster.lan.node(`n${index + 1}`))
  }

  before(async () => {
    cluster = await openSmallCluster((key) => (key === LOCAL ? ['n1'] : undefined))
    await cluster.lane.admin('PATCH', '/api/v1/namespaces/git/services/ssh', { spec: { externalTrafficPolicy: 'Local' } }, MERGE)
    browser = await openBrowser()
    page = await openPage()
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
    await eventually('the Local Service is on n1', async () => (await readColumn()).get(LOCAL) === 'n1')
  })
  after(async () => {
    for (const speaker of cluster?.speakers ?? []) speaker.signal('SIGKILL')
    await browser?.close()
    await cluster?.end()
  })

  test('while n1 is cut off, the page and the commands name the nodes that took over', async () => {
    endCut = cluster.faults.cutUplink(cluster.lan.node('n1'))
    await needOf(page, 'it is cut off from the other nodes on eth0').waitFor()
    await awaitVerdict(page, 'bad', '1 Service is not announced. Node n1 is lost.')
    await awaitNoServiceOn('n1')
    const column = await readColumn()
    assert.equal(column.get(LOCAL), 'not announced')

    const [{ owners }, explained, examined] = await Promise.all([
      run('owners'),
      run('explain', LOCAL),
      run('doctor', '--no-connect'),
    ])
    const rows: readonly { service: string; node: string | null }[] = owners
    assert.deepEqual(new Map(rows.map(({ service, node }) => [service, node ?? 'not announced'])), column)
    assert.match(explained.verdict.message, /but is not announced: n1: lost: it is cut off/)
    assert.deepEqual(examined.down, [LOCAL])
    assert.doesNotMatch(JSON.stringify(examined.findings), /open port/)
  })

  test('after the cut, only n1 was lost, also for a page that is opened only now', async () => {
    endCut()
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
    const late = await openPage()
    await awaitVerdict(late, 'well', 'All 12 Services are announced')
    assert.deepEqual([await readLosses(page), await readLosses(late)], [['n1 was lost'], ['n1 was lost']])
    await late.close()
  })

  test('while all cables are pulled no Service is announced, and afterwards the cut still lists only n1', async () => {
    cluster.faults.pullCable(...cluster.lan.nodes)
    await awaitVerdict(page, 'bad', '12 Services are not announced')
    assert.deepEqual(new Set((await readColumn()).values()), new Set(['not announced']))
    for (const node of cluster.lan.nodes) cluster.faults.plugCable(node)
    await awaitVerdict(page, 'well', 'All 12 Services are announced')
    const late = await openPage()
    await awaitVerdict(late, 'well', 'All 12 Services are announced')
    assert.deepEqual([await readLosses(page), await readLosses(late)], [['n1 was lost'], ['n1 was lost']])
    await late.close()
  })

  test('a cordoned standby comes after the other, and a node that has just died is no standby', async () => {
    const [owner = '', first = '', second = ''] = (await readCandidates('shop/web')).map((row) => row.slice(0, 2))
    await cluster.lane.admin('PATCH', `/api/v1/nodes/${first}`, { spec: { unschedulable: true } }, MERGE)
    const expected = [`${owner} announces it`, `${second} standby`, `${first} cordoned`].join()
    await eventually(
      'the order is that of a takeover',
      async () => (await readCandidates('shop/web')).join().replaceAll(/standby[^,]*(, ranks[^,]*)?/g, 'standby') === expected,
    )
    await cluster.lane.admin('PATCH', `/api/v1/nodes/${first}`, { spec: { unschedulable: false } }, MERGE)

    freezeAndUnplug(0)
    await awaitVerdict(page, 'bad', 'Node n1 is lost.')
    assert.equal((await readCandidates('shop/web')).at(-1), 'n1 lost')
  })

  test('when the last nodes die, the loss of n1 stays, and the page says that it is old', async () => {
    await awaitNoServiceOn('n1')
    freezeAndUnplug(1)
    freezeAndUnplug(2)
    await awaitVerdict(page, 'bad', /Node n1 is lost\..* No speaker has answered since \d\d:\d\d/)
    assert.equal(await page.innerText('.pace'), 'not live')
    assert.equal(await page.locator('.old .card.lost').getAttribute('aria-label'), 'Node n1')
    assert.equal((await readColumn()).get(LOCAL), 'not announced')
    assert.deepEqual(await findBarriers(page), [])
  })
})
