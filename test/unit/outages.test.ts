/** The picture of outages shows the measured values, and no others. */
import { expect, test } from '@jest/globals'
import { drawOutages, readOutages } from '../../scripts/generate/outages.ts'

const line = (row: string, seconds: string) =>
  `| \`${row}\` | uplink cut | 5 | 20 | 0 | first frame p50 9.999 s; first datagram p50 ${seconds} s, worst 9 s | | |`

test('each contender has the median of its row, or none', () => {
  const outages = readOutages(`${line('uplink-3', '7.777')}\n${line('uplink', '0.318')}\n${line('uplink-metallb', '5.720')}\n`)
  expect(outages.map(({ seconds }) => seconds)).toEqual([0.318, undefined, undefined, 5.72])
  const picture = drawOutages(outages)
  expect(picture.match(/>([\d.]+ s|not measured)</g)).toEqual(['>0.32 s<', '>not measured<', '>not measured<', '>5.7 s<'])
  expect(picture.match(/<rect/g)).toHaveLength(2)
})
