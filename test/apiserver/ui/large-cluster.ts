/** A folder with 10,000 Services on 200 nodes. So many speakers do not fit on one machine, so scripted ones send their streams. */
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type AddressState, OWNERS_PING_MS, type OwnersLine, STATE_VERSION } from '@clarion/core'
import { clusterManifests } from '@clarion/lab/cluster/manifests'
import { MANY_ADDRESSES, manyAddress, servicesWithAddresses } from '@clarion/lab/cluster/many-services'
import { type RunningUi, startUi } from '@clarion/lab/machine/browser'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { cpuSeconds, privateMegabytes } from '@clarion/lab/machine/usage'
import type { Browser, Page } from 'playwright-core'
import { timeOfText } from './reading.ts'

const SERVICES = 10_000
const NODES = Array.from({ length: 200 }, (_, i) => `n${i + 1}`)

/** The command reads all Services first, which takes long on a busy machine. */
export const FIRST_VIEW_WITHIN_MS = 180_000

export interface LargeCluster {
  readonly ui: RunningUi
  /** Lets one Service ask for a pool that does not exist. Resolves with the milliseconds until the page says so. */
  changeService(page: Page, pool: string): Promise<number>
}

export async function openLargeCluster(lifetime: Lifetime): Promise<LargeCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-ui-'))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text)
  const nodes = NODES.map((name, i) => ({ name, ip: `192.0.2.${i + 1}` }))
  for (const [name, text] of clusterManifests({ nodes, addresses: [MANY_ADDRESSES], secret: 'two-and-twenty-letters' }))
    write(name, text)
  const [first = '', ...others] = servicesWithAddresses(SERVICES, (i) => NODES[i % NODES.length])
  write('first.yaml', first)
  write('services.yaml', others.join('---\n'))
  for (const node of NODES) {
    const server = createServer(({ url }, response) =>
      url === '/owners' ? streamOwners(node, response) : response.writeHead(404).end(),
    )
    lifetime.onEnd(() => server.close().closeAllConnections())
    await once(server.listen(join(folder, `${node}.sock`)), 'listening')
  }
  return {
    ui: await startUi(['--cluster', `folder:${folder}`, '--speaker-sockets', folder], lifetime),
    async changeService(page, pool) {
      const [shown, begun] = [timeOfText(page, `IPAddressPool ${pool}`), Date.now()]
      write('first.yaml', first.replace('metadata:', `metadata:\n  annotations: {metallb.io/address-pool: ${pool}}`))
      return (await shown) - begun
    },
  }
}

function streamOwners(node: string, response: ServerResponse): void {
  const send = (line: Partial<OwnersLine>) =>
    response.write(`${JSON.stringify({ apiVersion: STATE_VERSION, at: new Date().toISOString(), ...line })}\n`)
  const since = new Date().toISOString()
  const held = { owner: node, since, because: 'Vacant', member: null, interfaces: ['eth0'] }
  const addresses: AddressState[] = []
  for (let i = NODES.indexOf(node); i < SERVICES; i += NODES.length)
    addresses.push({ ...held, address: manyAddress(i), service: `many/s${i}` })
  const links = [{ name: 'eth0', carrier: true, refused: null }]
  send({ speaker: { node, version: '0.3.0', missing: [], links, members: NODES, lost: [], movesSince: since }, addresses })
  const pings = setInterval(() => send({}), OWNERS_PING_MS)
  response.on('close', () => clearInterval(pings))
}

export interface Usage {
  readonly megabytes: number
  readonly cpuPercent: number
}

/** Watches the browser's tab and the command for so long. The tab is the renderer with the most memory: Chromium keeps a spare one. */
export async function measureRest(browser: Browser, ui: RunningUi, ms: number): Promise<Record<'tab' | 'command', Usage>> {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo')
  const renderers = processInfo.filter(({ type }) => type === 'renderer').map(({ id: pid }) => ({ pid }))
  const measure = async (program: { readonly pid: number }): Promise<Usage> => {
    const before = cpuSeconds(program)
    await sleep(ms)
    return { megabytes: privateMegabytes(program), cpuPercent: (100_000 * (cpuSeconds(program) - before)) / ms }
  }
  const largest = renderers.reduce((a, b) => (privateMegabytes(a) > privateMegabytes(b) ? a : b))
  const [tab, command] = await Promise.all([measure(largest), measure(ui)])
  return { tab, command }
}
