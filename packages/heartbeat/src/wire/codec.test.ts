import { createHmac } from 'node:crypto'
import { fromHex, ipFromInt, isDrop, type Mac } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { codecSuite, type Vector } from '../../../../test/codec-suite.ts'
import { plainDecodeHeartbeat } from '../testing/dataview-heartbeat.ts'
import { type Authentication, decodeHeartbeat, encodeHeartbeat, type Hmac, MAX_BYTES } from './codec.ts'
import type { Heartbeat, Hold, IgnoredAnnouncement } from './heartbeat.ts'

const hmac: Hmac = (key, bytes) => createHmac('sha256', key).update(bytes).digest()
const KEY = new Uint8Array(32).fill(0x6b)
const OLD_KEY = new Uint8Array(32).fill(0x6f)
const CLUSTER = '1122334455667788'
const one: Authentication = { keys: [KEY], hmac }
const both: Authentication = { keys: [KEY, OLD_KEY], hmac }

const HEAD = {
  ready: true,
  leaving: false,
  isolated: false,
  cluster: CLUSTER,
  node: 'a1a2a3a4a5a6a7a8',
  linkIndex: 2,
  boot: 'b1b2b3b4b5b6b7b8',
  sequence: 7,
  intervalMs: 100,
  revision: 0n,
  holdCount: 0,
  holdDigest: 0,
  reports: [],
  holds: [],
  nonce: undefined,
}
const ip = (value: bigint | number) => ipFromInt(BigInt(value), value > 0xffff_ffff ? 'ipv6' : 'ipv4')
const NET = 0x20010db8000100000000000000000000n

const beat: Vector<Heartbeat> = {
  source: 'Python 3.11, struct and hmac, from the drawing: two reports, an IPv4 and two IPv6 holds',
  hex: `
      01000101008800641122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b8000000000007000000020000011f71fb04cb00000003dead
      beef00000000000000000203c1c2c3c4c5c6c7c800000003c028d1d2d3d4d5d6d7d800011170215e00000005c0000228a000000120010db8
      000100000000000000000040d00000020000000000000041bbc1ad4a43c2ebc2db7fe6a5469be32f`,
  value: {
    ...HEAD,
    kind: 'beat',
    revision: 1234567890123n,
    holdCount: 3,
    holdDigest: 0xdeadbeef,
    reports: [
      { node: 'c1c2c3c4c5c6c7c8', linkIndex: 3, ageMs: 40, arrives: true, heard: true, suspect: false },
      { node: 'd1d2d3d4d5d6d7d8', linkIndex: 70_000, ageMs: 350, arrives: false, heard: false, suspect: true },
    ],
    holds: [
      { address: ip(0xc0000228), term: 5, declined: false, stopped: false },
      { address: ip(NET + 0x40n), term: 1, declined: true, stopped: false },
      { address: ip(NET + 0x41n), term: 2, declined: false, stopped: true },
    ],
  },
}
const echo: Vector<Heartbeat> = {
  source: 'the same: an echo, with codes for two keys',
  hex: `
      01020e02004400c81122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b8000100000009000000040000000000000000000000000000
      000001020304050607080000b7e7121ff37279c83075ef36d13127ede5adfeb03eeed5b42ca50c55752599c9`,
  value: {
    ...HEAD,
    kind: 'echo',
    ready: false,
    leaving: true,
    isolated: true,
    sequence: 2 ** 32 + 9,
    linkIndex: 4,
    intervalMs: 200,
    nonce: '0102030405060708',
  },
}
const ignoring: Vector<Heartbeat> = {
  source: 'the same: announcements of an IPv4 and an IPv6 address are ignored',
  hex: `
      01000101006900641122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b8000000000007000000020000000000000000000000000000
      000000000000000000000000010022 01020000000031c0000228 8302000000003220010db8000100000000000000000040
      82833c1ffb7fb0f576ecfbc4e71ede7c`,
  value: {
    ...HEAD,
    kind: 'beat',
    ignored: [
      { address: ip(0xc0000228), mac: '02:00:00:00:00:31' as Mac, times: 1 },
      { address: ip(NET + 0x40n), mac: '02:00:00:00:00:32' as Mac, times: 3 },
    ],
  },
}
const requesting: Vector<Heartbeat> = {
  source: 'the same: clients request an IPv4 and an IPv6 address',
  hex: `
      01000101005d00641122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b8000000000007000000020000000000000000000000000000
      00000000000000000000000003001604c00002281020010db8000100000000000000000040316adab0f9224ecee7817b6edb67d4d2`,
  value: { ...HEAD, kind: 'beat', requested: [ip(0xc0000228), ip(NET + 0x40n)] },
}
const ABSENT: Record<number, string> = { 0: 'c1c2c3c4c5c6c7c8', 2: 'd1d2d3d4d5d6d7d8', 9: 'c1c2c3c4c5c6c7c8' }
const restarting: Vector<Heartbeat> = {
  source: 'the same: a speaker declares its restart, and three of its ten holds stand in for two nodes',
  hex: `
      0100030100b800641122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b80000000000070000000200000000000000000000000a0000
      00000000000000000000000a00000002c000022800000002c000022900000002c000022a00000002c000022b00000002c000022c00000002
      c000022d00000002c000022e00000002c000022f00000002c000023000000002c0000231040004c000020b05001ac1c2c3c4c5c6c7c88040
      000000d1d2d3d4d5d6d7d820000000000c3b00b8d2b3e46157e2e0322f43bea8`,
  value: {
    ...HEAD,
    kind: 'beat',
    leaving: true,
    restart: ip(0xc000020b),
    holdCount: 10,
    holds: Array.from({ length: 10 }, (_, i) => ({
      ...{ address: ip(0xc0000228 + i), term: 2, declined: false, stopped: false },
      ...(i in ABSENT && { standsInFor: ABSENT[i] }),
    })),
  },
}
const addressed: Vector<Heartbeat> = {
  source: 'the same: a speaker names its own address, on a link without IPv6',
  hex: `
      01001101004b00641122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b8000000000007000000020000000000000000000000000000
      000000000000000000000000060004c000020bcd5f814df8a685bfad89414bcc8ceaf0`,
  value: { ...HEAD, kind: 'beat', lacksIpv6: true, address: ip(0xc000020b) },
}
const LATER = `
      01000101005b00641122334455667788a1a2a3a4a5a6a7a8b1b2b3b4b5b6b7b8000000000007000000020000000000000000000000000000
      00000000000000000000000100000005c000022861206c617465722072656c65617365b1ae98dae5923a234818061aa2f41ec2`

