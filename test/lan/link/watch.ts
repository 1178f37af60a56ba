/** The watch of links, compared with changes by iproute2. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { after, before, describe, test } from 'node:test'
import { succeeds } from '@clarion/lab/machine/run'
import { loadNative, openLinkCounters, watchLinks } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { rawSender, runIp } from './cable.ts'

const PATIENCE_MS = 5_000

describe('the watch of links', () => {
  const stop = new AbortController()
  let links: ReadonlyMap<number, Link> | undefined
  let wake = () => {}
  let seen: () => void = () => {}
  const faults: Error[] = []

  const named = (name: string) => [...(links?.values() ?? [])].find((link) => link.name === name)
  async function until(holds: () => boolean): Promise<void> {
    const late = AbortSignal.timeout(PATIENCE_MS)
    while (!holds()) {
      await new Promise<void>((resolve, reject) => {
        wake = resolve
        late.addEventListener('abort', () => reject(new Error(`${links?.size} links`)))
      })
    }
  }

  before(() => {
    runIp('link add before type veth peer name behind')
    watchLinks({
      onChange(now) {
        links = now
        seen()
        wake()
      },
      onFault: (fault) => faults.push(fault),
      signal: stop.signal,
    })
  })
  after(() => stop.abort())

  test('lists the existing ones', async () => {
    await until(() => links !== undefined)
    assert.equal(named('lo')?.loopback, true)
    assert.equal(named('before')?.index, loadNative().ifindex('before'))
    assert.equal(named('before')?.up, false)
    runIp('link del before')
    await until(() => named('before') === undefined && named('behind') === undefined)
  })
  test('reports a new link, its carrier, and its cable', async () => {
    runIp('link add eth0 address 02:00:00:00:00:11 mtu 1400 type veth peer name far0')
    await until(() => named('eth0') !== undefined)
    const { index, ...rest } = named('eth0') ?? { index: 0 }
    const down = { up: false, carrier: false, broadcast: true, loopback: false, noArp: false, master: undefined }
    const veth = { kind: 'veth', parent: named('far0')?.index, addresses: [], gateways: [] }
    assert.ok(index > 0)
    assert.deepEqual(rest, { ...down, ...veth, name: 'eth0', mac: '02:00:00:00:00:11', mtu: 1400 })
    runIp('link set eth0 up')
    await until(() => named('eth0')?.up === true)
    assert.equal(named('eth0')?.carrier, false)
    runIp('link set far0 up')
    await until(() => named('eth0')?.carrier === true)
    runIp('link set far0 down')
    await until(() => named('eth0')?.carrier === false)
    assert.equal(named('eth0')?.up, true)
  })
  test('reports addresses and the default route, and nothing for a thousand other routes', async () => {
    runIp('link set far0 up')
    runIp('address add 192.0.2.11/24 dev eth0')
    runIp('address add 2001:db8:1::11/64 dev eth0 nodad')
    const addresses = () => named('eth0')?.addresses.map(({ ip, prefixLength }) => `${ip}/${prefixLength}`) ?? []
    await until(() => addresses().includes('192.0.2.11/24') && addresses().includes('2001:db8:1::11/64'))
    runIp('route add default via 192.0.2.1')
    await until(() => named('eth0')?.gateways.join() === '192.0.2.1')
    const before = links
    const routes = Array.from({ length: 1_000 }, (_, i) => `route add 10.${i >> 8}.${i & 255}.0/24 via 192.0.2.3`)
    execFileSync('ip', ['-batch', '-'], { input: routes.join('\n') })
    runIp('route replace default via 192.0.2.2')
    let changes = 0
    seen = () => changes++
    await until(() => named('eth0')?.gateways.join() === '192.0.2.2')
    seen = () => {}
    assert.notEqual(links, before)
    assert.equal(changes, 1)
    runIp('address flush dev eth0')
    await until(() => addresses().length === 0 && named('eth0')?.gateways.length === 0)
    runIp('link set far0 down')
  })
  test('counts the frames that arrive', async () => {
    const counters = openLinkCounters()
    runIp('link add count0 type veth peer name count1')
    runIp('link set count0 up')
    runIp('link set count1 up')
    await until(() => named('count1')?.carrier === true)
    const [near, far] = [named('count0'), named('count1')]
    assert.ok(near !== undefined && far !== undefined)
    const sender = rawSender(far)
    const before = counters.received(near.index) ?? Number.NaN
    for (let i = 0; i < 10; i++) sender.send(new Uint8Array(60).fill(0xff))
    const after = counters.received(near.index) ?? Number.NaN
    assert.ok(after >= before + 10, `${before}, then ${after}`)
    sender.close()
    runIp('link del count0')
    assert.equal(counters.received(near.index), undefined)
    counters.close()
  })
  test('reports a new MAC, a new name, an MTU, no ARP', async () => {
    const index = named('eth0')?.index
    runIp('link set eth0 address 02:00:00:00:00:99')
    await until(() => named('eth0')?.mac === '02:00:00:00:00:99')
    runIp('link set eth0 mtu 1300')
    await until(() => named('eth0')?.mtu === 1300)
    runIp('link set eth0 arp off')
    await until(() => named('eth0')?.noArp === true)
    runIp('link set eth0 down')
    runIp('link set eth0 name lan0')
    await until(() => named('lan0') !== undefined)
    assert.equal(named('lan0')?.index, index)
    assert.equal(named('eth0'), undefined)
  })
  test('reports a bridge, and still knows its port after it left', async () => {
    runIp('link add br0 type bridge')
    runIp('link set lan0 master br0')
    await until(() => named('lan0')?.master !== undefined)
    assert.equal(named('lan0')?.master, named('br0')?.index)
    const states: (Link | undefined)[] = []
    seen = () => states.push(named('lan0'))
    runIp('link set lan0 nomaster')
    await until(() => named('lan0')?.master === undefined)
    runIp('link add mark0 type veth peer name mark1') // all messages about the port have been read when this is known
    await until(() => named('mark0') !== undefined)
    assert.ok(states.length > 0)
    assert.deepEqual(new Set(states.map((link) => link?.mac)), new Set(['02:00:00:00:00:99']))
  })
  test('knows a link without a MAC', async (t) => {
    if (!succeeds('test', ['-w', '/dev/net/tun'])) return t.skip('This user may not open /dev/net/tun.')
    runIp('tuntap add dev tun0 mode tun')
    await until(() => named('tun0') !== undefined)
    assert.equal(named('tun0')?.mac, '00:00:00:00:00:00')
  })
  test('misses none of a thousand that come and go while the program does not read', async () => {
    const numbers = Array.from({ length: 500 }, (_, i) => i)
    const commands = [
      ...numbers.map((i) => `link add many${i} type veth peer name other${i}`),
      ...numbers.filter((i) => i % 2 === 0).map((i) => `link del many${i}`),
    ]
    execFileSync('ip', ['-batch', '-'], { input: commands.join('\n') })
    const expected = numbers.filter((i) => i % 2 === 1).map((i) => `many${i}`)
    const many = () => [...(links?.values() ?? [])].map(({ name }) => name).filter((name) => name.startsWith('many'))
    await until(() => JSON.stringify(many().sort()) === JSON.stringify(expected.sort()))
    assert.deepEqual(faults, [])
  })
})
