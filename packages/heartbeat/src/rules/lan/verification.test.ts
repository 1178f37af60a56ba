import type { Mac } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { BEAT, LanStage, LINK, NODE_B, NODE_C, OWN, PRINTER, VIP, vip } from '../../testing/lan-stage.ts'

/** Speaker a hears b, which has just taken the address over from c. These MACs answer. */
function takenOver(...answerersOfAll: readonly Mac[]) {
  const on = Object.assign(new LanStage(), { answerersOfAll })
  on.nodes.set(NODE_B, 'b').set(NODE_C, 'c')
  on.heard.add('b')
  on.hearOwner(VIP, 'c')
  on.hearOwner(VIP, 'b')
  return on
}

test('no check follows without a takeover, nor for this speaker’s own takeovers', () => {
  const on = new LanStage()
  for (const linkOwner of ['b', 'b', 'a']) {
    on.hearOwner(VIP, linkOwner)
    expect(on.pass(10_000)).toEqual([])
  }
})

test('each takeover is verified by one speaker, and all of them take part', () => {
  const nodes = ['a', 'b', 'c', 'd']
  const addresses = Array.from({ length: 200 }, (_, n) => vip(n))
  const probed = nodes.map((self) => {
    const on = Object.assign(new LanStage(self), { answerersOfAll: [NODE_B] })
    on.nodes.set(NODE_B, 'b')
    for (const node of nodes) if (node !== self) on.heard.add(node)
    for (const linkOwner of ['x', 'b']) for (const address of addresses) on.hearOwner(address, linkOwner)
    on.pass(60_000)
    return on.sent.flatMap((probe) => probe.addresses)
  })
  expect(probed.flat().sort()).toEqual(addresses.toSorted())
  expect(probed.map((some) => some.length > 30)).toEqual([true, false, true, true])
})

describe('the answer', () => {
  test('of the owner ends the check', () => {
    const on = takenOver(NODE_B)
    expect([on.pass(60_000), on.reported]).toEqual([['1500 probe 1'], []])
  })
  test.each([[[PRINTER]], [[NODE_B, PRINTER]]])('from %s is reported three times, each in the next heartbeat only', (macs) => {
    const on = takenOver(...macs)
    on.pass(2_000)
    const ignored = { address: VIP, mac: PRINTER, times: 1 }
    expect([on.lan.addParts(LINK, BEAT), on.lan.addParts(LINK, BEAT)]).toEqual([{ ...BEAT, ignored: [ignored] }, BEAT])
    on.pass(60_000)
    expect(on.reported).toEqual(
      [1, 2, 3].map((times) => ({ do: 'report-ignored', ...ignored, times, linkOwner: 'b', link: LINK })),
    )
  })
  test('that does not come is waited for three times, and causes no report', () => {
    const on = takenOver()
    expect([on.pass(60_000).length, on.reported]).toEqual([3, []])
  })
  test.each<[string, (on: LanStage) => void]>([
    ['has lost the address meanwhile', (on) => on.hearOwner(VIP, 'a')],
    ['is gone', (on) => on.heard.clear()],
  ])('about an owner that %s is void', (_, change) => {
    const on = takenOver(NODE_C)
    on.pass(1_600)
    change(on)
    expect([on.pass(60_000), on.reported]).toEqual([[], []])
  })
})

describe('a heartbeat reports another answer', () => {
  const hear = (on: LanStage, mac: Mac, times: number) =>
    on.lan.hearHeartbeat(LINK, { ...BEAT, ignored: [{ address: VIP, mac, times }] }, 0)

  test('the owner announces again each time, and reports the third time; its own NICs do not count', () => {
    const on = new LanStage()
    on.held.add(VIP)
    hear(on, OWN, 3)
    expect([on.pass(0), on.reported]).toEqual([[], []])
    for (const times of [1, 2, 3]) hear(on, PRINTER, times)
    expect(on.pass(0)).toEqual(Array(3).fill(`0 again ${VIP}`))
    expect(on.reported).toMatchObject([{ do: 'report-ignored', linkOwner: 'a', mac: PRINTER, times: 3 }])
  })
  test('a speaker that does not hold the address does nothing', () => {
    const on = new LanStage()
    hear(on, PRINTER, 3)
    expect([on.pass(0), on.reported]).toEqual([[], []])
  })
})