const codec = (authentication: Authentication) => ({
  encode: (value: Heartbeat) => encodeHeartbeat(value, authentication),
  decode: (bytes: Uint8Array) => decodeHeartbeat(bytes, CLUSTER, authentication),
})
describe('one key', () => codecSuite(codec(one), [beat, ignoring, requesting, restarting, addressed]))
test.each([0, 5])('a sick speaker sets bit 6 of the flags, and part 7 has the checks %i', (passes) => {
  const value = { ...addressed.value, sick: true, passes }
  const bytes = codec(one).encode(value)
  expect([bytes[2], [...bytes.slice(-20, -16)], codec(one).decode(bytes)]).toEqual([0x51, [7, 0, 1, passes], value])
})

test('a speaker of a starting cluster sets bit 7 of the flags', () => {
  const bytes = codec(one).encode({ ...addressed.value, starting: true })
  expect([bytes[2], codec(one).decode(bytes)]).toEqual([0x91, { ...addressed.value, starting: true }])
})

test('a speaker that gossips sets bit 5 of the flags', () => {
  const bytes = codec(one).encode({ ...addressed.value, gossips: true })
  expect([bytes[2], codec(one).decode(bytes)]).toEqual([0x31, { ...addressed.value, gossips: true }])
})
describe('two keys', () => codecSuite(codec(both), [echo]))

const bent = (hex: string, offset: number, byte: number) => {
  const bytes = fromHex(hex)
  bytes[offset] = byte
  return bytes
}

describe('drops by name', () => {
  test.each([
    ['heartbeat-truncated', fromHex(beat.hex).subarray(0, 67)],
    ['heartbeat-truncated', fromHex(beat.hex).subarray(0, 140)],
    ['heartbeat-other-version', bent(beat.hex, 0, 2)],
    ['heartbeat-foreign-cluster', bent(beat.hex, 8, 0)],
    ['heartbeat-malformed', bent(beat.hex, 3, 4)],
    ['heartbeat-not-authentic', bent(beat.hex, 2, 2)],
    ['heartbeat-not-authentic', bent(beat.hex, 3, 0)],
    ['heartbeat-not-authentic', bent(beat.hex, 151, 0)],
  ])('%s', (word, bytes) => expect(decodeHeartbeat(bytes, CLUSTER, one)).toEqual({ drop: word }))

  /** Signed by a speaker of the cluster, and yet wrong. */
  test.each([
    ['a type of a later release', 1, 9],
    ['no interval', 7, 0],
    ['more reports than bytes', 66, 200],
    ['more holds than bytes', 67, 200],
    ['an IPv6 address without a common prefix', 104, 0xe0],
  ])('heartbeat-malformed: %s', (_, offset, byte) => {
    const bytes = bent(beat.hex, offset, byte)
    const length = bytes.length - 16
    bytes.set(hmac(KEY, bytes.subarray(0, length)).subarray(0, 16), length)
    expect(decodeHeartbeat(bytes, CLUSTER, one)).toEqual({ drop: 'heartbeat-malformed' })
  })
})

