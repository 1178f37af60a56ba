import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { FromWorker } from '../../protocol.ts'
import { type LanEffectDeps, performLanEffect } from './lan-effects.ts'

const [address, mac] = ['192.0.2.40' as Ip, '02:00:00:00:00:99' as Mac]

test('the reports of a proxy and of an ignored takeover name the interface', () => {
  const reports: FromWorker[] = []
  const deps = {
    links: { nameOf: (index: number) => `eth${index}` },
    report: (one: FromWorker) => reports.push(one),
  } as unknown as LanEffectDeps
  performLanEffect({ do: 'report-proxy', mac, link: 2, addresses: [address] }, deps)
  performLanEffect({ do: 'report-ignored', address, linkOwner: 'n1', mac, link: 3, times: 4 }, deps)
  expect(reports).toEqual([
    { type: 'arp-proxy', mac, link: 'eth2', addresses: [address] },
    { type: 'announcement-ignored', address, linkOwner: 'n1', mac, link: 'eth3', times: 4 },
  ])
})
