import { fromHex, toHex } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { NETLINK_VECTORS } from '../testing/netlink-vectors.ts'
import { defaultRoutesFilter, frameFilter, groupFilter, MAX_WORDS } from './bpf.ts'

/** A slow machine for the used instructions (Documentation/networking/filter.rst): returns how many bytes of a frame pass. */
function passes(program: Uint8Array, frame: Uint8Array): number {
  const view = new DataView(program.buffer)
  let a = 0
  for (let pc = 0; pc * 8 < program.length; pc++) {
    const [code, jt, jf, k] = [
      view.getUint16(pc * 8, true),
      view.getUint8(pc * 8 + 2),
      view.getUint8(pc * 8 + 3),
      view.getUint32(pc * 8 + 4, true),
    ]
    if (code === 0x06) return Math.min(k, frame.length)
    if (code === 0x20 && k + 4 > frame.length) return 0
    if (code === 0x05) pc += k
    else if (code === 0x80) a = frame.length
    else if (code === 0x35) pc += a >= k ? jt : jf
    else if (code === 0x25) pc += a > k ? jt : jf
    else if (code === 0x20) a = new DataView(frame.buffer, frame.byteOffset).getUint32(k)
    else if (code === 0x15) pc += a === k ? jt : jf
    else if (code === 0x45) pc += (a & k) !== 0 ? jt : jf
    else if (code !== 0x28 && code !== 0x30) throw new RangeError(`instruction ${code}`)
    else if (k + (code === 0x28 ? 2 : 1) > frame.length) return 0
    else if (code === 0x30) a = frame[k] ?? 0
    else a = new DataView(frame.buffer, frame.byteOffset).getUint16(k)
  }
  throw new RangeError('ran past the end')
}

test('is the same as tcpdump’s', () => {
  // tcpdump 4.99.3, `tcpdump -ddd -y EN10MB ether proto 0x0806`: 40 0 0 12 / 21 0 1 2054 / 6 0 0 262144 / 6 0 0 0
  expect(toHex(frameFilter(0x0806))).toBe(
    toHex(fromHex('2800 00 00 0c000000  1500 00 01 06080000  0600 00 00 00000400  0600 00 00 00000000')),
  )
})

test('accepts every frame of one EtherType, and no other', () =>
  fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 80 }),
      fc.integer({ min: 0x0600, max: 0xffff }),
      fc.boolean(),
      (noise, etherType, right) => {
        const frame = noise.slice()
        if (right)
          frame.set([etherType >> 8, etherType & 0xff].slice(0, Math.max(0, frame.length - 12)), Math.min(12, frame.length))
        const is = frame.length >= 14 && ((frame[12] ?? 0) << 8) + (frame[13] ?? 0) === etherType
        expect(passes(frameFilter(etherType), frame)).toBe(is ? frame.length : 0)
      },
    ),
  ))

test('accepts frames with a word in a range, and neighbour discovery only of IPv6', () => {
  const frame = (etherType: number, offset: number, word: number, length = 90) => {
    const view = new DataView(new ArrayBuffer(length))
    view.setUint16(12, etherType)
    view.setUint8(20, 58)
    view.setUint8(54, 135)
    if (offset + 4 <= length) view.setUint32(offset, word)
    return new Uint8Array(view.buffer)
  }
  const aWord = fc.oneof(fc.integer({ min: 1, max: 40 }), fc.integer({ min: 0xffff_ffe0, max: 0xffff_ffff }))
  const someRanges = fc
    .uniqueArray(aWord, { maxLength: 32 })
    .map((ends) => ends.sort((a, b) => a - b))
    .map((ends) => ends.flatMap((from, i) => (i % 2 === 0 ? [[from, ends[i + 1] ?? from] as const] : [])))
  fc.assert(
    fc.property(
      someRanges,
      aWord,
      fc.constantFrom(28, 38, 62, 74),
      fc.constantFrom(0x0806, 0x86dd),
      (ranges, word, at, etherType) => {
        const filter = frameFilter(etherType, { offsets: [28, 74], ranges })
        const is = (at === 28 || at === 74) && ranges.some(([from, to]) => from <= word && word <= to)
        expect(passes(filter, frame(etherType, at, word))).toBe(is ? 90 : 0)
        expect(passes(filter, frame(0x0800, at, word))).toBe(0)
        expect(passes(filter, frame(0x0806, at, word, 60))).toBe(is && at === 28 && etherType === 0x0806 ? 60 : 0)
      },
    ),
  )
  const data = frame(0x86dd, 74, 1)
  data[54] = 128
  expect(passes(frameFilter(0x86dd), data)).toBe(0)
  expect(passes(frameFilter(0x86dd), frame(0x86dd, 74, 1))).toBe(90)
})

test('accepts all netlink messages except for events of routes that are no default routes', () => {
  const route = (flags: string, type: string, prefix: string) =>
    fromHex(`1c000000 ${type} ${flags} ${'00'.repeat(8)} 02 ${prefix} ${'00'.repeat(10)}`)
  const filter = defaultRoutesFilter()
  const NEW = '1800'
  const GONE = '1900'
  expect(passes(filter, route('0006', NEW, '00'))).toBe(28)
  expect(passes(filter, route('0000', GONE, '00'))).toBe(28)
  expect(passes(filter, route('0006', NEW, '18'))).toBe(0)
  expect(passes(filter, route('0000', GONE, '20'))).toBe(0)
  expect(passes(filter, route('0200', NEW, '18'))).toBe(28) // on a list
  for (const { hex } of NETLINK_VECTORS) expect(passes(filter, fromHex(hex))).toBe(fromHex(hex).length)
})

test('accepts frames to a group if they have one of up to 250 words', () => {
  const frame = (to: number, word: number, etherType = 0x88b5) => {
    const view = new DataView(new ArrayBuffer(60))
    view.setUint8(0, to)
    view.setUint16(12, etherType)
    view.setUint32(30, word)
    return new Uint8Array(view.buffer)
  }
  const words = Array.from({ length: MAX_WORDS }, (_, i) => 0xffff_ff00 + i)
  for (const some of [[], words.slice(0, 1), words]) {
    const filter = groupFilter(0x88b5, { offset: 30, words: some })
    for (const word of some) expect(passes(filter, frame(3, word))).toBe(60)
    expect(passes(filter, frame(3, 7))).toBe(0)
    expect(passes(filter, frame(2, 7))).toBe(60)
    expect(passes(filter, frame(2, 7, 0x0806))).toBe(0)
  }
})
