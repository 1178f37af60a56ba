/** Compares a failover as the web UI shows it with what a client has measured. */
import { HTTP_PORT, UDP_PORT } from '@clarion/lab/cluster/manifests'
import { listenToHeartbeats, serve, startMeter } from '@clarion/lab/instruments/instruments'
import type { Page } from 'playwright-core'
import { partOf, timeOfCondition } from './reading.ts'
import type { SmallCluster } from './small-cluster.ts'

export interface Takeover {
  readonly node: string
  readonly addresses: readonly string[]
  /** The time from the first answer of the new node to the move on the page. */
  readonly delayMs: number
  readonly shownOutageMs: number
  readonly meteredOutageMs: number
  /** The time from the node's last heartbeat to its last answer: up to an interval, and more if its speaker got no CPU time. */
  readonly silentBeforeMs: number
}

/** Pulls the cable of the node for which the page shows the most addresses, while a client sends to one of them. */
export async function watchTakeover(page: Page, { lan, faults, lifetime }: SmallCluster): Promise<Takeover> {
  const readCard = async (node: string) => ({
    node,
    addresses: await partOf(page, `Node ${node}`).locator('.code').allInnerTexts(),
  })
  const readCards = () => Promise.all(lan.nodes.map(({ name }) => readCard(name)))
  await Promise.all(lan.nodes.map((host) => serve(host, { http: HTTP_PORT, udp: UDP_PORT }, lifetime)))
  const readSilences = await listenToHeartbeats(lan.client, lifetime)
  const { node, addresses } = (await readCards()).reduce((a, b) => (a.addresses.length >= b.addresses.length ? a : b))
  const [address = ''] = addresses
  const meter = await startMeter(lan.client, { address, port: UDP_PORT, rate: 200 }, lifetime)
  await meter.answeredBy(node, 10_000)
  await meter.lap()
  // "Came from" stays on the page for minutes after any earlier move, so only the measured address counts.
  const arrivals = `[...document.querySelectorAll('.card:not([aria-label="Node ${node}"]) .came .code')]`
  const shown = timeOfCondition(page, `${arrivals}.some((one) => one.textContent === '${address}')`)
  const since = meter.program.log.mark()
  faults.pullCable(lan.node(node))
  const shownAt = await shown
  const heir = (await readCards()).find((card) => card.node !== node && card.addresses.includes(address))
  await meter.answeredBy(heir?.node ?? '', 10_000, since)
  const { longestGap } = await meter.stop()
  const lastHeartbeatAt = (await readSilences()).gaps.get(lan.node(node).mac)?.from ?? Number.NaN
  const outage = await partOf(page, 'Moves')
    .getByRole('link', { name: `${node} was lost` })
    .getByText(/ s outage/)
    .first()
    .innerText()
  return {
    node,
    addresses,
    delayMs: Math.round(shownAt - longestGap.from - longestGap.ms),
    shownOutageMs: Math.round(1_000 * Number.parseFloat(outage)),
    meteredOutageMs: Math.round(longestGap.ms),
    silentBeforeMs: Math.round(longestGap.from - lastHeartbeatAt),
  }
}
