/**
 * Each function passes one input to a parser of ours, and to the code that reads its result first. Checksums and signatures are made to
 * fit, because a sender can do that too, and the fuzzer would never get past them.
 */
import assert from 'node:assert/strict'
import { decodeHeartbeat, encodeHeartbeat, Failover, type HeartbeatEffect, MAX_BYTES } from '@clarion/heartbeat'
import { concatBytes, fromHex, type Ip, isDrop, type Mac, putU16, u8, u16 } from '@clarion/inet'
import { answerArp, answerNdp, decodeArpFrame, decodeNdpFrame, encodeArpFrame, encodeNdpFrame } from '@clarion/l2'
import { applyLinkMessages, NO_LINKS } from '@clarion/link/rules'
import { decodeControl, encodeControl } from '../../packages/bfd/src/wire/control.ts'
import { MessageReader } from '../../packages/bgp/src/wire/message.ts'
import { checkAdvertisement } from '../../packages/bgp/src/wire/router-discovery.ts'
import { decodeSocketDump } from '../../packages/bgp/src/wire/socket-diag.ts'
import { LanStage, LINK } from '../../packages/heartbeat/src/testing/lan-stage.ts'
import { checksum } from '../../packages/l2/src/wire/checksum.ts'
import { decodeNetlink } from '../../packages/link/src/wire/netlink.ts'
import { sealingOf } from '../../packages/memberlist-ts/src/testing/node-aead.ts'
import { MAX_PACKET_PARTS } from '../../packages/memberlist-ts/src/wire/limits.ts'
import { lzwDecode, lzwEncode } from '../../packages/memberlist-ts/src/wire/lzw.ts'
import { decodePacket } from '../../packages/memberlist-ts/src/wire/packet.ts'
import { decodeStream } from '../../packages/memberlist-ts/src/wire/stream.ts'
import { decodeMeta } from '../../packages/speaker/src/worker/gossip/meta.ts'

/** The vectors have these addresses and ids. */
const ADDRESSES = ['192.0.2.40', 'fd77::200', '2001:db8:1::40'] as Ip[]
const [CLUSTER, SENDER, SELF, OWN_LINK] = ['1122334455667788', 'a1a2a3a4a5a6a7a8', 'c1c2c3c4c5c6c7c8', 3]
const ETH0 = { name: 'eth0', mac: '02:00:00:00:00:11' as Mac }
const TABLE = new Map(ADDRESSES.map((address) => [address, 'all'] as const))
const ARP_HEADER = fromHex('ffffffffffff 02005e100001 0806')

export function arp(input: Uint8Array): void {
  for (const frame of [input, concatBytes(ARP_HEADER, input)]) {
    const query = decodeArpFrame(frame)
    const answer = isDrop(query) ? query : answerArp(query, ETH0, TABLE, new Set())
    if (!isDrop(answer)) assert.deepEqual(decodeArpFrame(encodeArpFrame(answer)), answer)
  }
}

export function ndp(input: Uint8Array): void {
  const frame = Uint8Array.from(input)
  const length = u16(frame, 18)
  putU16(frame, 56, 0)
  putU16(frame, 56, checksum(frame, 22, Math.min(frame.length, 54 + length), length + 58))
  const query = decodeNdpFrame(frame)
  const answer = isDrop(query) ? query : answerNdp(query, ETH0, TABLE, true)
  if (!isDrop(answer)) assert.ok(!isDrop(decodeNdpFrame(encodeNdpFrame(answer))), 'our answer is invalid')
}

const ZEROS = new Uint8Array(48)
const ANY_KEY = { keys: [ZEROS], hmac: () => ZEROS }
const CODE_BYTES = 16
/** Rules that want more ticks without any time between them would hang the worker. */
const MAX_TICKS_AT_ONCE = 100