test('fields that a later release adds are skipped', () => {
  const holds = [{ address: ip(0xc0000228), term: 5, declined: false, stopped: false }]
  expect(decodeHeartbeat(fromHex(LATER), CLUSTER, one)).toEqual({ ...HEAD, kind: 'beat', holds })
})

test('speakers understand each other while they get a new key one after another', () => {
  const onlyOld: Authentication = { keys: [OLD_KEY], hmac }
  const onlyNew: Authentication = { keys: [KEY], hmac }
  const hears = (listener: Authentication, speaker: Authentication) =>
    !isDrop(decodeHeartbeat(encodeHeartbeat(beat.value, speaker), CLUSTER, listener))
  expect([hears(onlyOld, both), hears(both, onlyOld), hears(onlyNew, both), hears(both, onlyNew)]).toEqual(Array(4).fill(true))
  expect([hears(onlyNew, onlyOld), hears(onlyOld, onlyNew)]).toEqual([false, false])
})

const anyId = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map((n) => n.toString(16).padStart(16, '0'))
const anyU32 = fc.nat(0xffff_ffff)
const anyReport = fc.record({
  node: anyId,
  linkIndex: anyU32,
  ageMs: fc.nat(8_191),
  arrives: fc.boolean(),
  heard: fc.boolean(),
  suspect: fc.boolean(),
})
const anyAddress = fc.oneof(
  anyU32.map(ip),
  fc.nat(50).map((n) => ip(NET + BigInt(n))),
  fc.bigInt({ min: 2n ** 120n, max: 2n ** 128n - 1n }).map(ip),
)
const anyHold = fc.record<Hold>({
  address: anyAddress,
  term: fc.nat(0x0fff_ffff),
  declined: fc.boolean(),
  stopped: fc.boolean(),
})
const anyHeartbeat = fc.record<Heartbeat>({
  kind: fc.constantFrom('beat', 'ask', 'echo', 'list'),
  ready: fc.boolean(),
  leaving: fc.boolean(),
  isolated: fc.boolean(),
  cluster: fc.constant(CLUSTER),
  node: anyId,
  linkIndex: anyU32,
  boot: anyId,
  sequence: fc.nat(2 ** 48 - 1),
  intervalMs: fc.integer({ min: 1, max: 0xffff }),
  revision: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  holdCount: anyU32,
  holdDigest: anyU32,
  reports: fc.array(anyReport, { maxLength: 32 }),
  holds: fc.array(anyHold, { maxLength: 40 }),
  nonce: fc.option(anyId, { nil: undefined }),
})
const anyIgnored = fc.record<IgnoredAnnouncement>({
  address: anyAddress,
  mac: anyId.map((id) => (id.slice(4).match(/../g) ?? []).join(':') as Mac),
  times: fc.nat(127),
})

test('any heartbeat comes back, in the DataView decoder’s reading too, and fits', () =>
  fc.assert(
    fc.property(anyHeartbeat, (heartbeat) => {
      const bytes = encodeHeartbeat(heartbeat, both)
      expect(bytes.length + 14).toBeLessThanOrEqual(MAX_BYTES)
      const read = decodeHeartbeat(bytes, CLUSTER, both)
      expect(read).toEqual(plainDecodeHeartbeat(bytes))
      const holds = isDrop(read) ? [] : read.holds
      expect(read).toEqual({ ...heartbeat, holds: heartbeat.holds.slice(0, holds.length) })
    }),
  ))

test('ignored announcements always find room, and a heartbeat that has none is as it was before there were any', () =>
  fc.assert(
    fc.property(anyHeartbeat, fc.array(anyIgnored, { minLength: 1, maxLength: 4 }), (heartbeat, ignored) => {
      const bytes = encodeHeartbeat({ ...heartbeat, ignored }, both)
      expect(bytes.length + 14).toBeLessThanOrEqual(MAX_BYTES)
      expect(decodeHeartbeat(bytes, CLUSTER, both)).toMatchObject({ ignored, reports: heartbeat.reports })
      expect(encodeHeartbeat({ ...heartbeat, ignored: [] }, both)).toEqual(encodeHeartbeat(heartbeat, both))
    }),
  ))

