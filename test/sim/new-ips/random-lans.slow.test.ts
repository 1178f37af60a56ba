/**
 * Random LANs with strangers, proxies and IPVS, on which Services come and go while the controller restarts and the API server is slow.
 * `LAN_SEED=1000 LAN_RUNS=300` in front plays other seeds.
 */
import { dice } from '@clarion/lab/sim/dice'
import { expect, test } from '@jest/globals'
import { DUAL, GATEWAY, Site, upTo, v4, v6 } from './site.ts'

const FIRST_SEED = Number(process.env.LAN_SEED ?? 1)
const RUNS = Number(process.env.LAN_RUNS ?? 12)
const POOL = upTo(128, 159)
const SETTINGS = ['plain', 'plain', 'plain', 'proxy', 'gateway proxy', 'IPVS'] as const

async function play(seed: number): Promise<readonly string[]> {
  const random = dice(seed)
  const below = (n: number) => Math.floor(random() * n)
  const nodes = upTo(1, 1 + below(3)).map((n) => `n${n}`)
  const setting = SETTINGS[below(SETTINGS.length)]
  const site = new Site({ nodes, seed })
  const { sim } = site
  site.addMachine(setting === 'gateway proxy' ? [GATEWAY, ...POOL.map(v4)] : [GATEWAY])
  if (setting === 'proxy') site.addMachine(POOL.map(v4))
  if (setting === 'IPVS') site.useIpvs(POOL.map(v4))
  // Where all nodes answer for every IPv4 address, a stranger cannot be told from a node without a speaker.
  const families = setting === 'IPVS' ? [v6] : [v4, v6]
  const strangers = [...new Set(upTo(1, 1 + below(6)).map(() => (families[below(families.length)] ?? v6)(128 + below(8))))]
  for (const [i, ip] of strangers.entries()) {
    if (i === 0 && below(3) === 0) site.addVirtualIp(nodes[below(nodes.length)] ?? '', ip)
    else site.addMachine([ip])
  }
  await site.start()
  if (below(3) === 0) sim.api.network.faults = { admissionMs: below(1_000) }

  const faults: string[] = []
  const services = new Set<string>()
  /** These IPs cool down for the sharing key of a deleted Service. Its next Service gets them as known ones, even if none was probed. */
  const handedOn = new Set<string>()
  sim.api.server.onWrite(() => {
    for (const { address, sharing, cooldown } of sim.facts.claims.values())
      if (sharing !== undefined && cooldown?.for !== undefined && !sim.facts.services.has(cooldown.for)) handedOn.add(address)
    for (const [name, ips] of shown) {
      const lost = ips.filter((ip) => !site.ipsOf(name).includes(ip) && site.announced.has(ip))
      if (services.has(name) && lost.length > 0) faults.push(`${name} has lost ${lost}, which was announced`)
    }
    shown = new Map([...services].map((name) => [name, site.ipsOf(name)]))
  })
  let shown = new Map<string, readonly string[]>()

  for (const step of upTo(1, 2 + below(7))) {
    const name = `s${step}`
    const isShared = below(4) === 0
    site.create(name, {
      hasPod: below(2) === 0,
      annotations: isShared ? { 'metallb.io/allow-shared-ip': 'key' } : {},
      spec: { ports: [{ port: step }], ...(below(3) === 0 && DUAL) },
    })
    services.add(name)
    await sim.after(below(2) === 0 ? below(600) : below(3_000))
    const upheaval = below(8)
    if (upheaval === 0 && services.delete(name)) site.remove(name)
    if (upheaval === 1) {
      sim.stopController()
      await sim.after(below(8_000))
      sim.startController()
    }
  }
  await sim.after(below(2) === 0 ? below(5_000) : 70_000)
  for (const name of services) site.startPod(name)
  await sim.after(40_000)

  for (const ip of strangers)
    if (site.announced.has(ip) && !handedOn.has(ip)) faults.push(`a node has announced ${ip}, which a stranger has`)
  for (const name of services) {
    const ips = site.ipsOf(name)
    if (ips.length === 0 || site.servedAt(name).length < ips.length) faults.push(`${name} stays dark at ${ips}`)
  }
  return faults.map((fault) => `${nodes.length} nodes, ${setting}: ${fault}`)
}

test.each(upTo(FIRST_SEED, FIRST_SEED + RUNS - 1))(
  'seed %i: no stranger is cut off, no announced IP is lost, and no Service stays dark',
  async (seed) => expect(await play(seed)).toEqual([]),
)

test('a thousand Services without pods are probed within the limit of a switch port', async () => {
  const site = await new Site({ nodes: ['n1', 'n2'], pool: ['10.0.4.0/22'] }).start()
  const port = site.sim.attach('02:00:00:00:bb:02')
  const perSecond = new Map<string, number>()
  const onFrame = ({ bytes }: { readonly bytes: Uint8Array }) => {
    const key = `${bytes.subarray(6, 12)} ${Math.floor(site.sim.clock.now() / 1_000)}`
    perSecond.set(key, (perSecond.get(key) ?? 0) + 1)
  }
  port.open(port.link, { etherType: 0x0806, onFrame, onDrop() {}, onClosed() {} })
  for (const n of upTo(1, Number(process.env.LAN_SERVICES ?? 1_000))) site.create(`s${n}`, { hasPod: false })
  await site.sim.after(70_000)
  expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(15)
  expect([...perSecond.values()].reduce((sum, count) => sum + count)).toBeGreaterThan(800)
})
