/** The address that a gossip node advertises if it is bound to a wildcard. Each test adds to the host of the one before. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createMemberlist } from 'memberlist-ts'
import { layCable, runIp } from './link/cable.ts'
import { inOwnNamespace } from './link/own-namespace.ts'

async function advertisedAddresses() {
  const node = await createMemberlist({ name: 'a', bindAddress: '0.0.0.0', bindPort: 0 })
  const addresses = node.members().map(({ address }) => address)
  await node.shutdown()
  return addresses
}

await inOwnNamespace(import.meta.filename, async () => {
  const { a, b } = layCable()

  test('a host without an address is refused', () => assert.rejects(advertisedAddresses, /no address to advertise/))

  test('a host without a default route advertises its private address', async () => {
    runIp(`address add 10.0.0.1/24 dev ${a.name}`)
    assert.deepEqual(await advertisedAddresses(), ['10.0.0.1'])
  })

  test('the address on the default route is preferred', async () => {
    runIp(`address add 198.51.100.2/24 dev ${b.name}`)
    runIp('route add default via 198.51.100.1')
    assert.deepEqual(await advertisedAddresses(), ['198.51.100.2'])
  })
})