/** The input is a series of heartbeats. The bytes in the place of each signature give the sender's MAC, and the time until the next one. */
export function heartbeats(input: Uint8Array): void {
  const [rules, stage] = [startRules(), new LanStage()]
  stage.add(ADDRESSES)
  let now = 0
  for (let rest = input; ; rest = rest.subarray(u16(rest, 4) + CODE_BYTES)) {
    const length = u16(rest, 4)
    const beat = decodeHeartbeat(concatBytes(rest.subarray(0, length), ZEROS), CLUSTER, ANY_KEY)
    if (isDrop(beat)) return
    encodeSent(rules.heartbeat(OWN_LINK, beat, `02:00:00:00:00:0${u8(rest, length) % 4}` as Mac, now, now))
    stage.lan.hearHeartbeat(LINK, beat, now)
    stage.lan.tick(now)
    for (const until = now + 10 * u8(rest, length + 1); now < until; now += 100)
      for (let ticks = 0; rules.wakeAt(now) <= now; ticks++) {
        assert.ok(ticks < MAX_TICKS_AT_ONCE, 'the rules never rest')
        encodeSent(rules.tick(now))
      }
  }
}

function startRules(): Failover {
  const heartbeat = { cluster: CLUSTER, boot: SELF, intervalMs: 100 }
  const rules = new Failover({
    node: SELF,
    heartbeat,
    electsByHeartbeat: true,
    standsIn: true,
    returnAfterMs: 1_000,
    rank: String,
  })
  const shared = { candidates: [SELF, SENDER], wanted: [SELF, SENDER], links: new Set([OWN_LINK]) }
  rules.setLinks([{ index: OWN_LINK, carrier: true, address: '192.0.2.11' as Ip, hasGateway: true }], OWN_LINK, 0)
  rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, 0)
  for (const address of ADDRESSES) rules.applyTable([{ do: 'set', entry: { ...shared, address, rankedBy: address } }], 0)
  rules.setCheckResults({ failed: ['ProxyUnhealthy'], lacksRules: true }, 0)
  rules.setSpeaker({ ready: true })
  return rules
}

function encodeSent(effects: readonly HeartbeatEffect[]): void {
  for (const effect of effects)
    if (effect.do === 'send') assert.ok(encodeHeartbeat(effect.heartbeat, ANY_KEY).length <= MAX_BYTES)
}

const PLAINTEXT = sealingOf()
const SEALINGS = [PLAINTEXT, { ...PLAINTEXT, keys: [ZEROS], aead: { ...PLAINTEXT.aead, open: cutTag } }]

function cutTag(_key: Uint8Array, _nonce: Uint8Array, sealed: Uint8Array): Uint8Array {
  return sealed.subarray(0, -16)
}

export function gossip(input: Uint8Array): void {
  decodeMeta(input)
  for (const sealing of SEALINGS) {
    assert.ok(decodePacket(input, sealing).messages.length <= MAX_PACKET_PARTS)
    for (const accepting of [true, false]) {
      const half = decodeStream(input.subarray(0, input.length >> 1), sealing, { accepting })
      const whole = decodeStream(input, sealing, { accepting, resume: 'more' in half ? half.resume : undefined })
      if ('more' in whole) assert.ok(whole.atLeast > input.length, 'it waits for bytes that it has')
    }
  }
}

const LZW_CAP = 10_000

export function lzw(input: Uint8Array): void {
  const plain = lzwDecode(input, LZW_CAP)
  assert.ok('drop' in plain || plain.length <= LZW_CAP)
  assert.deepEqual(lzwDecode(lzwEncode(input), LZW_CAP), Uint8Array.from(input))
}

export function bgp(input: Uint8Array): void {
  checkAdvertisement(input)
  const [reader, half] = [new MessageReader(), input.length >> 1]
  const messages = [...reader.read(input.subarray(0, half))]
  if (!messages.some((message) => 'drop' in message)) messages.push(...reader.read(input.subarray(half)))
  assert.equal(messages.length, [...new MessageReader().read(input)].length, 'the cut of the stream matters')
}

export function bfd(input: Uint8Array): void {
  const control = decodeControl(input)
  if (!isDrop(control)) assert.deepEqual(decodeControl(encodeControl(control)), control)
}

export function netlink(input: Uint8Array): void {
  decodeSocketDump(input)
  const messages = decodeNetlink(input)
  if (!isDrop(messages)) applyLinkMessages(NO_LINKS, messages)
}
