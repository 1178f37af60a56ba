/** Wireshark's decoder reads random messages of ours from a file, and must find the values that were encoded. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ensure, TSHARK } from '@clarion/lab/machine/requirements'
import { run } from '@clarion/lab/machine/run'
import { dice } from '@clarion/lab/sim/dice'
import { ROUTER_OPEN } from '../../packages/bgp/src/testing/memory-router.ts'
import { readUpdate } from '../../packages/bgp/src/testing/read-update.ts'
import { encodeMessage, type Message } from '../../packages/bgp/src/wire/message.ts'
import { shutdownNotification } from '../../packages/bgp/src/wire/notification.ts'
import { announcement, endOfRib, type Path, packUpdate, withdrawal } from '../../packages/bgp/src/wire/update.ts'
import { BITS, cidrOf, cidrText, type Family, ipToInt } from '../../packages/inet/src/index.ts'
import { ip } from '../../packages/inet/src/testing/addresses.ts'

/** A message, and the values of tshark's fields in it. */
type Sample = readonly [Message, Readonly<Record<string, unknown>>]

const ATTRIBUTE = 'bgp.update.path_attribute'
const random = dice(1)
const below = (limit: number) => Math.floor(random() * limit)
const upTo = <T>(most: number, make: () => T) => Array.from({ length: below(most + 1) }, make)
const maybe = <T>(value: T) => (random() < 0.5 ? value : undefined)

function randomPrefix(family: Family): string {
  const address = family === 'ipv4' ? `198.18.${below(256)}.${below(256)}` : `2001:db8:${1 + below(9_999)}::${1 + below(9_999)}`
  return cidrText(cidrOf(family, ipToInt(ip(address)), BITS[family] - below(BITS[family] - 8)))
}

function* sampleUpdates(family: Family, nextHops: Path['nextHops'], fourOctetAs: boolean): Iterable<Sample> {
  const isPlain = !nextHops[0].includes(':')
  const prefixes = [randomPrefix(family), ...upTo(below(10) === 0 ? 1_500 : 5, () => randomPrefix(family))]
  const asPath = upTo(11, () => 65_536 + below(2 ** 31))
  const [small, large] = [upTo(80, () => [64_512, below(65_536)]), upTo(30, () => [64_512, 1, below(2 ** 32)])]
  const [med, localPref] = [maybe(below(2 ** 32)), maybe(below(2 ** 32))]
  const bandwidth = maybe({ as: 64_512, bytesPerSecond: below(1e9) })
  const path = { family, nextHops, asPath, fourOctetAs, med, localPref, communities: [...small, ...large], bandwidth }
  const prefixFields = (name: string, packed: readonly string[]) => ({
    [name]: packed.map((prefix) => prefix.split('/')[0]),
    'bgp.prefix_length': packed.map((prefix) => prefix.split('/')[1]),
  })
  const sent = packUpdate(announcement(path), prefixes)
  assert.deepEqual(readUpdate(sent.update, fourOctetAs).announced, sent.packed)
  yield [
    sent.update,
    {
      ...prefixFields(isPlain ? 'bgp.nlri_prefix' : `bgp.mp_reach_nlri_${family}_prefix`, sent.packed),
      [`${ATTRIBUTE}.${isPlain ? 'next_hop' : 'mp_reach_nlri.next_hop.ipv6'}`]: nextHops[0],
      [`${ATTRIBUTE}.as_path_segment.as4`]: asPath,
      [`${ATTRIBUTE}.multi_exit_disc`]: med,
      [`${ATTRIBUTE}.local_pref`]: localPref,
      [`${ATTRIBUTE}.community_value`]: small.map((numbers) => numbers[1]),
      'bgp.large_communities.ldp2': large.map((numbers) => numbers[2]),
    },
  ]
  const gone = packUpdate(withdrawal(family, !isPlain), prefixes)
  yield [gone.update, prefixFields(isPlain ? 'bgp.withdrawn_prefix' : `bgp.mp_unreach_nlri_${family}_prefix`, gone.packed)]
  yield [endOfRib(family), { 'bgp.type': 2 }]
}

function* sampleSession(fourOctetAs: boolean): Iterable<Sample> {
  const [as, holdSeconds, text] = [1 + below(2 ** 31), 3 + below(65_000), `node n${below(1_000)} stops`]
  const gracefulRestart = maybe({ restarted: true, seconds: below(4_096) })
  yield [
    { ...ROUTER_OPEN, as, holdSeconds, gracefulRestart },
    { 'bgp.cap.4as': as, 'bgp.open.holdtime': holdSeconds, 'bgp.cap.gr.timers.restart_time': gracefulRestart?.seconds },
  ]
  yield [{ type: 'keepalive' }, { 'bgp.type': 4 }]
  yield* sampleUpdates('ipv4', [ip('192.0.2.11')], fourOctetAs)
  yield* sampleUpdates('ipv4', [ip('fe80::11'), ip('fe80::11')], fourOctetAs)
  yield* sampleUpdates('ipv6', [ip('2001:db8::11')], fourOctetAs)
  yield [shutdownNotification(text), { 'bgp.notify.communication': text }]
}

for (const octets of [2, 4]) {
  test(`tshark reads our messages with AS numbers of ${octets} octets`, { skip: ensure([TSHARK], console.log) ?? false }, () => {
    const samples = Array.from({ length: 50 }, () => [...sampleSession(octets === 4)]).flat()
    const fields = ['_ws.malformed', ...new Set(samples.flatMap(([, values]) => Object.keys(values)))]
    const dump = samples.map(
      ([message]) => `000000${Buffer.from(encodeMessage(message)).toString('hex').replace(/../g, ' $&')}\n`,
    )
    const options = ['-o', `bgp.asn_len:${octets} octet`, '-T', 'fields', ...fields.flatMap((field) => ['-e', field])]
    const script = 'text2pcap -q -T 40000,179 - - | tshark -n -r - "$@"'
    const lines = run('sh', ['-c', script, 'sh', ...options], dump.join('')).split('\n')
    for (const [i, [, values]] of samples.entries()) {
      for (const [field, value] of Object.entries<unknown>({ '_ws.malformed': '', ...values }))
        assert.deepEqual([field, lines[i]?.split('\t')[fields.indexOf(field)]], [field, String(value ?? '')])
    }
  })
}