test('addresses that are left to other machines', () =>
  fc.assert(
    fc.property(anyHeartbeat, fc.array(anyIgnored, { minLength: 1, maxLength: 4 }), (heartbeat, ignored) => {
      const left = ignored.map(({ address, mac }) => ({ address, mac }))
      const read = (parts: Pick<Heartbeat, 'ignored' | 'left'>) =>
        decodeHeartbeat(encodeHeartbeat({ ...heartbeat, ...parts }, both), CLUSTER, both)
      expect(read({ left })).toMatchObject({ left })
      expect(read({ ignored, left })).toMatchObject({ ignored, left })
      expect(read({ ignored })).not.toHaveProperty('left')
    }),
  ))

test('requested addresses', () =>
  fc.assert(
    fc.property(anyHeartbeat, fc.array(anyIgnored, { minLength: 1, maxLength: 8 }), (heartbeat, some) => {
      const requested = some.map(({ address }) => address)
      const parts = { ignored: some.slice(0, 4), left: some.slice(0, 4), requested }
      const bytes = encodeHeartbeat({ ...heartbeat, ...parts }, both)
      expect(bytes.length + 14).toBeLessThanOrEqual(MAX_BYTES)
      expect(decodeHeartbeat(bytes, CLUSTER, both)).toMatchObject({ requested, reports: heartbeat.reports })
    }),
  ))

/** The DataView decoder knows no optional parts, as speakers that are older than these. Those without heartbeats have no socket for this EtherType. */
test('a speaker that does not know the optional parts reads the rest of the heartbeat', () =>
  fc.assert(
    fc.property(anyHeartbeat, fc.array(anyIgnored, { maxLength: 4 }), (heartbeat, ignored) => {
      const read = plainDecodeHeartbeat(encodeHeartbeat({ ...heartbeat, ignored, left: ignored }, both))
      expect(read).toEqual({ ...heartbeat, holds: heartbeat.holds.slice(0, read.holds.length) })
    }),
  ))

test('heartbeat-malformed: an ignored announcement that is cut short', () => {
  const bytes = fromHex(ignoring.hex)
  const cut = Uint8Array.of(...bytes.subarray(0, 74), ...new Uint8Array(16))
  cut.set([0, 74], 4)
  cut.set([0, 3], 69)
  cut.set(hmac(KEY, cut.subarray(0, 74)).subarray(0, 16), 74)
  expect(decodeHeartbeat(cut, CLUSTER, one)).toEqual({ drop: 'heartbeat-malformed' })
})

test('32 reports and 40 holds of one IPv6 network find room, with three keys', () => {
  const [report] = beat.value.reports
  const reports = Array(32).fill(report)
  const holds = Array.from({ length: 40 }, (_, i) => ({ address: ip(NET + BigInt(i)), term: 9, declined: false, stopped: false }))
  const three = { keys: [KEY, OLD_KEY, new Uint8Array(32)], hmac }
  expect(decodeHeartbeat(encodeHeartbeat({ ...beat.value, reports, holds }, three), CLUSTER, one)).toMatchObject({
    reports,
    holds,
  })
})

test('ages are rounded, and neither they nor terms overflow', () => {
  const [report] = beat.value.reports
  const [hold] = beat.value.holds
  const reports = [12.6, 1e9, -3].map((ageMs) => ({ ...report, ageMs })) as Heartbeat['reports']
  const holds = [{ ...hold, term: 2 ** 40 }] as Heartbeat['holds']
  const read = decodeHeartbeat(encodeHeartbeat({ ...beat.value, reports, holds }, one), CLUSTER, one)
  expect(read).toMatchObject({ reports: [{ ageMs: 13 }, { ageMs: 8_191 }, { ageMs: 0 }], holds: [{ term: 0x0fff_ffff }] })
})

test('holds of different IPv6 networks that do not fit are left out', () => {
  const reports = Array(32).fill(beat.value.reports[0])
  const holds = Array.from({ length: 40 }, (_, i) => ({
    address: ip(NET + (BigInt(i) << 64n)),
    term: 9,
    declined: false,
    stopped: false,
  }))
  const read = decodeHeartbeat(encodeHeartbeat({ ...beat.value, reports, holds }, one), CLUSTER, one)
  expect(read).toMatchObject({ reports, holds: holds.slice(0, 32) })
})

test('an optional part of a later release is skipped', () => {
  const bytes = encodeHeartbeat({ ...beat.value, passes: 1 }, one)
  const length = bytes.length - 16
  bytes[length - 4] = 99 // This was the number of the part with the health checks.
  bytes.set(hmac(KEY, bytes.subarray(0, length)).subarray(0, 16), length)
  expect(decodeHeartbeat(bytes, CLUSTER, one)).toEqual(beat.value)
})
