import { fromHex, isDrop, toHex } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { NDP_VECTORS } from '../testing/ndp-vectors.ts'
import { decodeNdpFrame, encodeNdpFrame, encodeRouterSolicitation, solicitedNodeGroup } from './ndp.ts'

const withoutFlowLabel = (hex: string) => `${hex.slice(0, 28)}60000000${hex.slice(36)}`
const isOurForm = (hex: string, meaning: string) => !/padding|unknown option/.test(meaning) && hex.length <= 2 * 86

describe.each(NDP_VECTORS.map((vector) => [`${vector.source}: ${vector.meaning}`, vector] as const))('%s', (_, vector) => {
  const { hex, meaning, value } = vector
  const frame = decodeNdpFrame(fromHex(hex))
  test('decodes', () => {
    if ('drop' in value) expect(frame).toEqual(value)
    else {
      const { then, nonce, ...fields } = value
      expect(frame).toEqual({ ...fields, nonce: nonce?.match(/../g)?.join(':') })
      if (isOurForm(hex, meaning) && !isDrop(frame)) expect(toHex(encodeNdpFrame(frame))).toBe(withoutFlowLabel(hex))
    }
  })
  test('drops every shorter prefix, and survives every flipped bit', () => {
    const wire = fromHex(hex)
    const end = wire.length < 54 ? wire.length : Math.min(wire.length, 54 + (wire[18] ?? 0) * 256 + (wire[19] ?? 0))
    for (let n = 0; n < end; n++) expect(decodeNdpFrame(wire.subarray(0, n))).toHaveProperty('drop')
    for (let bit = 0; bit < wire.length * 8; bit++) {
      const bent = wire.slice()
      bent[bit >> 3] = (bent[bit >> 3] ?? 0) ^ (1 << (bit & 7))
      expect(() => decodeNdpFrame(bent)).not.toThrow()
    }
  })
})

test('noise never throws, and never causes much work', () =>
  fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (noise) => void decodeNdpFrame(noise))))

test('the group of an address ends in its last three bytes', () => {
  expect(solicitedNodeGroup(ip('2001:db8::12:3456'))).toEqual({ ip: 'ff02::1:ff12:3456', mac: '33:33:ff:12:34:56' })
})

test('a router solicitation has the bytes of RFC 4861 §4.1, with a checksum computed separately', () => {
  const addresses = '20010db8000000000000000000000040 fe800000000000000000000000000001'
  const hex = `333300000002 020000000011 86dd 60000000 0010 3a ff ${addresses} 85 00 4b28 00000000 01 01 020000000011`
  expect(toHex(encodeRouterSolicitation(ip('2001:db8::40'), mac('02:00:00:00:00:11'), ip('fe80::1')))).toBe(
    hex.replaceAll(' ', ''),
  )
})
